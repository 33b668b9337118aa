// Package outage decides which gaps between acknowledgements are outages. Periods, findings, charts, comparisons and
// sweeps all take that decision from here.
//
// A gap is an outage if it is longer than the response times of its run explain; see [Ordinary] and [Of]. The long
// outages that stand out from their neighbours also end a period; see [Dividing]. [Unscheduled] finds the outages that
// no fault explains.
package outage

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// responses is the number of typical response times that an ordinary gap may last. A batch can wait for the
	// previous one and then take its own time, and the third is a margin.
	responses = 3
	// Pause is the time for which a real machine may stop a run without any fault.
	Pause = 50 * time.Millisecond
	// busyPause replaces Pause for a gap that no fault explains, because a busy machine is then the likeliest cause.
	busyPause = time.Second

	// MinRetransmission is how much longer than a round trip Linux's TCP waits before a retransmission timeout.
	MinRetransmission = 200 * time.Millisecond
	// maxBackoff is the longest silence after a cut, if dead connections are replaced after five seconds.
	maxBackoff = 3 * time.Second
)

// Ordinary returns the nanoseconds for which a run can lack acknowledgements only because its commands take
// time. It follows from the highest median of a period. A gap that outlasts the election timeout is not ordinary.
func Ordinary(c *config.Config, r *result.Run) int64 {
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
	return OrdinaryAt(min(median, int64(c.ElectionMax)/responses), r.Network == config.NetworkSim)
}

// OrdinaryAt is like [Ordinary] if only the median response time is known, as in the samples of older experiments.
func OrdinaryAt(median int64, simulated bool) int64 {
	if simulated {
		return responses * median
	}
	return max(responses*median, int64(Pause))
}

// Unscheduled returns the outages of a run that neither a fault, an operation nor a cold start explains. Without such
// a cause, a gap counts only if it outlasts the election timeout, and if responses were usually much faster.
func Unscheduled(c *config.Config, r *result.Run) []result.Gap {
	if len(r.Gaps) == 0 {
		return nil
	}
	// Most commands may have waited for a long outage, but most intervals with responses lie outside it.
	answered := lists.Filter(r.Series, func(i result.Interval) bool { return i.Acknowledged > 0 && i.Longest != nil })
	if len(answered) == 0 {
		return nil
	}
	slowest := lists.Map(answered, func(i result.Interval) int64 { return *i.Longest })
	slices.Sort(slowest)
	least := max(int64(c.ElectionMax), responses*slowest[len(slowest)/2])
	if r.Network != config.NetworkSim {
		least = max(least, int64(busyPause))
	}
	return lists.Filter(Of(c, r), func(g result.Gap) bool {
		return g.Length() > least && g.From < r.Measured && !isScheduled(c, r, g, least)
	})
}

// Backoff returns the nanoseconds for which TCP can stay silent after a fault of the given length. It doubles the
// time between its retries, so the next one can be as far away as the start of the fault. It is 0 without --packets.
func Backoff(c *config.Config, length int64) int64 {
	if c.Packets == "" {
		return 0
	}
	return min(length+int64(MinRetransmission), int64(maxBackoff))
}

// isScheduled reports whether a gap overlaps a cold start, a fault or an operation, or begins within aftermath
// nanoseconds of its end or of TCP's backoff. An election can follow that late.
func isScheduled(c *config.Config, r *result.Run, g result.Gap, aftermath int64) bool {
	meets := func(from int64, until *int64) bool {
		return from < g.Until && (until == nil || g.From < *until+Backoff(c, *until-from)+aftermath)
	}
	return c.Cold && g.From < aftermath ||
		slices.ContainsFunc(injected(r), func(f result.Fault) bool { return meets(f.At, f.Until) }) ||
		slices.ContainsFunc(r.Operations, func(o result.Operation) bool { return o.At != nil && meets(*o.At, o.Until) })
}

// Longest returns the longest of some gaps, of which there must be one.
func Longest(gaps []result.Gap) result.Gap {
	return slices.MaxFunc(gaps, func(a, b result.Gap) int { return cmp.Compare(a.Length(), b.Length()) })
}

func injected(r *result.Run) []result.Fault {
	return lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" })
}

// Of returns the gaps of a run that are not ordinary. It leaves out a gap of the reads or the writes that only
// repeats one of all commands.
func Of(c *config.Config, r *result.Run) []result.Gap {
	gaps := r.Gaps
	if gaps == nil {
		gaps = estimatedGaps(r)
	}
	ordinary := Ordinary(c, r)
	outages := lists.Filter(gaps, func(g result.Gap) bool {
		endsOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage && p.Until == g.Until })
		return g.Length() > ordinary || g.AtLeast || endsOutagePeriod
	})
	return lists.Filter(outages, func(part result.Gap) bool {
		return part.Of == "" || !slices.ContainsFunc(outages, func(whole result.Gap) bool {
			overlaps := whole.From < part.Until && part.From < whole.Until
			return whole.Of == "" && overlaps && part.Length() <= whole.Length()+max(whole.Length()/10, ordinary)
		})
	})
}

// estimatedGaps returns the longest gap of each fault in an older file, which has only their lengths. A gap ends in
// the first interval of the time series that has a response of at least its length.
func estimatedGaps(r *result.Run) (gaps []result.Gap) {
	for _, f := range injected(r) {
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
