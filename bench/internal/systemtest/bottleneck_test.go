package systemtest

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/sample"
)

// These tests check the diagnosis of a run by intervention: if it names the limit, twice as much of that resource
// must raise the throughput. They use nothing of the diagnosis but the name.

const (
	leastGain        = 1.1 // of the throughput, when the limit is doubled
	diagnosisMissing = 0.1 // the share of the runs that may gain less, and the share that may be unknown
)

// candidates lists what a case can be drawn to run short of. The run may still find another limit first.
var candidates = []result.Resource{
	result.ResourceRate, result.ResourceClients, result.ResourceWindow, result.ResourceLink, result.ResourceDisk,
	result.ResourceApply, result.ResourceCPU, result.ResourceInterface, result.ResourceSharedCPUs, result.ResourceGenerator,
}

// limitCase is a run whose clients could send demand commands per second if only the delay limited them.
type limitCase struct {
	relationCase
	demand float64
	size   int
	nodes  int
	trip   time.Duration // of a command, roughly
	model  *cost.Model
}

// between draws a number whose logarithm is uniform.
func (c *limitCase) between(lo, hi float64) float64 { return lo * math.Pow(hi/lo, c.Float64()) }

// drawLimitCase draws a run in which the capacity of scarce is a sixth to five quarters of the demand, so that some
// cases are close to the point at which the limit changes. Other resources may be finite too.
func drawLimitCase(f *flowCase, seed uint64, scarce result.Resource) bench.Config {
	c := &limitCase{relationCase: relationCase{flowCase: f}, size: oneOf(f, 64, 256, 1024), nodes: oneOf(f, 3, 3, 5)}
	c.set("protocol", c.protocol.Name)
	c.set("seed", seed)
	c.set("retain", "4MiB")
	c.drawNetwork()
	clients := oneOf(f, 8, 32, 64, 128)
	if scarce == result.ResourceWindow {
		clients, c.size = oneOf(f, 64, 128), oneOf(f, 8<<10, 16<<10) // The smallest window is about 64 KiB.
	}
	c.set("size", fmt.Sprintf("%dB", c.size))
	c.demand = float64(clients) / c.trip.Seconds()
	openLoop := scarce == result.ResourceRate || scarce != result.ResourceClients && c.IntN(2) == 0
	if openLoop {
		c.set("rate", fmt.Sprintf("%.0f/s", c.demand))
	} else {
		c.set("clients", clients)
	}
	c.provide(scarce, c.demand/c.between(0.8, 6))
	if other := oneOf(f, candidates...); other != scarce && other != result.ResourceWindow && c.model == nil {
		c.provide(other, c.demand*c.between(2, 10))
	}
	duration := max(400*time.Millisecond, 30*c.trip)
	switch variant := c.IntN(8); {
	case variant == 0:
		duration = max(2*duration, 1500*time.Millisecond)
		c.set("fault", fmt.Sprintf("crash leader at %v for %v", duration/3, duration/3))
	case variant == 1:
		c.set("mix", "ycsb-a")
		c.set("keys", 100)
	case variant == 2 && c.model == nil && slices.Contains(withLeader, c.protocol.Name):
		c.set("groups", 4)
	}
	c.set("warmup", duration/4)
	c.set("duration", duration)
	cfg := configFromFlags(c.T, c.flags)
	cfg.Drain = 2 * time.Minute
	if c.model != nil {
		cfg.Cost, cfg.CostModel = "drawn.json", c.model
	}
	return cfg
}

func (c *limitCase) drawNetwork() {
	if c.IntN(4) == 0 {
		c.set("topology", "east west 60ms; east north 20ms; west north 70ms")
		c.nodes, c.trip = 3, 50*time.Millisecond
		return
	}
	delay := c.millis(1, 10)
	c.set("nodes", c.nodes)
	c.set("delay", delay)
	c.set("jitter", oneOf(c.flowCase, 0, delay/5))
	c.trip = 2 * delay
}

