package gate

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// Notes of checks whose values cannot be compared as usual.
const (
	newIsBound     = "this build's value is only a lower bound, because a command or a failover did not finish"
	oldIsBound     = "the baseline's value is only a lower bound, because a command or a failover did not finish"
	bothAreBounds  = "not compared, because both values are only lower bounds: a command or a failover did not finish"
	otherRevisions = "not compared, because the two revisions define the metric differently"
	notYetMeasured = "not compared, because the baseline or revision did not measure it"
	notYetStored   = "not judged, because the baseline has only its first seed; --update adds the others"
)

// renew says that the baseline in a file has an older definition of a metric, and how to renew it.
func renew(path string) string {
	return result.DefinitionCorrected + "; renew it with " + config.Program() + " gate --baseline " + config.Quote(path) + " --update"
}

// valueNote returns the note for a missing value or a lower bound, or "" if f has neither.
func (f figures) valueNote() string {
	switch {
	case f.old == nil:
		return "the baseline has no value for this metric"
	case f.new == nil:
		return "this build has no value for this metric"
	case f.new.AtLeast:
		return newIsBound
	case f.old.AtLeast:
		return oldIsBound
	}
	return ""
}

// predates reports whether a result is older than a metric, for which it has the figure f or nil. A field that
// a file lacks is read as 0, so 0 is no evidence of a measurement. Any other value is, because some metrics can be
// derived from older files.
func predates(e *result.Environment, metric string, f *values.Figure) bool {
	return e.MetricSet < measure.IntroducedIn(metric) && (f == nil || f.Value == 0)
}

// allowForAge discards the old figure if its result, which was recorded in e, predates the metric.
func (f *figures) allowForAge(e *result.Environment, metric string) {
	if predates(e, metric, f.old) {
		f.old = nil
		f.tooNew = true
	}
}

// equalBounds reports whether c has two lower bounds within the default tolerance. They show
// neither that the metric changed nor that it stayed the same.
func (c *check) equalBounds() bool {
	return c.limit == unchanged && c.oldIsBound() && c.newIsBound() && c.outcome == outcomePass
}

// setAside removes the checks of the exact layer that the default tolerance cannot judge, and returns
// them as skipped. A relative threshold on a redefined metric is inconclusive instead, because the
// user asked for that check. redefined is the explanation for a redefined metric.
func setAside(checks []*check, redefined string) (kept []*check, skipped []result.GateSkip) {
	for _, c := range checks {
		if c.redefined && c.outcome == outcomeInconclusive {
			c.note = redefined
		}
		switch {
		case c.redefined && c.limit == unchanged:
			skipped = append(skipped, c.skip(result.SkipRedefined, redefined))
		case isHeap(c.metric.Name) && c.hasDefaultLimit() && !c.bothKnown():
			skipped = addSkipped(skipped, skipHeap(c))
		case c.tooNew && c.hasDefaultLimit():
			skipped = append(skipped, c.skip(result.SkipNewMetric, notYetMeasured))
		case c.equalBounds():
			skipped = append(skipped, c.skip(result.SkipLowerBounds, bothAreBounds))
		default:
			kept = append(kept, c)
		}
	}
	return kept, skipped
}

// skipRedefined moves the live checks of redefined metrics to g.Skipped. It is for the
// default limits, which must not make the gate inconclusive against every older revision.
func skipRedefined(g *ledger, checks []*check, limits liveLimits) []*check {
	return slices.DeleteFunc(checks, func(c *check) bool {
		skipped := c.redefined && limits.isDefault(c.limit.threshold)
		if skipped {
			g.skipCheck(c, result.SkipRedefined, otherRevisions)
		}
		return skipped
	})
}

func (c *check) skip(reason, why string) result.GateSkip {
	return result.GateSkip{Source: c.run.source, Run: c.run.title, Metric: c.metric.Name, Why: why, Reason: reason}
}
