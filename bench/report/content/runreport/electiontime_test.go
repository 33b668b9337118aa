package runreport

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// The second fault deposes two leaders in a row. The stored start of the second failover is only the first election.
func TestElectionIsTimedFromItsOwnFault(t *testing.T) {
	r := &result.Run{
		Faults: []result.Fault{{Action: "slow", At: 10}, {Action: "loss", At: 50}},
		Elections: []result.Election{
			{Fault: new(1), Crash: new(int64(55)), Elected: new(int64(70))},
			{Fault: new(1), Crash: new(int64(70)), Elected: new(int64(99))},
		},
	}
	if got, want := electionTimes(r), (electionTime{fault: &r.Faults[1], took: 20}); len(got) != 1 || got[0] != want {
		t.Errorf("the times are %+v, want only %+v", got, want)
	}
}
