package runreport

import (
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestPromotionIsNoElection(t *testing.T) {
	crash := result.Fault{Action: "crash", At: 20, HitLeader: new(true), NewLeader: &result.PolledLeader{Earliest: 49, Seen: 50}}
	for commandAt, want := range map[int64]bool{10: false, 45: true, 60: false} {
		command := result.Operation{Command: "promote", At: new(commandAt), Until: new(commandAt + 8)}
		r := &result.Run{Measured: 100, Faults: []result.Fault{crash}, Operations: []result.Operation{command}}
		if times := electionTimes(r); len(times) != 1 || times[0].byCommand != want {
			t.Errorf("with a command at %d, the times are %+v", commandAt, times)
		}
	}
}
