package swarm

import (
	"os"
	"testing"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/raft"
)

func mustPass(t *testing.T, p smr.Protocol, c *Case) *Outcome {
	t.Helper()
	if testing.Short() {
		t.Skip("a long simulation")
	}
	out, err := Run(t.Context(), p, c)
	if err != nil {
		t.Fatal(err)
	}
	if out.Violation != nil {
		t.Fatalf("%v\nsave this case and run consbench check --replay on it:\n%s", out.Violation, c.JSON())
	}
	return out
}

// groupCases returns the first n generated cases of p that have several groups.
func groupCases(p smr.Protocol, n int) (cases []*Case) {
	for seed := uint64(1); len(cases) < n; seed++ {
		if c := Draw(p, seed); c.Groups > 1 {
			cases = append(cases, c)
		}
	}
	return cases
}

// forgetful ignores its log when it restarts.
type forgetful struct{ smr.Wrapper }

func (forgetful) Replay([]byte) error { return nil }

// full never has room for a proposal.
type full struct{ smr.Wrapper }

func (full) Propose(smr.Time, smr.Tag, []byte) error { return smr.ErrFull }

// TestLastGroupIsChecked plants bugs in a group to which no client sends a command.
func TestLastGroupIsChecked(t *testing.T) {
	for want, plant := range map[invariant.Invariant]func(smr.Wrapper) smr.Core{
		invariant.Regression: func(w smr.Wrapper) smr.Core { return forgetful{w} },
		invariant.Progress:   func(w smr.Wrapper) smr.Core { return full{w} },
	} {
		c := PlainCase()
		c.Groups, c.Keys, c.Sleep, c.Patience = 4, 1, true, 2000*ms
		c.Trials = []Trial{{Kind: PowerLoss, Node: 1}}
		p := raft.Protocol
		p.New = func(cfg smr.Config) (smr.Core, error) {
			core, err := raft.Protocol.New(cfg)
			if cfg.Share != nil && cfg.Share.Group == 3 {
				core = plant(smr.Wrapper{Core: core})
			}
			return core, err
		}
		out, err := Run(t.Context(), p, c)
		if err != nil {
			t.Fatal(err)
		}
		if out.Violation == nil || out.Violation.Invariant != want || out.Group != 3 {
			t.Errorf("got %v, want a violation of %q in group 4", out.Violation, want)
		}
	}
}

// TestFollowerSleepsAgainAfterATimeout replays a case in which a follower wakes while it is cut off, and then gets a
// heartbeat from its sleeping leader.
func TestFollowerSleepsAgainAfterATimeout(t *testing.T) {
	data, err := os.ReadFile("testdata/awake-follower.json")
	if err != nil {
		t.Fatal(err)
	}
	c, err := Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	mustPass(t, raft.Protocol, c)
}
