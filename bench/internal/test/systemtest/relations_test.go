package systemtest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/wal"
)

// These tests compare runs that differ in one respect. See "Relations between runs" in docs/contributing/bounds.md.

// relationCase holds the flags that the runs of one comparison share.
type relationCase struct {
	*flowCase
	flags []string // names and values, alternating
}

// eachRelationCase draws a network with or without regions.
func eachRelationCase(t *testing.T, of []smr.Protocol, n int, test func(*relationCase)) {
	eachSeed(t, of, n, func(f *flowCase, seed uint64) {
		f.Rand = rand.New(rand.NewPCG(seed, 1))
		c := &relationCase{flowCase: f}
		c.set("protocol", c.protocol.Name)
		c.set("seed", seed)
		c.set("retain", "4MiB")
		if topology := oneOf(f, "", "", "wan5", "east west 60ms; east north 20ms; west north 70ms"); topology != "" {
			c.set("topology", topology)
		} else {
			delay := c.millis(1, 20)
			c.set("nodes", oneOf(f, 3, 3, 5))
			c.set("delay", delay)
			c.set("jitter", oneOf(f, 0, delay/5))
		}
		test(c)
	})
}

func (c *relationCase) set(name string, value any) {
	c.flags = append(c.flags, name, fmt.Sprint(value))
}

func (c *relationCase) drawGroups() []string {
	return []string{"groups", oneOf(c.flowCase, "2", "5", "16", "50"), "sleep", oneOf(c.flowCase, "true", "false")}
}

func (c *relationCase) drawSyncs() {
	if policy := oneOf(c.flowCase, "", "", "always", "batch"); policy != "" {
		c.set("storage", "disk")
		c.set("fsync", policy)
		c.set("sync-latency", c.millis(1, 3))
	}
}

// drawBurst draws a light load that is followed by a heavy one, and returns the bytes per second of the latter.
func (c *relationCase) drawBurst() int {
	size := oneOf(c.flowCase, 256, 1<<10, 4<<10)
	rate := oneOf(c.flowCase, 1000, 4000, 10_000)
	c.set("size", fmt.Sprintf("%dB", size))
	c.set("window", "32MiB") // It must hold the whole burst, or it would be the limit on long routes.
	c.set("phase", "steady 20/s for 1s")
	heavy := oneOf(c.flowCase, fmt.Sprintf("steady %d/s", rate), fmt.Sprintf("burst %d every 50ms", rate/20))
	c.set("phase", heavy+" for 150ms")
	return size * rate
}

// run runs the case with further flags. trace may be nil.
func (c *relationCase) run(trace client.Trace, flags ...string) *result.Run {
	c.Config = configFromFlags(c.T, slices.Concat(c.flags, flags))
	return runTraced(c.Context(), c.T, c.Config, trace)
}

// similarLimit returns the time that exceeds reference by a quarter and a millisecond.
func similarLimit(reference time.Duration) time.Duration {
	return reference + reference/4 + time.Millisecond
}

// judgeSimilar checks that a time is within the [similarLimit] of its reference.
func (c *relationCase) judgeSimilar(what string, got, reference time.Duration) {
	c.Helper()
	limit := similarLimit(reference)
	c.judge(atMost(got, limit, looseFactor*limit), "%s is %v, want at most %v", what, got, limit)
}

func meanResponse(r *result.Run) time.Duration { return time.Duration(*r.Latency.Response.Mean) }

// TestRelationFasterLink checks that a faster or unlimited link is not much slower than a limited one.
func TestRelationFasterLink(t *testing.T) {
	eachRelationCase(t, builtin.WithLeader(), 6, func(c *relationCase) {
		c.flags = append(c.flags, c.drawGroups()...)
		c.drawSyncs()
		bandwidth := 2 << 20
		if c.IntN(3) > 0 {
			bandwidth = max(c.drawBurst()*oneOf(c.flowCase, 1, 4, 16)/4, 500_000)
		} else {
			c.set("clients", oneOf(c.flowCase, 64, 512))
			c.set("warmup", "200ms")
			c.set("duration", "500ms")
		}
		limited := c.runOnLink("bandwidth", fmt.Sprintf("%dB/s", bandwidth))
		faster := c.runOnLink("bandwidth", fmt.Sprintf("%dB/s", 4*bandwidth))
		c.judgeFasterLink("the mean response time on the faster link", faster, limited)
		c.judgeFasterLink("the mean response time on the unlimited link", c.runOnLink(), faster)
	})
}

