package collect

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/topology"
)

// outageLimits gives the length above which a gap is an outage. It follows from the settings, the faults in force and
// the place of the leader; see "The limit of an outage" in the package documentation.
type outageLimits struct {
	*Run
	run      *result.Run
	least    smr.Time                       // the limit is never lower
	observed struct{ all, writes smr.Time } // what [quietResponse] adds to that
	changes  []smr.Time                     // the ascending times at which the faults in force or the voters change
	known    map[limitKey]smr.Time

	before, after []smr.NodeID // by interval of the series: the nearest leaders that were seen, or None
	failovers     []smr.Time   // the ascending times at which the successors of failed leaders were elected
}

// limitKey identifies the conditions that decide a limit.
type limitKey struct {
	changes    int        // how many have happened
	leader     smr.NodeID // None if it is unknown, or if there are several
	writes     bool       // no reads are waiting
	anyReplica bool       // clients may wait for a replica that the quorum does not need
}

// newOutageLimits returns the limits of run, which must have its series, its latencies, its faults and its elections.
func (r *Run) newOutageLimits(run *result.Run) *outageLimits {
	l := &outageLimits{Run: r, run: run, least: outage.LeastLimit(r.Config), known: map[limitKey]smr.Time{}}
	isModelled := r.Config.Network == config.NetworkSim && r.Config.Packets == "" && run.Covers(result.AspectInternals)
	if !isModelled {
		l.observed.all = outage.Rounds * quietResponse(run)
		l.observed.writes = l.observed.all
		if w := run.Latency.Write; w != nil && w.P50 != nil { // Slow reads must not hide an outage of the writes.
			l.observed.writes = min(l.observed.all, outage.Rounds*smr.Time(*w.P50))
		}
	}
	for _, f := range r.injected() {
		l.changes = append(l.changes, smr.Time(f.Record.At), f.Until, lastEffect(f.Until, f.Action.Fault))
	}
	for _, voters := range r.memberships()[1:] {
		l.changes = append(l.changes, voters.From-r.From)
	}
	slices.Sort(l.changes)
	l.findLeaders()
	l.findFailovers()
	return l
}

// lastEffect returns until when a fault that is healed at the given time slows commands down. Its last delayed message
// or sync ends later.
func lastEffect(healed smr.Time, f *fault.Fault) smr.Time {
	if !f.Verb.AddsLatency() {
		return healed
	}
	return healed + min(f.Amount.Max, smr.Never-healed)
}

// quietResponse returns the typical response time in the fastest stretch of a run, or 0 if it has too few responses.
// It stands for the delays that the settings do not show, such as those of a real disk or of a server's own timers.
func quietResponse(run *result.Run) smr.Time {
	const enough = 10 // responses in a stretch
	fastest := int64(math.MaxInt64)
	var responses uint64
	var slowest int64
	for _, i := range run.Series {
		if i.Acknowledged == 0 {
			continue
		}
		responses += i.Acknowledged
		slowest = max(slowest, *cmp.Or(i.P50, i.Longest, new(int64)))
		if responses >= enough {
			fastest = min(fastest, slowest)
			responses, slowest = 0, 0
		}
	}
	if fastest == math.MaxInt64 {
		return 0
	}
	for _, kind := range []*result.Latency{run.Latency.Read, run.Latency.Write} { // The stretch may lack the slower kind.
		if kind != nil && kind.Count-kind.RankedLast >= enough {
			fastest = max(fastest, *kind.Min)
		}
	}
	return smr.Time(fastest)
}

// findLeaders sets l.before and l.after. They stay None unless one replica leads the whole cluster.
func (l *outageLimits) findLeaders() {
	series := l.run.Series
	l.before, l.after = make([]smr.NodeID, len(series)), make([]smr.NodeID, len(series))
	if l.Groups.Many() || !l.Protocol.Routing().HasLeader() {
		return
	}
	leader := l.Leader
	for i, interval := range series {
		l.before[i] = leader
		leader = cmp.Or(smr.NodeID(interval.Leader), leader)
	}
	for i, interval := range slices.Backward(series) {
		leader = cmp.Or(smr.NodeID(interval.Leader), leader)
		l.after[i] = leader
	}
}

// of returns the limit for a gap, which is the higher of those at its ends. writes says that no reads were waiting.
// During a failover, the clients wait for an election and not for a slow commit, so the limit of the run's start applies
// if it is lower.
func (l *outageLimits) of(g measure.Gap, writes bool) smr.Time {
	limit := max(l.at(g.From, writes), l.at(g.To-1, writes))
	if l.hasFailover(g) {
		return min(limit, l.at(0, writes))
	}
	return limit
}

// hasFailover reports whether the successor of a failed leader was elected during a gap.
func (l *outageLimits) hasFailover(g measure.Gap) bool {
	next := passed(l.failovers, g.From)
	return next < len(l.failovers) && l.failovers[next] <= g.To
}

