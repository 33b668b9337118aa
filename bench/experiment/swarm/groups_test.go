package swarm

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/support/sample"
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

// TestGroupsLosePower cuts the power of a cluster with 100 groups on shared logs, with and without torn writes.
func TestGroupsLosePower(t *testing.T) {
	const perCase, interval = 20, 60 * ms
	for _, p := range builtin.WithLeader() {
		for _, number := range sample.Seeds(1) {
			seed := number - 1
			c := &Case{
				Schema: Schema, Protocol: p.Name, Seed: seed, Nodes: 3, Groups: 100, Files: true,
				ElectionMin: 20 * ms, ElectionMax: 40 * ms, Heartbeat: 10 * ms, Retry: 40 * ms, Sync: ms, DelayMin: 100 * us, DelayMax: 300 * us,
				MaxFrame: 4 << 10, Inflight: 4 << 10, Compact: 1, Batch: 3, Sessions: 200, Open: 1, Size: 1000,
				Rate: 2000, Load: (perCase + 1) * interval, Span: (perCase + 1) * interval,
			}
			for node := range int(seed+2) % 4 {
				c.Faults = append(c.Faults, Fault{Kind: DiskTear, Node: node + 1, For: c.Span})
			}
			for i := range Time(perCase) {
				c.Faults = append(c.Faults, Fault{Kind: PowerLoss, At: (i + 1) * interval, For: ms})
			}
			if out := mustPass(t, p, c); out.Faults[PowerLoss] != perCase || out.Commands < 2000 {
				t.Fatalf("%s, seed %d: %d power losses and %d commands", p.Name, seed, out.Faults[PowerLoss], out.Commands)
			}
		}
	}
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

// TestGroupCasesReachLimits checks that generated cases pass, and soon reach the limits of the hosts.
func TestGroupCasesReachLimits(t *testing.T) {
	var missing []probe.ID
	for id := probe.ReplicaSnapshotInSteps; id <= probe.GroupsLeaderLostAsleep; id++ {
		missing = append(missing, id)
	}
	for _, drawn := range groupCases(raft.Protocol, 200) {
		c, err := Parse(drawn.JSON())
		if err != nil {
			t.Fatalf("seed %d: %v", drawn.Seed, err)
		}
		out := mustPass(t, raft.Protocol, c)
		missing = slices.DeleteFunc(missing, func(id probe.ID) bool { return out.Probes.Hits(id) > 0 })
		if len(missing) == 0 {
			return
		}
	}
	t.Errorf("no case reached %v", missing)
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
