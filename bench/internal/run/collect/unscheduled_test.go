package collect

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/overload"
)

// cutRun returns a live run of 30 s at 100 commands per second, whose network another tool cuts between two times.
// The commands that are due meanwhile are refused.
func cutRun(from, until time.Duration) *result.Run {
	const length, step = 30 * time.Second, 100 * time.Millisecond
	gap := result.Gap{From: int64(from), Until: int64(until), Kind: result.GapOutage}
	run := &result.Run{Network: config.NetworkTCP, Measured: int64(length), Unavailable: gap.Length(), Gaps: []result.Gap{gap}}
	for at := time.Duration(0); at < length; at += step {
		interval := result.Interval{T: int64(at)}
		if at < from || at >= until {
			interval.Acknowledged, interval.Longest = 10, new(int64(5*time.Millisecond))
		}
		run.Series = append(run.Series, interval)
		run.Commands.Offered += 10
		run.Commands.Refused += 10 - interval.Acknowledged
	}
	outage.NewCauses(&config.Config{ElectionMax: 300 * time.Millisecond}, run).MarkUnscheduled(run.Gaps)
	return run
}

func TestOutageThatNobodyScheduled(t *testing.T) {
	r := &Run{Config: &config.Config{Network: config.NetworkTCP, Rate: 100, ElectionMax: 300 * time.Millisecond}}
	keptUp := &result.Bottleneck{Resource: result.ResourceRate}

	run := cutRun(5*time.Second, 20*time.Second)
	if b := r.withUnscheduledOutages(run, keptUp); !b.Is(result.ResourceOutage) || b.From != 5e9 || b.Until != 20e9 {
		t.Errorf("the limit is %+v, want an outage from 5s to 20s", *b)
	}
	if state, evidence := overload.Judge(run, r.Config); state != result.StateSteady {
		t.Errorf("an outage that ended counts as overload: %s", evidence)
	}
	if state, _ := overload.Judge(cutRun(15*time.Second, 30*time.Second), r.Config); state != result.StateStalled {
		t.Errorf("a run that ends in an outage has the state %v", state)
	}
	if b := r.withUnscheduledOutages(cutRun(5*time.Second, 5500*time.Millisecond), keptUp); b != keptUp {
		t.Errorf("a pause of a busy machine gives the limit %+v", *b)
	}
}
