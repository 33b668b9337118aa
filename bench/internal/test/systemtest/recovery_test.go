package systemtest

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/observe/recovery"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// eachFlowCase runs test on n random configurations for each protocol. Their links are slow, which
// keeps the number of simulated events low.
func eachFlowCase(t *testing.T, of []smr.Protocol, n int, test func(*flowCase)) {
	eachSeed(t, of, n, func(c *flowCase, seed uint64) {
		c.Rand = rand.New(rand.NewPCG(seed, 0))
		c.Config = configFromFlags(c.T, []string{"rate", "1/s", "warmup", "0s"})
		c.Protocols = []string{c.protocol.Name}
		c.Config.Seed = seed
		c.Nodes = oneOf(c, 3, 3, 3, 4, 5, 5, 7)
		c.Size = oneOf(c, 512, 1<<10, 2<<10, 4<<10)
		c.Bandwidth = int64(c.Size) * int64(100+c.IntN(300))
		c.Delay = oneOf[time.Duration](c, 1, 2, 5, 10, 20) * time.Millisecond
		c.Jitter = oneOf(c, 0, c.Delay/5)
		c.Retain = oneOf(c, 64<<10, 4<<20)
		test(c)
	})
}

func oneOf[T any](c *flowCase, of ...T) T { return of[c.IntN(len(of))] }

// millis draws a whole number of milliseconds from [lo, hi].
func (c *flowCase) millis(lo, hi int) time.Duration {
	return time.Duration(lo+c.IntN(hi-lo+1)) * time.Millisecond
}

// runReplayable runs cfg and requires a CORRECT verdict. If the test fails, it prints the command
// that repeats the run.
func runReplayable(ctx context.Context, t *testing.T, cfg bench.Config) *result.Run {
	t.Helper()
	return runTraced(ctx, t, cfg, nil)
}

// runTraced is like runReplayable, and reports the events of all commands to trace.
func runTraced(ctx context.Context, t *testing.T, cfg bench.Config, trace client.Trace) *result.Run {
	t.Helper()
	skipIfShort(t, cfg)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log("replay:", replayCommand(cfg))
		}
	})
	file, err := bench.Options{Trace: trace}.Run(ctx, cfg, protocols, nil)
	if err != nil {
		t.Fatal(err)
	}
	r := &file.Runs[0]
	if !r.Verdict.Correct {
		t.Errorf("the verdict is %s: %s", r.Verdict.Word(), r.Reason())
	}
	return r
}

// transientStart is when the fault or burst of a case begins.
const transientStart = time.Second

// drawTransient adds a fault that begins at the given time to the case, or returns a burst.
func (c *flowCase) drawTransient(capacity float64, at time.Duration) recovery.Transient {
	length := c.millis(50, 2000)
	t := recovery.Transient{Length: smr.Time(length)}
	target := oneOf(c, "leader", "leader", "follower", "majority", "all")
	if c.protocol.Leaderless && target == "follower" {
		target = "any"
	}
	var fault string
	switch c.IntN(9) {
	case 0, 1:
		t.Length /= 2
		t.Burst = math.Round(capacity * (1.5 + 3.5*c.Float64()))
		return t
	case 2:
		fault = "pause " + target
	case 3:
		fault = "crash " + target
	case 4:
		fault = oneOf(c, "isolate leader", "isolate all", "partition minority with leader", "partition minority without leader", "cut leader -> follower")
	case 5:
		fault = fmt.Sprintf("loss %d%% %s", 5+c.IntN(60), target)
	case 6:
		extra := c.millis(10, 400)
		fault, t.Length = fmt.Sprintf("delay %v %s", extra, target), smr.Time(length+extra)
	case 7:
		left := c.Bandwidth * int64(5+c.IntN(45)) / 100
		fault, t.Left = fmt.Sprintf("slow %dB/s %s", left, target), recovery.Capacity(left, c.Size)
	case 8:
		extra := c.millis(10, 400)
		fault, t.Length = fmt.Sprintf("disk slow %v %s", extra, target), smr.Time(length+extra)
	}
	c.Faults = append(c.Faults, fmt.Sprintf("%s at %v for %v", fault, at, length))
	return t
}

