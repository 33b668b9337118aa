// Package plan translates the configuration of a run into options for its cores, clients, links and
// goroutines. It starts nothing.
package plan

import (
	"cmp"
	"os"
	"runtime"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// Plan derives the options of a run's components from its configuration.
type Plan struct {
	*config.Config
	Colocated bool // the clients are next to every replica, even in a topology
}

// Of returns the plan of a run of c, which must be valid.
func Of(c *config.Config) Plan { return Plan{Config: c} }

// Processors returns GOMAXPROCS for the run. A goroutine in fdatasync holds its processor until the
// scheduler's monitor notices, which takes 20 us to 10 ms, so two syncs on two processors would
// stall the cluster. Each log therefore gets one extra processor. The exception is a CPU quota that
// keeps GOMAXPROCS below the processor count: extra threads would exceed the quota, and the kernel
// would throttle all of them for the rest of each 100 ms period.
//
// Replica processes on this machine divide its processors among them. Otherwise the idle threads of
// one process, which spin before they sleep, would delay the threads of the others.
func (c Plan) Processors(has machine.Processors) int {
	n := runtime.GOMAXPROCS(0)
	if c.Processes && len(c.Cluster) == 0 && os.Getenv("GOMAXPROCS") == "" {
		return max(1, n/(c.Replicas()+1))
	}
	if c.Storage == config.StorageDisk && c.Network != config.NetworkSim && !c.Processes && (has.Quota == 0 || n >= has.Allowed) {
		n += c.Replicas() * c.GroupLayout().Hosts()
	}
	if c.RealPackets() && (has.Quota == 0 || n >= has.Allowed) {
		n++ // The packet device blocks in system calls too, and must not wait for a busy replica.
	}
	return n
}

// WantsOneProcessor reports whether one client sends one request at a time to a single described server. Nothing in this
// process can then run in parallel. With an idle processor, the scheduler would wake a thread for each request, which
// takes a fifth of the round trip to a fast server.
func (c Plan) WantsOneProcessor() bool {
	hasOneRequest := c.Rate == 0 && c.RateTrace == nil && c.Clients == 1 && c.Inflight <= 1
	return c.IsDescribed() && c.Replicas() == 1 && hasOneRequest && os.Getenv("GOMAXPROCS") == ""
}

// CoreConfig returns the configuration that all protocol cores share.
func (c Plan) CoreConfig() smr.Config {
	layout := c.Layout()
	core := smr.Config{
		Peers: cluster.Members(layout.Replicas), Spares: layout.Replicas - c.Nodes, Reconfigures: layout.Changes, Alpha: c.Alpha,
		Seed:        c.Seed,
		ElectionMin: smr.Time(c.ElectionMin), ElectionMax: smr.Time(c.ElectionMax), Heartbeat: smr.Time(c.Heartbeat),
		MaxFrame: c.MaxMessage(), Inflight: c.Window, Pipeline: c.Pipeline, Bandwidth: c.LinkCapacity(), Retain: c.Retain,
		Prefault: c.Network != config.NetworkSim, OverTCP: c.OverTCP(),
		PreVote: c.PreVote, CheckQuorum: c.CheckQuorum, Q1: c.Q1, Q2: c.Q2, OutOfOrder: c.OutOfOrder,
		SingleVoteRequest: c.SingleVoteRequest, AdvanceFirstTimeout: c.AdvanceFirstTimeout,
	}
	if c.ReadMode.OutsideLog() {
		core.ReadMode, core.MaxClockDrift = c.ReadMode, c.MaxClockDrift
	}
	return core
}

// GroupLayout returns the consensus groups of the run.
func (c Plan) GroupLayout() command.Groups { return c.Grouping(machine.AtStartup()) }

// Logs returns the number of logs on each node.
func (c Plan) Logs() int {
	if c.GroupLog == config.GroupLogSeparate {
		return max(c.Groups, 1)
	}
	return c.GroupLayout().Hosts()
}

// Workers returns the number of goroutines that generate load: one per region, load generator or worker loop.
func (c Plan) Workers() int {
	if c.workerPerLoop() {
		return min(c.GroupLayout().Loops, c.Clients)
	}
	return max(1, len(c.ClientPlaces()), len(c.Generators))
}

// workerPerLoop reports whether each worker loop of the nodes has its own load generator, as far as
// there are clients for them.
func (c Plan) workerPerLoop() bool {
	return c.GroupLayout().Loops > 1 && c.Topology == "" && !c.Processes
}

// ClientOptions returns the options that all workers share. A client gives up on a silent replica
// when the cluster itself would: after the maximum election timeout, or after a few round trips if
// those take longer.
func (c Plan) ClientOptions(p *smr.Protocol) client.Options {
	o := client.Options{
		Workers: c.Workers(), Weights: c.ClientWeights(), Sessions: c.Clients, Inflight: c.Inflight, Size: c.Size, Keys: c.Keys, Conflicts: c.Conflicts, Seed: c.Seed,
		Rate: c.OpeningRate(), Arrival: c.Arrival, Phases: c.Arrivals(), Recent: c.Network != config.NetworkSim,
		Sizes: c.SizeMix(), Mix: c.Operations(), ReadMode: c.ReadMode, OneProcess: len(c.Generators) == 0,
		ThinkMin: smr.Time(c.ThinkMin), ThinkMax: smr.Time(c.ThinkMax),
		Count:      c.Count,
		Timeout:    smr.Time(c.Timeout),
		RetryAfter: max(smr.Time(c.ElectionMax), 5*smr.Time(c.Trip())+4*smr.Time(c.SlowSync())) + 2*smr.Time(c.ApplyLatency+c.ExtraWait()),
		Routing:    p.Routing(), Spread: c.Proposers == "all", First: c.FirstLeader(),
		Burst: c.burst(), Groups: c.GroupLayout(), PerLoop: c.workerPerLoop(),
		Divided: c.Divided(), Operations: c.hasOperations(),
		OutageLimit: outage.Recorded(c.Config), HighestOutageLimit: smr.Time(cmp.Or(c.OutageLimit, c.Timeout)),
	}
	if p.Library != nil { // Its loops are not visible, so each group has its own command queues.
		o.Workers, o.PerLoop, o.Groups.Loops = 1, false, o.Groups.Active
	}
	return o
}

// Forwarding returns when the clients of protocol p send their commands through a follower.
func (c Plan) Forwarding(p *smr.Protocol) client.Forwarding {
	switch c.ForwardOf(p) {
	case config.ForwardAuto:
		return client.ForwardAuto
	case config.ForwardAlways:
		return client.ForwardAlways
	}
	return client.ForwardNever
}

// FirstCandidate returns the replica whose timers expire first, or None. If all replicas have the same
// role, an early timeout would only make that replica suspect the others. Several groups designate
// their first leaders themselves.
func (c Plan) FirstCandidate(p *smr.Protocol) smr.NodeID {
	if p.Routing() == smr.ToNearest || c.Groups > 1 {
		return smr.None
	}
	return c.FirstLeader()
}

// Divided returns [client.Options.Divided].
func (c Plan) Divided() smr.Time {
	if len(c.Faults) == 0 && !c.LoadVaries() {
		return 0
	}
	return smr.Time(c.Duration)
}

// hasOperations reports whether the schedule has transfers or membership changes.
func (c Plan) hasOperations() bool {
	schedule, _ := c.Schedule() // the run has parsed it before
	return slices.ContainsFunc(schedule, func(f fault.Fault) bool { return f.Verb.Operation() })
}

// Payloads returns the source of command payloads.
func (c Plan) Payloads() *workload.Payloads {
	if c.Payload == config.PayloadName {
		return workload.NewNames()
	}
	return workload.NewPayloads(c.Size, c.Seed)
}

// burst returns how many new commands the clients submit before they wake the replicas. If
// everything stays in one processor's cache, a burst fills one message, or several if each holds
// few commands. It is larger if a message costs a system call, as long as the leader still finds it in
// the cache. It is largest if many commands should share one sync.
//
// With logs in memory, a live burst has at most 512 KiB, or 256 KiB on the in-process network. A single command may
// exceed that.
func (c Plan) burst() int {
	cachedMessages := 8
	if c.Network == config.NetworkInproc {
		cachedMessages = 4 // The followers share the leader's cache.
	}
	size := command.Size(int(c.MeanSize()))
	full := max(config.FullMessage/size, 1) // commands
	cached := full * max(cachedMessages*config.FullMessage/(full*size), 1)
	switch {
	case c.Network == config.NetworkSim || c.Storage == config.StorageDisk || c.SyncLatency > 0:
		return client.DefaultBurst
	case c.Network == config.NetworkTCP:
		return min(c.socketBurst(full), cached)
	}
	return min(full*max(32/full, 1), cached, client.DefaultBurst)
}

// socketBurst returns the burst over TCP if full commands fill a message. From a deep queue, a burst takes whole
// messages, and at least as many as one system call writes. A closed loop needs clients for two such bursts,
// so that the leader and the followers work at the same time. Several groups divide a burst among themselves, so
// a larger one would fill no message and only make the commands wait.
func (c Plan) socketBurst(full int) int {
	const least, messagesPerWrite = 512, 4
	single := c.Groups <= 1
	messages := (least + full - 1) / full
	if single {
		messages = max(messages, messagesPerWrite)
	}
	deep := min(messages*full, client.DefaultBurst)
	hasTwoBursts := single && c.Clients*c.Inflight >= 2*deep
	if c.Rate > 0 || hasTwoBursts {
		return deep
	}
	return least
}

// Together reports whether one goroutine runs all replicas and clients. On the in-process network
// this is faster than one goroutine each, even with enough processors: a command costs half as much
// when it stays in one processor's cache, and no goroutine has to sleep and wake up. Throughput is
// then what the protocol achieves on one processor. With logs on disk, that holds only for a workload
// with reads. Writes alone wait for the device, and large ones gain from encoding the logs in parallel.
func (c Plan) Together() bool {
	limitedByProcessor := c.Storage == config.StorageMemory || c.Operations().HasReads()
	return c.Network == config.NetworkInproc && limitedByProcessor
}

// Pollers returns the number of goroutines that run all actors over TCP. It is 0 with logs on disk or a
// packet device, whose goroutines need processors too, and on systems other than Linux, where polling has not
// been measured.
func (c Plan) Pollers() int {
	if c.Network != config.NetworkTCP || c.Storage != config.StorageMemory || c.RealPackets() || runtime.GOOS != "linux" {
		return 0
	}
	return c.pollersOn(machine.AtOnce())
}

// lightLoad is an open-loop load that one processor handles easily, in bytes of commands per second
// summed over all replicas. It is a third of the measured capacity of one processor.
const lightLoad = 1e9

// manyProcessors is the number of processors from which worker loops can spare one. Two loops then share a
// poller, but have at most a quarter of the load.
const manyProcessors = 8

// pollersOn returns one poller per processor, but no more than one per worker loop, or one per replica if
// there is a single loop. A light open loop leaves one processor to the rest of the machine. Otherwise
// other programs would preempt a poller for milliseconds, which would add to the latency of every command
// due in that time.
func (c Plan) pollersOn(processors int) int {
	most := c.Replicas()
	spare := c.hasLightLoad()
	if loops := c.GroupLayout().Loops; loops > 1 {
		most = loops
		spare = spare && processors >= manyProcessors
	}
	if spare {
		processors--
	}
	return max(1, min(processors, most))
}

// hasLightLoad reports whether the run is an open loop that stays within [lightLoad].
func (c Plan) hasLightLoad() bool {
	peak := c.Rate
	if c.RateTrace != nil {
		_, peak = c.RateTrace.Rates(0, c.RateTrace.Length())
	}
	for _, p := range c.Load() {
		peak = max(peak, float64(p.From), float64(p.To))
	}
	size := command.Size(max(int(c.MeanSize()), 256)) // smaller commands are barely cheaper
	return peak > 0 && peak*float64(c.Replicas()*size) <= lightLoad
}

// Link returns the model of the links between replicas. With a topology, [Plan.Links] overrides it.
func (c Plan) Link() netsim.Link {
	return netsim.Link{Delay: c.delayOf(smr.Time(c.Delay)), Loss: c.Loss, Bandwidth: c.Bandwidth}
}

// delayOf returns a delay of base with the configured jitter, limited so that it is never negative.
func (c Plan) delayOf(base smr.Time) netsim.Dist {
	if spread := min(base, smr.Time(c.Jitter)); spread > 0 {
		return netsim.Uniform(base, spread)
	}
	return netsim.Constant(base)
}

// Links returns the link of each pair of replicas, or nil if [Plan.Link] applies to all.
func (c Plan) Links() func(from, to smr.NodeID) netsim.Link {
	m := c.World()
	if m == nil {
		return nil
	}
	return func(from, to smr.NodeID) netsim.Link {
		return netsim.Link{Delay: c.delayOf(m.OneWay(m.Of(from), m.Of(to))), Loss: c.Loss, Bandwidth: c.Bandwidth}
	}
}

// Distances returns the one-way delay between each worker's clients and each replica, or nil if
// there is none. For an asymmetric matrix it is the mean of both directions.
func (c Plan) Distances() func(worker int, node smr.NodeID) netsim.Dist {
	m := c.World()
	if c.Colocated || (m == nil && c.LocalTrip() == 0) {
		return nil
	}
	if m == nil {
		return func(int, smr.NodeID) netsim.Dist { return c.delayOf(smr.Time(*c.ClientDelay)) }
	}
	places := c.ClientPlaces()
	return func(worker int, node smr.NodeID) netsim.Dist {
		return c.delayOf(c.ClientTrip(m, places[worker], m.Of(node)) / 2)
	}
}
