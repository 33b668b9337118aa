package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file assesses a run once: it sets the downtime, the availability, and the state of the run and of each period.

// assess adds the gaps, the downtime, the availability and the states to run, whose other figures must be complete.
// periods may be nil.
func (r *Run) assess(run *result.Run, l *client.Ledger, periods *divider) {
	downtime := r.downtimeOf(allClients)
	if r.Config.OutageLimit == 0 {
		downtime.LongestUncounted = int64(r.longestUncounted(smr.Time(downtime.Total)))
	}
	run.Gaps = r.storedGaps(run, downtime.HighestLimit)
	outage.Summarize(run, downtime.Limit)
	if run.Commands.Offered > 0 {
		run.Downtime = downtime
		run.Availability, run.AvailabilityAtLeast = r.availability(l, r.unfinished.any())
	}
	run.State, run.StateEvidence = overload.Judge(run, r.Config)

	if periods == nil {
		return
	}
	all := lists.FlatMap(r.services, func(s service) []measure.Gap { return s.stops })
	periods.outages = outage.Joined(slices.Concat(all, periods.outages))
	if r.Config.Rate > 0 {
		periods.backlogs = periods.responses.Waits(periods.unqueued)
	}
	for row, members := range periods.pools() {
		run.Periods[row].State = r.stateOf(&run.Periods[row], periods, members)
	}
}

// availability returns the share of the commands in l that were answered in time. A closed loop has none, because it sends
// nothing during an outage.
func (r *Run) availability(l *client.Ledger, unfinishedOutage bool) (share *float64, atLeast bool) {
	if r.Config.Rate == 0 {
		return nil, false
	}
	inTime, undecided := l.Acknowledged-l.Late, l.GivenUpEarly
	if unfinishedOutage { // The drained commands may have been answered only because the faults were healed.
		inTime -= l.DrainedInTime
		undecided += l.DrainedEarly
	}
	return new(float64(inTime) / float64(l.Issued)), undecided > 0
}

// shortestResponse returns the shortest response time, or 0 if there was no response.
func (r *Run) shortestResponse() smr.Time {
	if shortest := r.seenBy(allClients).shortest; shortest != smr.Never {
		return shortest
	}
	return 0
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