// linkRun is a run of a case, together with the flags that describe its links.
type linkRun struct {
	*result.Run
	link []string
}

func (c *relationCase) runOnLink(link ...string) linkRun { return linkRun{c.run(nil, link...), link} }

// judgeFasterLink checks that the mean response time of fast is similar to that of slow, or lower.
//
// Commands that wait for a slow link share a record. If each record has its own sync, a fast link can therefore
// overload disks that a slow one does not. The report must then name the disks, and the loss of batching must explain
// the whole difference: without any batching, the fast link is neither better than with it nor worse than the slow one.
func (c *relationCase) judgeFasterLink(what string, fast, slow linkRun) {
	c.Helper()
	got, reference := meanResponse(fast.Run), meanResponse(slow.Run)
	namesDisks := fast.Limit != nil && fast.Limit.Resource == result.ResourceDisk
	lostBatching := c.Policy() == wal.Always && fast.Totals.Fsyncs > slow.Totals.Fsyncs
	if got <= similarLimit(reference) || !lostBatching || !namesDisks {
		c.judgeSimilar(what, got, reference)
		return
	}
	unbatchedSlow := meanResponse(c.run(nil, slices.Concat(slow.link, []string{"batch", "1"})...))
	unbatchedFast := meanResponse(c.run(nil, slices.Concat(fast.link, []string{"batch", "1"})...))
	c.judgeSimilar(what+" with --batch 1", unbatchedFast, unbatchedSlow)
	c.judgeSimilar(what+", compared with --batch 1,", got, unbatchedFast)
}

// TestRelationGroupsLikeOne checks that several groups have the latency of one, if one node leads them all, the
// links have spare capacity and syncs take no time.
func TestRelationGroupsLikeOne(t *testing.T) {
	eachRelationCase(t, builtin.WithLeader(), 6, func(c *relationCase) {
		c.set("leader", 1+c.IntN(3))
		if load := c.drawBurst(); c.IntN(2) == 0 {
			c.set("bandwidth", fmt.Sprintf("%dB/s", 20*load))
		}
		one := c.run(nil)
		several := c.run(nil, c.drawGroups()...)
		c.judgeSimilar("the mean response time of several groups", meanResponse(several), meanResponse(one))
	})
}

// lateResponses runs the case, and returns the mean response time of the commands that were due in the last third.
func (c *relationCase) lateResponses(flags ...string) (*result.Run, time.Duration) {
	due := map[[2]uint64]smr.Time{}
	from := smr.Never
	var total, count smr.Time
	r := c.run(func(e client.Event) {
		id := [2]uint64{uint64(e.Session), e.Seq}
		switch at, open := due[id]; {
		case e.Kind == client.Began:
			from = e.At + smr.Time(c.Duration*2/3)
		case e.Kind == client.Assigned && e.At >= from:
			due[id] = e.At
		case e.Kind == client.Answered && open:
			total += e.At - at
			count++
			delete(due, id)
		}
	}, flags...)
	if count == 0 || len(due) > 0 {
		c.Fatalf("%d late commands were answered and %d were not, want all", int64(count), len(due))
	}
	return r, time.Duration(total / count)
}

