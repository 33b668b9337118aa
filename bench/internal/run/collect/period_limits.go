package collect

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/observe/activity"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file diagnoses each period, and chooses the one that stands for the run; see docs/reports/bottlenecks.md.

// The shortest times that are diagnosed. Each spans at least two updates of the replicas' counts.
const (
	simulatedResolution = smr.Time(50 * time.Millisecond)
	liveResolution      = smr.Time(200 * time.Millisecond)
)

// periodDiagnoser diagnoses the periods of a run.
type periodDiagnoser struct {
	*divider
	whole   *diagnosis
	repairs []measure.Gap // the times in which a replica was catching up
}

// diagnosePeriods sets the limit of each period of the run.
func (d *diagnosis) diagnosePeriods(periods *divider) {
	g := periodDiagnoser{divider: periods, whole: d, repairs: repairs(d.run.Lag)}
	for row, members := range g.pools() {
		p := &d.run.Periods[row]
		p.Limit = g.limitOf(p, members)
	}
}

// limitOf returns the limit of p, which consists of the spans with the given indexes, or nil if p is too short.
func (g *periodDiagnoser) limitOf(p *result.Period, members []int) *result.Bottleneck {
	times := g.timesOf(members)
	down := intersection(times, g.outages)
	mostlyDown := 2*totalLength(down) > totalLength(times) && !g.whole.Groups.Many() // Other groups may have been busy.

	var limit *result.Bottleneck
	if !mostlyDown && totalLength(times) >= g.resolution {
		limit = g.whileServing(p, members)
	}
	if g.hasOutage(p, times) && (limit == nil || !limit.Saturated) {
		return during(g.causeOfGaps(p, down), down)
	}
	return limit
}

// hasOutage reports whether p, which consists of the given times, was in an outage or has most of one. The outage of a
// fault starts slightly before the fault, which does not count for the previous period.
func (g *periodDiagnoser) hasOutage(p *result.Period, times []measure.Gap) bool {
	return p.InOutage() || slices.ContainsFunc(g.outages, func(o measure.Gap) bool {
		return 2*totalLength(intersection(times, []measure.Gap{o})) > o.Length()
	})
}

// causeOfGaps diagnoses the times in p without acknowledgements. They are an outage, unless no fault blocked the cluster
// and a resource was working on a large batch. A batch passes through the resources in turn, so half of the time suffices.
// If commits waited for a replica to catch up, the resource that limited the catch-up is the cause as well.
func (g *periodDiagnoser) causeOfGaps(p *result.Period, down []measure.Gap) *result.Bottleneck {
	d := g.diagnosisOf(p, down)
	d.overloaded = true
	overall := result.Gap{From: int64(down[0].From), Until: int64(down[len(down)-1].To)}
	blocks := func(f *inject.Applied) bool {
		impact := f.Action.Fault.Verb.Impact()
		return impact != fault.Harmless && impact != fault.Impairs && outage.MayCause(d.Config, &f.Record, overall)
	}
	simulated := d.Config.Network == config.NetworkSim // Real CPUs can be busy with retries during any outage.
	b := d.busiest()
	responsesWaited := b.Is(result.ResourceGenerator) && b.Busy >= exhausted // A modelled one works only on responses.
	waitedForCatchUp := d.run.Lag.WaitedFor(overall.From, overall.Until) != 0
	if simulated && b.Busy >= heldBack && (responsesWaited || waitedForCatchUp || !slices.ContainsFunc(d.injected(), blocks)) {
		return d.complete(b)
	}
	return d.complete(result.Bottleneck{Resource: result.ResourceOutage})
}

