package collect

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

// Thresholds of the diagnosis, which docs/reports/bottlenecks.md describes.
const (
	// exhausted is the utilization from which a resource is full. More load could then raise
	// throughput by about a tenth at most.
	exhausted = 0.9
	// dominant is the utilization from which a resource is nearly exhausted, and is named. If clients
	// send in step, twice as many raise throughput by the factor 2/(1+u), which is about 1.1 at this utilization.
	dominant = 0.8
	// heldBack is the share of the time for which commands must have waited at a proposer.
	heldBack = 0.5
)

// diagnosis finds what limited the throughput in a whole run, or in a part of its time.
type diagnosis struct {
	*Run
	run     *result.Run
	serving float64 // the nanoseconds of that time outside outages
	stretch float64 // the whole of that time divided by serving

	counts   *activity.Reading
	loops    []cluster.Loop     // those that are not among the counts of the hosts; Busy is a share of serving
	spins    bool               // the event loops use CPU time while they wait
	modelled *result.Bottleneck // the busiest resource of the cost model, or nil
	leader   smr.NodeID         // None unless one replica led all the time

	writes      float64 // the acknowledged writes
	writeTime   float64 // their mean response time in nanoseconds
	outstanding float64 // the mean number of commands that awaited a response
	keptUp      bool    // an open loop got responses to nearly all commands that were due
	overloaded  bool    // an open loop had a backlog
}

// limit returns [result.Run.Limit], and sets the limits of the periods, if there are any. The other figures of run must be
// complete.
func (r *Run) limit(run *result.Run, periods *divider) *result.Bottleneck {
	b := r.observedLimit(run, periods)
	if busy := r.busyAtRate(run, b); busy > b.Busy && busy >= result.Saturation {
		b.BusyAtRate = busy
	}
	return b
}

// observedLimit returns what limited the load that the run was offered.
func (r *Run) observedLimit(run *result.Run, periods *divider) *result.Bottleneck {
	d := r.diagnosisOfRun(run)
	d.overloaded = run.State == result.StateOverloaded
	if periods != nil && r.Activity != nil {
		d.diagnosePeriods(periods)
		load := result.ResourceClients
		if r.Config.Rate > 0 {
			load = result.ResourceRate
		}
		// A slight overload may show only over several periods.
		if b := limitOfPeriods(run.Periods, load); b != nil && (run.State == result.StateSteady || !b.Is(load)) {
			return b
		}
	}
	switch {
	case run.State == result.StateStalled:
		return d.complete(result.Bottleneck{Resource: result.ResourceOutage})
	case run.Commands.Offered == 0 && r.Config.Rate > 0:
		return d.complete(result.Bottleneck{Resource: result.ResourceRate, Amount: r.Config.Rate})
	case d.serving <= 0 || run.Throughput == 0:
		return d.complete(result.Bottleneck{Resource: result.ResourceUnknown})
	}
	return d.complete(d.decide())
}

// diagnosisOfRun collects the evidence of the whole measured period.
func (r *Run) diagnosisOfRun(run *result.Run) *diagnosis {
	d := &diagnosis{
		Run: r, run: run, serving: float64(run.Measured) - float64(r.outageTime(run)), counts: r.totalActivity(),
		spins: r.spinsForTimers(), modelled: run.Bottleneck(), leader: r.onlyLeader(),
		writeTime: meanWriteTime(run.Latency), outstanding: r.inFlight,
	}
	d.stretch = float64(run.Measured) / max(d.serving, 1)
	d.keptUp = overload.KeptUp(run.Throughput*d.stretch, overload.OfferedRate(run))
	d.writes = writeThroughput(run) * time.Duration(run.Measured).Seconds()
	generators := lists.Map(r.load, func(g result.Generator) cluster.Loop { return cluster.Loop{Clients: true, Busy: g.Busy} })
	for _, l := range slices.Concat(r.Outcome.Loops, generators) {
		l.Busy = d.stretched(l.Busy)
		d.loops = append(d.loops, l)
	}
	return d
}

// totalActivity returns the counts of the hosts and the clients in the whole measured period.
func (r *Run) totalActivity() *activity.Reading {
	total := &activity.Reading{Hosts: make([]activity.Counts, len(r.Outcome.Hosts))}
	for i, h := range r.Outcome.Hosts {
		total.Hosts[i].SetRecorded(h.Recorded)
	}
	for _, w := range r.Outcome.ClientWork {
		total.Clients = append(total.Clients, activity.Counts{activity.CPU: float64(w.Busy)})
	}
	return total
}

// meanWriteTime returns the mean response time of writes in nanoseconds, or 0 if there were none.
func meanWriteTime(l result.Latencies) float64 {
	if l.Read == nil {
		l.Write = &l.Response
	}
	if l.Write == nil || l.Write.Mean == nil {
		return 0
	}
	return *l.Write.Mean
}

