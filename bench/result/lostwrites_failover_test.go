package result

import (
	"testing"
	"time"
)

// A pooler that holds the requests during a switchover shows only an outage.
func TestAnOutageBehindOneAddressCountsAsAFailover(t *testing.T) {
	for outage, lacks := range map[time.Duration]bool{0: true, 200 * time.Millisecond: true, 2 * time.Second: false} {
		r := Run{Nodes: 1, Running: &Running{Undisturbed: true}, LongestOutage: int64(outage)}
		r.LostWrites = &LostWrites{Acknowledged: 1, Leaders: []LostAt{{Node: 1}}}
		if r.LacksFailover() != lacks {
			t.Errorf("with an outage of %v, LacksFailover is %t", outage, !lacks)
		}
	}
}
