package systemtest

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

// TestOverloadedDisksDrain offers more than the disks can write. A single write can then take so long that it looks
// like a hung disk. The cluster must still answer every command; see docs/contributing/bounds.md.
func TestOverloadedDisksDrain(t *testing.T) {
	eachRelationCase(t, protocols, 10, func(c *relationCase) {
		const commands, size = 200, 8 << 10
		writeTime := c.millis(2000, 12_000) // for writing each command once
		c.set("disk-bandwidth", fmt.Sprintf("%.0fB/s", commands*size/writeTime.Seconds()))
		c.set("size", fmt.Sprintf("%dB", size))
		c.set("rate", fmt.Sprintf("%d/s", commands))
		c.set("duration", "1s")
		c.set("warmup", "0s")
		c.drawSyncs()
		if fault := oneOf(c.flowCase, "", "crash leader at 500ms", "crash leader at 500ms for 300ms"); fault != "" {
			c.set("fault", fault)
		}
		switch variant := c.IntN(4); {
		case variant == 0 && slices.Contains(withLeader, c.protocol.Name):
			c.flags = append(c.flags, c.drawGroups()...)
		case variant == 1 && c.protocol.Flexible && configFromFlags(c.T, c.flags).Nodes == 5:
			q1 := oneOf(c.flowCase, 2, 4)
			c.set("q1", q1)
			c.set("q2", 6-q1)
		}
		c.Config = configFromFlags(c.T, c.flags)
		c.Drain = 100 * writeTime
		r := runReplayable(c.Context(), c.T, c.Config)
		if n := r.Commands; n.Acknowledged != n.Offered {
			c.Fatalf("%d of %d commands were acknowledged within %v", n.Acknowledged, n.Offered, c.Drain)
		}
		longest := time.Duration(*r.Latency.Response.Max)
		limit := 25 * writeTime
		c.judge(atMost(longest, limit, c.Drain), "the longest response time is %v, want at most %v", longest, limit)
	})
}