// whileServing diagnoses p, which consists of the spans with the given indexes. A ramp, a burst or an earlier outage may
// exhaust a resource for only a part of a period, so the times with a backlog are examined first.
func (g *periodDiagnoser) whileServing(p *result.Period, members []int) *result.Bottleneck {
	times := g.timesOf(members)
	// The commands that meet the outage of the next period leave a short backlog at the end of this one.
	backlog := lists.Filter(intersection(times, g.backlogs), func(b measure.Gap) bool {
		return !slices.ContainsFunc(g.outages, func(o measure.Gap) bool { return o.From <= b.From && b.To < o.To })
	})
	hasBacklog := totalLength(backlog) >= g.resolution
	if hasBacklog {
		d := g.diagnosisOf(p, backlog)
		d.overloaded = true
		if b := d.complete(d.decide()); b.Saturated || b.Is(result.ResourceClients) {
			return during(b, backlog)
		}
	}
	d := g.diagnosisOf(p, times)
	d.keptUp = g.keptUp(p, members, g.shortest)
	d.overloaded = hasBacklog && !g.keptUp(p, members, g.unqueued)
	b := d.decide()
	if b.Resource.IsLoad() && len(intersection(times, g.repairs)) > 0 {
		b.Busiest, b.Busy = "", 0 // A catch-up uses whatever room is left, so it does not show how much the load needs.
		if rest := intersection(times, outside(g.repairs)); totalLength(rest) >= g.resolution {
			d = g.diagnosisOf(p, rest)
			busiest := d.busiest()
			b.Busiest, b.Busy = busiest.Resource, busiest.Busy
		}
	}
	return during(d.complete(b), times)
}

// diagnosisOf collects the evidence of some times within p.
func (g *periodDiagnoser) diagnosisOf(p *result.Period, times []measure.Gap) *diagnosis {
	whole := g.whole
	d := &diagnosis{run: whole.run, serving: float64(totalLength(times)), stretch: 1, counts: whole.Activity.During(times)}
	d.Run = whole.withCPUTimes(d.counts, d.serving)
	d.leader = whole.leaderDuring(times)
	d.spins = whole.spins || whole.Outcome.Pollers > 0 // The time spent polling is known only for the whole run.
	d.loops = slices.Clone(whole.loops)
	for i := range d.counts.Loops {
		d.loops[i].Busy = d.share(d.counts.Loops[i][measure.LoopBusy])
	}
	if whole.modelled != nil {
		d.modelled = d.busiestModelled()
	}
	if d.Config.ApplyLatency > 0 {
		d.writes = g.responses.WritesAnswered(times)
	}
	d.writeTime = meanWriteTime(p.Latencies())
	d.outstanding = waitingTime(p) / d.serving
	return d
}

// withCPUTimes returns a copy of r in which the real CPUs are as busy throughout as they were in the time that counts
// cover, which is given in nanoseconds. If the load of other programs was not sampled, it is taken to be constant.
func (r *Run) withCPUTimes(counts *activity.Reading, length float64) *Run {
	scale := float64(r.Wall) / length
	ofHosts := lists.SumOf(counts.Hosts, func(c activity.Counts) float64 { return c[activity.ProcessTime] })
	part := *r
	part.CPU = smr.Time(scale * (counts.Runner[activity.ProcessTime] + ofHosts))
	if all := counts.Runner[activity.MachineTime]; all > 0 {
		part.Load.Busy = time.Duration(scale * all)
	} else if r.Load.Busy > 0 {
		part.Load.Busy += time.Duration(part.CPU - r.CPU)
	}
	if r.NodesAtEnd != nil { // The nodes of --exec or --start caused any change in the other load.
		part.NodesAtEnd = new(*r.NodesAtEnd)
		part.NodesAtEnd.CPU += smr.Time(part.Load.Busy-r.Load.Busy) - (part.CPU - r.CPU)
	}
	part.Outcome = new(*r.Outcome)
	part.Outcome.Spun = 0
	return &part
}

// leaderDuring returns the replica that led at all ends of the series' intervals within times, or None.
func (d *diagnosis) leaderDuring(times []measure.Gap) smr.NodeID {
	if d.leader != smr.None || !d.hasOneProposer() {
		return d.leader
	}
	_, step := d.Series.Span()
	var seen []smr.NodeID
	for _, t := range times {
		for i := t.From / step; (i+1)*step < t.To && int(i) < len(d.Leaders); i++ {
			seen = append(seen, d.Leaders[i])
		}
	}
	if seen == nil { // The times are shorter than an interval, so the latest observation counts.
		observed := append([]smr.NodeID{d.Leader}, d.Leaders...)
		return observed[min(int(times[0].From/step), len(d.Leaders))]
	}
	if len(slices.Compact(seen)) != 1 {
		return smr.None
	}
	return seen[0]
}

