package collect

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/run/lag"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// divider computes the figures of any set of spans of a run.
type divider struct {
	spans      []span
	outcomes   []measure.Outcomes // by span
	due        []uint64           // by span, the commands that were due in it, wherever they belong
	outages    []measure.Gap      // those that end periods, and all once the run has been assessed
	backlogs   []measure.Gap      // the times in which commands of an open loop had waited longer than unqueued
	overloads  []measure.Gap
	shortest   smr.Time // the shortest response time, by which the window of the throughput is shifted
	resolution smr.Time // the shortest time that is diagnosed
	unqueued   smr.Time // a command that takes longer has waited in a queue
	responses  *measure.Responses
	assigned   *measure.Responses // the same, with each command moved to the span to which it belongs
	commits    *measure.Responses // moved likewise; nil if the replicas do not record them
	lags       *lag.Analysis      // nil if the lag is unknown
	hasReads   bool               // the workload is a key-value workload with reads
	separates  bool               // reads and writes have their own latencies, as in any workload with hasReads
	histogram  *measure.Histogram // reused, so that memory does not grow with the number of periods
}

// addPeriods adds the periods to run, which must already have its series and its operations. The outages of the
// committing clients end periods. responses is nil if the workers did not record them. The result is nil without periods.
func (r *Run) addPeriods(run *result.Run, l *client.Ledger, responses *measure.Responses, committing clientSet) *divider {
	if responses == nil {
		return nil
	}
	d := &divider{responses: responses, lags: r.lags, hasReads: run.Reads != nil, histogram: measure.NewPagedHistogram()}
	d.separates = run.Latency.Read != nil
	d.shortest = r.shortestResponse()
	d.resolution = liveResolution
	if r.Config.Network == config.NetworkSim {
		d.resolution = simulatedResolution
	}
	d.resolution = max(d.resolution, 3*d.shortest) // Responses can come in one batch per round trip.
	d.unqueued = max(d.resolution, smr.Time(overload.Unqueued(run, r.Config)))
	if d.spans, d.outages = r.spans(run.Operations, committing, d); d.spans == nil {
		return nil
	}
	for _, g := range d.overloads {
		run.Overloads = append(run.Overloads, result.Overload{From: int64(g.From), Until: min(int64(g.To), run.Measured)})
	}
	assign := assignment(d.spans, r.onsets())
	d.assigned = responses.Moved(assign)
	if recorded := r.Outcome.Recorded; recorded != nil && recorded.Commits != nil {
		d.commits = measure.NewResponses(r.From, recorded.Commits).Moved(assign)
	}
	d.count(run, l)

	rowOf := make([]int, len(d.spans))
	pools := d.pools()
	for row, members := range pools {
		first := &d.spans[members[0]]
		p := d.period(members)
		p.Occurrences = len(members)
		p.Phase, p.InForce, p.Outage = first.phase, first.inForce, first.outage
		p.Overload = first.overload
		run.Periods = append(run.Periods, p)
		for _, i := range members {
			rowOf[i] = row
		}
	}
	world := r.Config.World()
	for _, named := range d.named() {
		name, members := named.Key, named.Values
		if world != nil && slices.Contains(world.Regions, name) {
			continue // The name already means a region.
		}
		if row := rowOf[members[0]]; slices.Equal(members, pools[row]) {
			run.Periods[row].Names = append(run.Periods[row].Names, name)
			continue
		}
		p := d.period(members)
		p.Names = []string{name}
		run.CombinedPeriods = append(run.CombinedPeriods, p)
	}
	return d
}

// count sets d.outcomes and d.due.
func (d *divider) count(run *result.Run, l *client.Ledger) {
	total := measure.Outcomes{
		Acknowledged: l.Acknowledged, Unanswered: l.Unanswered(),
		Completed: lists.SumOf(run.Series, func(i result.Interval) uint64 { return i.Acknowledged }),
	}
	starts := lists.Map(d.spans, func(s span) smr.Time { return s.From })
	d.outcomes = d.assigned.Split(starts, smr.Time(run.Measured), total)
	for i, unmoved := range d.responses.Split(starts, smr.Time(run.Measured), total) {
		d.outcomes[i].Completed = unmoved.Completed
		d.due = append(d.due, unmoved.Acknowledged+unmoved.Unanswered)
	}
	// The throughput of the run also counts the acknowledgements shortly after the measured period.
	d.outcomes[len(d.spans)-1].Completed += l.Throughput - min(total.Completed, l.Throughput)
}

