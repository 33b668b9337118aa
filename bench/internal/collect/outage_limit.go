package collect

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file measures the length above which a gap is an outage; see "Outages" in docs/reports/metrics.md.

const (
	// enoughIntervals is the number of intervals with responses from which their median is typical. Among fewer, it may
	// itself be the wait for the end of an outage. A higher number would turn a short slow period into outages.
	enoughIntervals = 3
	// anyGroup stands for a group that has no responses of its own.
	anyGroup = -1
)

// intervalMean is the mean response time in one interval.
type intervalMean struct{ from, mean smr.Time }

// intervalMeans is sorted by time.
type intervalMeans []intervalMean

// within returns the intervals that start within the given time.
func (m intervalMeans) within(t measure.Gap) intervalMeans {
	first := sort.Search(len(m), func(i int) bool { return m[i].from >= t.From })
	end := sort.Search(len(m), func(i int) bool { return m[i].from >= t.To })
	return m[first:end]
}

// median returns the median by nearest rank, or 0 if m is empty.
func (m intervalMeans) median() smr.Time {
	if len(m) == 0 {
		return 0
	}
	means := lists.Map(m, func(i intervalMean) smr.Time { return i.mean })
	slices.Sort(means)
	return means[(len(means)-1)/2]
}

// slowest sorts m, and keeps the highest mean of each interval.
func (m intervalMeans) slowest() intervalMeans {
	slices.SortFunc(m, func(a, b intervalMean) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(b.mean, a.mean)) })
	return slices.CompactFunc(m, func(a, b intervalMean) bool { return a.from == b.from })
}

// responseHistory holds the response times of the reads or of the writes in one region.
type responseHistory struct {
	clients  clientSet
	bySource map[int]intervalMeans // see [measure.IntervalSum]
	ofGroups bool                  // the sources are groups
	pooled   intervalMeans         // of the slowest source in each interval
	overall  smr.Time              // the median of pooled
	highest  smr.Time              // the highest limit, which is the timeout or Never
	known    map[groupStretch]smr.Time
}

// groupStretch identifies a group and the time between two scheduled events.
type groupStretch struct{ group, stretch int }

// newHistory sorts the sums of one or more workers, and joins those of the same source and interval.
func newHistory(clients clientSet, sums []measure.IntervalSum) *responseHistory {
	h := &responseHistory{clients: clients, bySource: map[int]intervalMeans{}, known: map[groupStretch]smr.Time{}}
	slices.SortFunc(sums, func(a, b measure.IntervalSum) int {
		return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(a.Source, b.Source))
	})
	for len(sums) > 0 {
		sum := sums[0]
		for sums = sums[1:]; len(sums) > 0 && sums[0].From == sum.From && sums[0].Source == sum.Source; sums = sums[1:] {
			sum.Total += sums[0].Total
			sum.Count += sums[0].Count
		}
		mean := intervalMean{sum.From, sum.Total / smr.Time(sum.Count)}
		h.bySource[int(sum.Source)] = append(h.bySource[int(sum.Source)], mean)
		h.pooled = append(h.pooled, mean)
	}
	h.pooled = h.pooled.slowest()
	h.overall = h.pooled.median()
	return h
}

// typical returns the typical response time of a group within the given time. In a run with one group, that is the time
// of the slowest replica, because some clients may use only that one.
func (h *responseHistory) typical(group int, t measure.Gap) smr.Time {
	sources := []intervalMeans{h.bySource[group]}
	if !h.ofGroups {
		sources = slices.Collect(maps.Values(h.bySource))
	}
	for _, candidates := range [][]intervalMeans{sources, {h.pooled}} {
		var medians []smr.Time
		for _, means := range candidates {
			if means = means.within(t); len(means) >= enoughIntervals {
				medians = append(medians, means.median())
			}
		}
		if len(medians) > 0 {
			return slices.Max(medians)
		}
	}
	return h.overall
}

// outageLimits gives the measured limit of an outage for any clients at any time.
type outageLimits struct {
	events    []smr.Time // 0, and the ascending times of the scheduled events
	histories []*responseHistory
}

func (r *Run) newOutageLimits() *outageLimits {
	l := &outageLimits{events: r.scheduledTimes(r.Operations)}
	var everyone intervalMeans
	for _, clients := range r.smallestSets() {
		var sums []measure.IntervalSum
		for _, w := range r.workersOf(clients) {
			sums = append(sums, lists.Filter(w.Sums, func(s measure.IntervalSum) bool { return s.Reads == (clients.kind == measure.OnlyReads) })...)
		}
		h := newHistory(clients, sums)
		h.ofGroups = r.Groups.Many()
		l.histories = append(l.histories, h)
		everyone = append(everyone, h.pooled...)
	}
	everyone = everyone.slowest()

	beforeFaults := measure.Gap{To: smr.Never}
	if faults := r.injected(); len(faults) > 0 {
		beforeFaults.To = smr.Time(faults[0].Record.At)
	}
	for _, h := range l.histories {
		// Clients without a response of their own take the response times of all others.
		if len(h.pooled) == 0 {
			h.overall = everyone.median()
		}
		early := h.pooled.within(beforeFaults)
		if len(early) == 0 {
			early = everyone.within(beforeFaults)
		}
		// Only the first intervals count, so that a growing backlog cannot lift the limit in a longer run.
		early = early[:min(len(early), enoughIntervals)]
		h.highest = smr.Never
		if timeout := smr.Time(r.Config.Timeout); early.median() <= timeout {
			h.highest = timeout
		}
	}
	return l
}

// of returns the limit for a gap that the given clients of a group saw. A gap that spans a scheduled event has the higher
// of the limits at its ends, so the first and the last slow response under a fault are no outages either. Delayed messages
// and syncs outlast their fault, so an earlier limit still applies for about one response time.
func (l *outageLimits) of(clients clientSet, group int, g measure.Gap) smr.Time {
	limit := max(l.at(clients, group, g.From), l.at(clients, group, g.To-1))
	latestEvent := l.events[max(passed(l.events, g.From)-1, 0)]
	if earlier := l.at(clients, group, latestEvent-1); g.From-latestEvent < earlier/outage.Responses {
		return max(limit, earlier)
	}
	return limit
}

// at returns the limit at a time since the start of the measured period. It is that of the slowest of the clients.
func (l *outageLimits) at(clients clientSet, group int, t smr.Time) smr.Time {
	key := groupStretch{group, max(passed(l.events, t), 1)}
	stretch := measure.Gap{From: l.events[key.stretch-1], To: smr.Never}
	if key.stretch < len(l.events) {
		stretch.To = l.events[key.stretch]
	}
	limit := smr.Time(outage.LeastLimit)
	for _, h := range l.histories {
		if !clients.includes(h.clients) {
			continue
		}
		if _, exists := h.known[key]; !exists {
			h.known[key] = min(outage.Responses*h.typical(group, stretch), h.highest)
		}
		limit = max(limit, h.known[key])
	}
	return limit
}

// span returns the lowest and the highest limit that the given clients of a group had.
func (l *outageLimits) span(clients clientSet, group int) (lowest, highest smr.Time) {
	limits := lists.Map(l.events, func(t smr.Time) smr.Time { return l.at(clients, group, t) })
	return slices.Min(limits), slices.Max(limits)
}
