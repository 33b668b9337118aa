package finding

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

func TestOutageByHand(t *testing.T) {
	const second = int64(time.Second)
	r := &result.Run{
		Running: new(result.Running), Measured: 60 * second, MeasuredFrom: "2026-03-01T23:59:50.250Z",
		Gaps: []result.Gap{
			{From: 2 * second, Until: 3 * second, Kind: result.GapUnscheduled},
			{From: 20 * second, Until: 25 * second, Kind: result.GapUnscheduled},
		},
	}
	r.Commands.Acknowledged = 1
	wantEvent := func(want string) {
		t.Helper()
		found := worstOutage(new(config.Config), r)
		if len(found) != 1 || found[0].Event != want || found[0].Value.Value != float64(5*second) {
			t.Errorf("the findings are %+v, want an outage of 5s when %s", found, want)
		}
		if doubts := unscheduledOutage(new(config.Config), r); doubts != nil {
			t.Errorf("the outage is also a reason for doubt: %+v", doubts)
		}
	}
	changeAt := func(from uint32, seen int64) result.LeaderChange {
		return result.LeaderChange{From: from, PolledLeader: result.PolledLeader{Node: 3, Earliest: seen - second/10, Seen: seen}}
	}
	r.Running.LeaderChanges = []result.LeaderChange{changeAt(1, 3*second)}
	wantEvent("the cluster stopped serving at 00:00:10.250 UTC")
	r.Running.LeaderChanges = append(r.Running.LeaderChanges, changeAt(2, 25*second))
	wantEvent("the cluster stopped serving at 00:00:10.250 UTC") // The leader may only have lost its quorum.
}
