package crosscheck

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/topology"
)

// drawer draws the flags of one run. To keep runs cheap, it first draws the capacity of the cluster
// and then derives the bandwidth, the load and the durations from it.
type drawer struct {
	*rand.Rand
	flags []string // names and values, alternating

	protocol smr.Protocol
	nodes    int
	size     int           // the mean payload in bytes
	scale    time.Duration // the shortest election timeout
	trip     time.Duration // a typical round trip between replicas
	capacity float64       // commands per second
	duration time.Duration
	disk     bool
	cost     bool
}

// commandBudget is about the largest number of commands in the measured period or the warm-up.
const commandBudget = 2500

// draw returns the flags for a seed, as alternating names and values.
func draw(seed uint64) []string {
	d := &drawer{Rand: rand.New(rand.NewPCG(seed, 0x63726f7373))}
	d.set("seed", seed)
	d.cluster(seed)
	d.network()
	d.load()
	for range pick(d, 0, 0, 1, 1, 2, 2, 3, 4) {
		d.set("fault", d.fault())
	}
	if d.chance(.3) {
		d.keyValue()
	}
	if d.protocol.PartialOrder != nil && !d.has("keys") && d.chance(.6) {
		d.set("conflicts", pick(d, "0%", "10%", "50%", "100%"))
	}
	if d.chance(.3) {
		d.mixedSizes(d.size)
	}
	if d.has("rate") && d.chance(.3) {
		d.trace()
	}
	if d.chance(.1) {
		d.set("outage-limit", d.time(d.trip/2, 4*d.scale))
	}
	if d.has("topology") && d.chance(.5) {
		d.set("fault", d.regionCut())
	}
	return d.flags
}

func (d *drawer) set(name string, value any) { d.flags = append(d.flags, name, fmt.Sprint(value)) }

func (d *drawer) chance(p float64) bool { return d.Float64() < p }

func pick[T any](d *drawer, from ...T) T { return from[d.IntN(len(from))] }

// between draws a number whose logarithm is uniform.
func (d *drawer) between(low, high float64) float64 { return low * math.Pow(high/low, d.Float64()) }

// time draws a whole number of milliseconds, at least one.
func (d *drawer) time(low, high time.Duration) time.Duration {
	return max(time.Millisecond, time.Duration(d.between(float64(low), float64(high))).Round(time.Millisecond))
}

func perSecond(rate float64) string { return strconv.FormatFloat(max(rate, 0.01), 'f', 2, 64) + "/s" }

func (d *drawer) cluster(seed uint64) {
	// Many of the figures describe a single proposer. Of those protocols, the first is the most likely.
	single := builtin.Where(func(p smr.Protocol) bool { return !p.Nearest })
	var weighted []smr.Protocol
	for i := range single {
		weighted = append(weighted, slices.Repeat(single[i:i+1], len(single)-i)...)
	}
	d.protocol = pick(d, weighted...)
	const period = 13 // It is prime, so that these seeds also get the comparison of the commands.
	for i, p := range builtin.Where(func(p smr.Protocol) bool { return p.Nearest }) {
		if seed%period == uint64(5*(i+1)%period) {
			d.protocol = p
		}
	}
	d.set("protocol", d.protocol.Name)
	d.nodes = pick(d, 1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5)
	if d.protocol.Leaderless && !d.protocol.Nearest && d.chance(.3) {
		d.set("proposers", "all")
	}
	if d.protocol.Flexible && !d.protocol.Leaderless && d.nodes > 3 && d.chance(.2) {
		d.set("q1", d.nodes-1)
		d.set("q2", 2)
	}
	if d.chance(.15) {
		d.set("pre-vote", false)
	}
	if d.chance(.15) {
		d.set("check-quorum", false)
	}
	if d.chance(.1) {
		d.set("batch", pick(d, 1, 8))
	}
	if d.chance(.95) { // the default takes longer to allocate than most runs take
		d.set("retain", pick(d, "256KiB", "1MiB"))
	}
	if d.disk = d.chance(.05); d.disk {
		d.set("storage", "disk")
	}
	if d.chance(.15) {
		d.set("sync-latency", d.time(time.Millisecond, 20*time.Millisecond))
	}
	if d.cost = d.chance(.05); d.cost {
		d.set("cost", "example")
	}
}

