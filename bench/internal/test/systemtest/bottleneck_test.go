package systemtest

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/experiment/diagnosis"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/sample"
	"github.com/consbench/consbench/bench/workload"
)

// These tests check the diagnosis of a run by intervention: if it names the limit, twice as much of that resource
// must help in the time that it names. They use nothing else of the diagnosis.

const (
	leastGain        = 1.1 // of the throughput, when the limit is doubled
	leastRelief      = 1.5 // the factor by which the waiting in an open loop must fall instead, because its arrivals are fixed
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
// cases are close to the point at which the limit changes. Other resources may be finite too. Half of the
// cases use verb, and half of the open loops have phases.
func drawLimitCase(f *flowCase, seed uint64, scarce result.Resource, verb fault.Verb) bench.Config {
	c := &limitCase{relationCase: relationCase{flowCase: f}, size: oneOf(f, 64, 256, 1024), nodes: oneOf(f, 3, 3, 5)}
	c.set("protocol", c.protocol.Name)
	c.set("seed", seed)
	c.set("retain", "4MiB")
	hasFault := c.IntN(2) == 0
	c.drawNetwork(hasFault && verb.ChangesMembers())
	clients := oneOf(f, 8, 32, 64, 128)
	if scarce == result.ResourceWindow {
		clients, c.size = oneOf(f, 64, 128), oneOf(f, 8<<10, 16<<10) // The smallest window is about 64 KiB.
	}
	c.set("size", fmt.Sprintf("%dB", c.size))
	c.demand = float64(clients) / c.trip.Seconds()
	openLoop := scarce == result.ResourceRate || scarce != result.ResourceClients && c.IntN(2) == 0
	duration := max(400*time.Millisecond, 30*c.trip)
	hasPhases := openLoop && c.IntN(2) == 0
	if hasFault || hasPhases {
		duration = 1500 * time.Millisecond
	}
	switch {
	case hasPhases:
		c.drawPhases(duration / 3)
	case openLoop:
		c.set("rate", fmt.Sprintf("%.0f/s", c.demand))
		c.set("duration", duration)
	default:
		c.set("clients", clients)
		c.set("duration", duration)
	}
	c.provide(scarce, c.demand/c.between(0.8, 6))
	if other := oneOf(f, candidates...); other != scarce && other != result.ResourceWindow && c.model == nil {
		c.provide(other, c.demand*c.between(2, 10))
	}
	if hasFault {
		entry, needed := exampleOf(verb, oneOf(f, "", " for 500ms"))
		c.flags = append(c.flags, needed...)
		c.set("fault", entry)
	}
	verbAllowsGroups := !hasFault || !verb.Operation() && verb.Subject() != fault.OnProcessor
	switch variant := c.IntN(8); {
	case variant < 2:
		c.set("mix", "ycsb-a")
		c.set("keys", 100)
		c.set("read-mode", oneOf(f, lists.Filter([]smr.ReadMode{smr.ReadLog, smr.ReadIndex}, c.protocol.ServesReads)...))
	case variant == 2 && c.model == nil && verbAllowsGroups && slices.Contains(withLeader, c.protocol.Name):
		c.set("groups", 4)
	}
	c.set("warmup", max(100*time.Millisecond, 8*c.trip))
	cfg := configFromFlags(c.T, c.flags)
	cfg.Drain = 2 * time.Minute
	if c.model != nil {
		cfg.Cost, cfg.CostModel = "drawn.json", c.model
	}
	return cfg
}

func (c *limitCase) drawNetwork(threeLocalNodes bool) {
	if threeLocalNodes {
		c.nodes = 3
	} else if c.IntN(4) == 0 {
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

// drawPhases draws three phases of the given length. One of them reaches the demand, and the others are light.
func (c *limitCase) drawPhases(length time.Duration) {
	heavy := c.IntN(3)
	for i := range 3 {
		load := fmt.Sprintf("steady %.0f/s", c.demand/10)
		if i == heavy {
			load = oneOf(c.flowCase,
				fmt.Sprintf("steady %.0f/s", c.demand),
				fmt.Sprintf("ramp %.0f/s to %.0f/s", c.demand/10, c.demand),
				fmt.Sprintf("burst %.0f", c.demand*length.Seconds()/4))
		}
		c.set("phase", fmt.Sprintf("%s for %v", load, length))
	}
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
		if c.IntN(2) == 0 {
			c.set("disk-bandwidth", fmt.Sprintf("%.0fB/s", max(bytes, 100_000)))
			return
		}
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

// doubled returns cfg with twice as much of a resource, by the changes of --diagnose. That has none for the rate, or for
// an outage, whose faults are removed here.
func doubled(cfg bench.Config, resource result.Resource) bench.Config {
	switch resource {
	case result.ResourceRate:
		cfg.Rate *= 2
		cfg.Phases = lists.Map(cfg.Load(), func(p workload.Phase) string {
			p.From, p.To, p.Count = 2*p.From, 2*p.To, 2*p.Count
			return p.String()
		})
		cfg.FollowPhases()
	case result.ResourceOutage:
		cfg.Faults = nil
	}
	return diagnosis.Relieve(cfg, resource, 2)
}

// timedRun is a run with the times of its acknowledged commands, as their clients saw them.
type timedRun struct {
	*result.Run
	commands []commandTimes
}

// commandTimes holds nanoseconds since the start of the measured period.
type commandTimes struct{ due, answered int64 }

func runTimed(t *testing.T, cfg bench.Config) (r timedRun) {
	began, due := smr.Never, map[client.Event]smr.Time{}
	r.Run = runTraced(t.Context(), t, cfg, func(e client.Event) {
		id := client.Event{Worker: e.Worker, Group: e.Group, Session: e.Session, Seq: e.Seq, Get: e.Get}
		switch at, inFlight := due[id]; {
		case e.Kind == client.Began:
			began = e.At
		case e.Kind == client.Assigned && e.At >= began:
			due[id] = e.At
		case e.Kind == client.Answered && inFlight:
			r.commands = append(r.commands, commandTimes{int64(at - began), int64(e.At - began)})
			delete(due, id)
		}
	})
	return r
}

// within returns the acknowledgements, and the nanoseconds for which commands waited, in the time that b names.
func (r timedRun) within(b *result.Bottleneck) (acknowledged, waited float64) {
	until := cmp.Or(b.Until, r.Measured)
	for _, c := range r.commands {
		if b.From <= c.answered && c.answered < until {
			acknowledged++
		}
		waited += float64(max(min(c.answered, until)-max(c.due, b.From), 0))
	}
	return acknowledged, waited
}

// refute returns the evidence against the limit of a run of cfg, or "" if the interventions confirm it.
func refute(t *testing.T, cfg bench.Config, before timedRun, scarce result.Resource) string {
	limit := before.Limit
	served, waited := before.within(limit)
	relieved := cfg
	for _, b := range limit.Candidates() {
		relieved = doubled(relieved, b.Resource)
	}
	servedAfter, waitedAfter := runTimed(t, relieved).within(limit)
	// Next to nothing is served in an outage, so a change that only shifts it would multiply that. The gain must then
	// be half of what the run served in the same time on average.
	needed := (leastGain - 1) * served
	if usual := before.Throughput * time.Duration(limit.Length).Seconds(); served < usual/100 {
		needed = usual / 2
	}
	drainsSooner := cfg.Rate > 0 && limit.Until > 0 && waited > leastRelief*waitedAfter
	if servedAfter-served <= needed && !drainsSooner {
		return fmt.Sprintf("doubling it multiplies the throughput by %.2f and the waiting by %.2f", servedAfter/served, waitedAfter/waited)
	}
	// A higher rate also helps a run that was overloaded for only a part of its time, so that does not clear the cluster.
	if limit.Is(result.ResourceRate) && !scarce.IsLoad() && !limit.NearlyFull() {
		const noticeable = float64(25 * time.Millisecond) // per command; more than any resource takes without a queue
		_, waitedAfter = runTimed(t, doubled(cfg, scarce)).within(limit)
		if waited > 2*waitedAfter && waited-waitedAfter > noticeable*served {
			return fmt.Sprintf("doubling the scarce resource multiplies the waiting by %.2f", waitedAfter/waited)
		}
	}
	return ""
}

// TestInterventionRefutesWrongLimits blames an outage on each resource in turn.
func TestInterventionRefutesWrongLimits(t *testing.T) {
	flags := strings.Fields("protocol raft clients 8 duration 1500ms warmup 100ms cost epyc bandwidth 100MB/s " +
		"sync-latency 1ms apply-latency 20us")
	cfg := configFromFlags(t, append(flags, "fault", "crash majority at 500ms for 500ms"))
	before := runTimed(t, cfg)
	for _, blamed := range append(slices.Clone(candidates[1:]), result.ResourceOutage) {
		before.Limit.Resource = blamed
		if evidence := refute(t, cfg, before, blamed); (evidence == "") != (blamed == result.ResourceOutage) {
			t.Errorf("blaming %s gives the evidence %q", blamed, evidence)
		}
	}
}

// nthLimitCase draws the case of a seed for protocol i. Consecutive seeds take the candidates and the verbs in turn.
func nthLimitCase(t *testing.T, i int, seed uint64) (cfg bench.Config, scarce result.Resource) {
	p := protocols[i]
	verbs := lists.Filter(simulatedVerbs, func(v fault.Verb) bool { return !v.Operation() || slices.Contains(withOperations, p.Name) })
	scarce = candidates[(int(seed)+2*i)%len(candidates)]
	shift := int(seed) / len(candidates) // lets every verb meet every candidate
	verb := verbs[(int(seed)+shift+7*i)%len(verbs)]
	cfg = drawLimitCase(&flowCase{T: t, Rand: rand.New(rand.NewPCG(seed, uint64(i))), protocol: p}, seed, scarce, verb)
	if cfg.CostModel != nil && warmupOutlastsLeaders(t, cfg) {
		cfg.Warmup = 0 // The error advises that. The overload then begins in the measured period, and must be diagnosed.
	}
	return cfg, scarce
}

// warmupOutlastsLeaders reports whether a run of cfg fails because the backlog of its warm-up takes each leader longer
// than an election timeout. It checks that explanation by raising the timeout.
func warmupOutlastsLeaders(t *testing.T, cfg bench.Config) bool {
	_, err := bench.Run(t.Context(), cfg, protocols, nil)
	if err == nil || !strings.Contains(err.Error(), "outlasts --election-timeout") {
		return false
	}
	cfg.ElectionMin, cfg.ElectionMax = 10*cfg.ElectionMin, 10*cfg.ElectionMax
	if _, again := bench.Run(t.Context(), cfg, protocols, nil); again != nil {
		t.Errorf("the error %q blames the election timeout, but ten times as much gives %q", err, again)
	}
	return true
}

// TestBacklogOutlastsLeaders checks both diagnoses of a CPU that needs longer than an election timeout for the waiting
// commands. Each new leader receives all of them again, so the cluster does not recover.
func TestBacklogOutlastsLeaders(t *testing.T) {
	flags := "protocol raft nodes 5 delay 10ms jitter 0s rate 400/s duration 600ms warmup 300ms"
	cfg := configFromFlags(t, strings.Fields(flags))
	skipIfShort(t, cfg)
	const each = float64(6 * time.Millisecond)
	cfg.Cost, cfg.CostModel = "slow.json", &cost.Model{Propose: each, Apply: each, Send: each / 10, Receive: each / 10}
	if !warmupOutlastsLeaders(t, cfg) {
		t.Error("the run with a warm-up has no error that names the election timeout")
	}
	cfg.Warmup = 0
	if limit := runTimed(t, cfg).Limit; !limit.Is(result.ResourceCPU) {
		t.Errorf("the limit is %+v, want the CPU", limit)
	}
}

// pinnedLimitSeeds are the cases of Raft for the bottlenecks that the first two seeds lack: the disks, a CPU, the
// shared CPUs and the window.
var pinnedLimitSeeds = []uint64{4, 6, 8, 22}

// TestBottleneckByIntervention draws one case for each seed and protocol.
func TestBottleneckByIntervention(t *testing.T) {
	if testing.Short() {
		t.Skip("short tests skip simulated runs, so the sample would be empty")
	}
	seeds := sample.Seeds(sample.Size(2, 20))
	// A smaller sample is allowed more misses by chance. The soak judges all of its shards together.
	large := sample.Large()
	weak := sample.Share{Name: "doubling the bottleneck gains 10%", Limit: diagnosisMissing, Strict: large}
	unknown := sample.Share{Name: "the bottleneck is known", Limit: diagnosisMissing, Strict: large}
	named := map[result.Resource]int{}
	for i, p := range protocols {
		own := seeds
		if p.Name == "raft" && sample.OwnSeeds() {
			own = lists.Unique(slices.Concat(seeds, pinnedLimitSeeds))
		}
		for _, seed := range own {
			t.Run(fmt.Sprintf("%s/%d", p.Name, seed), func(t *testing.T) {
				cfg, scarce := nthLimitCase(t, i, seed)
				before := runTimed(t, cfg)
				limit := before.Limit.Resource
				named[limit]++
				unknown.Cases++
				if limit == result.ResourceUnknown {
					unknown.Misses++
					t.Logf("unknown, although %s is scarce; replay: %s; model: %+v", scarce, replayCommand(cfg), cfg.CostModel)
					return
				}
				weak.Cases++
				if evidence := refute(t, cfg, before, scarce); evidence != "" {
					weak.Misses++
					t.Logf("%s is scarce, and the limit is %+v, but %s; replay: %s; model: %+v",
						scarce, *before.Limit, evidence, replayCommand(cfg), cfg.CostModel)
				}
			})
		}
	}
	t.Log("named:", named)
	sample.Judge(t, weak)
	sample.Judge(t, unknown)
	var unreached []string
	for _, candidate := range append(slices.Clone(candidates), result.ResourceOutage) {
		if named[candidate] == 0 {
			unreached = append(unreached, fmt.Sprintf("the bottleneck %s", candidate))
		}
	}
	sample.Cover(t, unreached)
}
