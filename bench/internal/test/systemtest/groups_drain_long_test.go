//go:build long

package systemtest

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestLongGroupsMove(t *testing.T) {
	const regions = "a b 2ms; a c 2ms; b c 2ms"
	sleeping := []string{"sleep", "true", "active-groups", "2", "warmup", "500ms", "leader", "1"}
	for _, c := range []struct {
		fault string
		flags []string
		moved int
		led   []int
	}{
		{"drain node 1 at 300ms; crash node 1 at 350ms", nil, 10, []int{0, 15, 15}},
		{"drain node 1 at 300ms", []string{"mix", "ycsb-a", "read-mode", "lease", "active-groups", "4"}, 10, []int{0, 15, 15}},
		{"transfer to node 2 at 300ms", nil, 20, []int{0, 30, 0}},
		{"drain leader at 300ms", []string{"leader", "3"}, 30, []int{15, 15, 0}},
		{"isolate node 2 at 100ms; drain node 1 at 300ms", []string{"leader", "1"}, 30, []int{0, 0, 30}},
		{"drain node 1 at 300ms", sleeping, 30, []int{0, 15, 15}},
		{"isolate node 2 at 100ms; drain node 1 at 300ms", sleeping, 30, []int{0, 0, 30}},
		{"disk stall node 2 at 100ms; drain node 1 at 300ms", []string{"leader", "1"}, 30, []int{0, 0, 30}},
		{"transfer to region b at 300ms", []string{"topology", regions, "nodes", "5", "leader", "a"}, 30, []int{0, 15, 0, 0, 15}},
		{"transfer to node 1 at 300ms", []string{"topology", regions, "nodes", "5", "leader", "a"}, 15, []int{30, 0, 0, 0, 0}},
	} {
		for _, protocol := range []string{"raft", "multipaxos"} {
			r := groupsResult(t, append(c.flags, "protocol", protocol, "rate", "3k/s", "duration", "400ms", "fault", c.fault)...)
			name, op := protocol+", "+c.fault, r.Operations[0]
			if op.Status != result.OperationDone || *op.Groups != c.moved || !slices.Equal(ledAtEnd(r), c.led) {
				t.Errorf("%s: %s for %d groups, and the nodes lead %v; want %d groups and %v", name, op.Status, *op.Groups, ledAtEnd(r), c.moved, c.led)
			}
			gap := r.Unavailable
			mostPause := gap
			if slices.Contains(c.flags, "topology") {
				mostPause += 2e6 // The pause is that of the worst-served region, which is up to a round trip further away.
			}
			isRightPause := gap <= *op.Pause && *op.Pause <= min(mostPause, 12e6)
			if took := *op.Until - *op.At; took < 4e6 || took > 15e6 || !isRightPause {
				t.Errorf("%s: it took %d ns with a pause of %d ns, and the longest gap is %d ns", name, took, *op.Pause, gap)
			}
			if r.Groups.NeedlessElections != 0 || slices.Max(leaderless(r)) != 0 || r.Warned(result.WarnLeadersMoved) {
				t.Errorf("%s: handovers count as failovers: %+v, %v, %q", name, r.Groups, leaderless(r), r.Warnings)
			}
		}
	}
}