// findFailovers sets l.failovers.
func (l *outageLimits) findFailovers() {
	for _, e := range l.run.Elections {
		if e.Crash != nil && e.Elected != nil {
			l.failovers = append(l.failovers, smr.Time(*e.Elected))
		}
	}
	for _, f := range l.run.Faults {
		if f.Resumed != nil { // The system hides its elections, so only the end of the failover is known.
			l.failovers = append(l.failovers, smr.Time(*f.Resumed))
		}
	}
	slices.Sort(l.failovers)
}

// at returns the limit at a time since the start of the measured period.
func (l *outageLimits) at(t smr.Time, writes bool) smr.Time {
	t = max(min(t, l.To-l.From-1), 0) // The drain has the conditions in which its commands were sent.
	followersRead := l.Config.ReadMode == smr.ReadFollower && !writes
	key := limitKey{changes: passed(l.changes, t), writes: writes}
	key.anyReplica = followersRead || l.Protocol.Routing() == smr.ToNearest
	leaders := [2]smr.NodeID{}
	series := l.run.Series
	if i := sort.Search(len(series), func(i int) bool { return series[i].T > int64(t) }) - 1; i >= 0 {
		leaders = [...]smr.NodeID{cmp.Or(l.before[i], l.after[i]), l.after[i]}
	}
	least := max(l.least, l.observed.all)
	if writes {
		least = max(l.least, l.observed.writes)
	}
	var limit smr.Time
	for _, key.leader = range leaders {
		if _, exists := l.known[key]; !exists {
			l.known[key] = max(least, l.conditionsAt(t).limit(key))
		}
		limit = max(limit, l.known[key])
	}
	return limit
}

// span returns the lowest and the highest limit that has been asked for, including that at the start.
func (l *outageLimits) span() (lowest, highest smr.Time) {
	lowest = l.at(0, false)
	for _, limit := range l.known {
		lowest, highest = min(lowest, limit), max(highest, limit)
	}
	return lowest, highest
}

// conditions holds what decides the time of an unqueued command at one time.
type conditions struct {
	*Run
	obstacles
	replicas int              // of the replication quorum
	world    *topology.Matrix // nil without a topology
	size     int              // the mean; rare large commands stall the others as rare slow syncs do

	delays     map[fault.Link]smr.Time
	bandwidths map[fault.Link]int64
	slowSyncs  map[smr.NodeID]smr.Time
	slowCPUs   map[smr.NodeID]float64
}

func (r *Run) conditionsAt(t smr.Time) *conditions {
	c := &conditions{
		Run: r, obstacles: r.obstaclesAt(t), replicas: measure.VotersAt(r.memberships(), r.From+t).Q2, world: r.Config.World(),
		size:   max(int(r.Config.MeanSize()), 1),
		delays: map[fault.Link]smr.Time{}, bandwidths: map[fault.Link]int64{},
		slowSyncs: map[smr.NodeID]smr.Time{}, slowCPUs: map[smr.NodeID]float64{},
	}
	for _, f := range r.injected() {
		spec := f.Action.Fault
		if t < smr.Time(f.Record.At) || t >= lastEffect(f.Until, spec) {
			continue
		}
		for _, link := range f.Effect.Links {
			c.delays[link] += spec.Amount.Max
			if b := spec.Amount.Bandwidth; b > 0 {
				c.bandwidths[link] = min(b, cmp.Or(c.bandwidths[link], b))
			}
		}
		for _, id := range f.Effect.Nodes {
			c.slowCPUs[id] = max(c.slowCPUs[id], spec.Amount.Factor)
			if slowsDisks(f) {
				c.slowSyncs[id] += spec.Amount.Max
			}
		}
	}
	return c
}

// limit returns the longest gap that is no outage.
func (c *conditions) limit(key limitKey) (limit smr.Time) {
	servers := c.servers(key)
	for _, id := range servers {
		single := c.round(id, key.anyReplica, batch{entry: 1, sync: 1})
		limit = max(limit, (outage.Rounds-1)*single+c.round(id, key.anyReplica, c.ordinaryBatch()))
	}
	return limit + c.clientTrip(servers, key.anyReplica)
}

// batch is the number of commands that share an entry, and of those that share a sync.
type batch struct{ entry, sync int }

// ordinaryBatch returns the most commands that travel together without any backlog. The clients of a closed loop
// get their responses together, and then send together.
func (c *conditions) ordinaryBatch() batch {
	cfg := c.Config
	if cfg.Rate > 0 {
		return batch{entry: 1, sync: 1}
	}
	sent := cfg.Clients * cfg.Inflight
	return batch{entry: max(min(sent, cfg.Batch, cfg.BatchBytes/c.size), 1), sync: max(min(sent, cfg.Window/c.size), 1)}
}

// servers returns the replicas to which the clients send their commands.
func (c *conditions) servers(key limitKey) []smr.NodeID {
	if key.leader != smr.None && !key.anyReplica {
		return []smr.NodeID{key.leader}
	}
	running := lists.Filter(c.voters, func(id smr.NodeID) bool { return !c.down[id] })
	leadsGroups := func(id smr.NodeID) bool {
		return int(id) <= min(len(c.LedAtStart), len(c.LedAtEnd)) && c.LedAtStart[id-1]+c.LedAtEnd[id-1] > 0
	}
	if leaders := lists.Filter(running, leadsGroups); len(leaders) > 0 && !key.anyReplica {
		return leaders
	}
	return running
}

