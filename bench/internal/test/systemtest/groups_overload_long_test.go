//go:build long

package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
)

// TestLongGroupsUnderLoad checks that full links and hot groups cost neither leaders nor snapshots. With
// a slow fault, the nodes are not told the capacity of their links.
func TestLongGroupsUnderLoad(t *testing.T) {
	const burst = "groups,100,size,4KiB,phase,steady 100/s for 2s,phase,steady 2k/s for 1s,phase,steady 100/s for 4s"
	const closedLoop = "groups,64,size,4KiB,clients,4096,warmup,0s,duration,1s"
	for name, flags := range map[string]string{
		"burst":                  burst + ",bandwidth,10Mbit/s",
		"burst, slow link":       burst + ",fault,slow 10Mbit/s all at 0s",
		"closed loop":            closedLoop + ",bandwidth,100Mbit/s",
		"closed loop, slow link": closedLoop + ",fault,slow 100Mbit/s all at 0s",
		"hot group":              "groups,1000,topology,wan5,mix,ycsb-a,rate,5k/s,duration,4s",
	} {
		for _, p := range builtin.WithLeader() {
			t.Run(name+"/"+p.Name, func(t *testing.T) {
				r := runReplayable(t.Context(), t, configFromFlags(t, strings.Split(flags+",protocol,"+p.Name, ",")))
				if n := electionsUnderLoad(r); n > 0 || r.Totals.Installs > 0 {
					t.Errorf("%d elections and %d snapshots, want none", n, r.Totals.Installs)
				}
				if n := r.Commands; n.Acknowledged != n.Offered {
					t.Errorf("%d of %d commands were answered", n.Acknowledged, n.Offered)
				}
			})
		}
	}
}

// TestLongGroupsWithASecondCrash crashes a node while another one catches up. No group can commit until it
// has caught up, and the 6 MB that were missed take 2.5 s on the one remaining link.
func TestLongGroupsWithASecondCrash(t *testing.T) {
	for _, p := range builtin.WithLeader() {
		r := runReplayable(t.Context(), t, configFromFlags(t, []string{
			"protocol", p.Name, "groups", "64", "size", "4KiB", "bandwidth", "20Mbit/s", "rate", "500/s", "duration", "8s",
			"fault", "crash node 1 at 500ms for 3s", "fault", "crash node 2 at 3700ms",
		}))
		if outage := time.Duration(r.Unavailable); outage > 3*time.Second {
			t.Errorf("%s: a group was unavailable for %v, want at most 3s", p.Name, outage)
		}
	}
}

// TestLongSlownessWithGroups checks that a slow node which leads no group does not hold back the overloaded
// groups of another.
func TestLongSlownessWithGroups(t *testing.T) {
	eachFlowCase(t, builtin.WithLeader(), 3, func(c *flowCase) {
		c.setGroupOverload(3 * time.Second)
		c.Groups = max(c.Groups/c.Nodes, 2) // One node sends all heartbeats.
		c.Leader = "1"
		slowLink := fmt.Sprintf("slow %dB/s", c.Bandwidth/int64(2+c.IntN(20)))
		c.Faults = []string{oneOf(c, slowLink, slowLink, "delay 100ms", "disk slow 50ms", "pause") + " node 3 at 500ms"}
		r := runReplayable(c.Context(), c.T, c.Config)
		n := electionsUnderLoad(r)
		c.judge(atMost(n, 0, c.Groups/10), "%d elections, want none", n)
		used := finalRate(r, c.Duration) / c.rawCapacity()
		c.judge(above(used, 0.7, 0.5), "commands committed at %.1f%% of the capacity, want more than 70%%", 100*used)
	})
}

// TestLongAcknowledgementsFillASlowLink needs a link that mostly carries acknowledgements and heartbeats. If their
// queue is taken for a longer route, it grows until the groups lose their leaders.
func TestLongAcknowledgementsFillASlowLink(t *testing.T) {
	const flags = "groups,30,rate,3k/s,duration,30s,fault,slow 150kB/s node 1 -> node 3 at 1s,fault,crash node 2 at 8s"
	for _, p := range builtin.WithLeader() {
		r := runFlags(t, flags+",protocol,"+p.Name)
		leaderless := r.Faults[1].GroupRecovery.Never
		median := time.Duration(*r.Latency.Response.P50)
		if leaderless > 0 || median > 100*time.Millisecond {
			t.Errorf("%s: %d groups have no leader and the median is %v, want none and about 60ms", p.Name, leaderless, median)
		}
	}
}
