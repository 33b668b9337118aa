package measure

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// playCommands sends a command every 100 ms, which ends after 1 ms. In outcomes, + is an acknowledgement, x a failure and a
// space a pause of the load.
func playCommands(outcomes string) *Availability {
	a := NewAvailability()
	for i, outcome := range outcomes {
		if outcome == ' ' {
			continue
		}
		due, nextPause := smr.Time(i)*100*ms, smr.Never
		if ahead := slices.Index([]byte(outcomes[i:]), ' '); ahead >= 0 {
			nextPause = due + smr.Time(ahead)*100*ms
		}
		a.Asking(due, true)
		if outcome == 'x' {
			a.Failed(due, due+ms, nextPause)
		} else {
			a.Acknowledged(due + ms)
		}
		a.Asking(due+ms, false)
	}
	return a
}

func TestFailuresInTurnAreOneGap(t *testing.T) {
	for outcomes, want := range map[string][]Gap{
		"+x+x+":     nil,
		"+xx+":      {{100 * ms, 301 * ms}},
		"+xx+xxx++": {{100 * ms, 301 * ms}, {400 * ms, 701 * ms}},
		"+xx   xx+": {{100 * ms, 300 * ms}, {600 * ms, 801 * ms}},
		"+x   x+":   nil,
		"+xx   +":   {{100 * ms, 300 * ms}},
		"+xxx":      {{100 * ms, 1000 * ms}}, // It has not ended.
	} {
		if got := NewOutages(Gap{To: 1000 * ms}, playCommands(outcomes)).Gaps(2 * ms); !slices.Equal(got, want) {
			t.Errorf("%q has the gaps %v, want %v", outcomes, got, want)
		}
	}
}

func TestManyFailuresInTurn(t *testing.T) {
	const failures = 2 * askSpans
	a := playCommands("+" + string(slices.Repeat([]byte("x"), failures)) + "+")
	if got, want := NewOutages(Gap{To: smr.Never}, a).Longest(), failures*100*ms+ms; got != want {
		t.Errorf("the longest gap is %v, want %v", got, want)
	}
}

func TestCommandsThatFailTogetherCountOnlyForTheirWait(t *testing.T) {
	a := NewAvailability()
	a.Asking(10*ms, true)
	a.Failed(10*ms, 20*ms, smr.Never)
	a.Failed(12*ms, 21*ms, smr.Never)
	a.Asking(21*ms, false)
	if got := NewOutages(Gap{To: 1000 * ms}, a).Gaps(0); !slices.Equal(got, []Gap{{10 * ms, 21 * ms}}) {
		t.Errorf("the gaps are %v", got)
	}
}

func TestGivingUpAllCommandsDoesNotSplitAGap(t *testing.T) {
	for acknowledged, want := range map[smr.Time][]Gap{
		7000 * ms: {{10 * ms, 7000 * ms}},
		4011 * ms: {{10 * ms, 4000 * ms}}, // The next command did not wait, so service may have been back earlier.
	} {
		a := NewAvailability()
		a.Asking(10*ms, true)
		a.Failed(10*ms, 4000*ms, smr.Never)
		a.Asking(4000*ms, false)
		a.Asking(4010*ms, true)
		a.Acknowledged(acknowledged)
		a.Asking(acknowledged, false)
		if got := NewOutages(Gap{To: 8000 * ms}, a).Gaps(2 * ms); !slices.Equal(got, want) {
			t.Errorf("with an acknowledgement at %v, the gaps are %v, want %v", acknowledged, got, want)
		}
	}
}

func TestOnlyAnAcknowledgementEndsALiveGap(t *testing.T) {
	for outcomes, want := range map[string][]Gap{
		"+x":   nil,
		"+xx":  {{100 * ms, smr.Never}},
		"+xx ": {{100 * ms, smr.Never}},
	} {
		seen := playCommands(outcomes).Since(0, 250*ms, ms)
		if got := NewOutages(Gap{From: 50 * ms, To: smr.Never}, seen).Gaps(ms); !slices.Equal(got, want) {
			t.Errorf("%q has the gaps %v, want %v", outcomes, got, want)
		}
	}
	if got := playCommands("+xx ").Waited(900 * ms); got != 200*ms {
		t.Errorf("an acknowledgement after a pause reports a gap of %v", got)
	}
}
