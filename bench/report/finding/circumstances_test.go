package finding

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestOutageNamesOnlyAStatedQuorum(t *testing.T) {
	leader := result.Fault{Action: "crash", At: 10, Nodes: []uint32{1}, HitLeader: new(true)}
	replaced := leader
	replaced.NewLeader = &result.PolledLeader{Node: 2, Seen: 50}
	others := result.Fault{Action: "pause", At: 5, Nodes: []uint32{3, 4}}
	healed := result.Fault{Action: "crash", At: 1, Until: new(int64(4)), Nodes: []uint32{2}}
	brief := result.Fault{Action: "pause", At: 5, Until: new(int64(35)), Nodes: []uint32{3}}
	const unpromoted = ", while 1 of 4 nodes was down and no other node took over as the leader"
	for _, c := range []struct {
		rule   result.QuorumRule
		faults []result.Fault
		want   string
	}{
		{result.QuorumMajority, []result.Fault{leader}, ", because the quorum (2 of 3 voters) was lost"},
		{result.QuorumWitnesses, []result.Fault{leader}, ", because the quorum of the witnesses (2 of 3) was lost"},
		{result.QuorumUnstated, []result.Fault{healed, others, replaced}, ", while 3 of 4 nodes were down"},
		{result.QuorumUnstated, []result.Fault{brief, replaced}, ", while 2 of 4 nodes were down for 25.0ns of that time"},
		{result.QuorumUnstated, []result.Fault{leader}, unpromoted},
		{result.QuorumNone, []result.Fault{leader}, unpromoted},
		{result.QuorumNone, []result.Fault{replaced}, ""},
	} {
		gap := result.Gap{From: 10, Until: 50, Kind: result.GapOutage, LostQuorum: result.Quorum{Voters: 3, Size: 2}}
		r := &result.Run{
			Nodes: 3, Witnesses: make([]result.Witness, 1), QuorumRule: c.rule,
			Measured: 100, Faults: c.faults, Gaps: []result.Gap{gap},
		}
		if got := CauseOfOutage(r, 0, r.Measured); got != c.want {
			t.Errorf("with the quorum %s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestOutageThatOutlastsTheLossOfTheQuorum(t *testing.T) {
	r := &result.Run{
		Measured: 5e9,
		Faults:   []result.Fault{{Action: "crash", At: 3e9, Until: new(int64(3.7e9)), QuorumRecovery: new(int64(0.3e9))}},
		Gaps:     []result.Gap{{From: 3e9, Until: 4e9, Kind: result.GapOutage, LostQuorum: result.Quorum{Voters: 5, Size: 3}}},
	}
	const want = ", because the quorum (3 of 5 voters) was lost for 700ms of that time"
	if got := CauseOfOutage(r, 0, r.Measured); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