func (d *drawer) network() {
	d.scale = 150 * time.Millisecond
	switch {
	case d.nodes == 5 && d.chance(.2):
		d.set("topology", "wan5")
		d.trip, d.scale = 150*time.Millisecond, time.Second
	case d.nodes == 3 && d.chance(.15):
		d.trip = d.time(4*time.Millisecond, 100*time.Millisecond)
		d.set("topology", fmt.Sprintf("east west %v; east north %v; west north %v", d.trip, d.trip/2, d.trip*5/4))
		d.scale = max(d.scale, 5*d.trip)
		if d.chance(.3) {
			d.set("client-regions", pick(d, "east", "west,north", "west=2,north=1", "east,west=2"))
		}
	default:
		d.set("nodes", d.nodes)
		delay := d.time(time.Millisecond, 40*time.Millisecond)
		d.trip = 2 * delay
		d.set("delay", delay)
		if d.chance(.6) {
			d.set("jitter", delay/pick[time.Duration](d, 2, 5, 10))
		}
		if d.chance(.1) {
			d.scale = max(2*d.trip, d.time(50*time.Millisecond, 500*time.Millisecond))
			d.set("election-timeout", fmt.Sprintf("%v-%v", d.scale, 2*d.scale))
			d.set("heartbeat", (d.scale / 4).Round(time.Millisecond))
		}
	}
	if d.chance(.1) {
		d.set("loss", pick(d, "0.1%", "1%", "10%"))
	}
	d.size = pick(d, 16, 64, 256, 256, 1024, 1024, 4096, 16384)
	d.set("size", fmt.Sprintf("%dB", d.size))
	d.capacity = d.between(30, min(3000, 1e6/float64(d.size)))
	if d.chance(.45) {
		const overhead = 100 // bytes of headers per command, roughly
		d.set("bandwidth", fmt.Sprintf("%dB/s", int(d.capacity*float64(d.size+overhead))))
	}
}

func (d *drawer) load() {
	rate := d.capacity * d.between(.01, 10)
	closed := d.chance(.4)
	if closed {
		clients := int(d.between(1, 128))
		if !d.has("bandwidth") { // only the round trip limits the rate
			clients = max(1, min(clients, int(d.capacity*d.trip.Seconds())))
		}
		clients = max(clients, d.regions())
		d.set("clients", clients)
		inflight := pick(d, 1, 1, 1, 1, 2, 4)
		d.set("inflight", inflight)
		rate = float64(clients*inflight) / d.trip.Seconds()
		if d.has("bandwidth") {
			rate = min(rate, d.capacity)
		}
		if d.nodes == 1 && !d.has("sync-latency") { // otherwise commands take no time
			d.set("sync-latency", d.trip)
		}
		if d.nodes == 1 {
			sync, _ := time.ParseDuration(d.value("sync-latency"))
			rate = float64(clients*inflight) / sync.Seconds()
		}
	}
	longest := min(30*d.scale, time.Duration(commandBudget/rate*float64(time.Second)))
	d.duration = d.time(longest/4, longest)
	if d.chance(.15) {
		d.duration = d.time(longest/100, longest/4)
	}
	switch {
	case closed:
		d.set("duration", d.duration)
	case d.chance(.25):
		d.phases(rate)
	default:
		d.set("rate", perSecond(rate))
		d.set("duration", d.duration)
	}
	if !closed && d.chance(.3) {
		d.set("arrival", "constant")
	}
	if !closed {
		d.set("inflight", pick(d, 1, 1, 4)) // with 1, an overload exhausts the clients
	}
	switch {
	case d.chance(.05):
		d.set("cold-start", true)
	case d.chance(.4):
		d.set("warmup", "0s")
	default:
		d.set("warmup", d.time(longest/50, longest))
	}
	if d.chance(.3) {
		d.set("timeout", d.time(d.trip/2, 3*time.Second))
	}
	if d.chance(.05) {
		d.set("keys", 20)
	}
}

// keyValue turns the load into a key-value workload.
func (d *drawer) keyValue() {
	mode := pick(d, "log", "index", "lease", "follower", "stale")
	if !d.protocol.ServesReads(smr.ReadIndex) {
		mode = "log"
	}
	d.set("read-mode", mode)
	if !d.has("keys") {
		d.set("keys", pick(d, 1, 20))
	}
	instant := mode == "lease" || mode == "stale" || d.nodes <= 2 // a leader of two replicas needs no confirmation
	switch {
	case d.has("clients") && (instant || d.has("bandwidth")): // only its writes slow a closed loop down
		d.set("mix", pick(d, "ycsb-a", "ycsb-f"))
	case d.chance(.5):
		d.set("mix", pick(d, "ycsb-a", "ycsb-b", "ycsb-c", "ycsb-d", "ycsb-f"))
	default:
		d.set("read-ratio", pick(d, "10%", "80%", "100%"))
	}
}

