package systemtest

import (
	"context"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
)

// TestFlowOverloadWithPartialOrder offers every replica of EPaxos twice the capacity of its links. The
// links are busy in both directions, and none may starve. Conflicts cost a second round and short pauses.
func TestFlowOverloadWithPartialOrder(t *testing.T) {
	eachFlowCase(t, builtin.Where(func(p smr.Protocol) bool { return p.PartialOrder != nil }), 2, func(c *flowCase) {
		conflicts := oneOf(c, "0%", "2%", "100%")
		keyed := configFromFlags(c.T, []string{"protocol", c.protocol.Name, "conflicts", conflicts})
		c.Keys, c.Conflicts, c.Nodes = keyed.Keys, keyed.Conflicts, min(c.Nodes, 5)
		c.Rate, c.Inflight = math.Round(2*c.rawCapacity()*float64(c.Nodes)), 1
		c.Duration, c.Drain = 4*time.Second, time.Second
		r := runReplayable(context.Background(), c.T, c.Config)
		used, repeated := c.usedShare(r), repeatedShare(r, c.Size)
		tight, loose := 0.85, 0.7
		if conflicts == "100%" {
			tight, loose = 0.75, 0.6
		}
		c.judge(above(used, tight, loose), "commands committed at %.1f%% of the capacity, want more than %.0f%%", 100*used, 100*tight)
		c.judge(atMost(repeated, 0.05, 0.1), "%.1f%% of the bytes sent were repeats, want at most 5%%", 100*repeated)
	})
}
