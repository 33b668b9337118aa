//go:build long

package systemtest

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/observe/recovery"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/nightly"
)

// The tests in this file check the bounds in the section "Slow replicas" of docs/contributing/bounds.md.

// closedFormMultiple is how many times its closed form a latency may be in a run without faults.
const closedFormMultiple = 3

// slownessCase is a randomly drawn run. Its rate follows from its duration, so that every case has a
// similar, small number of commands.
type slownessCase struct{ *flowCase }

// eachSlownessCase runs test for each protocol and seed. Two syncs and a round trip take at most the
// given share of the shortest election timeout, which is at most longest. There are two syncs because a write may have
// to wait for the sync in progress before its own starts.
func eachSlownessCase(t *testing.T, of []smr.Protocol, share float64, longest time.Duration, test func(*slownessCase)) {
	eachSeed(t, of, 30, func(base *flowCase, seed uint64) {
		c := &slownessCase{base}
		c.Rand = rand.New(rand.NewPCG(seed, 1))
		c.Config = configFromFlags(c.T, []string{"rate", "1/s", "warmup", "0s", "leader", "1"})
		c.Protocols = []string{c.protocol.Name}
		c.Config.Seed = seed
		c.Nodes = pick(c, 3, 3, 3, 4, 5, 5, 6, 7)
		c.Size = pick(c, 16, 128, 512, 1<<10, 4<<10, 16<<10)
		c.drawTimes(share, longest)
		test(c)
	})
}

func pick[T any](c *slownessCase, of ...T) T { return oneOf(c.flowCase, of...) }

// between draws from [lo, hi) so that every order of magnitude is equally likely.
func (c *slownessCase) between(lo, hi float64) float64 { return lo * math.Pow(hi/lo, c.Float64()) }

// times returns factor times d, in whole microseconds.
func times(factor float64, d time.Duration) time.Duration {
	return time.Duration(factor * float64(d)).Truncate(time.Microsecond)
}

func (c *slownessCase) drawTimes(share float64, longest time.Duration) {
	c.ElectionMin = min(pick[time.Duration](c, 50, 150, 150, 500, 1000)*time.Millisecond, longest)
	c.ElectionMax = 2 * c.ElectionMin
	c.Heartbeat = times(c.between(0.02, 0.5), c.ElectionMin)
	oneWay := times(share*pick(c, c.between(0.01, 1), 0.5+c.Float64()/2, 1)/2, c.ElectionMin) // a sync and a delay
	c.SyncLatency = times(pick(c, 0, 0.99*c.Float64(), 0.99), oneWay)
	c.Jitter = times(pick(c, 0, 0.2), oneWay-c.SyncLatency)
	c.Delay = oneWay - c.SyncLatency - c.Jitter
}

// drawLoad sets an open loop of the given duration, and conflicts if they matter to the protocol.
func (c *slownessCase) drawLoad(duration time.Duration) {
	commands := min(c.between(200, 1000), float64(8<<20/c.Size))
	c.Duration = duration.Round(time.Millisecond)
	c.Rate = math.Ceil(commands / duration.Seconds())
	if conflicts := pick(c, 0, 0.02, 0.25, 0.5, 1); c.protocol.PartialOrder != nil && c.Mix == "" {
		c.Conflicts, c.Keys = &conflicts, configFromFlags(c.T, []string{"rate", fmt.Sprint(c.Rate, "/s"), "conflicts", "1%"}).Keys
	}
}

// load returns the bytes per second that the commands and heartbeats put on the busiest link.
func (c *slownessCase) load() float64 {
	const heartbeatBytes = 128
	return c.Rate/recovery.Capacity(1, c.Size) + heartbeatBytes/c.Heartbeat.Seconds()
}

// drawBandwidth limits the links so that the load uses up to 80% of them. Arrivals become constant,
// because the longest queue of Poisson arrivals has no bound.
func (c *slownessCase) drawBandwidth() {
	c.Size, c.Arrival = max(c.Size, 512), "constant" // For smaller commands, the capacity depends on the protocol's headers.
	c.Bandwidth = int64(c.load() / min(0.2+0.8*c.Float64(), recovery.MaxUtilisation))
	// Sending a command is part of a round trip, which must still fit in the election timeout.
	transmit := time.Duration(float64(time.Second) / recovery.Capacity(c.Bandwidth, c.Size)).Round(time.Microsecond)
	c.ElectionMin += 2 * transmit
	c.ElectionMax = 2 * c.ElectionMin
}

