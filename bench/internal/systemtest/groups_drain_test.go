package systemtest

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

func ledAtEnd(r *result.Run) []int {
	return lists.Map(r.Groups.Leaders, func(l result.GroupsLed) int { return l.End })
}

func TestGroupsMove(t *testing.T) {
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
			reads, _ := values.Of(r, "read.unavailable")
			writes, _ := values.Of(r, "write.unavailable")
			gap := max(r.Unavailable, int64(reads.Value), int64(writes.Value))
			if took := *op.Until - *op.At; took < 4e6 || took > 15e6 || *op.Pause != gap || *op.Pause > 12e6 {
				t.Errorf("%s: it took %d ns with a pause of %d ns, and the longest gap is %d ns", name, took, *op.Pause, gap)
			}
			if r.Groups.NeedlessElections != 0 || slices.Max(leaderless(r)) != 0 || r.Warned(result.WarnLeadersMoved) {
				t.Errorf("%s: handovers count as failovers: %+v, %v, %q", name, r.Groups, leaderless(r), r.Warnings)
			}
		}
	}
}

// TestGroupsKeepLeadersIfTargetIsUnresponsive also checks that a failed transfer does not resume later.
func TestGroupsKeepLeadersIfTargetIsUnresponsive(t *testing.T) {
	r := groupsResult(t, "rate", "1k/s", "leader", "1", "fault", "isolate node 2 at 100ms for 1300ms; transfer to node 2 at 300ms")
	if op := r.Operations[0]; op.Status != result.OperationFailed || r.Unavailable > 3e6 || ledAtEnd(r)[0] != 30 {
		t.Errorf("the transfer is %s, the longest gap is %d ns, and the nodes lead %v", op.Status, r.Unavailable, ledAtEnd(r))
	}
}

func TestDrainOfOneGroup(t *testing.T) {
	r := groupsResult(t, "groups", "1", "rate", "1k/s", "leader", "1", "fault", "isolate node 2 at 100ms; drain node 1 every 700ms")
	if r.OperationsNotDone() != 0 || len(r.Elections) != 1 || r.Elections[0].Leader != 3 || r.Elections[0].Operation == nil {
		t.Errorf("want one handover to n3, got %+v and %+v", r.Operations, r.Elections)
	}
}

func leaderless(r *result.Run) []int {
	return lists.Map(r.Series, func(s result.Interval) int { return s.Leaderless })
}

func TestGroupsWithoutLeaderOverTime(t *testing.T) {
	r := groupsResult(t, "rate", "100/s", "fault", "isolate node 1 at 250ms for 800ms; crash all at 1750ms")
	got := leaderless(r)
	if got[1] != 0 || got[2] != 10 || got[16] != 0 || got[17] != 30 || got[19] != 30 {
		t.Errorf("the groups without a leader are %v", got)
	}
}

func TestGroupLeadersThatMovedEarly(t *testing.T) {
	r := groupsResult(t, "rate", "100/s", "warmup", "3s", "duration", "100ms", "loss", "20%", "heartbeat", "100ms")
	if !r.Warned(result.WarnLeadersMoved) {
		t.Errorf("the warnings are %q, and the leaders %v", r.Warnings, r.Groups.Leaders)
	}
}
