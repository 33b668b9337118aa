package collect

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// The cluster has three nodes with data and three witnesses. The crashes last to the end.
func TestLostQuorumFollowsTheRule(t *testing.T) {
	for name, c := range map[string]struct {
		rule    result.QuorumRule
		crashed []smr.NodeID
		want    result.Quorum
	}{
		"half of all voters":    {result.QuorumMajority, []smr.NodeID{1, 2, 4}, result.Quorum{Voters: 6, Size: 4}},
		"no statement":          {result.QuorumUnstated, []smr.NodeID{1, 2, 4}, result.Quorum{Voters: 6, Size: 4}},
		"two witnesses remain":  {result.QuorumWitnesses, []smr.NodeID{1, 2, 4}, result.Quorum{}},
		"one witness remains":   {result.QuorumWitnesses, []smr.NodeID{4, 5}, result.Quorum{Voters: 3, Size: 2}},
		"no quorum":             {result.QuorumNone, []smr.NodeID{1, 2, 4, 5}, result.Quorum{}},
		"no quorum and no node": {result.QuorumNone, cluster.Members(6), result.Quorum{}},
	} {
		crash := &inject.Applied{Effect: fault.Effect{Nodes: c.crashed}, Until: smr.Never}
		crash.Action.Fault = &fault.Fault{Verb: fault.Crash}
		witnesses := []result.Witness{{Node: 4, Votes: true}, {Node: 5, Votes: true}, {Node: 6, Votes: true}}
		r := &Run{
			Config: &config.Config{Nodes: 3}, Outcome: &cluster.Outcome{QuorumRule: c.rule, Witnesses: witnesses},
			Replicas: make([]cluster.ReplicaStatus, 6), Faults: []*inject.Applied{crash}, To: 100,
		}
		gaps := []result.Gap{{From: 10, Until: 50, Kind: result.GapOutage}}
		r.markLostQuorums(gaps)
		if got := gaps[0].LostQuorum; got != c.want {
			t.Errorf("%s: the lost quorum is %+v, want %+v", name, got, c.want)
		}
	}
}

func TestOutputIsQuotedOnlyWithoutRecovery(t *testing.T) {
	const line = "ERR wrong number of arguments"
	typo := result.Operation{Command: "typo", Node: 2, Status: result.OperationDone, Output: "connected\n" + line}
	unending := typo
	unending.PauseAtLeast = true
	openProof := result.Verdict{Checks: []result.Check{{Name: result.CheckFinalProof, Undecided: true}}}
	missing := &result.EndState{Nodes: []result.NodeState{{State: result.NodeLeads}, {State: result.NodeNotJoined}}}
	for name, c := range map[string]struct {
		run  result.Run
		want bool
	}{
		"it has recovered": {result.Run{Operations: []result.Operation{typo}}, false},
		"no node took over": {result.Run{
			Nodes: 2, Operations: []result.Operation{typo}, Faults: []result.Fault{{Action: "isolate", HitLeader: new(true)}},
			LostWrites: &result.LostWrites{FirstWriter: 1, Leaders: []result.LostAt{{Node: 1}}},
		}, true},
		"the outage lasts":    {result.Run{Operations: []result.Operation{unending}}, true},
		"no write at the end": {result.Run{Operations: []result.Operation{typo}, Verdict: openProof}, true},
		"a node is missing":   {result.Run{Operations: []result.Operation{typo}, EndState: missing}, true},
	} {
		if got := commandWarnings(&c.run); strings.HasSuffix(strings.Join(got, ""), ": "+line) != c.want {
			t.Errorf("%s: the warnings are %q", name, got)
		}
	}
}
