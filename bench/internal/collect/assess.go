package collect

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file assesses a run once: it classifies the gaps, and sets the state of the run and of each period.

// assess adds the gaps, the downtime, the availability and the states to run, whose other figures must be complete.
// reads, writes and periods may be nil.
func (r *Run) assess(run *result.Run, all, reads, writes *measure.Outages, periods *divider) {
	gaps := slices.Concat(r.classified(run, all, ""), r.classified(run, reads, "reads"), r.classified(run, writes, "writes"))
	run.Gaps = r.worthStoring(run, gaps)

	if c := &run.Commands; c.Offered > 0 {
		run.Downtime = r.downtime(gaps)
		if r.Config.Rate > 0 { // A closed loop sends nothing during an outage.
			run.Availability = new(float64(c.Acknowledged-c.Late) / float64(c.Offered))
		}
	}
	run.State, run.StateEvidence = overload.Judge(run, r.Config)

	if periods == nil {
		return
	}
	// A pooled period does not show the end of each outage that it has, so some of those may count as minor.
	periods.outages = outage.Joined(slices.Concat(timesOf(lists.Filter(gaps, interrupts)), periods.outages))
	if r.Config.Rate > 0 {
		periods.backlogs = periods.responses.Waits(periods.unqueued)
	}
	for row, members := range periods.pools() {
		run.Periods[row].State = r.stateOf(&run.Periods[row], periods, members)
	}
}

// downtime adds up the gaps that are not ordinary.
func (r *Run) downtime(gaps []result.Gap) *result.Downtime {
	down := outage.Joined(timesOf(lists.Filter(gaps, isOutage)))
	lowest, highest := r.gapLimits.span()
	return &result.Downtime{
		Total: int64(totalLength(down)), Outages: len(down), Limit: int64(lowest), HighestLimit: int64(highest),
		AtLeast: slices.ContainsFunc(gaps, func(g result.Gap) bool { return g.AtLeast }),
	}
}

// classified returns the gaps of o that may be outages or that had not ended, with their kinds. o may be
// nil, and of is the value of [result.Gap.Of].
func (r *Run) classified(run *result.Run, o *measure.Outages, of string) []result.Gap {
	if o == nil {
		return nil
	}
	long := min(2*r.shortestResponse(), r.gapLimits.least) // The only response may have waited for an outage.
	times := outage.Outermost(lists.Filter(o.Gaps(0), func(g measure.Gap) bool { return g.Length() >= long || o.IsUnfinished(g) }))
	gaps := lists.Map(times, func(g measure.Gap) result.Gap {
		return result.Gap{From: int64(g.From), Until: int64(g.To), Of: of, AtLeast: o.IsUnfinished(g)}
	})
	// Failovers can repeat too, so a gap of an election timeout is usual only if the delays of the run explain it.
	longestUsual := smr.Time(max(r.Config.ElectionMin, overload.Unqueued(run, r.Config)))
	usual := outage.Usual(times, r.scheduledTimes(run.Operations))
	limit := func(g measure.Gap) smr.Time { return r.gapLimits.of(g, of == "writes") }
	outage.Classify(r.Config, run, gaps, limit, func(g measure.Gap) smr.Time { return min(usual(g), longestUsual) })
	return gaps
}

// shortestResponse returns the shortest response time, or 0 if there was no response.
func (r *Run) shortestResponse() smr.Time {
	if shortest := r.seenBy(r.Clients.Records(), r.To-r.From).shortest; shortest != smr.Never {
		return shortest
	}
	return 0
}

func isOutage(g result.Gap) bool   { return g.Kind != result.GapOrdinary }
func interrupts(g result.Gap) bool { return g.Kind.Interrupts() }

func timesOf(gaps []result.Gap) []measure.Gap { return lists.Map(gaps, outage.TimeOf) }

// spareGaps is the number of gaps of all commands, of reads or of writes that a result can have besides one for each
// fault and operation.
const spareGaps = 500

// worthStoring returns the outages, the other long gaps, and the longest gap of each fault and operation.
func (r *Run) worthStoring(run *result.Run, gaps []result.Gap) (stored []result.Gap) {
	reported := map[int64]bool{}
	for _, f := range run.Faults {
		reported[f.Unavailable] = true
	}
	for _, op := range run.Operations {
		if op.Pause != nil {
			reported[*op.Pause] = true
		}
	}
	long := int64(outage.Shortest(r.Config, r.shortestResponse()))
	gaps = lists.Filter(gaps, func(g result.Gap) bool { return isOutage(g) || g.Length() >= long || reported[g.Length()] })
	most := spareGaps + len(run.Faults) + len(run.Operations)
	for _, group := range lists.GroupBy(gaps, func(g result.Gap) string { return g.Of }) {
		kept := group.Values
		if len(kept) > most {
			slices.SortStableFunc(kept, func(a, b result.Gap) int { return cmp.Compare(b.Length(), a.Length()) })
			kept = kept[:most]
			slices.SortFunc(kept, func(a, b result.Gap) int { return cmp.Compare(a.From, b.From) })
		}
		stored = append(stored, kept...)
	}
	return stored
}

// stateOf returns the state of p, which consists of the spans of d with the given indexes.
func (r *Run) stateOf(p *result.Period, d *divider, members []int) result.State {
	times := d.timesOf(members)
	mostlyDown := 2*totalLength(intersection(times, d.outages)) > totalLength(times)
	hasBacklog := totalLength(intersection(times, d.backlogs)) >= d.resolution
	switch {
	case p.Outage, mostlyDown:
		return result.StateOutage
	case p.Overload, hasBacklog && !d.keptUp(p, members, d.unqueued):
		return result.StateOverloaded
	case r.Config.Rate > 0 && !p.Steady && !overload.KeptUp(float64(p.Offered), float64(p.Completed)):
		return result.StateDraining
	}
	return result.StateSteady
}

// keptUp reports whether an open loop got responses to the commands that were due in p, apart from those that were due
// within the given time before the ends of its spans.
func (d *divider) keptUp(p *result.Period, members []int, allowance smr.Time) bool {
	due := float64(lists.SumOf(members, func(i int) uint64 { return d.due[i] }))
	onTheirWay := due * float64(allowance) * float64(len(members)) / float64(p.Length)
	return overload.KeptUp(float64(p.Completed+1), due-onTheirWay)
}

// timesOf returns the times of the spans with the given indexes.
func (d *divider) timesOf(members []int) []measure.Gap {
	return lists.Map(members, func(i int) measure.Gap { return d.spans[i].Gap })
}
