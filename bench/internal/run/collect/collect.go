package collect

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/internal/run/lag"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
)

// Run is the data that a run recorded. Its system must have stopped.
type Run struct {
	Config   *config.Config
	Protocol *smr.Protocol
	Started  time.Time
	Backend  capability.Backend
	Hidden   result.Aspects // what the system does not let the run observe or control

	Clients  *cluster.Clients
	Outcome  *cluster.Outcome
	Replicas []cluster.ReplicaStatus // at the end
	Faults   []*inject.Applied
	Series   *measure.Series
	Activity *activity.Log // nil unless the periods are to be diagnosed
	Progress *lag.Log      // nil in election trials

	Operations []result.Operation // as the operator recorded them; Result adds what the clients saw

	From, To    smr.Time      // the measured period
	FromTime    time.Time     // its start by the machine's clock; zero in a simulation
	Before      cluster.Stats // at its start
	After       cluster.Stats // when all commands had been answered
	Leader      smr.NodeID    // at its start
	Leaders     []smr.NodeID  // at its start, and after each step of the series
	Interrupted bool
	Aborted     string // why the system ended the load early; Interrupted is then set too
	NodeFailed  bool   // a node has ended the run; Interrupted is then set too

	Groups               command.Groups
	LedAtStart, LedAtEnd []int // by node: how many of several groups it led

	Wall       time.Duration      // of the measured period, by the machine's clock
	CPU        smr.Time           // of all processes of the run within it
	NodesAtEnd *cluster.NodeUsage // the usage of the nodes of --exec or --start at its end; nil if it is unknown
	Processors machine.Processors
	Load       machine.Load       // of all programs within it
	Standstill measure.Standstill // the longest time in which this program did not run, up to the end of the drain
	ClockStep  *int64             // of the machine's clock, in nanoseconds; nil if that is not known

	Logs      string          // directory with a directory of log files for each replica; empty if there are none
	SyncFloor []time.Duration // times of a bare write and sync in that directory, before and after the run
	Copying   float64         // the copy-only upper bound in commands/s; 0 if it was not measured

	arranged *events          // see [Run.events]
	voters   []measure.Voters // see [Run.memberships]

	inFlight   float64 // commands, mean over the measured period
	regions    []result.Region
	gaps       map[clientSet]*measure.Outages
	unfinished unfinishedOutages
	gapLimits  *outageLimits
	elections  []measure.Election // nil if they are hidden, or if there are several groups
	services   []service
	causes     *outage.Causes
	lags       *lag.Analysis // nil if the lag is unknown

	generators []cluster.GeneratorStatus // the load generators in other processes
	load       []result.Generator
	late       []string // warnings about those generators
}

