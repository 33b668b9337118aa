package systemtest

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/workload"
)

var largeState = flag.Bool("values.large", false, "run TestGibibyteSnapshot, which needs 5 GiB of memory")

// laggingFollower returns a simulation in which replica 3 misses four seconds of writes, and then
// needs a snapshot that takes seconds on its link. The writes during that time exceed what the
// leader retains. Replica 2 pauses near the end, so that commits depend on replica 3.
func laggingFollower(protocol string) bench.Config {
	c := virtual(protocol)
	c.Nodes, c.Leader, c.Clients, c.Rate, c.Size = 3, "1", 8, 600, 200
	c.Bandwidth, c.Retain, c.Window = 500_000, 8<<10, c.MaxMessage()
	c.Duration, c.Faults = 16*time.Second, []string{"crash node 3 at 100ms for 4s", "pause node 2 at 15s for 35ms"}
	if config.Find(protocols, protocol).Leaderless { // The snapshot shares its link with the new entries.
		c.Duration, c.Faults[1] = 20*time.Second, "pause node 2 at 19s for 35ms"
	}
	return c
}

// checkCaughtUp runs c and checks that replica 3 had caught up when replica 2 paused.
func checkCaughtUp(t *testing.T, c bench.Config, installs uint64) {
	t.Helper()
	r, limit := run(t, c), 20*time.Millisecond
	if config.Find(protocols, r.Protocol).Nearest { // The clients of replica 3 must first detect its crash.
		limit = 2 * c.ElectionMax
	}
	if longest := time.Duration(*r.Latency.Response.Max); len(r.Elections) > 0 || r.Totals.Installs == 0 || r.Totals.Installs > installs || longest > limit {
		t.Errorf("%d elections, %d snapshots installed (want 1 to %d), and a response took %v", len(r.Elections), r.Totals.Installs, installs, longest)
	}
}

// TestGibibyteSnapshot also checks memory. A run without faults shows what a replica normally
// takes, and all further growth of the process is attributed to the one that gets the snapshot.
func TestGibibyteSnapshot(t *testing.T) {
	if !*largeState {
		t.Skip("needs -values.large")
	}
	c := laggingFollower("raft")
	c.Keys, c.Size, c.KeyDistribution = 1<<20, 1024, workload.Uniform
	c.Rate, c.Clients, c.Bandwidth, c.Retain, c.Window = 15_000, 128, 150e6, 16<<20, 8<<20
	peak := func() float64 {
		mapped := []metrics.Sample{{Name: "/memory/classes/total:bytes"}} // This includes released memory.
		metrics.Read(mapped)
		return float64(mapped[0].Value.Uint64()) / float64(c.Keys*c.Size)
	}
	healthy := c
	healthy.Faults, healthy.Duration = nil, 4*time.Second
	run(t, healthy)
	normal := peak() / 3
	checkCaughtUp(t, c, 1)
	receiver := peak() - 2*normal
	if t.Logf("a replica takes %.2f times its state, and %.2f times with a snapshot", normal, receiver); receiver >= 2.5 {
		t.Error("the limit is 2.5 times")
	}
}

// TestValuesSurviveFaults injects faults while snapshots are written and sent. The verdict compares
// the values of the replicas.
func TestValuesSurviveFaults(t *testing.T) {
	skipIfShort(t, virtual("raft"))
	var installs, taken uint64
	n := uint64(len(protocols))
	for _, seed := range sample.Seeds(10) {
		index := seed - 1
		rng := rand.New(rand.NewPCG(index, 0))
		c := virtual(protocols[index%n].Name)
		c.Seed, c.Storage = seed, []string{bench.StorageMemory, bench.StorageDisk}[index/n%2]
		c.Nodes, c.Clients, c.Rate, c.Warmup, c.SyncLatency = 3, 16, 1000, 0, 500*time.Microsecond
		c.KeyDistribution, c.ReadRatio, c.Keys, c.Size = workload.Uniform, .1, 50+rng.IntN(700), 2000
		c.Retain, c.Window, c.Loss, c.Bandwidth = 0, c.MaxMessage(), .02*float64(rng.IntN(2)), 20e6
		c.Faults = []string{"crash node 3 at 100ms for 400ms"}
		for i := range 3 {
			fault := []string{"crash", "crash", "disk stall", "disk fail", "disk full", "isolate"}[rng.IntN(6)]
			c.Faults = append(c.Faults, fmt.Sprintf("%s node %d at %dms for %dms", fault, 1+rng.IntN(3), 510+450*i+rng.IntN(150), 10+rng.IntN(200)))
		}
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			r := run(t, c)
			installs += r.Totals.Installs
			taken += r.Totals.Snapshots
		})
	}
	if t.Logf("%d snapshots installed, %d saved", installs, taken); installs == 0 || taken <= installs {
		t.Error("the cases do not exercise snapshots")
	}
}
