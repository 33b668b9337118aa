package swarm_test

import (
	"testing"

	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
)

// faultyOutput is a core with a bug in its output.
type faultyOutput struct {
	smr.Wrapper
	bug func(*smr.Ready)
}

func (c faultyOutput) Ready(now smr.Time, rd *smr.Ready) {
	c.Core.Ready(now, rd)
	if len(rd.Frames) > 0 {
		c.bug(rd)
	}
}

// TestKindTellsBugsApart checks that bugs that violate the same invariant have different kinds, so that
// shrinking cannot replace one with another, and that each has the same kind in every case.
func TestKindTellsBugsApart(t *testing.T) {
	bugs := map[string]func(*smr.Ready){
		"invalid recipient":  func(rd *smr.Ready) { rd.Frames[0].To = 99 },
		"invalid leader":     func(rd *smr.Ready) { rd.Leader = 99 },
		"panic":              func(rd *smr.Ready) { panic(rd.Deadline) },
		"index out of range": func(rd *smr.Ready) { _ = rd.Frames[len(rd.Frames)] },
		"another index":      func(rd *smr.Ready) { _ = rd.Events[len(rd.Events)] },
	}
	kinds := map[invariant.Kind]string{}
	for name, bug := range bugs {
		p := wrappedRaft(func(core smr.Core) smr.Core { return faultyOutput{smr.Wrapper{Core: core}, bug} })
		for seed := uint64(1); seed <= 3; seed++ {
			out, err := swarm.Run(t.Context(), p, swarm.Draw(p, seed))
			if err != nil || out.Violation == nil || out.Violation.Invariant != invariant.Contract {
				t.Fatalf("%s, seed %d: got %+v and %v, want a violation of the contract", name, seed, out, err)
			}
			kind := out.Violation.Kind()
			if other, ok := kinds[kind]; ok && other != name {
				t.Errorf("%q and %q both have the kind %v", name, other, kind)
			}
			kinds[kind] = name
		}
	}
	if len(kinds) != len(bugs) {
		t.Errorf("%d bugs have %d kinds: %q", len(bugs), len(kinds), kinds)
	}
}
