package outage

import (
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// responses is the number of typical response times that an ordinary gap may last. A batch can wait for the
	// previous one and then take its own time, and the third is a margin.
	responses = 3
	// busyPause takes the place of [Pause] for a gap that no fault explains, because a busy machine is then the likeliest cause.
	busyPause = time.Second
)

// Classify sets the kinds of gaps of r, which must have its periods and its series.
//
// A gap is ordinary unless it is longer than its limit. All other kinds are downtime, and differ only in how reports
// describe them. An outage is an event of its own if it ends a period. Otherwise it must be longer than the response times
// explain, and must stand out from the gaps around it. usual gives the length up to which it does not.
func Classify(c *config.Config, r *result.Run, gaps []result.Gap, limit, usual func(measure.Gap) smr.Time) {
	ofResponses, ofAlarm := explainedByResponses(c, r), shortestUnscheduled(c, r)
	endsPeriod := map[int64]bool{}
	for _, p := range r.Periods {
		endsPeriod[p.Until] = p.Outage
	}
	isEvent := func(g result.Gap) bool {
		if endsPeriod[g.Until] && g.Length() >= int64(Shortest(c, 0)) {
			return true
		}
		standsOut := smr.Time(g.Length()) > usual(TimeOf(g))
		if g.Length() <= ofResponses || !standsOut {
			return false
		}
		return g.Length() > int64(Pause) || r.Network == config.NetworkSim && IsScheduled(c, r, g)
	}
	for _, g := range lists.Pointers(gaps) {
		switch {
		case smr.Time(g.Length()) <= limit(TimeOf(*g)):
			g.Kind = result.GapOrdinary
		case !isEvent(*g):
			g.Kind = result.GapMinor
		case g.Length() > ofAlarm && g.From < r.Measured && !isScheduled(c, r, *g, ofAlarm):
			g.Kind = result.GapUnscheduled
		default:
			g.Kind = result.GapOutage
		}
	}
}

// TimeOf returns the start and the end of a stored gap.
func TimeOf(g result.Gap) measure.Gap {
	return measure.Gap{From: smr.Time(g.From), To: smr.Time(g.Until)}
}

// explainedByResponses returns the nanoseconds for which a run can lack acknowledgements only because its commands take
// time. It follows from the highest median of a period. A gap that outlasts the election timeout has another cause.
func explainedByResponses(c *config.Config, r *result.Run) int64 {
	var median int64
	consider := func(length int64, latencies ...*result.Latency) {
		for _, l := range latencies {
			// In a shorter time, the median may itself be the wait for the end of an outage.
			if l != nil && l.P50 != nil && responses*(*l.P50) <= length {
				median = max(median, *l.P50)
			}
		}
	}
	if len(r.Periods) == 0 {
		consider(r.Measured, &r.Latency.Response, r.Latency.Write)
	}
	for _, p := range r.Periods {
		if !p.Outage {
			consider(p.Length/int64(max(p.Occurrences, 1)), p.Response, p.Write)
		}
	}
	return min(responses*median, int64(c.ElectionMax))
}

// shortestUnscheduled returns the nanoseconds above which an outage without a cause deserves a finding. It must outlast
// the election timeout, and responses must usually have been much faster.
func shortestUnscheduled(c *config.Config, r *result.Run) int64 {
	// Most commands may have waited for a long outage, but most intervals with responses lie outside it.
	answered := lists.Filter(r.Series, func(i result.Interval) bool { return i.Acknowledged > 0 && i.Longest != nil })
	if len(answered) == 0 {
		return math.MaxInt64
	}
	slowest := lists.Map(answered, func(i result.Interval) int64 { return *i.Longest })
	slices.Sort(slowest)
	least := max(int64(c.ElectionMax), responses*slowest[len(slowest)/2])
	if r.Network != config.NetworkSim {
		least = max(least, int64(busyPause))
	}
	return least
}
