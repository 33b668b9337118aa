package swarm_test

import (
	"context"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/smrtest"
)

// recoverySeed is the first seed with a recovery case.
const recoverySeed = 29

func TestRecoveryCasesNeedFlowControl(t *testing.T) {
	for _, p := range protocols {
		if swarm.Draw(p, recoverySeed).Bandwidth == 0 {
			t.Errorf("%s has no recovery case", p.Name)
		}
	}
	if swarm.Draw(smrtest.Toy, recoverySeed).Bandwidth != 0 {
		t.Error("a protocol without flow control has a recovery case")
	}
}

// wasteful sends every message twice until some time.
type wasteful struct {
	smr.Wrapper
	until smr.Time
}

func (w wasteful) Ready(now smr.Time, rd *smr.Ready) {
	w.Core.Ready(now, rd)
	if now < w.until {
		rd.Frames = append(rd.Frames, rd.Frames...)
	}
}

func wastefulRaft(until smr.Time) smr.Protocol {
	return wrappedRaft(func(core smr.Core) smr.Core { return wasteful{smr.Wrapper{Core: core}, until} })
}

func TestLateRecoveryIsAWarning(t *testing.T) {
	search := swarm.Search{Protocol: wastefulRaft(smr.Time(12_000 * ms)), First: recoverySeed, Seeds: 2}
	tally, err := search.Run(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if tally.Violation != nil || tally.Seeds != 2 || len(tally.Warned) != 1 || tally.Warning == "" {
		t.Errorf("violation %v after %d seeds, warnings in %v; want only a warning in seed %d", tally.Violation, tally.Seeds, tally.Warned, recoverySeed)
	}
}

// TestRecoveryViolation checks that a core that never stops wasting the link fails, also after its
// case has been saved and read again.
func TestRecoveryViolation(t *testing.T) {
	p := wastefulRaft(smr.Never)
	c, err := swarm.Parse(swarm.Draw(p, recoverySeed).JSON())
	if err != nil {
		t.Fatal(err)
	}
	out, err := swarm.Run(context.Background(), p, c)
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation == nil || out.Violation.Invariant != invariant.Recovery {
		t.Errorf("got the violation %v, want one of %q", out.Violation, invariant.Recovery)
	}
	c.Rate *= 2
	if c.Validate() == nil {
		t.Error("a recovery case with more load than the link can carry is valid")
	}
}