// Result computes the result. With several workers, it consumes their ledgers, so it can be called only once.
func (r *Run) Result(verdict result.Verdict) *result.Run {
	length := r.To - r.From
	r.gaps = r.observe()
	r.gapLimits = r.newOutageLimits()
	r.elections = r.findElections()
	r.services = r.judgeGaps()
	r.unfinished = r.findUnfinished(allClients)
	ledger := r.ledger()
	totals := r.After.Totals
	totals.Sub(&r.Before.Totals)
	run := &result.Run{
		Protocol: r.Protocol.Name, Network: r.Config.Network, Nodes: r.Config.Nodes, Seed: r.Config.Seed, Rep: 1,
		Leaderless: r.Protocol.Leaderless, Nearest: r.Protocol.Nearest,
		Setup:       append(slices.Clip(r.Protocol.Setup), r.Outcome.Setup...),
		Fingerprint: r.Config.Fingerprint(r.Protocol.Name),
		Measured:    int64(length), Interrupted: r.Interrupted, Aborted: r.Aborted,
		Commands: result.Commands{
			Offered: ledger.Issued, Acknowledged: ledger.Acknowledged, Refused: ledger.Refused,
			TimedOut: ledger.TimedOut, Unknown: ledger.Unknown,
			Late: ledger.Late, Retried: ledger.Retried, Duplicates: totals.Duplicates,
		},
		Latency: result.Latencies{
			Response: ranked(ledger.Response, r.unfinished.any()), Service: ranked(ledger.Service, r.unfinished.any()),
		},
		Series:     r.intervals(length, &ledger),
		Faults:     r.faultRecords(r.gaps),
		Operations: slices.Clone(r.Operations),
		Elections:  []result.Election{},
		Regions:    r.regions,
		Sizes:      r.sizes(&ledger),
		Generators: r.load,
		Copying:    r.Copying,
		Verdict:    verdict,
	}
	run.SetBackend(r.Backend, r.Outcome.Hidden, r.Outcome.Opaque)
	run.PresumedLeader, run.QuorumRule = r.Outcome.PresumedLeader, r.Outcome.QuorumRule
	run.Witnesses, run.EndState, run.SecondLeader = r.Outcome.Witnesses, r.Outcome.EndState, r.Outcome.SecondLeader
	run.MeasuredFrom = result.FormatTime(r.FromTime)
	run.Unavailable, run.UnavailableAtLeast = r.longestGap(allClients)
	if seconds := time.Duration(length).Seconds(); seconds > 0 {
		run.Throughput = float64(ledger.Throughput) / seconds
		run.Goodput = float64(ledger.Goodput) / seconds
	}
	r.addFailed(run.Series, ledger.Unanswered())
	addRecorded(run, r.Outcome.Recorded)
	r.addLag(run)
	r.readsAndWrites(run)
	if times := ledger.ByOperation; times != nil {
		run.Latency.Read = new(ranked(times.Read, r.unfinished.reads))
		run.Latency.Write = new(ranked(times.Write, r.unfinished.writes))
	}
	run.WriteOutage = r.writeOutage()
	committing := allClients
	if run.Writes != nil { // reads can succeed while nothing is committed
		committing = allWriters
	}
	stalls := r.gaps[committing]
	run.Livelocks = r.livelocks(stalls)
	r.addQuorumRecoveries(run.Faults, cmp.Or(r.gaps[allWriters], r.gaps[allClients]))
	r.addElections(run)
	responses := r.responses()
	r.operations(run, responses)
	r.causes = outage.NewCauses(r.Config, run)
	run.Preference = r.preference(run, responses)
	periods := r.addPeriods(run, &ledger, responses, committing)
	run.Distributions = r.distributions(r.elections, run)
	if run.Reads != nil && !r.Config.ReadMode.OutsideLog() && run.Covers(result.AspectCommits) && run.Covers(result.AspectInternals) {
		totals.Commits += run.Reads.Acknowledged // the state machine cannot tell a read from its retries
	}
	r.costs(run, &totals.Costs, totals.Commits, totals.Entries)
	run.PerOperation = r.perOperation(run, &totals.Costs)
	run.CrossRegion = r.crossRegion()
	run.NodeUsage = r.nodeUsage(ledger.Throughput)
	if onlySendsLoad(run) {
		run.ClientCPU = r.clientCPU(ledger.Throughput)
	}
	if run.Covers(result.AspectStorage) {
		run.Storage = r.storage(r.loggedCommands(run))
	}
	run.Cost = r.cost(run.Measured)
	run.Totals.Stopped = r.stops(run.Faults)
	for _, s := range r.Replicas {
		if s.NonVoter {
			run.Totals.NonVoters = append(run.Totals.NonVoters, uint32(s.ID))
		}
	}
	if r.Outcome.AddFacts != nil {
		r.Outcome.AddFacts(run)
	}
	r.assess(run, &ledger, periods)
	run.TCP = r.tcpFigures(run)
	r.addLimitsOfLag(run)
	run.Limit = r.withUnscheduledOutages(run, r.limit(run, periods))
	if len(run.Periods) == 1 && run.Periods[0].Names == nil && r.Config.RateTrace != nil && !run.Periods[0].Overload {
		run.Periods = nil // Nothing has divided the trace, so the period only served to find the limit.
	}
	run.SlowMoments = r.slowMoments(run)
	r.warn(run, &ledger)
	run.Parts = r.parts(run, &ledger)
	run.Warn(result.WarnProbeLoad, probeWarning(run.Probes))
	run.Warn(result.WarnStalledDisks, r.hungDisks(stalls)...)
	run.Warn(result.WarnElectionsCut, r.droppedEvents()...)
	run.Warn(result.WarnOperation, operationWarnings(run)...)
	run.Warn(result.WarnCommandOutput, commandWarnings(run)...)
	run.Warn(result.WarnRemark, shutdownWarnings(run)...)
	r.warnOfUnknownLag(run)
	run.Warn(result.WarnGroupLoad, r.excessActiveGroups()...)
	if r.Groups.Many() {
		r.addGroups(run)
	}
	run.Warn(result.WarnTimers, r.retransmissionWarning(run))
	run.Warn(result.WarnTCPBackoff, r.backoffWarning(run))
	run.Wall = int64(time.Since(r.Started))
	return run
}

