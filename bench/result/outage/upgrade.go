package outage

import (
	"cmp"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// formerResponses is the value of [Responses] with which older files are read, so that they keep their outages.
const formerResponses = 3

// Upgrade completes a run of c from an older file with the kinds and the causes of its gaps, and with the figures of
// [Summarize]. It leaves a current run as it is, and changes no metric.
func Upgrade(c *config.Config, r *result.Run) {
	causes := NewCauses(c, r)
	if r.OrdinaryGap == 0 {
		addKinds(c, r, causes)
	}
	if slices.ContainsFunc(r.Gaps, result.Gap.IsScheduled) {
		return
	}
	limit := r.OrdinaryGap
	if r.Downtime != nil {
		limit = cmp.Or(r.Downtime.HighestLimit, limit)
	}
	causes.Attribute(r.Gaps, limit)
}

// addKinds sets the kinds of the gaps if r lacks them, and the figures of [Summarize].
func addKinds(c *config.Config, r *result.Run, causes *Causes) {
	median := highestMedian(c, r)
	limit := ordinaryAt(median)
	if r.Downtime == nil { // The file is older than the kinds of gaps.
		if r.Gaps == nil {
			r.Gaps = estimatedGaps(r)
		}
		for _, g := range lists.Pointers(r.Gaps) {
			endsPeriod := lists.Find(r.Periods, func(p result.Period) bool { return p.Outage && p.Until == g.Until }) != nil
			isInterruption := r.Network == config.NetworkSim && g.Length() > formerResponses*median && causes.Explain(*g)
			g.Kind = result.GapOrdinary
			if endsPeriod || isInterruption || g.Length() > limit {
				g.Kind = result.GapOutage
			}
		}
		causes.MarkUnscheduled(r.Gaps)
	}
	Summarize(r, limit)
}

// ordinaryAt estimates the limit of an outage in nanoseconds if only the median response time is known.
func ordinaryAt(median int64) int64 { return max(formerResponses*median, int64(LeastLimit)) }

// highestMedian returns the highest median response time of a period. It is at most a third of the election timeout,
// because a longer gap has another cause than slow responses.
func highestMedian(c *config.Config, r *result.Run) int64 {
	var median int64
	consider := func(length int64, latencies ...*result.Latency) {
		for _, l := range latencies {
			// In a shorter time, the median may itself be the wait for the end of an outage.
			if l != nil && l.P50 != nil && formerResponses*(*l.P50) <= length {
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
	return min(median, int64(c.ElectionMax)/formerResponses)
}

// estimatedGaps returns the longest gap of each fault in an older file, which has only their lengths. A gap ends in
// the first interval of the time series that has a response of at least its length.
func estimatedGaps(r *result.Run) (gaps []result.Gap) {
	for _, f := range lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" }) {
		until := f.At + f.Unavailable
		next := sort.Search(len(r.Series), func(i int) bool { return r.Series[i].T > f.At })
		end := lists.Find(r.Series[max(next-1, 0):], func(s result.Interval) bool {
			return s.Longest != nil && *s.Longest >= f.Unavailable
		})
		if end != nil {
			until = max(until, end.T)
		}
		if n := len(gaps); n > 0 && f.At < gaps[n-1].Until && f.Unavailable <= gaps[n-1].Length() {
			continue // The fault began during the previous gap.
		}
		gaps = append(gaps, result.Gap{From: until - f.Unavailable, Until: until, AtLeast: f.UnavailableAtLeast})
	}
	return gaps
}