// round returns how long a replica takes to make a batch durable on its fastest quorum, or on all replicas that it
// reaches, and to apply it.
func (c *conditions) round(proposer smr.NodeID, all bool, b batch) smr.Time {
	commands := smr.Time(b.entry)
	var times []smr.Time
	hasQuorum := c.reachesQuorum(proposer) // Without one, the limit is that of the healthy cluster.
	for _, id := range c.voters {
		out, back := fault.Link{From: proposer, To: id}, fault.Link{From: id, To: proposer}
		switch {
		case id == proposer:
			times = append(times, c.syncTime(id, b))
		case !hasQuorum || !c.down[id] && !c.cut[out] && !c.cut[back] && !c.stalled[id]:
			work := commands*c.transmission(out) + c.cpuTime(id, b) + c.syncTime(id, b)
			times = append(times, c.oneWay(out)+work+c.oneWay(back))
		}
	}
	var round smr.Time
	if len(times) > 0 {
		slices.Sort(times)
		needed := len(times)
		if !all {
			needed = max(min(needed, c.replicas), 1)
		}
		round = times[needed-1]
	}
	if mayWaitForOwnSync := c.syncsInTurn() || c.Hidden.Has(result.AspectInternals); mayWaitForOwnSync {
		round = max(round, c.syncTime(proposer, b))
	}
	return round + c.cpuTime(proposer, b) + commands*smr.Time(c.Config.ApplyLatency)
}

func (c *conditions) oneWay(link fault.Link) smr.Time {
	delay := smr.Time(c.Config.Delay)
	if c.world != nil {
		delay = c.world.OneWay(c.world.Of(link.From), c.world.Of(link.To))
	}
	return delay + smr.Time(c.Config.Jitter) + c.delays[link]
}

// transmission returns how long a command of the mean size takes to enter a link.
func (c *conditions) transmission(link fault.Link) smr.Time {
	return max(c.timeToCarry(c.Config.Bandwidth), c.timeToCarry(c.bandwidths[link]))
}

// timeToCarry returns the time for a command of the mean size at a bandwidth in bytes per second, where 0 is unlimited.
func (c *conditions) timeToCarry(bandwidth int64) smr.Time {
	const headers = 128 // bytes that accompany a single command
	if bandwidth == 0 {
		return 0
	}
	return smr.Time(int64(c.size+headers) * int64(time.Second) / bandwidth)
}

// syncsInTurn reports whether a command waits for the proposer's sync as well as for those of the quorum. It does if syncs
// block the replicas, and if each command has its own ballot, which must be durable before it is sent.
func (c *conditions) syncsInTurn() bool {
	return c.Config.BlockingSync || c.Protocol.Routing() == smr.ToAny
}

// syncTime returns the median time for which a batch waits for a replica's disk.
func (c *conditions) syncTime(id smr.NodeID, b batch) smr.Time {
	sync := outage.TypicalSync(c.Config) + c.slowSyncs[id]
	if c.syncsInTurn() || c.Config.DatabaseSync > 0 {
		sync *= 2
	}
	return sync + smr.Time(b.sync)*c.timeToCarry(c.Config.DiskBandwidth)
}

// cpuTime returns the time that the cost model charges a replica for an entry that it exchanges with all others.
func (c *conditions) cpuTime(id smr.NodeID, b batch) smr.Time {
	model := c.Config.Work().For(c.Protocol.Name, len(c.voters))
	if model == nil {
		return 0
	}
	n, commands := uint64(len(c.voters)), uint64(b.entry)
	size := commands * uint64(c.size)
	work := cost.Work{
		Turns: n, Received: n, ReceivedBytes: size, Sent: n, SentBytes: n * size,
		Proposed: commands, ProposedBytes: size, Entries: 1, Applied: commands, AppliedBytes: size, Answered: commands,
	}
	return smr.Time(model.Cost(&work)*max(c.slowCPUs[id], 1)) + smr.Time(n*commands)*c.timeToCarry(model.Bandwidth)
}

// clientTrip returns the longest round trip of a client to one of the servers, or to the nearest of them.
func (c *conditions) clientTrip(servers []smr.NodeID, nearest bool) (longest smr.Time) {
	if c.world == nil || len(servers) == 0 {
		return smr.Time(c.Config.LocalTrip())
	}
	for _, place := range c.Config.ClientPlaces() {
		trips := lists.Map(servers, func(id smr.NodeID) smr.Time { return c.Config.ClientTrip(c.world, place, c.world.Of(id)) })
		if nearest {
			longest = max(longest, slices.Min(trips))
		} else {
			longest = max(longest, slices.Max(trips))
		}
	}
	return longest + 2*smr.Time(c.Config.Jitter)
}
