//go:build long

package swarm

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/raft"
)

// TestLongGroupsLosePower cuts the power of a cluster with 100 groups on shared logs, with and without torn writes.
func TestLongGroupsLosePower(t *testing.T) {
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

// TestLongGroupCasesReachLimits checks that generated cases pass, and soon reach the limits of the hosts.
func TestLongGroupCasesReachLimits(t *testing.T) {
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
