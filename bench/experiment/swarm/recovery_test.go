package swarm_test

import (
	"context"
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/smrtest"
	"github.com/consbench/consbench/raft"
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

// wasteful sends every message twice.
type wasteful struct{ smr.Wrapper }

func (w wasteful) Ready(now smr.Time, rd *smr.Ready) {
	w.Core.Ready(now, rd)
	rd.Frames = append(rd.Frames, rd.Frames...)
}

// TestRecoveryViolation checks that a core that wastes the link misses the bound, also after its
// case has been saved and read again.
func TestRecoveryViolation(t *testing.T) {
	p := raft.Protocol
	p.New = func(cfg smr.Config) (smr.Core, error) {
		core, err := raft.Protocol.New(cfg)
		return wasteful{smr.Wrapper{Core: core}}, err
	}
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
