package systemtest

import (
	"fmt"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// TestNoCatchUpWithoutFaults checks that large commands and deep queues alone make no follower lag so far
// that it needs a retransmission or a snapshot. The clients of each workload fill the leader's window.
func TestNoCatchUpWithoutFaults(t *testing.T) {
	for _, protocol := range withLeader {
		for _, load := range []struct{ size, clients int }{{64 << 10, 1024}, {1 << 20, 16}, {1 << 10, 16384}} {
			t.Run(fmt.Sprintf("%s, %d clients", protocol, load.clients), func(t *testing.T) {
				c := virtual(protocol)
				c.Nodes, c.Size, c.Clients = 3, load.size, load.clients
				c.Window, c.Retain = 4<<20, 8<<20 // half of the defaults
				c.Warmup, c.Duration = 10*time.Millisecond, 15*time.Millisecond
				r := run(t, c)
				if sent := int(r.Commands.Acknowledged) * c.Size; sent < c.Retain+c.Window {
					t.Fatalf("only %d bytes were committed, which the log can hold at once", sent)
				}
				catchUp := r.Totals.Frames[smr.CatchUp.String()]
				if catchUp > 0 || r.Totals.Installs > 0 || r.Commands.Retried > 0 {
					t.Errorf("%d catch-up messages, %d snapshots and %d retries", catchUp, r.Totals.Installs, r.Commands.Retried)
				}
			})
		}
	}
}
