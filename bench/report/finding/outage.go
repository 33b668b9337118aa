package finding

import (
	"cmp"
	"slices"
	"sort"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

func wasInjected(f result.Fault) bool { return f.Skipped == "" }

// ordinaryGap returns the nanoseconds for which a run can lack acknowledgements only because its commands take
// time. It follows from the highest median of a period. A gap that outlasts the election timeout is never ordinary.
func ordinaryGap(c *config.Config, r *result.Run) (longest int64) {
	consider := func(length int64, latencies ...*result.Latency) {
		for _, l := range latencies {
			// In a shorter time, the median may itself be the wait for the end of an outage.
			if l != nil && l.P50 != nil && outageResponses*(*l.P50) <= length {
				longest = max(longest, outageResponses*(*l.P50))
			}
		}
	}
	if len(r.Periods) == 0 { // an older file
		consider(r.Measured, &r.Latency.Response, r.Latency.Write)
	}
	for _, p := range r.Periods {
		if !p.Outage {
			consider(p.Length/int64(max(p.Occurrences, 1)), p.Response, p.Write)
		}
	}
	return min(longest, int64(c.ElectionMax))
}

// harmlessGap is like [ordinaryGap], but allows for the pauses that a real machine has without any fault.
func harmlessGap(c *config.Config, r *result.Run) int64 {
	if r.Network == config.NetworkSim {
		return ordinaryGap(c, r)
	}
	return max(ordinaryGap(c, r), int64(longestPause))
}

// Outages returns the gaps of a run that are not ordinary. It leaves out a gap of the reads or the writes that only
// repeats one of all commands.
func Outages(c *config.Config, r *result.Run) []result.Gap {
	gaps := r.Gaps
	if gaps == nil {
		gaps = estimatedGaps(r)
	}
	harmless := harmlessGap(c, r)
	outages := lists.Filter(gaps, func(g result.Gap) bool {
		endsOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage && p.Until == g.Until })
		return g.Length() > harmless || g.AtLeast || endsOutagePeriod
	})
	return lists.Filter(outages, func(part result.Gap) bool {
		return part.Of == "" || !slices.ContainsFunc(outages, func(whole result.Gap) bool {
			overlaps := whole.From < part.Until && part.From < whole.Until
			return whole.Of == "" && overlaps && part.Length() <= whole.Length()+max(whole.Length()/10, harmless)
		})
	})
}

// estimatedGaps returns the longest gap of each fault in an older file, which has only their lengths. A gap ends in
// the first interval of the time series that has a response of at least its length.
func estimatedGaps(r *result.Run) (gaps []result.Gap) {
	for _, f := range lists.Filter(r.Faults, wasInjected) {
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

// OutageMetrics returns the metrics that show the outages of a sweep, or nil if no fault caused any.
func OutageMetrics(s *result.Sweep) []measure.Metric {
	var names []string
	for _, p := range namedPoints(s) {
		if c, err := config.Read(p.Config); err != nil || len(c.Faults) == 0 {
			continue
		}
		value := func(metric string) float64 {
			v, _ := p.Average(metric)
			return v.Value
		}
		harmless := outageResponses * max(value("response.p50"), value("write.p50"))
		if !s.Exact {
			harmless = max(harmless, float64(longestPause))
		}
		gap, _ := p.Average("unavailable")
		if gap.Value > harmless || gap.AtLeast || value("election.unavailable") > 0 {
			names = append(names, "unavailable")
		}
		if value("write.unavailable") > max(harmless, 2*gap.Value) {
			names = append(names, "write.unavailable")
		}
		if p.Nearest && value("response.max") > harmless { // The clients of a failed replica wait while others do not.
			names = append(names, "response.max")
		}
	}
	return MetricsNamed(names...)
}

// hadOutage reports whether a run with faults had more than the ordinary gaps between its acknowledgements, also
// between those of its reads or its writes alone.
func hadOutage(c *config.Config, r *result.Run) bool {
	hasOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage })
	if hasOutagePeriod || len(r.Failovers()) > 0 || endsInOutage(c, r) {
		return true
	}
	ordinary := harmlessGap(c, r)
	return slices.ContainsFunc([]string{"unavailable", "read.unavailable", "write.unavailable"}, func(metric string) bool {
		gap, known := values.Of(r, metric)
		return known && gap.Value > float64(ordinary)
	})
}

// worstOutage finds the fault with the longest outage.
func worstOutage(c *config.Config, r *result.Run) []Finding {
	faults := lists.Filter(r.Faults, wasInjected)
	if len(faults) == 0 || r.Commands.Acknowledged == 0 || !hadOutage(c, r) {
		return nil
	}
	worst := slices.MaxFunc(faults, func(a, b result.Fault) int { return cmp.Compare(a.Unavailable, b.Unavailable) })
	f := Finding{Metrics: []string{"unavailable"}, From: worst.At, Until: min(worst.At+worst.Unavailable, r.Measured)}
	f.Evidence = Evidence{Value: values.Outage(&worst), Count: len(faults), Subject: FaultAt(&worst)}
	if r.Groups != nil {
		f.Detail = " in the worst group"
	}
	return []Finding{f}
}

// FaultAt names a fault and its start, as in "crash n1 at 1.00s".
func FaultAt(f *result.Fault) string {
	return strings.TrimSpace(f.Action+" "+f.Target) + " at " + doc.Seconds(f.At)
}
