package systemtest

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result"
)

// electionsUnderLoad returns how many leaders the groups lost, with or without a fault.
func electionsUnderLoad(r *result.Run) int {
	n := r.Groups.NeedlessElections
	for _, f := range r.Faults {
		n += f.GroupRecovery.Count
	}
	return n
}

// setGroupOverload draws 2 to 300 groups, and offers them 2 to 10 times the capacity of the links.
// Heartbeats take at most about a tenth of that capacity.
func (c *flowCase) setGroupOverload(duration time.Duration) {
	c.Groups = int(math.Round(2 * math.Pow(150, c.Float64())))
	c.Leader = ""
	c.Bandwidth = max(c.Bandwidth, int64(c.Groups*30_000/c.Nodes))
	c.Size = max(c.Size, int(c.Bandwidth/400)) // Fewer commands make the run cheaper.
	c.Clients = 256
	c.setOverload()
	c.Duration = duration
}

// TestFlowOverloadWithGroups checks that an overload causes no election, and that commands fill the links.
func TestFlowOverloadWithGroups(t *testing.T) {
	eachFlowCase(t, builtin.WithLeader(), 3, func(c *flowCase) {
		c.setGroupOverload(2 * time.Second)
		r := runReplayable(c.Context(), c.T, c.Config)
		n := electionsUnderLoad(r)
		c.judge(atMost(n, 0, c.Groups/10), "%d elections, want none", n)
		used := c.usedShare(r)
		c.judge(above(used, 0.7, 0.5), "commands committed at %.1f%% of the capacity, want more than 70%%", 100*used)
	})
}

// TestFlowOverloadWithGroupsAndFaults checks that overloaded groups do not stay collapsed after a fault,
// even if it never ends. One node may then lead all groups, so the bounds refer to the links of one node.
func TestFlowOverloadWithGroupsAndFaults(t *testing.T) {
	eachFlowCase(t, builtin.WithLeader(), 2, func(c *flowCase) {
		c.setGroupOverload(9 * time.Second)
		capacity := c.rawCapacity()
		slowAll := fmt.Sprintf("slow %dB/s all at 1s", c.Bandwidth/2)
		transient := oneOf(c, "pause all", "crash all", "isolate node 1", "loss 20% all") + " at 1s for 1s"
		slowdown := 2 + c.IntN(20)
		slowNode := fmt.Sprintf("slow %dB/s node 2 at 1s", c.Bandwidth/int64(slowdown))
		c.Faults = oneOf(c,
			[]string{"crash node 1 at 1s"},
			[]string{"crash node 1 at 500ms for 1s", "crash node 2 at 1700ms"}, // Node 1 is still catching up.
			[]string{transient},
			[]string{slowNode},
			[]string{oneOf(c, "delay 100ms node 2", "delay 30ms all", "disk slow 50ms node 2") + " at 1s"},
			[]string{slowAll},
		)
		if c.Faults[0] == slowAll {
			capacity /= 2
		}
		r := runReplayable(c.Context(), c.T, c.Config)
		// Each client has one open command and uses all groups, so a slow leader's groups set the pace for the others.
		if slowGroups := r.Groups.Leaders[1].End; c.Faults[0] == slowNode && slowGroups > 0 {
			capacity *= min(1, float64(c.Groups)/float64(slowGroups*slowdown))
		}
		used := finalRate(r, c.Duration) / capacity
		c.judge(above(used, 0.6, 0.3), "at the end, commands committed at %.1f%% of the capacity, want more than 60%%", 100*used)
		led := 0
		for _, node := range r.Groups.Leaders {
			led += node.End
		}
		c.judge(atMost(c.Groups-led, 0, 1+c.Groups/10), "%d groups have no leader at the end, want none", c.Groups-led)
	})
}
