//go:build long

package systemtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// TestLongClientsFollowATransfer checks that no kind of client waits for a timeout. Reads can hide a pause of
// the writes and vice versa, so it also limits the longest response time.
func TestLongClientsFollowATransfer(t *testing.T) {
	for _, protocol := range withTransfers {
		for _, mode := range []smr.ReadMode{"", smr.ReadIndex, smr.ReadLease, smr.ReadFollower} {
			for _, topology := range []string{"", "wan5"} {
				for _, rate := range []float64{0, 2000} {
					t.Run(fmt.Sprintf("%s/%s/%s/rate=%v", protocol, mode, topology, rate), func(t *testing.T) {
						c, at := virtual(protocol), 20*time.Millisecond
						c.Nodes, c.Leader, c.Clients, c.Rate, c.Warmup, c.Jitter = 5, "1", 10, rate, 0, 0
						if c.Topology = topology; topology != "" {
							c.Delay, c.Rate, at = 0, rate/100, time.Second
							c.ElectionMin, c.ElectionMax, c.Heartbeat = 3*time.Second, 6*time.Second, 300*time.Millisecond
						} else if rate > 0 {
							c.Clients = 50
						}
						if mode != "" {
							c.Keys, c.KeyDistribution, c.ReadRatio, c.ReadMode = 10, workload.Uniform, .5, mode
						}
						c.Duration, c.Faults = 6*at, []string{fmt.Sprint("transfer to node 2 at ", at), fmt.Sprint("transfer to node 5 at ", 3*at)}
						checkTransfers(t, c)
					})
				}
			}
		}
	}
}
