//go:build long

package systemtest

import (
	"context"
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
)

// TestLongThroughputReturnsAfterAnOutage offers each replica 95 commands per second on links that carry 120, so
// an outage overloads the replica that takes over the clients. Once they have returned, that replica drains
// its backlog at the capacity of its links, and each of the others serves its own share.
func TestLongThroughputReturnsAfterAnOutage(t *testing.T) {
	const share, capacity = 95, 120
	for _, p := range builtin.Where(func(p smr.Protocol) bool { return p.Nearest }) {
		for _, c := range []struct {
			fault, delay string
			nodes        int
		}{{"crash", "20ms", 3}, {"isolate", "2ms", 3}, {"pause", "20ms", 5}} {
			t.Run(p.Name+"/"+c.fault, func(t *testing.T) {
				cfg := configFromFlags(t, []string{
					"protocol", p.Name, "nodes", fmt.Sprint(c.nodes), "rate", fmt.Sprint(share*c.nodes, "/s"), "arrival", "constant",
					"bandwidth", "4Mbit/s", "size", "4KiB", "delay", c.delay, "retain", "64MiB", "warmup", "0s", "duration", "18s",
					"fault", c.fault + " node 2 at 1s for 1s",
				})
				r := runReplayable(context.Background(), t, cfg)
				if got, want := finalRate(r, cfg.Duration), cfg.Rate-share+capacity; got < 0.98*want {
					t.Errorf("%.0f commands per second committed at the end, want at least 98%% of %.0f", got, want)
				}
				if twice := r.Commands.Duplicates; twice > share {
					t.Errorf("%d commands were committed again, want at most the %d that were due at node 2 during its outage", twice, share)
				}
			})
		}
	}
}
