package swarm

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/smr"
)

// runningAt returns the nodes that no fault has crashed at the given time. It ignores targets that are roles.
func runningAt(nodes int, faults []fault.Fault, at smr.Time) (running []smr.NodeID) {
	for id := smr.NodeID(1); int(id) <= nodes; id++ {
		crashes := func(f fault.Fault) bool {
			return f.Verb == fault.Crash && slices.Contains(f.Target.Nodes, id) && f.At <= at && at < f.At+f.For
		}
		if !slices.ContainsFunc(faults, crashes) {
			running = append(running, id)
		}
	}
	return running
}

// restartsLastCopy reports whether a restarted node is the only one that is in both the majority that ran before
// its restart and the majority that runs after it. Writes are then lost if it does not keep its log.
func restartsLastCopy(cluster LiveCluster, faults []fault.Fault) bool {
	election := smr.Time(cluster.Election)
	return slices.ContainsFunc(faults, func(f fault.Fault) bool {
		before := runningAt(cluster.Nodes, faults, f.At-election)
		after := runningAt(cluster.Nodes, faults, f.At+3*election)
		bothAreMajorities := min(len(before), len(after)) > cluster.Nodes/2
		shared := slices.DeleteFunc(before, func(id smr.NodeID) bool { return !slices.Contains(after, id) })
		return f.Verb == fault.Restart && bothAreMajorities && slices.Equal(shared, f.Target.Nodes)
	})
}

// TestOperationsRestartTheLastCopy checks that a search can find a version that discards its log. After any other
// restart, the leader replaces what the node has lost.
func TestOperationsRestartTheLastCopy(t *testing.T) {
	const seeds = 200
	for _, nodes := range []int{3, 5, 7} {
		for upgrades, atLeast := range map[bool]int{false: seeds / 16, true: seeds / 4} {
			cluster := LiveCluster{
				Nodes: nodes, Verbs: slices.Concat(fault.Basic, fault.Operations), Election: time.Second, Upgrades: upgrades,
			}
			found := 0
			for seed := range uint64(seeds) {
				if faults, _ := DrawOperations(cluster, seed, nil, 10*time.Second); restartsLastCopy(cluster, faults) {
					found++
				}
			}
			if found < atLeast {
				t.Errorf("%d nodes, upgrades %t: %d of the seeds below %d restart the last copy, want at least %d",
					nodes, upgrades, found, seeds, atLeast)
			}
		}
	}
}
