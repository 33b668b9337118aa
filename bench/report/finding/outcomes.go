package finding

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// A key metric stands for a related outcome, unless the change in that outcome is muchLarger times as large.
const muchLarger = 2

// KeyLines returns the lines of the metrics that matter most in a. These are the usual ones, and every other
// outcome with a significant change that the usual ones do not show.
func KeyLines(c *result.Comparison, a *result.Against) []*result.Line {
	selected := slices.Concat(usualLines(c, a), furtherOutcomes(c, a))
	var rows []string // an outcome that gets a row needs a line for every side
	for _, other := range lists.Pointers(c.Against) {
		for _, l := range furtherOutcomes(c, other) {
			if deservesRow(l) {
				rows = append(rows, l.Metric)
			}
		}
	}
	return lists.Filter(lists.Pointers(a.Lines), func(l *result.Line) bool {
		return slices.Contains(selected, l) || slices.Contains(rows, l.Metric)
	})
}

// deservesRow reports whether a further outcome is more than another statistic of what the table already has.
func deservesRow(l *result.Line) bool {
	m := measure.Lookup(l.Metric)
	return m.Statistic == 0 && m.Kind != measure.CommandRate
}

// IsPause reports whether l compares the ordinary pauses between responses, which follow from the response time.
func IsPause(l *result.Line) bool {
	return measure.Lookup(l.Metric).Kind == measure.LongestGap && !isOutage(l)
}

// furtherOutcomes returns the outcomes in a that are better or worse, and that no usual line stands for.
func furtherOutcomes(c *result.Comparison, a *result.Against) []*result.Line {
	if a.Setting != "" { // election trials have no clients
		return nil
	}
	usual, regional := usualLines(c, a), c.HasRegionalOutage()
	return lists.Filter(lists.Pointers(a.Lines), func(l *result.Line) bool {
		if !l.Ranked() || !measure.Lookup(l.Metric).IsOutcome() || IsPause(l) || regional && hidesRegions(l) {
			return false
		}
		subject := subjectOf(l)
		standsFor := func(key *result.Line) bool {
			other := subjectOf(key)
			related := subject == other || subject == "response" && (other == "read" || other == "write")
			similar := factorOf(l) <= muchLarger*factorOf(key)
			return related && similar && key.Verdict == l.Verdict
		}
		return !slices.ContainsFunc(usual, standsFor)
	})
}

// hidesRegions reports whether l compares gaps that an acknowledgement in any region ends in older files.
func hidesRegions(l *result.Line) bool {
	return measure.Lookup(l.Metric).Kind == measure.LongestGap || strings.HasPrefix(l.Metric, "election.unavailable")
}

// subjectOf returns a name that the metrics of the same quantity share, such as "read" for read.p50 and read.max.
func subjectOf(l *result.Line) string {
	m := measure.Lookup(l.Metric)
	switch {
	case m.Kind == measure.CommandRate:
		return "throughput"
	case m.Kind == measure.PerFailover, isOutage(l):
		return "outage"
	case IsPause(l):
		return "response"
	}
	family, _, _ := strings.Cut(m.Name, ".")
	return family
}

func factorOf(l *result.Line) float64 {
	c := Change{Line: l}
	c.Base, c.Side = Values(l)
	return c.Factor()
}

// isOutage reports whether l compares outages, and not the ordinary pauses between responses.
func isOutage(l *result.Line) bool {
	m := measure.Lookup(l.Metric)
	if !m.IsGap() {
		return l.Metric == "election.unavailable" || l.Metric == "downtime"
	}
	base, side := Values(l)
	return !harm.IsPause(m, max(base.Value, side.Value), l.OrdinaryGap)
}
