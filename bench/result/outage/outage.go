// Package outage decides which gaps between acknowledgements are outages. A run stores that decision with each gap, and
// findings, bottlenecks, charts and experiments read it through [Of].
//
// A gap is an outage if it exceeds a limit, which package collect derives from the time of one unqueued command. [Classify]
// tells the kinds of outages apart. The long ones also end a period; see [Dividing].
package outage

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// MinRetransmission is how much longer than a round trip Linux's TCP waits before a retransmission timeout.
	MinRetransmission = 200 * time.Millisecond
	// maxBackoff is the longest silence after a cut, if dead connections are replaced after five seconds.
	maxBackoff = 3 * time.Second
)

// Of returns the outages of a run, apart from the minor ones. It leaves out one of the reads or the writes that only repeats
// one of all commands.
func Of(c *config.Config, r *result.Run) []result.Gap {
	gaps := r.Gaps
	if r.Downtime == nil { // The file is older than the kinds of gaps.
		gaps = slices.Clone(gaps)
		if gaps == nil {
			gaps = estimatedGaps(r)
		}
		unknown := func(measure.Gap) smr.Time { return 0 }
		Classify(c, r, gaps, unknown, unknown)
	}
	outages := lists.Filter(gaps, func(g result.Gap) bool { return g.Kind.Interrupts() })
	ordinary := max(explainedByResponses(c, r), int64(Pause))
	return lists.Filter(outages, func(part result.Gap) bool {
		return part.Of == "" || !slices.ContainsFunc(outages, func(whole result.Gap) bool {
			overlaps := whole.From < part.Until && part.From < whole.Until
			return whole.Of == "" && overlaps && !Outlasts(part.Length(), whole.Length(), ordinary)
		})
	})
}

// Outlasts reports whether a gap of the reads or the writes alone is an outage of its own, and not the gap of all
// commands plus the wait for the next one of its kind. All arguments are nanoseconds.
func Outlasts(part, whole, ordinary int64) bool { return part > whole+max(whole/10, ordinary) }

// Unscheduled returns the outages of a run that have the kind [result.GapUnscheduled].
func Unscheduled(c *config.Config, r *result.Run) []result.Gap {
	return lists.Filter(Of(c, r), func(g result.Gap) bool { return g.Kind == result.GapUnscheduled })
}

// Ordinary returns the nanoseconds up to which the longest gaps of a run are no outages. It serves those who have only
// these lengths, such as comparisons, and cannot attribute a gap below [Pause] to a fault.
func Ordinary(c *config.Config, r *result.Run) int64 {
	longest := max(explainedByResponses(c, r), int64(Pause))
	interrupts := func(g result.Gap) bool { return g.Kind.Interrupts() }
	if r.Downtime != nil && !slices.ContainsFunc(r.Gaps, interrupts) {
		for _, metric := range []string{"unavailable", "read.unavailable", "write.unavailable"} {
			gap, _ := values.Of(r, metric)
			longest = max(longest, int64(gap.Value))
		}
	}
	return longest
}

// OrdinaryAt is like [Ordinary] if only the median response time is known, as in the samples of older experiments.
func OrdinaryAt(median int64) int64 { return max(responses*median, int64(Pause)) }

// Backoff returns the nanoseconds for which TCP can stay silent after a fault of the given length. It doubles the
// time between its retries, so the next one can be as far away as the start of the fault. It is 0 without --packets.
func Backoff(c *config.Config, length int64) int64 {
	if c.Packets == "" {
		return 0
	}
	return min(length+int64(MinRetransmission), int64(maxBackoff))
}

// IsScheduled reports whether a cold start, a fault or an operation can explain a gap.
func IsScheduled(c *config.Config, r *result.Run, g result.Gap) bool {
	return isScheduled(c, r, g, int64(c.ElectionMax))
}

// MayCause reports whether an injected fault can explain a gap.
func MayCause(c *config.Config, f *result.Fault, g result.Gap) bool {
	return meets(c, g, f.At, f.Until, int64(c.ElectionMax))
}

func isScheduled(c *config.Config, r *result.Run, g result.Gap, aftermath int64) bool {
	byFault := func(f result.Fault) bool { return f.Skipped == "" && meets(c, g, f.At, f.Until, aftermath) }
	byOperation := func(o result.Operation) bool { return o.At != nil && meets(c, g, *o.At, o.Until, aftermath) }
	byColdStart := c.Cold && g.From < aftermath
	return byColdStart || slices.ContainsFunc(r.Faults, byFault) || slices.ContainsFunc(r.Operations, byOperation)
}

// meets reports whether a gap overlaps an event, or begins within aftermath nanoseconds of its end or of TCP's backoff.
// An election can follow that late.
func meets(c *config.Config, g result.Gap, from int64, until *int64, aftermath int64) bool {
	return from < g.Until && (until == nil || g.From < *until+Backoff(c, *until-from)+aftermath)
}

// Longest returns the longest of some gaps, of which there must be one.
func Longest(gaps []result.Gap) result.Gap {
	return slices.MaxFunc(gaps, func(a, b result.Gap) int { return cmp.Compare(a.Length(), b.Length()) })
}

func injected(r *result.Run) []result.Fault {
	return lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" })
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
