//go:build long

package systemtest

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
)

// TestLongTimeAtRisk covers what does and does not make a replica current, in all protocols.
func TestLongTimeAtRisk(t *testing.T) {
	const fault = " node 3 at 500ms for 1s"
	for name, k := range map[string]struct {
		change     func(*bench.Config)
		want       time.Duration
		recoveries int
	}{
		"healthy":          {change: func(*bench.Config) {}},
		"waits for a beat": {change: func(c *bench.Config) { c.Rate = 5 }},
		"distant":          {change: func(c *bench.Config) { c.Delay, c.Jitter, c.Topology = 0, 0, "wan5" }},
		"full links":       {change: func(c *bench.Config) { c.Rate, c.Clients, c.Size, c.Bandwidth = 0, 128, 16<<10, 5e6 }},
		"crash":            {func(c *bench.Config) { c.Faults = []string{"crash" + fault} }, time.Second, 1},
		"pause":            {func(c *bench.Config) { c.Faults = []string{"pause" + fault} }, time.Second, 1},
		"isolation":        {func(c *bench.Config) { c.Faults = []string{"isolate" + fault} }, time.Second, 1},
		"one of five":      {func(c *bench.Config) { c.Nodes, c.Faults = 5, []string{"crash" + fault} }, 0, 1},
		"one slow disk":    {func(c *bench.Config) { c.Faults = []string{"disk slow 90ms" + fault} }, time.Second, 1},
		"no spare voter":   {change: func(c *bench.Config) { c.Nodes = 2 }, want: 2 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			for _, protocol := range allNames {
				c := lagConfig(protocol, 2*time.Second)
				c.Rate = 200
				if k.change(&c); c.Nodes == 2 && protocol == "epaxos" {
					continue // It needs an odd number.
				}
				r := run(t, c)
				wantTime(t, &r, "at_risk", k.want, k.want/8)
				if len(r.Lag.Recoveries) != k.recoveries || r.Lag.FallingBehind() != nil {
					t.Errorf("%s: got the recoveries %+v, and %+v fall behind", protocol, r.Lag.Recoveries, r.Lag.FallingBehind())
				}
			}
		})
	}
}