// complete adds to b what follows from its resource.
func (d *diagnosis) complete(b result.Bottleneck) *result.Bottleneck {
	b.Saturated = !b.Resource.IsLoad() && !b.Is(result.ResourceUnknown, result.ResourceOutage)
	b.FreeCPU = d.Config.Network == config.NetworkSim && d.Config.Cost == ""
	b.Batches = !b.Is(result.ResourceUnknown) && d.batches(cmp.Or(b.Busiest, b.Resource))
	b.SyncBound = b.Resource.IsLoad() && d.isSyncBound()
	b.Users = d.usersBehind(&b)
	return &b
}

// outageTime returns for how long faults and operations kept the whole cluster from responding.
func (r *Run) outageTime(run *result.Run) smr.Time {
	if !r.isDisturbed() {
		return 0
	}
	seen := r.seenBy(allClients)
	seen.together = true
	outages := intervals.New(r.stopsOf(allClients), func(g measure.Gap) (from, to smr.Time) { return g.From, g.To })
	ofCluster := lists.Filter(seen.within(measure.Gap{To: r.To - r.From}).Gaps(smr.Time(run.OrdinaryGap)), func(g measure.Gap) bool {
		return outages.Overlaps(g.From, g.To) && r.causes.Explain(result.Gap{From: int64(g.From), Until: int64(g.To)})
	})
	return totalLength(ofCluster)
}

// decide names the limit. A cluster that keeps up with an open loop is limited by the rate, however busy it is.
func (d *diagnosis) decide() result.Bottleneck {
	busiest := d.busiest()
	besidesBusiest := func(resource result.Resource, amount float64) result.Bottleneck {
		return result.Bottleneck{Resource: resource, Amount: amount, Busiest: busiest.Resource, Busy: busiest.Busy}
	}
	openLoop := d.Config.Rate > 0
	if d.servedElections(busiest) {
		if openLoop && !d.overloaded && d.keptUp {
			return result.Bottleneck{Resource: result.ResourceRate, Amount: d.Config.Rate}
		}
		return result.Bottleneck{Resource: result.ResourceElections}
	}
	if openLoop && !d.overloaded && (d.keptUp || busiest.Busy >= dominant && d.batches(busiest.Resource)) {
		return besidesBusiest(result.ResourceRate, d.Config.Rate)
	}
	if b := result.Together(d.nearlyExhausted(busiest)); b != nil {
		return *b
	}
	if b := d.limitOfFollowerReads(); b != nil {
		return *b
	}
	clientsFull := d.outstanding >= exhausted*float64(d.Config.Clients*d.Config.Inflight)
	switch {
	case openLoop && !d.overloaded && !clientsFull: // The period ended while many commands were on their way.
		return besidesBusiest(result.ResourceRate, d.Config.Rate)
	case d.tcp().Busy >= heldBack: // Lossy connections stall in turn, so more clients may only wait longer.
	case d.clientsWaitForPipeline():
		return d.pipeline()
	case !openLoop && d.clientsWaitForBatches():
		return d.batchWait()
	case (!openLoop || clientsFull) && d.seesAllResources():
		return besidesBusiest(result.ResourceClients, float64(d.Config.Clients))
	}
	return besidesBusiest(result.ResourceUnknown, 0)
}

// nearlyExhausted returns every resource that may have been the limit, the likeliest first. Utilizations cannot show
// which of several it was: the queue of a busy resource fills the window, but the window may be too small anyway.
func (d *diagnosis) nearlyExhausted(busiest result.Bottleneck) (all []result.Bottleneck) {
	add := func(b result.Bottleneck) {
		if !slices.ContainsFunc(all, func(named result.Bottleneck) bool { return named.Resource == b.Resource }) {
			b.Saturated = true
			all = append(all, b)
		}
	}
	least := dominant
	held, isHeld := d.heldCommands()
	switch {
	case busiest.Busy >= dominant:
		add(busiest)
	case !isHeld:
		return nil
	case held.Is(result.ResourceUnknown):
		return []result.Bottleneck{held}
	default:
		add(held)
		least = heldBack // A resource that works in bursts can hold commands back for as long as it is busy.
	}
	processors := d.processors()
	if d.modelled == nil && len(processors) > 0 { // Real event loops and CPUs measure the same work.
		processors = []result.Bottleneck{slices.MaxFunc(processors, byUtilization)}
	}
	others := append(processors, d.link(), d.disks(), d.stateMachine())
	if busiest.Is(result.ResourceCPU, result.ResourceInterface) { // A modelled replica has both.
		others = append(others,
			result.Bottleneck{Resource: result.ResourceCPU, Node: busiest.Node, Leader: busiest.Leader, Busy: busiest.CPU},
			result.Bottleneck{Resource: result.ResourceInterface, Node: busiest.Node, Leader: busiest.Leader, Busy: busiest.Interface})
	}
	for _, b := range others {
		if b.Busy >= least {
			add(b)
		}
	}
	if isHeld && !held.Is(result.ResourceUnknown) {
		add(held)
	}
	return all
}

