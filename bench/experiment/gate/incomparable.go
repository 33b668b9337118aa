package gate

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// Notes of rows whose values cannot be compared as usual.
const (
	newIsBound     = "this build's value is only a lower bound, because a command or a failover did not finish"
	oldIsBound     = "the baseline's value is only a lower bound, because a command or a failover did not finish"
	bothAreBounds  = "not compared, because both values are only lower bounds: a command or a failover did not finish"
	otherRevisions = "not compared, because the two revisions define the metric differently"
	notYetMeasured = "not compared, because the baseline or revision did not measure it"
)

// renew says that the baseline in a file has an older definition of a metric, and how to renew it.
func renew(path string) string {
	return result.DefinitionCorrected + "; renew it with " + config.Program() + " gate --baseline " + config.Quote(path) + " --update"
}

// valueNote returns the note for a row with a missing value or a lower bound, or "" if it has neither.
func valueNote(r *result.GateRow) string {
	switch {
	case r.Old == nil:
		return "the baseline has no value for this metric"
	case r.New == nil:
		return "this build has no value for this metric"
	case r.NewAtLeast:
		return newIsBound
	case r.OldAtLeast:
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

// equalBounds reports whether a row has two lower bounds within the default tolerance. They show
// neither that the metric changed nor that it stayed the same.
func equalBounds(r *result.GateRow) bool {
	return r.Limit == tolerance && r.OldAtLeast && r.NewAtLeast && r.Outcome == stat.Pass.String()
}

// setAside removes the rows of the exact layer that the default tolerance cannot judge, and returns
// them as skipped. A relative threshold on a redefined metric is inconclusive instead, because the
// user asked for that check. redefined is the explanation for a redefined metric.
func setAside(rows []result.GateRow, old *result.Environment, redefined string) (kept []result.GateRow, skipped []result.GateSkip) {
	for _, r := range rows {
		if r.Redefined && r.Outcome == stat.Inconclusive.String() {
			r.Note = redefined
		}
		switch {
		case r.Redefined && r.Limit == tolerance:
			skipped = append(skipped, skip(&r, result.SkipRedefined, redefined))
		case hasDefaultHeapLimit(&r) && (r.Old == nil || r.New == nil):
			skipped = addSkipped(skipped, skipHeap(&r))
		case r.Old == nil && hasDefaultLimit(&r) && predates(old, r.Metric, nil):
			skipped = append(skipped, skip(&r, result.SkipNewMetric, notYetMeasured))
		case equalBounds(&r):
			skipped = append(skipped, skip(&r, result.SkipLowerBounds, bothAreBounds))
		default:
			kept = append(kept, r)
		}
	}
	return kept, skipped
}

// skipRedefined moves the live rows of redefined metrics from rows to g.Skipped. It is for the
// default limits, which must not make the gate inconclusive against every older revision.
func skipRedefined(g *result.Gate, rows []result.GateRow) []result.GateRow {
	return slices.DeleteFunc(rows, func(r result.GateRow) bool {
		if r.Redefined {
			g.Skipped = append(g.Skipped, skip(&r, result.SkipRedefined, otherRevisions))
		}
		return r.Redefined
	})
}

func skip(r *result.GateRow, reason, why string) result.GateSkip {
	return result.GateSkip{Source: r.Source, Run: r.Run, Metric: r.Metric, Why: why, Reason: reason}
}
