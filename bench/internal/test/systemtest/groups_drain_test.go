package systemtest

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

func ledAtEnd(r *result.Run) []int {
	return lists.Map(r.Groups.Leaders, func(l result.GroupsLed) int { return l.End })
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

// TestDrainOfSeveralNodes checks which nodes lead at the end, and that no crash finds a leader on a drained node.
func TestDrainOfSeveralNodes(t *testing.T) {
	const crash = "; crash {1,2} at 500ms"
	for _, c := range []struct {
		faults string
		leads  []bool
	}{
		{"drain node 1 at 100ms; drain node 2 at 300ms" + crash, []bool{false, false, true, true, true}},
		{"drain {1,2} at 100ms" + crash, []bool{false, false, true, true, true}},
		{"drain region east at 100ms", []bool{false, true, false, true, false}},
		{"drain node 1 at 100ms; crash node 1 at 200ms for 50ms; drain node 2 at 500ms", []bool{true, false, true, true, true}},
		{"drain {1,2,3} at 100ms; drain {4,5} at 300ms", []bool{true, true, true, false, false}},
		{"isolate node 5 at 0s; drain {1,2,3} at 400ms; drain node 4 at 600ms", []bool{true, true, true, false, false}},
	} {
		for _, groups := range []string{"1", "20"} {
			r := groupsResult(t, "groups", groups, "nodes", "5", "topology", "east west 2ms", "leader", "1", "rate", "100/s", "fault", c.faults)
			if r.OperationsNotDone() > 0 || r.Unavailable > 50e6 {
				t.Errorf("%s, %s groups: the longest gap is %d ns after %+v", c.faults, groups, r.Unavailable, r.Operations)
			}
			if r.Groups == nil {
				if leader := r.Series[len(r.Series)-1].Leader; !c.leads[leader-1] {
					t.Errorf("%s: n%d leads the only group", c.faults, leader)
				}
				continue
			}
			leads := lists.Map(ledAtEnd(r), func(n int) bool { return n > 0 })
			if !slices.Equal(leads, c.leads) || electionsUnderLoad(r) > 0 {
				t.Errorf("%s: the nodes lead %v after %d unplanned elections", c.faults, ledAtEnd(r), electionsUnderLoad(r))
			}
		}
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