func byUtilization(a, b result.Bottleneck) int { return cmp.Compare(a.Busy, b.Busy) }

// seesAllResources reports whether the measurements can rule out every resource of the cluster.
func (d *diagnosis) seesAllResources() bool {
	return len(d.Outcome.Hosts) > 0 && d.run.Covers(result.AspectInternals) && !d.shortOfProcessors()
}

// busiest returns the resource with the highest utilization, or the zero value if none was busy. A resource with
// a fixed capacity comes before a CPU if both are exhausted, because a CPU does less work per command under load.
func (d *diagnosis) busiest() result.Bottleneck {
	b := slices.MaxFunc([]result.Bottleneck{{}, d.link(), d.disks(), d.stateMachine()}, byUtilization)
	if b.Busy >= exhausted {
		return b
	}
	b = slices.MaxFunc(append([]result.Bottleneck{b}, d.processors()...), byUtilization)
	if b.Busy >= exhausted { // TCP also holds back data for a full link or a busy receiver.
		return b
	}
	return slices.MaxFunc([]result.Bottleneck{b, d.tcp()}, byUtilization)
}

// heldCommands returns what the proposers held commands back for, if they did so for most of the time.
func (d *diagnosis) heldCommands() (b result.Bottleneck, held bool) {
	window, link, apply := d.waiting(measure.WindowWait), d.waiting(measure.LinkWait), d.waiting(measure.ApplyWait)
	switch {
	case window+link+apply < heldBack:
		return b, false
	case window >= max(link, apply) && d.pipeline().Waiting >= pipelineShare: // The window is full of unsent entries.
		return d.pipeline(), true
	case window >= max(link, apply):
		return result.Bottleneck{Resource: result.ResourceWindow, Amount: float64(d.Config.Window), Waiting: window}, true
	case link >= apply && d.tcp().Busy >= heldBack && d.link().Busy < dominant:
		return d.tcp(), true
	case link >= apply && d.mayLimitLinks():
		b = d.link()
		b.Busy, b.Waiting = 0, link
		return b, true
	case apply > link && d.Config.ApplyLatency > 0:
		return result.Bottleneck{Resource: result.ResourceApply, Waiting: apply}, true
	}
	return result.Bottleneck{Resource: result.ResourceUnknown}, true
}

// share returns a time as a share of the time outside outages.
func (d *diagnosis) share(nanoseconds float64) float64 { return min(1, nanoseconds/d.serving) }

// stretched converts a share of the whole time into a share of the time outside outages.
func (d *diagnosis) stretched(share float64) float64 { return min(1, share*d.stretch) }

// hasOneProposer reports whether one replica at a time proposes all commands.
func (d *diagnosis) hasOneProposer() bool {
	return d.Protocol.Routing().HasLeader() && !d.Groups.Many()
}

// ofProposer returns a counter of the leader, or of the host with its highest value, as a bottleneck whose
// utilization is that counter's share of the time.
func (d *diagnosis) ofProposer(resource result.Resource, counter measure.CounterID) result.Bottleneck {
	b := result.Bottleneck{Resource: resource, Leader: d.hasOneProposer()}
	for i, h := range d.Outcome.Hosts {
		switch busy := d.share(d.counts.Hosts[i][counter]); {
		case b.Leader:
			b.Busy = min(1, b.Busy+busy)
		case busy > b.Busy:
			b.Busy, b.Node = busy, uint32(h.Node)
		}
	}
	return b
}

// ofAllHosts returns the sum of a count.
func (d *diagnosis) ofAllHosts(id measure.CounterID) float64 {
	return lists.SumOf(d.counts.Hosts, func(c activity.Counts) float64 { return c[id] })
}

// waiting returns the share of the time in which a proposer held commands back for one reason. With several
// groups, it is the mean over the active ones.
func (d *diagnosis) waiting(reason measure.CounterID) float64 {
	if d.Groups.Many() {
		return d.share(d.ofAllHosts(reason) / float64(d.Groups.Active))
	}
	return d.ofProposer("", reason).Busy
}

// stateMachine returns the utilization of the state machine under --apply-latency. Each group has its own, and the
// busiest one counts.
func (d *diagnosis) stateMachine() result.Bottleneck {
	if d.Config.ApplyLatency == 0 {
		return result.Bottleneck{Resource: result.ResourceApply}
	}
	busy := d.writes * d.shareOfBusiestGroup() * float64(d.Config.ApplyLatency)
	return result.Bottleneck{Resource: result.ResourceApply, Busy: d.share(busy), OfGroup: d.Groups.Many()}
}

// quorumOf returns the highest utilization within the least busy quorum. Replicas that were idle are left out.
func (d *diagnosis) quorumOf(byNode map[smr.NodeID]float64) float64 {
	all := lists.Filter(slices.Sorted(maps.Values(byNode)), func(busy float64) bool { return busy > 0 })
	if len(all) == 0 {
		return 0
	}
	_, quorum := d.Config.Quorums()
	return all[min(quorum, len(all))-1]
}