// SeriesOnly returns a failed result that has only the first length of the time series. It is for a
// run that has lost the records of its clients.
func (r *Run) SeriesOnly(length smr.Time, why error) *result.Run {
	return &result.Run{
		Protocol: r.Protocol.Name, Network: r.Config.Network, Nodes: r.Config.Nodes, Seed: r.Config.Seed, Rep: 1,
		Leaderless: r.Protocol.Leaderless, Nearest: r.Protocol.Nearest,
		Error: why.Error(), Measured: int64(length), Series: r.intervals(length, new(client.Ledger)), Wall: int64(time.Since(r.Started)),
		MeasuredFrom: result.FormatTime(r.FromTime),
		Warnings:     []string{fmt.Sprintf("nothing was checked, and only the time series of the first %v was kept", time.Duration(length))},
		WarningCodes: []result.WarningCode{result.WarnPartial},
	}
}

// ledger returns the sum of the ledgers of all workers.
func (r *Run) ledger() client.Ledger {
	var sum client.Ledger
	r.generators = r.Clients.Generators()
	for i, w := range r.Clients.Records() {
		l := w.Ledger
		r.inFlight += l.InFlight.Mean(r.To - r.From)
		if len(r.generators) > 0 {
			r.load = append(r.load, r.generator(i, w, &l))
		}
		if r.Config.Topology != "" {
			r.regions = append(r.regions, r.region(i, &l))
		}
		if i == 0 {
			sum = l
		} else {
			sum.Add(&l)
		}
	}
	return sum
}

// ranked summarizes times. unfinishedOutage says that the commands of the drain had waited in an outage that had not ended.
func ranked(times measure.CommandTimes, unfinishedOutage bool) result.Latency {
	h, last := times.Ranked(unfinishedOutage)
	return withLast(latency(h), last)
}

// withLast notes which samples of l rank above all others.
func withLast(l result.Latency, last measure.Last) result.Latency {
	if last.Count > 0 {
		l.RankedLast, l.Unanswered = last.Count, last.Unanswered
		l.ShortestWait = new(int64(last.Shortest))
	}
	return l
}

func latency(h *measure.Histogram) result.Latency { return latencyOfSample(h, h.Count()) }

// latencyOfSample summarizes a histogram that rests on count samples, each of which it may hold several times.
func latencyOfSample(h *measure.Histogram, count uint64) result.Latency {
	l := result.Latency{Count: count, Overflow: h.Overflow(), HDR: h.Encode()}
	if h.Count() == 0 {
		return l
	}
	l.Min, l.Max, l.Mean = new(int64(h.Min())), new(int64(h.Max())), new(h.Mean())
	quantile := func(q float64) *int64 {
		if !measure.Enough(count, q) {
			return nil
		}
		v, _ := h.Quantile(q)
		return new(int64(v))
	}
	l.P50, l.P90, l.P99, l.P999, l.P9999 = quantile(.5), quantile(.9), quantile(.99), quantile(.999), quantile(.9999)
	return l
}

// batching summarizes a histogram that holds sizes instead of times.
func batching(h *measure.Histogram) (b result.Batching) {
	if h.Count() == 0 {
		return b
	}
	b = result.Batching{Mean: h.Mean(), Max: int64(h.Max())}
	if v, enough := h.Quantile(.5); enough {
		b.P50 = int64(v)
	}
	if v, enough := h.Quantile(.99); enough {
		b.P99 = int64(v)
	}
	return b
}