// limitOfPeriods returns the limit of the period that harmed clients most. It names the ordinary load, which is the
// rate or the clients, only if all diagnosed periods do. It returns nil if there are none.
func limitOfPeriods(periods []result.Period, load result.Resource) *result.Bottleneck {
	periods = lists.Filter(periods, func(p result.Period) bool { return p.Limit != nil })
	if len(periods) == 0 {
		return nil
	}
	candidates := lists.Filter(periods, func(p result.Period) bool { return !p.Limit.Is(load) })
	if len(candidates) == 0 {
		candidates = periods
	}
	// In a closed loop, an unknown limit is no sign of trouble. Systems that hide their resources always have one.
	known := lists.Filter(candidates, func(p result.Period) bool { return !p.Limit.Is(result.ResourceUnknown) })
	if load == result.ResourceClients && len(known) > 0 {
		candidates = known
	}
	worst := *mostHarmful(candidates, periods).Limit
	if worst.Is(load) {
		closest := slices.MaxFunc(periods, func(a, b result.Period) int { return cmp.Compare(a.Limit.Busy, b.Limit.Busy) }).Limit
		worst.Busiest, worst.Busy, worst.Batches = closest.Busiest, closest.Busy, closest.Batches
	}
	extend(&worst, periods)
	differs := func(p result.Period) bool {
		return !p.Limit.Is(worst.Resource) || p.PartlyLimited() || worst.SyncBound && !p.Limit.SyncBound
	}
	if !slices.ContainsFunc(periods, differs) {
		worst.From, worst.Until, worst.Length = 0, 0, 0
	}
	if worst.Is(result.ResourceOutage) {
		serving := lists.Filter(periods, func(p result.Period) bool { return !p.Limit.Is(result.ResourceOutage) })
		worst.Otherwise = limitOfPeriods(serving, load)
	}
	incidents := lists.Filter(periods, func(p result.Period) bool {
		slowSyncs := p.Limit.SyncBound && len(p.InForce) > 0 && !periods[0].Limit.SyncBound
		isOutage := p.Limit.Is(result.ResourceOutage) && p.Length >= int64(leastIncident)
		return !worst.Names(p.Limit.Resource) && (p.Limit.Saturated || isOutage || slowSyncs)
	})
	if worst.Saturated && len(incidents) > 0 {
		worst.AtOtherTimes = new(*mostHarmful(incidents, periods).Limit)
		extend(worst.AtOtherTimes, periods)
	}
	return &worst
}

// leastIncident is the precision of the times in a report. A shorter period of outage is the rest of an earlier one.
const leastIncident = 10 * time.Millisecond

// extend extends the limit of one period over the others that had it too.
func extend(b *result.Bottleneck, periods []result.Period) {
	if b.Is(result.ResourceOutage) {
		extendOutage(b, periods)
	} else if b.Saturated {
		extendSaturation(b, periods)
	}
}

// extendSaturation extends b over all periods that its resource limited, because a backlog outlasts the phase or the
// fault that caused it. The evidence becomes the mean over those that have the same kind of evidence.
func extendSaturation(b *result.Bottleneck, periods []result.Period) {
	limits := lists.Map(periods, func(p result.Period) *result.Bottleneck { return p.Limit })
	limits = lists.Filter(limits, func(l *result.Bottleneck) bool { return l.Is(b.Resource) })
	b.Length = 0
	var sum result.Bottleneck
	for _, l := range limits {
		b.From, b.Until, b.Length = min(b.From, l.From), max(b.Until, l.Until), b.Length+l.Length
		b.Leader = b.Leader && l.Leader
		if l.Node != b.Node {
			b.Node = 0
		}
		if weight := float64(l.Length); (l.Busy == 0) == (b.Busy == 0) {
			sum.Length += l.Length
			sum.Busy += float64(weight * l.Busy)
			sum.Waiting += float64(weight * l.Waiting)
			sum.CPU += float64(weight * l.CPU)
			sum.Interface += float64(weight * l.Interface)
		}
	}
	total := float64(sum.Length)
	b.Busy, b.Waiting, b.CPU, b.Interface = sum.Busy/total, sum.Waiting/total, sum.CPU/total, sum.Interface/total
	if b.Users != nil {
		b.Users = meanUsers(limits)
	}
}