func (d *drawer) value(name string) string {
	for i := 0; i < len(d.flags); i += 2 {
		if d.flags[i] == name {
			return d.flags[i+1]
		}
	}
	return ""
}

func (d *drawer) has(name string) bool { return d.value(name) != "" }

// regions returns an upper limit on the number of regions with clients.
func (d *drawer) regions() int {
	if d.has("topology") {
		return d.nodes
	}
	return 1
}

// phases divides the duration into phases, of which at least one has load.
func (d *drawer) phases(rate float64) {
	n := 2 + d.IntN(3)
	length := max(4*time.Millisecond, (d.duration / time.Duration(n)).Round(time.Millisecond))
	d.duration = length * time.Duration(n)
	steady := d.IntN(n)
	for i := range n {
		phase := pick(d, "pause",
			"steady "+perSecond(rate*d.between(.1, 1)),
			fmt.Sprintf("ramp %s to %s", perSecond(rate/10), perSecond(rate)),
			fmt.Sprintf("burst %d every %v", 1+int(rate*length.Seconds()/4), length/4))
		if i == steady {
			phase = "steady " + perSecond(rate)
		}
		d.set("phase", fmt.Sprintf("%s for %v", phase, length))
	}
}

// fault draws one entry of the schedule. It may be too short to do any harm, or never heal.
func (d *drawer) fault() string {
	targets := []string{"leader", "leader", "leader", "any", "all", fmt.Sprintf("node %d", 1+d.IntN(d.nodes))}
	if d.nodes >= 3 {
		targets = append(targets, "leader", "follower", "minority", "majority without leader", "majority with leader")
	}
	target := pick(d, targets...)
	actions := []string{
		"crash " + target, "crash " + target, "crash " + target, "crash leader", "pause " + target, "pause leader",
		pick(d, "disk stall ", "disk slow 30ms ", "disk full ", "disk fail ") + target,
		"clock drift " + pick(d, "5% ", "-20% ", "50% ") + target,
	}
	if d.nodes >= 2 {
		actions = append(actions,
			"isolate "+target, "loss 100% "+target,
			pick(d, "cut leader -> follower", "cut follower -> leader", "cut leader <-> follower"),
			pick(d, "loss 30% ", "duplicate 20% ", "reorder 20% ", "slow 20KB/s ", fmt.Sprintf("delay %v ", d.time(d.scale/20, 4*d.scale)))+target)
	}
	if d.nodes >= 3 {
		actions = append(actions, "partition "+pick(d, "minority with leader", "minority without leader"))
	}
	if d.cost {
		actions = append(actions, "cpu slow 100x "+target)
	}
	at := time.Duration(d.Int64N(int64(d.duration))).Truncate(time.Millisecond)
	if d.chance(.03) {
		return fmt.Sprintf("clock jump %v %s at %v", d.time(d.scale/10, 4*d.scale), target, at)
	}
	return d.timed(pick(d, actions...), at)
}

// regionCut draws a fault that cuts off one or two regions together with their clients.
func (d *drawer) regionCut() string {
	names := []string{"east", "west", "north"}
	if d.value("topology") == topology.WAN5 {
		names = slices.Clone(topology.Builtin(topology.WAN5).Regions)
	}
	d.Shuffle(len(names), func(i, k int) { names[i], names[k] = names[k], names[i] })
	near := "region " + pick(d, names[0], names[0], "{"+names[0]+","+names[1]+"}")
	far := pick(d, "all", "region "+names[2])
	action := pick(d, "isolate "+near, "partition "+near+" | "+far, "cut "+near+" -> "+far, "cut "+far+" -> "+near)
	return d.timed(action, time.Duration(d.Int64N(int64(d.duration))).Truncate(time.Millisecond))
}

// timed adds a start and a drawn end to an action.
func (d *drawer) timed(action string, at time.Duration) string {
	length := d.time(d.scale/15, 15*d.scale)
	switch {
	case d.chance(.2):
		return fmt.Sprintf("%s at %v", action, at)
	case d.chance(.08):
		return fmt.Sprintf("%s at %v until healed", action, at)
	case d.chance(.1):
		every := max(2*time.Millisecond, d.time(d.duration/6, d.duration/2))
		return fmt.Sprintf("%s at %v every %v for %v", action, at, every, min(length, every/2))
	}
	return fmt.Sprintf("%s at %v for %v", action, at, length)
}
