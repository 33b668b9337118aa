// Package outage describes the outages of a run. Package collect decides once which gaps between acknowledgements are
// outages, by the rule in the section "Outages" of docs/reports/metrics.md, and stores that decision and the cause with
// each gap. Findings, bottlenecks, charts and experiments read them through [Of].
package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/intervals"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// MinRetransmission is how much longer than a round trip Linux's TCP waits before a retransmission timeout.
	MinRetransmission = 200 * time.Millisecond
	// maxBackoff is the longest silence after a cut, if dead connections are replaced after five seconds.
	maxBackoff = 3 * time.Second
	// BusyPause is the time for which a busy machine may stop a live run. A shorter outage needs no other explanation.
	BusyPause = time.Second
)

// Of returns the outages of a run. It leaves out one of some clients that only repeats one of a larger set of clients.
func Of(r *result.Run) []result.Gap {
	outages := lists.Filter(r.Gaps, func(g result.Gap) bool { return g.Kind.Interrupts() })
	byTime := Index(outages)
	return lists.Filter(outages, func(part result.Gap) bool {
		if part.Clients() == (result.Clients{}) {
			return true
		}
		return !slices.ContainsFunc(byTime.Overlapping(part.From, part.Until), func(whole result.Gap) bool {
			isLarger := whole.Clients() != part.Clients() && whole.Clients().Includes(part.Clients())
			return isLarger && !Outlasts(part.Length(), whole.Length(), r.OrdinaryGap)
		})
	})
}

// IsBetweenReads reports whether a gap of all commands is only the time between two reads during a much longer outage of
// the writes. The readers had no outage of their own then.
func IsBetweenReads(r *result.Run, g result.Gap) bool {
	during := lists.Filter(r.Gaps, func(other result.Gap) bool {
		return other.Kind.Interrupts() && other.From < g.Until && g.From < other.Until
	})
	isOfReads := func(other result.Gap) bool { return other.Of == "reads" }
	isOfWrites := func(other result.Gap) bool {
		return other.Of == "writes" && Outlasts(other.Length(), g.Length(), r.OrdinaryGap)
	}
	return g.Of == "" && slices.ContainsFunc(during, isOfWrites) && !slices.ContainsFunc(during, isOfReads)
}

// Index prepares gaps for searches by time.
func Index(gaps []result.Gap) intervals.Index[result.Gap, int64] {
	return intervals.New(gaps, func(g result.Gap) (from, to int64) { return g.From, g.Until })
}

// Regional returns the outages in which the clients of one region or of one replica lost service while others did not. A
// failover can keep a distant region waiting for longer than the others, so the others must have been served for most of
// the time.
func Regional(r *result.Run) []result.Gap {
	byTime := Index(r.Gaps)
	return lists.Filter(r.Gaps, func(part result.Gap) bool {
		return part.IsLocal() && !slices.ContainsFunc(byTime.Overlapping(part.From, part.Until), func(whole result.Gap) bool {
			shared := min(whole.Until, part.Until) - max(whole.From, part.From)
			return whole.Clients() == result.Clients{Of: part.Of} && 2*shared >= part.Length()
		})
	})
}

// Summarize sets [result.Run.LongestOutage] and [result.Run.OrdinaryGap] from the gaps of r. limit is the limit of an
// outage in nanoseconds.
func Summarize(r *result.Run, limit int64) {
	for _, g := range r.Gaps {
		if g.Kind.Interrupts() {
			r.LongestOutage = max(r.LongestOutage, g.Length())
		}
	}
	r.OrdinaryGap = limit
	if r.LongestOutage > 0 { // A short interruption is an outage too.
		r.OrdinaryGap = max(min(limit, r.LongestOutage/2), 1)
		return
	}
	for _, metric := range []string{"unavailable", "read.unavailable", "write.unavailable"} {
		gap, _ := values.Of(r, metric)
		r.OrdinaryGap = max(r.OrdinaryGap, int64(gap.Value))
	}
}

// TimeOf returns the start and the end of a stored gap.
func TimeOf(g result.Gap) measure.Gap {
	return measure.Gap{From: smr.Time(g.From), To: smr.Time(g.Until)}
}

// Outlasts reports whether a gap of some clients is an outage of its own, and not the gap of all clients plus the
// wait for their next response. All arguments are nanoseconds.
func Outlasts(part, whole, ordinary int64) bool { return part > whole+max(whole/10, ordinary) }

// Unscheduled returns the outages of a run that have the kind [result.GapUnscheduled].
func Unscheduled(r *result.Run) []result.Gap {
	return lists.Filter(Of(r), func(g result.Gap) bool { return g.Kind == result.GapUnscheduled })
}

// Backoff returns the nanoseconds for which TCP can stay silent after a fault of the given length. It doubles the
// time between its retries, so the next one can be as far away as the start of the fault. It is 0 without --packets.
func Backoff(c *config.Config, length int64) int64 {
	if c.Packets == "" {
		return 0
	}
	return min(length+int64(MinRetransmission), int64(maxBackoff))
}

// Longest returns the longest of some gaps, of which there must be one.
func Longest(gaps []result.Gap) result.Gap {
	return slices.MaxFunc(gaps, func(a, b result.Gap) int { return cmp.Compare(a.Length(), b.Length()) })
}