// TestFlowRecovery checks the bound of package recovery: at up to 80% of the link capacity, latency
// returns to the steady state within twice the ideal drain time plus one election. That is the tight bound.
func TestFlowRecovery(t *testing.T) {
	eachFlowCase(t, protocols, 8, func(c *flowCase) {
		c.Arrival, c.SyncLatency = "constant", oneOf(c, 0, 0, time.Millisecond)
		capacity := recovery.Capacity(c.Bandwidth, c.Size)
		cluster := recovery.Cluster{
			Capacity: capacity, Rate: math.Floor(capacity * min(0.2+0.8*c.Float64(), recovery.MaxUtilisation)),
			Delay: smr.Time(c.Delay + c.Jitter), Sync: smr.Time(c.SyncLatency),
			ElectionMax: smr.Time(c.ElectionMax), RoundTrips: c.protocol.EntryCost().RoundTrips,
			Owners: c.protocol.OwnedSlots || c.protocol.PartialOrder != nil,
		}
		transient := c.drawTransient(capacity, transientStart)
		// Split votes move the deadline. The run is then repeated with a later end.
		for tail := cluster.Limit(transient, cluster.Election()) + 2*recovery.Hold; ; tail *= 2 {
			m := recovery.NewMonitor(cluster, transient)
			c.setLoad(cluster.Rate, transient, time.Duration(tail).Round(time.Millisecond))
			var end smr.Time
			c.Watch = func(e *watch.Event) {
				if m.Observe(e); e.Kind == watch.Measured {
					m.StartAt(e.At + smr.Time(transientStart))
					end = e.At + smr.Time(c.Duration)
				}
			}
			runTraced(c.Context(), c.T, c.Config, m.Command)
			if end < m.Deadline()+recovery.Hold {
				continue
			}
			err := m.Check(end)
			looseDeadline := m.Deadline() + (looseFactor-1)*m.Limit()
			if err != nil && end < looseDeadline+recovery.Hold {
				continue // Only a longer run can show whether the loose bound holds.
			}
			c.judge(atMost(m.Took(end), m.Limit(), looseFactor*m.Limit()), "%v", err)
			return
		}
	})
}

// TestRetriesAfterASlowFailover crashes the leader while the only other follower is far behind, so
// the clients time out and try the crashed replica again. Those commands must be resent soon after
// the new leader responds.
func TestRetriesAfterASlowFailover(t *testing.T) {
	for _, name := range withLeader {
		cfg := configFromFlags(t, []string{"bandwidth", "10Mbit/s", "size", "4KiB", "rate", "240/s", "duration", "15s"})
		cfg.Protocols = []string{name}
		cfg.Faults = []string{"isolate follower at 2s for 3s", "crash leader at 5s for 3s"}
		due, longest := make(map[[2]uint64]smr.Time), smr.Time(0)
		runTraced(t.Context(), t, cfg, func(e client.Event) {
			id := [2]uint64{uint64(e.Session), e.Seq}
			if at, open := due[id]; e.Kind == client.Answered && open {
				longest = max(longest, e.At-at)
				delete(due, id)
			} else if e.Kind == client.Assigned {
				due[id] = e.At
			}
		})
		if d := time.Duration(longest); d < 2*time.Second || d > 4500*time.Millisecond {
			t.Errorf("%s: the slowest command took %v, want 2s to 4.5s", name, d)
		}
	}
}

// setLoad sets an open loop that continues for tail after the transient.
func (c *flowCase) setLoad(rate float64, t recovery.Transient, tail time.Duration) {
	c.Rate, c.Duration = rate, transientStart+time.Duration(t.Length)+tail
	if t.Burst > 0 {
		c.Phases = []string{steady(rate, transientStart), steady(t.Burst, time.Duration(t.Length)), steady(rate, tail)}
		c.FollowPhases()
	}
}

func steady(rate float64, d time.Duration) string { return fmt.Sprintf("steady %g/s for %v", rate, d) }
