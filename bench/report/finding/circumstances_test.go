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
	const unpromoted = ", while 1 of 4 nodes was down and no other node took over as the leader"
	for _, c := range []struct {
		rule   result.QuorumRule
		faults []result.Fault
		want   string
	}{
		{result.QuorumMajority, []result.Fault{leader}, ", because the quorum (2 of 3 voters) was lost"},
		{result.QuorumWitnesses, []result.Fault{leader}, ", because the quorum of the witnesses (2 of 3) was lost"},
		{result.QuorumUnstated, []result.Fault{healed, others, replaced}, ", while 3 of 4 nodes were down"},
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
