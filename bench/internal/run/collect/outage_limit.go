package collect

import (
	"cmp"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file measures the length above which a gap is an outage; see "Outages" in docs/reports/metrics.md.

// enoughIntervals is the number of intervals with responses from which their median is typical. Among fewer, it may
// itself be the wait for the end of an outage. A higher number would turn a short slow period into outages.
const enoughIntervals = 3

// responseHistory holds the response times of the reads or of the writes of one worker, sorted by time.
type responseHistory []measure.IntervalSum

// within returns the intervals that start within the given time.
func (h responseHistory) within(t measure.Gap) responseHistory {
	first := sort.Search(len(h), func(i int) bool { return h[i].From >= t.From })
	end := sort.Search(len(h), func(i int) bool { return h[i].From >= t.To })
	return h[first:end]
}

// median returns the median of the intervals' means by nearest rank. It is 0 only if h is empty.
func (h responseHistory) median() smr.Time {
	if len(h) == 0 {
		return 0
	}
	means := lists.Map(h, func(s measure.IntervalSum) smr.Time { return s.Total / smr.Time(s.Count) })
	slices.Sort(means)
	return max(means[(len(means)-1)/2], 1)
}

// slowest returns the highest median of any replica that answered in at least the given number of intervals, or 0.
func (h responseHistory) slowest(intervals int) (typical smr.Time) {
	for _, replica := range lists.GroupBy(h, func(s measure.IntervalSum) uint32 { return s.Source }) {
		if len(replica.Values) >= intervals {
			typical = max(typical, responseHistory(replica.Values).median())
		}
	}
	return typical
}

// responseHistories returns the histories of all workers.
func (r *Run) responseHistories() (all []responseHistory) {
	for _, w := range r.Clients.Records() {
		for _, kind := range lists.GroupBy(w.Sums, func(s measure.IntervalSum) bool { return s.Reads }) {
			all = append(all, kind.Values)
		}
	}
	return all
}

// outageLimits holds the measured limit of each stretch, which is the time between two scheduled events.
type outageLimits struct {
	starts  []smr.Time // ascending; the first is 0
	limits  []smr.Time
	highest smr.Time

	faults []smr.Time // the starts of the injected faults
}

func (r *Run) newOutageLimits() *outageLimits {
	starts := r.scheduledTimes(r.Operations)
	ends := append(slices.Clone(starts[1:]), smr.Never)
	histories := r.responseHistories()
	typical := slices.Repeat([]smr.Time{r.slowestFirstResponse()}, len(starts))
	for _, h := range histories {
		ofWholeRun := cmp.Or(h.slowest(enoughIntervals), h.slowest(1))
		for i, start := range starts {
			ofStretch := h.within(measure.Gap{From: start, To: ends[i]}).slowest(enoughIntervals)
			typical[i] = max(typical[i], cmp.Or(ofStretch, ofWholeRun))
		}
	}
	highest := smr.Time(r.Config.Timeout)
	if slices.ContainsFunc(histories, r.missedTimeoutAtStart) {
		highest = smr.Never
	}
	limitFor := func(t smr.Time) smr.Time { return max(min(outage.Responses*t, highest), smr.Time(outage.LeastLimit)) }
	limits := lists.Map(typical, limitFor)
	faults := lists.Map(r.injected(), func(f *inject.Applied) smr.Time { return smr.Time(f.Record.At) })
	return &outageLimits{starts: starts, limits: limits, highest: slices.Max(limits), faults: faults}
}

// slowestFirstResponse stands in for the typical response time if an undisturbed run ended before some workers got their
// first response. It is the highest of their shortest response times, or 0.
func (r *Run) slowestFirstResponse() (slowest smr.Time) {
	for _, w := range r.Clients.Records() {
		answeredAll := w.Ledger.Acknowledged > 0 && w.Ledger.Acknowledged == w.Ledger.Issued
		if len(w.Sums) == 0 && answeredAll && !r.isDisturbed() {
			slowest = max(slowest, smr.Time(w.Ledger.Response.Observed().Min()))
		}
	}
	return slowest
}

// missedTimeoutAtStart reports whether some clients were too slow for the timeout without any fault. Only the first
// intervals count, so that a growing backlog cannot lift the limit in a longer run.
func (r *Run) missedTimeoutAtStart(h responseHistory) bool {
	if faults := r.injected(); len(faults) > 0 {
		h = h.within(measure.Gap{To: smr.Time(faults[0].Record.At)})
	}
	return h[:min(len(h), enoughIntervals)].median() > smr.Time(r.Config.Timeout)
}

// of returns the limit for a gap, which is the highest of the stretches that it overlaps. Delayed messages and syncs
// outlast their fault, so the limit of the previous stretch still applies for about one response time.
func (l *outageLimits) of(g measure.Gap) smr.Time {
	first := max(passed(l.starts, g.From)-1, 0)
	end := max(passed(l.starts, g.To-1), first+1)
	if first > 0 && g.From-l.starts[first] < l.limits[first-1]/outage.Responses {
		first--
	}
	return slices.Max(l.limits[first:end])
}

// stalls returns the gaps in which faults began to slow the responses. Each is the first gap after the start of a fault
// that exceeds the limit of the time before it. The gaps must be sorted and disjoint.
func (r *Run) stalls(gaps []measure.Gap) map[measure.Gap]bool {
	found := map[measure.Gap]bool{}
	for _, at := range r.gapLimits.faults {
		earlier := r.gapLimits.of(measure.Gap{From: at - 1, To: at})
		following := overlapping(gaps, measure.Gap{From: at, To: at + r.gapLimits.highest})
		first := lists.Find(following, func(g measure.Gap) bool { return r.underLoad(g) > earlier })
		if first != nil && first.From < at+r.gapLimits.of(*first) { // A later gap is part of the slow service.
			found[*first] = true
		}
	}
	return found
}

// underLoad returns the part of a gap within the measured period. After that, no new command can show that the cluster
// still works.
func (r *Run) underLoad(g measure.Gap) smr.Time { return min(g.To, r.To-r.From) - g.From }