// cluster returns the parameters of the closed forms.
func (c *slownessCase) cluster() recovery.Cluster {
	capacity := math.Inf(1)
	if c.Bandwidth > 0 {
		capacity = recovery.Capacity(c.Bandwidth, c.Size)
	}
	return recovery.Cluster{
		Capacity: capacity, Rate: c.Rate, Delay: smr.Time(c.Delay + c.Jitter), Sync: smr.Time(c.SyncLatency),
		ElectionMax: smr.Time(c.ElectionMax), RoundTrips: c.protocol.EntryCost().RoundTrips,
		Owners: c.protocol.OwnedSlots || c.protocol.PartialOrder != nil || c.Proposers == "all",
	}
}

// closedForm returns the longest latency that the protocol itself causes in a run without faults.
func (c *slownessCase) closedForm() time.Duration {
	form := time.Duration(c.cluster().SteadyLatency())
	if c.Conflicts != nil && *c.Conflicts > 0 {
		form *= 2 // A command takes the slow path, and then waits for a dependency that does too.
	}
	return form
}

// detection returns the time that the cluster may take to stop waiting for a slow replica.
func (c *slownessCase) detection() time.Duration { return time.Duration(c.cluster().Election()) }

// never is the latency of a command that was not answered.
const never = time.Duration(math.MaxInt64)

// latenciesAfter runs cfg and returns the sorted latencies of the commands that were due at least
// from after the start of the measured period.
func latenciesAfter(t *testing.T, cfg bench.Config, from time.Duration) []time.Duration {
	t.Helper()
	type id struct {
		worker  int
		session uint32
		seq     uint64
		get     bool
	}
	var all []time.Duration
	start, due := smr.Time(math.MaxInt64), make(map[id]smr.Time)
	cfg.Watch = func(e *watch.Event) {
		if e.Kind == watch.Measured {
			start = e.At + smr.Time(from)
		}
	}
	runTraced(t.Context(), t, cfg, func(e client.Event) {
		key := id{e.Worker, e.Session, e.Seq, e.Get}
		if at, open := due[key]; e.Kind == client.Answered && open {
			all = append(all, time.Duration(e.At-at))
			delete(due, key)
		} else if e.Kind == client.Assigned && e.At >= start {
			due[key] = e.At
		}
	})
	all = append(all, slices.Repeat([]time.Duration{never}, len(due))...)
	if len(all) < 50 {
		t.Fatalf("only %d commands were due after %v", len(all), from)
	}
	slices.Sort(all)
	return all
}

func p99(sorted []time.Duration) time.Duration { return sorted[(len(sorted)*99+99)/100-1] }

// TestLongSlownessNoFault checks that uniformly slow disks and links cause no collapse.
func TestLongSlownessNoFault(t *testing.T) {
	eachSlownessCase(t, protocols, 0.98, time.Second, func(c *slownessCase) {
		c.drawLoad(10 * c.ElectionMin)
		if c.IntN(2) == 0 {
			c.drawBandwidth()
		}
		c.checkClosedForm()
	})
}

// checkClosedForm runs the case and compares its maximum latency with the closed form.
func (c *slownessCase) checkClosedForm() {
	form := c.closedForm()
	limit := closedFormMultiple * form
	got := slices.Max(latenciesAfter(c.T, c.Config, 0))
	c.judge(atMost(got, limit, looseFactor*limit),
		"the maximum latency is %v, which is %.1f times the closed form of %v; the limit is %d times",
		got, float64(got)/float64(form), form, closedFormMultiple)
}

// TestLongSlownessOneReplica compares the latency with a slow replica to that with a crashed one.
func TestLongSlownessOneReplica(t *testing.T) {
	nightly.Only(t)
	// The timeout limits the length of a run. After it, the replica must fetch everything that it
	// has missed within the time that a cluster gets to settle, or the verdict is UNDECIDED.
	eachSlownessCase(t, protocols, 0.5, 200*time.Millisecond, func(c *slownessCase) {
		kind := pick(c, slowLink, slowLink, longDelay, slowDisk, stalledDisk, slowCPU, catchingUp)
		if kind == catchingUp {
			c.Mix, c.ReadRatio, c.Size, c.Retain = "ycsb-a", 0.5, 1<<10, 16<<10
		}
		c.drawLoad(8 * c.detection())
		if c.IntN(2) == 0 || kind == catchingUp {
			c.drawBandwidth()
		}
		victim := fmt.Sprint("node ", 2+c.IntN(c.Nodes-1))
		slowdown, from := c.drawSlowness(kind, victim, c.ElectionMin)
		c.checkNoWorseThanCrash(slowdown, fmt.Sprintf("crash %s at %v", victim, c.ElectionMin), from)
	})
}