// pools returns the indexes of the spans of each period, in the order of the periods' starts.
func (d *divider) pools() (pools [][]int) {
	type conditions struct {
		stage    int
		inForce  string
		outage   bool
		overload bool
	}
	rows := map[conditions]int{}
	for i, s := range d.spans {
		key := conditions{s.stage, strings.Join(slices.Sorted(slices.Values(s.inForce)), ";"), s.outage, s.overload}
		row, exists := rows[key]
		if !exists {
			row = len(pools)
			rows[key] = row
			pools = append(pools, nil)
		}
		pools[row] = append(pools[row], i)
	}
	return pools
}

// named returns the indexes of the spans that each name selects.
func (d *divider) named() (names lists.Groups[string, int]) {
	for i, s := range d.spans {
		if s.before {
			names.Add(measure.Before, i)
		}
		if s.during {
			names.Add(measure.During, i)
		}
		if s.phase > 0 {
			names.Add(measure.PhaseName(s.phase), i)
		}
		if s.after {
			names.Add(measure.After, i)
		}
		if s.version != "" {
			names.Add(s.version, i)
		}
	}
	return names
}

// period returns the figures of the spans with the given ascending indexes.
func (d *divider) period(members []int) result.Period {
	last := members[len(members)-1]
	p := result.Period{From: int64(d.spans[members[0]].From), Until: int64(d.spans[last].To), Occurrences: 1}
	var due []measure.Gap
	var window smr.Time // the part of the run's window of throughput
	for _, i := range members {
		s, o := d.spans[i].Gap, d.outcomes[i]
		p.Length += int64(s.Length())
		p.Offered += o.Acknowledged + o.Unanswered
		p.Acknowledged += o.Acknowledged
		p.Completed += o.Completed
		if i == len(d.spans)-1 {
			window += s.To + d.shortest - max(s.From, d.shortest)
			s.To = smr.Never // An interruption ends the period before the clients notice it.
		} else {
			window += max(s.To-max(s.From, d.shortest), 0)
		}
		due = append(due, s)
	}
	if window > 0 {
		p.Throughput = new(float64(p.Completed) / time.Duration(window).Seconds())
	}
	if d.lags != nil {
		p.Lag = new(d.lags.During(due))
	}
	if d.commits != nil {
		p.Commit = d.latency(d.commits, measure.AllCommands, due)
	}
	p.Response = d.latency(d.assigned, measure.AllCommands, due)
	if d.separates {
		p.Read = d.latency(d.assigned, measure.OnlyReads, due)
		p.Write = d.latency(d.assigned, measure.OnlyWrites, due)
	}
	if !d.hasReads {
		p.Steady = d.isSteady(&p, p.Response, measure.AllCommands)
		return p
	}
	writesAreSteady := p.Write == nil || d.isSteady(&p, p.Write, measure.OnlyWrites)
	p.Steady = writesAreSteady && d.isSteady(&p, p.Read, measure.OnlyReads)
	return p
}

// latency returns the distribution of the selected commands that were due in the given times, or nil if there are none.
func (d *divider) latency(times *measure.Responses, selected measure.Commands, due []measure.Gap) *result.Latency {
	basis := times.Record(d.histogram, selected, due...)
	if basis.Count == 0 {
		return nil
	}
	l := withLast(latencyOfSample(d.histogram, basis.Count), basis.Last)
	l.Sampled = basis.Sampled
	return &l
}

// steadyTolerance is the relative difference of two medians up to which a period is [result.Period.Steady].
const steadyTolerance = 0.2

// isSteady reports whether the last quarter of p has about the same median as l, which covers all of p.
func (d *divider) isSteady(p *result.Period, l *result.Latency, selected measure.Commands) bool {
	if l == nil || l.P50 == nil || p.Length != p.Until-p.From {
		return false
	}
	quarter := measure.Gap{From: smr.Time(p.Until - p.Length/4), To: smr.Time(p.Until)}
	basis := d.responses.Record(d.histogram, selected, quarter) // Without the interrupted commands, a queue would seem shorter.
	median, _ := d.histogram.Quantile(.5)
	return measure.Enough(basis.Count, .5) && math.Abs(float64(int64(median)-*l.P50)) <= steadyTolerance*float64(*l.P50)
}