func (r *Run) intervals(length smr.Time, l *client.Ledger) []result.Interval {
	rows := r.Series.Rows(length)
	out := make([]result.Interval, len(rows))
	for i, row := range rows {
		out[i] = result.Interval{T: int64(row.T), Acknowledged: row.Acknowledged, P50: row.P50, P99: row.P99, Longest: row.Max}
		if i < len(r.Leaders) {
			out[i].Leader = uint32(r.Leaders[i])
		}
	}
	if n := l.Unanswered(); n > 0 && len(out) > 0 {
		last, wait := &out[len(out)-1], int64(max(r.To-l.OldestDue, 0))
		gaveUp := r.Hidden.Has(result.AspectInternals) && wait > int64(l.Response.Observed().Max()) // its client had stopped waiting
		if last.Unanswered = n; !gaveUp && (last.Longest == nil || *last.Longest < wait) {
			last.Longest = &wait
		}
	}
	return out
}

// usage returns the allocations and CPU time of the run. They are zero if they would not be those of
// the replicas. The CPU time is also zero if it is too short for the system to measure.
func (r *Run) usage(run *result.Run) measure.Usage {
	if !run.Covers(result.AspectInternals) {
		return measure.Usage{}
	}
	usage := r.After.Usage.Sub(r.Before.Usage)
	if !measure.Resolves(measure.ProcessorTimeStep, usage.CPU) {
		usage.CPU = 0
	}
	return usage
}

// nodeUsage returns the usage of the nodes of --exec, or nil if it is unknown. operations is the number
// from which the throughput is computed.
func (r *Run) nodeUsage(operations uint64) *result.NodeUsage {
	if r.Before.Nodes == nil || r.NodesAtEnd == nil || r.After.Nodes == nil {
		return nil
	}
	usage := &result.NodeUsage{PeakRSS: max(r.NodesAtEnd.PeakRSS, r.After.Nodes.PeakRSS)}
	cpu := r.NodesAtEnd.CPU - r.Before.Nodes.CPU
	if cpu > 0 && operations > 0 {
		usage.CPUPerOperation = new(float64(cpu) / float64(operations))
	}
	return usage
}

func (r *Run) costs(run *result.Run, c *measure.Costs, commits, entries uint64) {
	per := c.Per(commits, r.usage(run))
	run.PerCommit = result.PerCommit(per)
	t := &run.Totals
	*t = result.Totals{
		Commits: commits, Entries: entries,
		Frames: make(map[string]uint64), FrameBytes: make(map[string]uint64),
		Dropped: c.Dropped, Overflowed: c.Overflowed,
		LogBytes: c.LogBytes, Fsyncs: c.Fsyncs, Snapshots: c.Snapshots, Installs: c.Installs,
		Recoveries: []result.Recovery{},
	}
	for k := range smr.Kind(smr.AllKinds) {
		if k != smr.Read || c.Frames[k] > 0 {
			t.Frames[k.String()], t.FrameBytes[k.String()] = c.Frames[k], c.FrameBytes[k]
		}
	}
	for _, s := range r.Outcome.Restarts {
		t.Recoveries = append(t.Recoveries, result.Recovery{
			Node: uint32(s.Node), At: int64(s.At - r.From), Took: int64(s.Took), Records: s.Records, Bytes: s.Bytes, Torn: s.Torn, Lost: s.Lost,
		})
	}
}

// stops adds each replica whose log failed to the record of the last disk fault on that replica. It
// returns the stops that no fault explains.
func (r *Run) stops(records []result.Fault) (others []result.Stop) {
	diskFaults := map[smr.NodeID][]int{} // the indexes of the faults of each replica, in order of time
	for i, f := range r.Faults {
		if f.Record.Skipped == "" && slices.Contains(fault.Disk, f.Action.Fault.Verb) {
			for _, id := range f.Effect.Nodes {
				diskFaults[id] = append(diskFaults[id], i)
			}
		}
	}
	for _, s := range r.Outcome.Stops {
		stop := result.Stop{Node: uint32(s.Node), At: int64(s.At - r.From), Why: s.Why.Error(), Gone: s.Gone}
		own := diskFaults[s.Node]
		begun := sort.Search(len(own), func(k int) bool { return r.Faults[own[k]].Record.At > stop.At })
		if begun == 0 {
			others = append(others, stop)
			continue
		}
		last := &records[own[begun-1]]
		last.Stopped = append(last.Stopped, stop)
	}
	return others
}
