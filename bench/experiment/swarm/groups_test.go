package swarm

import (
	"flag"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

var powerLosses = flag.Int("groups.losses", 20, "power losses of the whole cluster per protocol in TestGroupsLosePower")

var groupSeeds = flag.Uint64("groups.seeds", 15, "cases per protocol in TestGroupCases")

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
		for seed := range uint64(*powerLosses / perCase) {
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

func TestGroupCases(t *testing.T) {
	for _, p := range builtin.WithLeader() {
		var transfers uint64
		for seed := range *groupSeeds {
			c, err := Parse(drawGroups(p, seed).JSON())
			if err != nil || c.Groups < 2 {
				t.Fatalf("%s, seed %d: %+v, %v", p.Name, seed, c, err)
			}
			transfers += mustPass(t, p, c).Transfers
		}
		if p.Transfers && transfers == 0 {
			t.Errorf("%s: no case transferred a leadership", p.Name)
		}
	}
}

// forgetful ignores its log when it restarts.
type forgetful struct{ smr.Wrapper }

func (forgetful) Replay([]byte) error { return nil }

// TestLastGroupIsChecked plants a bug in a group that the judge does not follow.
func TestLastGroupIsChecked(t *testing.T) {
	for seed := uint64(groupsEvery); seed <= 10*groupsEvery; seed += groupsEvery {
		p := raft.Protocol
		groups, created := drawGroups(p, seed).Groups, 0
		p.New = func(cfg smr.Config) (smr.Core, error) {
			core, err := raft.Protocol.New(cfg)
			if cfg.Memory == nil { // It is not the core of one of several groups.
				return core, err
			}
			if created++; created%groups == 0 {
				core = forgetful{smr.Wrapper{Core: core}}
			}
			return core, err
		}
		if CaseOf(t.Context(), p, seed).Groups > 1 {
			return
		}
	}
	t.Error("none of 10 cases found the bug")
}
