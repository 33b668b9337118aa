package finding

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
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

// hadOutage reports whether a run with faults had more than the ordinary gaps between its acknowledgements, also
// between those of its reads or its writes alone.
func hadOutage(c *config.Config, r *result.Run) bool {
	hasOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage })
	if hasOutagePeriod || len(r.Failovers()) > 0 || endsInOutage(c, r) {
		return true
	}
	ordinary := ordinaryGap(c, r)
	if r.Network != config.NetworkSim { // A real machine also pauses without a fault.
		ordinary = max(ordinary, int64(longestPause))
	}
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