// checkNoWorseThanCrash runs the case with each of the two faults and compares p99. The replica is slow
// from the given time. It returns the sorted latencies that it compared.
func (c *slownessCase) checkNoWorseThanCrash(slowdown, crash string, from time.Duration) (slow, dead []time.Duration) {
	detection := c.detection()
	c.Faults = []string{crash}
	dead = latenciesAfter(c.T, c.Config, from+detection)
	c.Faults = []string{slowdown}
	slow = latenciesAfter(c.T, c.Config, from+detection)
	if p99(dead) == never {
		c.Fatal("more than 1% of the commands were not answered with the replica crashed")
	}
	limit := 2*p99(dead) + detection
	c.judge(atMost(p99(slow), limit, looseFactor*limit),
		"with %q, p99 after %v is %v; the limit is %v: twice the %v with that replica crashed, plus the detection time of %v",
		slowdown, from+detection, p99(slow), limit, p99(dead), detection)
	return slow, dead
}

// TestLongSlownessClients checks the same bound for the clients of the slow replica, if they are
// spread over all replicas although the protocol does not require it.
func TestLongSlownessClients(t *testing.T) {
	nightly.Only(t)
	// TestLongSlownessOneReplica covers clients of the nearest replica.
	others := lists.Filter(protocols, func(p smr.Protocol) bool { return p.Routing() != smr.ToNearest })
	eachSlownessCase(t, others, 0.5, 200*time.Millisecond, func(c *slownessCase) {
		switch c.protocol.Routing() {
		case smr.ToAny:
			c.Proposers = "all"
		default:
			c.Mix, c.ReadRatio, c.Keys, c.ReadMode = "ycsb-a", 0.5, 100, pick(c, smr.ReadFollower, smr.ReadStale)
		}
		c.drawLoad(8 * c.detection())
		victim := fmt.Sprint("node ", 2+c.IntN(c.Nodes-1))
		slowdown, from := c.drawSlowness(pick(c, slowLink, longDelay, slowDisk, slowCPU), victim, c.ElectionMin)
		c.checkNoWorseThanCrash(slowdown, fmt.Sprintf("crash %s at %v", victim, c.ElectionMin), from)
	})
}

// slowness is a way in which a replica can be slow.
type slowness int

const (
	slowLink slowness = iota
	longDelay
	slowDisk
	stalledDisk
	slowCPU
	catchingUp
)

// drawSlowness returns a fault, from mild to extreme, and the time from which victim is slow.
func (c *slownessCase) drawSlowness(kind slowness, victim string, at time.Duration) (text string, from time.Duration) {
	extra := times(c.between(0.02, 20), c.ElectionMin)
	switch kind {
	case slowLink:
		text = fmt.Sprintf("slow %.0fB/s", math.Ceil(c.load()*c.between(0.005, 1.2)))
		victim = c.drawDirection(victim)
	case longDelay:
		text = fmt.Sprintf("delay %v", extra)
	case slowDisk:
		text = fmt.Sprintf("disk slow %v", extra)
	case stalledDisk:
		text = "disk stall"
	case slowCPU:
		const commandSeconds = 15e-6 // about what a follower spends on a command in this model
		c.Cost = "epyc"
		text = fmt.Sprintf("cpu slow %.0fx", min(max(2, c.between(0.1, 30)/(c.Rate*commandSeconds)), fault.MaxFactor))
	case catchingUp: // Sending the snapshot takes between half a detection time and eight.
		down := c.detection()
		c.Keys = int(c.between(0.5, 8) * down.Seconds() * recovery.Capacity(c.Bandwidth, c.Size))
		return fmt.Sprintf("crash %s at %v for %v", victim, at, down), at + down
	}
	return fmt.Sprintf("%s %s at %v", text, victim, at), at
}

// drawDirection returns the links of victim in both directions, or only its outgoing or incoming ones.
// Pinned seeds get both directions, with which they showed their collapse.
func (c *slownessCase) drawDirection(victim string) string {
	if slices.Contains(pinnedSeeds[path.Dir(c.Name())], c.Config.Seed) {
		return victim
	}
	var ids []string
	for id := 1; id <= c.Nodes; id++ {
		if fmt.Sprint("node ", id) != victim {
			ids = append(ids, fmt.Sprint(id))
		}
	}
	others := "{" + strings.Join(ids, ",") + "}"
	return pick(c, victim, victim+" -> "+others, others+" -> "+victim)
}