// provide gives a resource a capacity of about the given commands per second.
func (c *limitCase) provide(resource result.Resource, capacity float64) {
	bytes, each := capacity*float64(c.size+24), float64(time.Second)/capacity
	switch resource {
	case result.ResourceWindow:
		c.set("window", fmt.Sprintf("%.0fB", max(bytes*c.trip.Seconds(), 80<<10)))
	case result.ResourceLink:
		c.set("bandwidth", fmt.Sprintf("%.0fB/s", max(bytes, 50_000)))
	case result.ResourceDisk:
		c.set("storage", "disk")
		c.set("fsync", "always")
		c.set("batch", oneOf(c.flowCase, 1, 2))
		c.set("sync-latency", min(time.Duration(each), 10*time.Millisecond))
	case result.ResourceApply:
		c.set("apply-latency", time.Duration(each))
	case result.ResourceCPU:
		c.model = &cost.Model{Propose: each / 2, Apply: each / 2, Send: each / 20, Receive: each / 20}
	case result.ResourceInterface:
		c.model = &cost.Model{Apply: 100, Bandwidth: int64(max(bytes, 50_000)) * int64(c.nodes-1)}
	case result.ResourceSharedCPUs:
		c.model = &cost.Model{Apply: each / float64(c.nodes+1), Client: each / float64(c.nodes+1)}
		c.flags = append(c.flags, "cost", "epyc", "cores", "1")
	case result.ResourceGenerator:
		c.model = &cost.Model{Apply: 100, Client: each}
		c.flags = append(c.flags, "cost", "epyc", "cores", "8")
	}
}

// doubled returns cfg with twice as much of a resource.
func doubled(cfg bench.Config, resource result.Resource) bench.Config {
	if cfg.CostModel != nil {
		cfg.CostModel = new(*cfg.CostModel)
	}
	switch m := cfg.CostModel; resource {
	case result.ResourceRate:
		cfg.Rate *= 2
	case result.ResourceClients:
		cfg.Clients *= 2
	case result.ResourceWindow:
		cfg.Window *= 2
	case result.ResourceLink:
		cfg.Bandwidth *= 2
	case result.ResourceDisk:
		cfg.SyncLatency /= 2
	case result.ResourceApply:
		cfg.ApplyLatency /= 2
	case result.ResourceCPU:
		m.Propose, m.Apply, m.Send, m.Receive = m.Propose/2, m.Apply/2, m.Send/2, m.Receive/2
	case result.ResourceInterface:
		m.Bandwidth *= 2
	case result.ResourceSharedCPUs:
		cfg.Cores *= 2
	case result.ResourceGenerator:
		m.Client /= 2
	}
	return cfg
}

// TestBottleneckByIntervention draws one case for each seed and protocol. Consecutive seeds take the candidates in turn.
func TestBottleneckByIntervention(t *testing.T) {
	if testing.Short() {
		t.Skip("short tests skip simulated runs, so the sample would be empty")
	}
	seeds := sample.Seeds(sample.Size(2, 20))
	large := len(seeds) >= 2*len(candidates) // A smaller sample is allowed more misses by chance.
	weak := sample.Share{Name: "doubling the bottleneck gains 10%", Limit: diagnosisMissing, Strict: large}
	unknown := sample.Share{Name: "the bottleneck is known", Limit: diagnosisMissing, Strict: large}
	named := map[result.Resource]int{}
	for i, p := range protocols {
		for _, seed := range seeds {
			t.Run(fmt.Sprintf("%s/%d", p.Name, seed), func(t *testing.T) {
				scarce := candidates[(int(seed)+2*i)%len(candidates)]
				cfg := drawLimitCase(&flowCase{T: t, Rand: rand.New(rand.NewPCG(seed, uint64(i))), protocol: p}, seed, scarce)
				before := runReplayable(t.Context(), t, cfg)
				limit := before.Limit.Resource
				named[limit]++
				unknown.Cases++
				if limit == result.ResourceUnknown {
					unknown.Misses++
					t.Logf("unknown, although %s is scarce; replay: %s; model: %+v", scarce, replayCommand(cfg), cfg.CostModel)
					return
				}
				weak.Cases++
				after := runReplayable(t.Context(), t, doubled(cfg, limit))
				if gain := after.Throughput / before.Throughput; gain < leastGain {
					weak.Misses++
					t.Logf("%s is scarce, and doubling %+v multiplies the throughput by %.2f; replay: %s; model: %+v",
						scarce, *before.Limit, gain, replayCommand(cfg), cfg.CostModel)
				}
			})
		}
	}
	t.Log("named:", named)
	sample.Judge(t, weak)
	sample.Judge(t, unknown)
	for _, candidate := range candidates {
		if named[candidate] == 0 && large {
			t.Errorf("no run was limited by %s", candidate)
		}
	}
}
