package cluster

import (
	"testing"

	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// three are replicas that stand at entry 9, with n2 leading in term 4.
func three() []ReplicaStatus {
	nodes := make([]ReplicaStatus, 3)
	for i := range nodes {
		nodes[i] = ReplicaStatus{ID: smr.NodeID(i + 1), Up: true, Live: true, View: replica.View{Status: smr.Status{Term: 4, Last: 9, Commit: 9}, Applied: 9}}
	}
	nodes[1].View.Role = smr.Leader
	nodes[1].View.Chose = 7
	return nodes
}

// TestSettled: the end of a run is compared when all that may have been committed has come
// to all that are there, and not before.
func TestSettled(t *testing.T) {
	for what, c := range map[string]struct {
		change          func(n []ReplicaStatus)
		led, leaderless bool
	}{
		"all equal":                           {func([]ReplicaStatus) {}, true, true},
		"nobody leads":                        {func(n []ReplicaStatus) { n[1].View.Role = smr.Follower }, false, true},
		"one is paused":                       {func(n []ReplicaStatus) { n[0].Live = false }, false, false},
		"one is down":                         {func(n []ReplicaStatus) { n[0].Up, n[0].Live = false, false }, false, false},
		"one lags":                            {func(n []ReplicaStatus) { n[2].View.Applied = 8 }, false, false},
		"one has executed other instances":    {func(n []ReplicaStatus) { n[2].View.Executed = 1 }, false, false},
		"the leader lags":                     {func(n []ReplicaStatus) { n[1].View.Applied = 8 }, false, false},
		"one knows more to be committed":      {func(n []ReplicaStatus) { n[2].View.Commit = 10 }, false, false},
		"the leader has an open entry":        {func(n []ReplicaStatus) { n[1].View.Last = 10 }, false, false},
		"a follower has one":                  {func(n []ReplicaStatus) { n[0].View.Last = 10 }, true, false},
		"a follower in a higher term has one": {func(n []ReplicaStatus) { n[0].View.Last, n[0].View.Term = 10, 5 }, false, false},
		"a higher term has no open entry":     {func(n []ReplicaStatus) { n[0].View.Term = 5 }, true, true},
		"one is gone":                         {func(n []ReplicaStatus) { n[0].Gone, n[0].Live = true, false }, true, true},
		"one is gone, a term is higher":       {func(n []ReplicaStatus) { n[0].Gone, n[2].View.Term = true, 5 }, false, true},
		"two are gone":                        {func(n []ReplicaStatus) { n[0].Gone, n[2].Gone = true, true }, false, false},
		"one is a non-voter":                  {func(n []ReplicaStatus) { n[0].NonVoter = true }, true, true},
		"one is a non-voter, one is gone":     {func(n []ReplicaStatus) { n[0].NonVoter, n[2].Gone = true, true }, false, false},
		"the leader is a non-voter":           {func(n []ReplicaStatus) { n[1].NonVoter = true }, false, true},
	} {
		for _, leaderless := range []bool{false, true} {
			o := replica.Options{Protocol: smr.Protocol{Leaderless: leaderless}, Core: smr.Config{Peers: []smr.NodeID{1, 2, 3}}}
			nodes, want := three(), c.led
			if c.change(nodes); leaderless {
				want = c.leaderless
			}
			if got := Settled(nodes, &o); got != want {
				t.Errorf("%s, leaderless %v: settled %v", what, leaderless, got)
			}
		}
	}
}

// TestLeaderIsOfTheHighestTerm: a deposed one may not know it yet.
func TestLeaderIsOfTheHighestTerm(t *testing.T) {
	nodes := three()
	nodes[2].View.Role, nodes[2].View.Term, nodes[2].View.Chose = smr.Leader, 5, 8
	for _, leaderless := range []bool{false, true} {
		if id := Leader(nodes, smr.RoutingOf(leaderless, false)); id != 3 {
			t.Errorf("leaderless %v: %v", leaderless, id)
		}
	}
	if nodes[2].Live = false; Leader(nodes, smr.ToLeader) != 2 {
		t.Errorf("with n3 paused: %v", Leader(nodes, smr.ToLeader))
	}
}