// TestLongSlownessExamples repeats runs in which slowness has caused a collapse.
func TestLongSlownessExamples(t *testing.T) {
	example := func(name, flags string, test func(*slownessCase)) {
		t.Run(name, func(t *testing.T) {
			c := &slownessCase{&flowCase{T: t, Config: configFromFlags(t, strings.Fields(flags))}}
			c.protocol = *config.Find(protocols, c.Protocols[0])
			test(c)
		})
	}
	example("mencius/slow syncs", "protocol mencius rate 100/s duration 30s size 4KiB sync-latency 300ms election-timeout 1s-2s seed 2",
		(*slownessCase).checkClosedForm)
	example("mencius/short heartbeat", "protocol mencius rate 200/s duration 20s sync-latency 20ms heartbeat 5ms size 16KiB seed 1",
		(*slownessCase).checkClosedForm)
	example("mencius/snapshot", "protocol mencius rate 200/s duration 14s mix ycsb-a keys 10000 bandwidth 10Mbit/s retain 64KiB", func(c *slownessCase) {
		slow, dead := c.checkNoWorseThanCrash("crash node 3 at 100ms for 2s", "crash node 3 at 100ms", 2100*time.Millisecond)
		if slow, dead := slow[len(slow)/2], dead[len(dead)/2]; slow > 2*dead {
			c.Errorf("the median is %v, want at most twice the %v with that replica crashed", slow, dead)
		}
	})
	example("paxos/slow syncs", "protocol paxos rate 172/s arrival constant size 512B bandwidth 1600kbit/s sync-latency 128ms election-timeout 500ms-1s heartbeat 17ms",
		(*slownessCase).checkClosedForm)
	example("epaxos/slow link", "protocol epaxos rate 300/s duration 14s conflicts 50%", func(c *slownessCase) {
		c.checkNoWorseThanCrash("slow 5kB/s node 2 at 1s", "crash node 2 at 1s", time.Second)
	})
	example("epaxos/one slow link", "protocol epaxos rate 300/s size 1KiB duration 8s conflicts 50%", func(c *slownessCase) {
		c.checkNoWorseThanCrash("slow 30kB/s node 3 -> node 1 at 1s", "crash node 3 at 1s", time.Second)
	})
	for _, name := range []string{"mencius", "epaxos"} {
		for _, rate := range []string{"30kB", "60kB"} {
			example(name+"/outgoing links of "+rate, "protocol "+name+" rate 300/s size 1KiB duration 10s conflicts 50%", func(c *slownessCase) {
				c.checkNoWorseThanCrash("slow "+rate+"/s node 3 -> {1,2} at 1s", "crash node 3 at 1s", time.Second)
			})
		}
	}
	example("epaxos/slow syncs", "protocol epaxos rate 50/s duration 30s sync-latency 400ms", func(c *slownessCase) {
		c.checkClosedForm()
		if d := runReplayable(context.Background(), c.T, c.Config).Decisions; d.Fast == 0 || d.Slow != 0 {
			c.Errorf("the decisions are %+v, want all of them on the fast path", d)
		}
	})
	for _, p := range protocols {
		example(p.Name+"/longer route", "protocol "+p.Name+" leader 1 rate 500/s duration 8s seed 1", func(c *slownessCase) {
			const extra = 60 * time.Millisecond // In both directions together, it exceeds the queueing delay that flow control allows.
			c.Faults = []string{fmt.Sprintf("delay %v all at 500ms", extra)}
			got := slices.Max(latenciesAfter(c.T, c.Config, 4*time.Second))
			if c.Delay += extra; got > closedFormMultiple*c.closedForm() {
				c.Errorf("the maximum latency is %v, and the closed form is %v", got, c.closedForm())
			}
		})
	}
	for _, name := range withLeader {
		example(name+"/slow quorum", "protocol "+name+" leader 1 rate 5k/s duration 4s cost epyc mix ycsb-a read-mode index seed 1", func(c *slownessCase) {
			c.Faults = []string{"cpu slow 100x node 2 at 500ms", "crash node 3 at 1s"}
			elected := 0
			c.Watch = func(e *watch.Event) {
				if e.Kind == watch.Output && slices.ContainsFunc(e.Ready.Events, func(step smr.Event) bool { return step.Type == smr.Elected }) {
					elected++
				}
			}
			if runReplayable(context.Background(), c.T, c.Config); elected != 1 {
				c.Errorf("%d leaders were elected, want only the first", elected)
			}
		})
	}
}

// TestLongSlownessShortTimeout checks that an election timeout below two syncs and a round trip is
// reported with the flag to change, whether or not the run can start.
func TestLongSlownessShortTimeout(t *testing.T) {
	for _, p := range protocols {
		for _, sync := range []string{"80ms", "1s", "30s"} {
			cfg := configFromFlags(t, []string{"protocol", p.Name, "rate", "50/s", "duration", "2s", "sync-latency", sync})
			file, err := bench.Run(context.Background(), cfg, protocols, nil)
			said := fmt.Sprint(err)
			if err == nil {
				said = strings.Join(file.Runs[0].Warnings, "\n")
			}
			if !strings.Contains(said, "raise --election-timeout") || strings.Contains(said, "an election") != p.Routing().HasLeader() {
				t.Errorf("%s with --sync-latency %s: the run must name --election-timeout, and blame an election only if there is a leader:\n%s", p.Name, sync, said)
			}
		}
	}
}
