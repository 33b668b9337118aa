//go:build long

package systemtest

import (
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// TestLongSlowDisksAndLinks: a cluster in which a quorum can still write and speak goes on,
// however long its disks and links take. Most bounds are one sync or one election.
func TestLongSlowDisksAndLinks(t *testing.T) {
	for _, s := range []struct {
		name      string
		protocols []string
		set       func(*bench.Config)
		faults    []string
		longest   time.Duration // without an acknowledgement
		sync      time.Duration // is added to longest for each sync in series that a command needs
		crash     bool          // adds the time to detect a crash, if every replica has clients
	}{
		{"every sync outlasts the election timeout", allNames, func(c *bench.Config) {
			c.Rate, c.Inflight, c.Duration = 500, 64, 4*time.Second
		}, []string{"disk slow 200ms all at 1s for 2s"}, 5 * time.Millisecond, 200 * time.Millisecond, false},
		{"the leader's disk hangs", allNames, func(c *bench.Config) {
			c.Duration = 6 * time.Second
		}, []string{"disk stall leader at 500ms for 5s"}, time.Second, 0, false},
		{"clients send at once what a link carries in two election timeouts", allNames, func(c *bench.Config) {
			c.Clients, c.Duration = 1024, 3*time.Second
		}, []string{"slow 1MB/s all at 500ms for 2s"}, 100 * time.Millisecond, 0, false},
		{"a large snapshot travels over a slow link", allNames, func(c *bench.Config) {
			c.Leader, c.Inflight, c.Keys, c.Retain = "1", 64, 400_000, 64<<10
			c.Phases, c.Duration = []string{"steady 20k/s for 2s", "steady 500/s for 9s"}, 0
			c.FollowPhases()
		}, []string{"crash node 3 at 500ms for 1500ms", "slow 1MB/s {1,2} -> node 3 at 2s", "crash node 2 at 10s for 500ms"},
			6 * time.Millisecond, 0, true}, // Two round trips of basic Paxos on the slow link take up to 5.3 ms.
		{"only one proposer reaches a quorum", namesWhere(func(p smr.Protocol) bool { return p.Leaderless }), func(c *bench.Config) {
			c.Nodes, c.Leader, c.Duration = 5, "3", 5*time.Second
		}, []string{"cut node 2 <-> {3,4,5} at 1s", "cut node 3 <-> {4,5} at 1s", "cut node 4 <-> node 5 at 1s"}, time.Second, 0, false},
	} {
		for _, p := range s.protocols {
			t.Run(s.name+"/"+p, func(t *testing.T) {
				c := virtual(p)
				s.set(&c)
				c.Faults = s.faults
				protocol, longest := config.Find(protocols, p), s.longest
				longest += time.Duration(protocol.EntryCost().RoundTrips) * s.sync
				if protocol.Leaderless && !protocol.OwnedSlots { // The proposer syncs before it sends.
					longest += s.sync
				}
				if protocol.Routing() == smr.ToAny {
					// Phase 2 waits for the sync of later promises. Clients cannot tell slow disks from a hung
					// one, so they also probe another replica, whose ballot for the same slot starts a sync later.
					longest += 2 * s.sync
				}
				if protocol.Nearest { // The clients of one replica can also wait for the syncs of another one's batch.
					longest += longest - s.longest
				}
				if protocol.Nearest && s.crash {
					longest += c.ElectionMax
				}
				if got := time.Duration(run(t, c).Unavailable); got > longest {
					t.Errorf("seed %d: unavailable for %v, want at most %v", c.Seed, got, longest)
				}
			})
		}
	}
}

// slowFollower are the ways in which one follower is slow.
var slowFollower = []string{"delay 100ms node 3 at 0s", "slow 600KB/s node 3 at 0s", "disk slow 50ms node 3 at 0s", "cpu slow 20x node 3 at 0s"}

// beside is a run of five nodes in which that can be: 8 clients make 1.2 MB/s for each
// follower.
func beside(protocol, slow string) bench.Config {
	c := virtual(protocol)
	if strings.HasPrefix(slow, "disk") {
		c.Storage, c.SyncLatency = bench.StorageDisk, 200*time.Microsecond
	}
	if strings.HasPrefix(slow, "cpu") { // at 20 times as long the follower is three times too slow
		c.Cost, c.CostModel = "test", &cost.Model{Propose: 10_000, Apply: 40_000}
	}
	c.Nodes, c.Leader, c.Clients = 5, "1", 8
	return c
}

// TestLongOneSlowFollower: in a cluster of five one slow link, disk or processor costs at most
// 5 % of throughput and 20 % of p99.
func TestLongOneSlowFollower(t *testing.T) {
	for _, p := range withLeader {
		for _, slow := range slowFollower {
			c := beside(p, slow)
			c.Duration = 3 * time.Second
			base := run(t, c)
			c.Faults = []string{slow}
			r := run(t, c)
			if len(r.Faults) != 1 || r.Faults[0].Skipped != "" {
				t.Fatalf("%+v", r.Faults)
			}
			if r.Throughput < .95*base.Throughput {
				t.Errorf("%s, %s: %.0f/s, %.0f/s without", p, slow, r.Throughput, base.Throughput)
			}
			if a, b := *r.Latency.Response.P99, *base.Latency.Response.P99; float64(a) > 1.2*float64(b) {
				t.Errorf("%s, %s: p99 %v, %v without", p, slow, time.Duration(a), time.Duration(b))
			}
			if r.Totals.Overflowed > 0 {
				t.Errorf("%s, %s: %d frames overflowed a queue", p, slow, r.Totals.Overflowed)
			}
		}
	}
}

// TestLongASlowFollowerTakesBoundedMemory: what the leader's window no longer holds a laggard
// gets as a snapshot, not as frames without end. So once its link is full, a run of twice the
// length allocates hardly more, though each of the others is sent 90 MB more.
func TestLongASlowFollowerTakesBoundedMemory(t *testing.T) {
	for _, p := range withLeader {
		for _, slow := range slowFollower {
			allocated := func(d time.Duration) (result.Run, float64) {
				c := beside(p, slow)
				c.Size, c.Duration, c.Faults = 4<<10, d, []string{slow}
				c.Window = 256 << 10 // One window per slow sync must be far less than the load.
				var before, after runtime.MemStats
				runtime.ReadMemStats(&before)
				r := run(t, c)
				runtime.ReadMemStats(&after)
				return r, float64(after.TotalAlloc-before.TotalAlloc) / (1 << 20)
			}
			_, short := allocated(6 * time.Second)
			r, long := allocated(12 * time.Second)
			sent := float64(r.Totals.FrameBytes["replication"]) / 4 / (1 << 20)
			if more := long - short; more > 8 || sent < 100 {
				t.Errorf("%s, %s: %.1f MiB allocated in 6 s, %.1f MiB in 12 s, with %.0f MiB sent to each follower", p, slow, short, long, sent)
			}
			if r.Totals.Installs == 0 {
				t.Errorf("%s, %s: the slow one was never behind the window", p, slow)
			}
		}
	}
}

func TestLongTransferOutlastsRetainedLog(t *testing.T) {
	for _, protocol := range allNames {
		for _, storage := range []string{bench.StorageMemory, bench.StorageDisk} {
			t.Run(protocol+"/"+storage, func(t *testing.T) {
				c := laggingFollower(protocol)
				c.Storage, c.Keys, c.KeyDistribution = storage, 10_000, workload.Uniform
				checkCaughtUp(t, c, 1)
			})
		}
		t.Run(protocol+"/without values", func(t *testing.T) {
			c := laggingFollower(protocol)
			c.Keys = 180_000
			checkCaughtUp(t, c, 1)
		})
	}
}

func TestLongCatchUpYields(t *testing.T) {
	for _, protocol := range withChanges {
		t.Run(protocol, func(t *testing.T) {
			checkCatchUpYields(t, sharedInterface(protocol, 125e6, 1<<14), 800*time.Millisecond)
		})
	}
}

func TestLongSuggestedElectionTimeoutWorks(t *testing.T) {
	slowInterface := *cost.Builtin("example")
	slowInterface.Bandwidth = 400_000
	for name, test := range map[string]struct {
		change func(*bench.Config)
		names  string
	}{
		"bandwidth":       {func(c *bench.Config) { c.Bandwidth = 200_000 }, "--bandwidth"},
		"several clients": {func(c *bench.Config) { c.Bandwidth, c.Clients = 200_000, 8 }, "--bandwidth"},
		"open loop":       {func(c *bench.Config) { c.Bandwidth, c.Rate = 200_000, 2 }, "--bandwidth"},
		"fault": {func(c *bench.Config) {
			c.Rate, c.Faults = 2, []string{"slow 200KB/s all at 500ms"}
		}, "slow fault"},
		"topology": {func(c *bench.Config) {
			c.Topology, c.Delay, c.Jitter, c.Bandwidth, c.Clients = "wan5", 0, 0, 100_000, 3
			c.Heartbeat, c.ElectionMin, c.ElectionMax = 150*time.Millisecond, 600*time.Millisecond, 1200*time.Millisecond
		}, "--bandwidth"},
		"network interface": {func(c *bench.Config) { c.Cost, c.CostModel, c.Clients = "slow.json", &slowInterface, 4 }, "--cost slow.json"},
	} {
		for _, protocol := range withLeader {
			t.Run(name+"/"+protocol, func(t *testing.T) {
				settings := func(c *bench.Config) {
					c.Protocols, c.Size, c.Clients, c.Retain = []string{protocol}, 128<<10, 1, 1<<20
					c.Duration = 10 * time.Second
					test.change(c)
				}
				r := runDefaults(t, settings)
				s := suggestion(&r)
				if s == nil || !strings.Contains(s[0], test.names) {
					t.Fatalf("%d elections, but no diagnosis names %s: %q, %q", len(r.Elections), test.names, r.Error, r.Warnings)
				}
				r = runDefaults(t, func(c *bench.Config) {
					settings(c)
					c.ElectionMin, _ = time.ParseDuration(s[1])
					c.ElectionMax, _ = time.ParseDuration(s[2])
				})
				if r.Err() != nil || len(r.Elections) > 0 || r.Commands.Acknowledged == 0 || suggestion(&r) != nil {
					t.Errorf("with %s-%s: %v, %d elections, %d commands acknowledged", s[1], s[2], r.Err(), len(r.Elections), r.Commands.Acknowledged)
				}
			})
		}
	}
}