// meanUsers returns the mean of the users of the CPUs over the times of those limits that have them.
func meanUsers(limits []*result.Bottleneck) *result.CPUUsers {
	limits = lists.Filter(limits, func(l *result.Bottleneck) bool { return l.Users != nil })
	total := lists.SumOf(limits, func(l *result.Bottleneck) float64 { return float64(l.Length) })
	var mean result.CPUUsers
	for _, l := range limits {
		weight := float64(l.Length) / total
		mean.Own += float64(weight * l.Users.Own)
		mean.Servers += float64(weight * l.Users.Servers)
		mean.Others += float64(weight * l.Users.Others)
	}
	return &mean
}

// extendOutage extends b over all periods that an outage limited, so that the rest of the run has none.
func extendOutage(b *result.Bottleneck, periods []result.Period) {
	b.Length = 0
	for _, p := range periods {
		if l := p.Limit; l.Is(result.ResourceOutage) {
			b.From, b.Until, b.Length = min(b.From, l.From), max(b.Until, l.Until), b.Length+l.Length
		}
	}
}

// attainable is the share of the best period's response time that counts as unavoidable. The rest counts as harm,
// so that a brief outage does not outweigh a resource that was exhausted for the whole run.
const attainable = 0.9

// mostHarmful returns the candidate whose commands waited longest in total, beyond the response time of the best of
// all periods. In a closed loop, that is proportional to the commands that were not sent.
func mostHarmful(candidates, all []result.Period) result.Period {
	best := float64(smr.Never)
	for _, p := range all {
		if p.Response != nil {
			best = min(best, *p.Response.Mean)
		}
	}
	harm := func(p *result.Period) float64 { return waitingTime(p) - float64(attainable*best*float64(p.Offered)) }
	return slices.MaxFunc(candidates, func(a, b result.Period) int { return cmp.Compare(harm(&a), harm(&b)) })
}

// waitingTime returns the sum of the response times of the commands of p, in nanoseconds.
func waitingTime(p *result.Period) float64 {
	if p.Response == nil {
		return 0
	}
	return float64(*p.Response.Mean * float64(p.Offered))
}

// during notes in b that it holds for the given ascending times, and returns it.
func during(b *result.Bottleneck, times []measure.Gap) *result.Bottleneck {
	b.From, b.Until, b.Length = int64(times[0].From), int64(times[len(times)-1].To), int64(totalLength(times))
	return b
}

func totalLength(times []measure.Gap) smr.Time { return lists.SumOf(times, measure.Gap.Length) }

// intersection returns the times that lie in both lists, each of which is ascending and without overlaps.
func intersection(a, b []measure.Gap) (both []measure.Gap) {
	for len(a) > 0 && len(b) > 0 {
		if common := (measure.Gap{From: max(a[0].From, b[0].From), To: min(a[0].To, b[0].To)}); common.Length() > 0 {
			both = append(both, common)
		}
		if a[0].To < b[0].To {
			a = a[1:]
		} else {
			b = b[1:]
		}
	}
	return both
}

// outside returns the times that lie in none of the given ones, which are ascending and without overlaps.
func outside(times []measure.Gap) []measure.Gap {
	rest := []measure.Gap{{To: smr.Never}}
	for _, t := range times {
		rest[len(rest)-1].To = t.From
		rest = append(rest, measure.Gap{From: t.To, To: smr.Never})
	}
	return rest
}

// withUnscheduledOutages returns the limit of a run whose diagnosis gave b. Outages that nothing scheduled come first,
// unless b already names an outage or an exhausted resource.
func (r *Run) withUnscheduledOutages(run *result.Run, b *result.Bottleneck) *result.Bottleneck {
	gaps := outage.Unscheduled(run)
	if len(gaps) == 0 || b.Saturated || b.Is(result.ResourceOutage) {
		return b
	}
	times := lists.Map(gaps, func(g result.Gap) measure.Gap {
		return measure.Gap{From: smr.Time(g.From), To: smr.Time(min(g.Until, run.Measured))}
	})
	limit := &result.Bottleneck{Resource: result.ResourceOutage, FreeCPU: b.FreeCPU}
	if b.Is(result.ResourceRate) || r.Config.Rate == 0 { // The backlog of the outage can explain any other limit.
		limit.Otherwise = b
	}
	return during(limit, outage.Outermost(times))
}