// TestRelationAfterHealing checks that, some time after all faults have healed, latency is that of a run without
// faults and with the same leader.
func TestRelationAfterHealing(t *testing.T) {
	eachRelationCase(t, protocols, 4, func(c *relationCase) {
		c.drawSyncs()
		timeout := configFromFlags(c.T, c.flags).ElectionMax
		c.set("rate", fmt.Sprintf("%.0f/s", 20/timeout.Seconds()))
		c.set("duration", 30*timeout)
		var faults []string
		for i := range time.Duration(1 + c.IntN(2)) {
			action := oneOf(c.flowCase, "crash", "crash", "pause", "isolate", "loss 30%", "delay 200ms", "slow 20KB/s")
			target := oneOf(c.flowCase, "leader", "leader", "any", "all")
			length := timeout * time.Duration(1+c.IntN(12)) / 4
			faults = append(faults, "fault", fmt.Sprintf("%s %s at %v for %v", action, target, (1+4*i)*timeout, length))
		}
		if c.protocol.Routing().HasLeader() && c.IntN(2) == 0 {
			c.flags = append(c.flags, c.drawGroups()...)
			faults = append(faults, "fault", fmt.Sprintf("transfer to node 2 at %v", 16*timeout))
		}
		r, healed := c.lateResponses(faults...)
		withFaults := c.Config
		if c.Groups > 1 {
			c.set("leader", 2)
		} else if !c.protocol.Nearest {
			c.set("leader", r.Series[len(r.Series)-1].Leader)
		}
		_, healthy := c.lateResponses()
		c.Config = withFaults // A miss names this run.
		c.judgeSimilar("the mean response time after healing", healed, healthy)
	})
}

// TestRelationGapsFollowArrivals checks the longest gap of any group in a healthy open loop. The responses to one
// region are as far apart as its arrivals, except for jitter and syncs, and other regions can only shorten a gap.
func TestRelationGapsFollowArrivals(t *testing.T) {
	eachRelationCase(t, builtin.WithLeader(), 4, func(c *relationCase) {
		groups := oneOf(c.flowCase, 2, 3, 5)
		c.set("groups", groups)
		c.set("sleep", c.IntN(2) == 0)
		c.set("sync-latency", c.millis(0, 2))
		c.set("arrival", oneOf(c.flowCase, "poisson", "constant"))
		c.set("rate", fmt.Sprintf("%d/s", groups*oneOf(c.flowCase, 300, 1500)))
		c.set("warmup", "0s")
		c.set("duration", "600ms")
		last := map[[2]int]smr.Time{}
		var longest smr.Time
		r := c.run(func(e client.Event) {
			if e.Kind != client.Assigned {
				return
			}
			stream := [2]int{e.Worker, e.Group}
			if previous, ok := last[stream]; ok {
				longest = max(longest, e.At-previous)
			}
			last[stream] = e.At
		})
		expected := time.Duration(longest) + 4*c.Jitter + 2*c.SyncLatency
		if len(r.Regions) > 1 { // Without a warm-up, the first commands of a region may be redirected to the leader.
			best := slices.Min(lists.Map(r.Regions, func(region result.Region) int64 { return *region.Unavailable }))
			c.judgeSimilar("the longest gap of the best-served region", time.Duration(best), expected)
			expected += c.World().Longest(c.Nodes)
		}
		c.judgeSimilar("the longest gap", time.Duration(r.Unavailable), expected)
	})
}

// TestRelationBurstTakesItsBacklog checks that, without faults, no command of a burst is retried, and that the last one
// waits about as long as the window needs for all of them. The burst is larger than a replica's queues.
func TestRelationBurstTakesItsBacklog(t *testing.T) {
	tested := protocols[:sample.Size(1, len(protocols))] // Each takes about a second.
	eachRelationCase(t, tested, 1, func(c *relationCase) {
		const size, window = 128 << 10, 8 << 20
		commands := oneOf(c.flowCase, 400, 800)
		c.set("size", fmt.Sprintf("%dB", size))
		c.set("window", fmt.Sprintf("%dB", window))
		c.set("warmup", "0s")
		if c.protocol.Routing().HasLeader() && c.IntN(2) == 0 {
			c.set("groups", oneOf(c.flowCase, 2, 5))
		}
		if c.protocol.ServesReads(smr.ReadIndex) && c.IntN(2) == 0 {
			c.set("read-mode", "index")
			c.set("read-ratio", "10%")
			c.set("keys", 20)
		}
		single := time.Duration(*c.run(nil, "rate", "20/s", "duration", "2s").Latency.Response.Max)
		r := c.run(nil, "phase", "steady 20/s for 1s", "phase", fmt.Sprintf("burst %d every 1s for 100ms", commands),
			"phase", "steady 20/s for 1s")
		// A region that waits behind the commands of the others hears nothing, and sends a probe after each silence.
		silences := time.Duration(*r.Latency.Response.Max) / (c.ElectionMax / 2)
		probes := uint64(len(r.Regions)) * uint64(silences)
		if r.Commands.Retried > probes || r.Totals.Overflowed > 0 {
			c.Errorf("%d commands were retried and %d messages dropped, want at most %d probes",
				r.Commands.Retried, r.Totals.Overflowed, probes)
		}
		rounds := time.Duration(1 + commands*size/window)
		c.judgeSimilar("the longest response time", time.Duration(*r.Latency.Response.Max), rounds*single)
	})
}

// TestRelationHandoverBeatsCrash checks that a planned handover pauses the clients for much less time than a crash
// of the leader, also if a follower's state machine is far behind.
func TestRelationHandoverBeatsCrash(t *testing.T) {
	eachRelationCase(t, builtin.WithLeader(), 4, func(c *relationCase) {
		timeout := configFromFlags(c.T, c.flags).ElectionMax
		interval := timeout / 200
		c.set("leader", 1)
		c.set("rate", fmt.Sprintf("%.0f/s", 1/interval.Seconds()))
		c.set("duration", 16*timeout)
		operation := oneOf(c.flowCase, "drain node 1", "transfer to node 2", "transfer to node 3", "remove node 1")
		if operation != "remove node 1" && c.IntN(2) == 0 {
			c.set("groups", oneOf(c.flowCase, 2, 4))
			c.set("sleep", c.IntN(2) == 0)
		}
		crash := time.Duration(c.run(nil, "fault", fmt.Sprintf("crash node 1 at %v", timeout)).LongestOutage)
		if c.IntN(2) == 0 {
			c.set("apply-latency", interval/2)
			c.set("fault", fmt.Sprintf("pause node %d at %v for %v", 2+c.IntN(2), timeout, 4*timeout))
		}
		o := c.run(nil, "fault", fmt.Sprintf("%s at %v", operation, 11*timeout/2)).Operations[0]
		if o.Status != result.OperationDone {
			c.Fatalf("the operation is %s: %s", o.Status, o.Reason)
		}
		pause := time.Duration(*o.Pause)
		c.judge(atMost(pause, crash/2, crash), "the handover paused the clients for %v, and a crash for %v", pause, crash)
	})
}

// TestRelationSameCatchUp checks that a follower that has missed much more or much less than --retain catches up in
// the same way, and in about the same time, with every protocol that has a leader.
func TestRelationSameCatchUp(t *testing.T) {
	all := builtin.WithLeader()
	eachRelationCase(t, all[:1], 6, func(c *relationCase) {
		const size, commands = 1 << 10, 1000 // that the follower misses
		outage := 4 * configFromFlags(c.T, c.flags).ElectionMax
		retain := oneOf(c.flowCase, size*commands/8, size*commands/2, 2*size*commands, 8*size*commands)
		c.set("leader", 1)
		c.set("size", fmt.Sprintf("%dB", size))
		c.set("read-ratio", "0%")
		c.set("keys", oneOf(c.flowCase, 100, 3000))
		c.set("rate", fmt.Sprintf("%.0f/s", commands/outage.Seconds()))
		c.set("bandwidth", fmt.Sprintf("%.0fB/s", 20*size*commands/outage.Seconds()))
		c.set("duration", 3*outage)
		c.set("groups", oneOf(c.flowCase, 1, 1, 4))
		c.set("fault", fmt.Sprintf("crash node 3 at %v for %v", outage/4, outage))
		var times []time.Duration
		for _, p := range all {
			c.flags[slices.Index(c.flags, "protocol")+1] = p.Name
			r := c.run(nil, "retain", fmt.Sprintf("%dB", retain))
			if needed := retain < size*commands; needed != (r.Totals.Installs > 0) {
				c.Errorf("%s sent %d snapshots after an outage of %d bytes, with --retain %d", p.Name, r.Totals.Installs, size*commands, retain)
			}
			times = append(times, time.Duration(r.Totals.Recoveries[0].CatchUp))
		}
		// The protocols need different numbers of round trips to find out what the follower lacks.
		c.judgeSimilar("the longest catch-up", slices.Max(times), slices.Min(times)+c.Heartbeat+2*c.LongestTrip())
	})
}
