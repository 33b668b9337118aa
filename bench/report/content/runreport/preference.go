package runreport

import (
	"fmt"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// leaderStayed reports whether nothing shows that the leadership left its preferred place.
func leaderStayed(r *result.Run) bool {
	return r.Preference.Absences == 0 && !r.Preference.AwayAtEnd && len(transfersBack(r)) == 0
}

// timeAway returns for how long the leader was away, in a run in which it did not stay.
func timeAway(p *result.Preference) string {
	if p.Absences == 0 {
		return "too short a time to measure"
	}
	return doc.Duration(p.Away)
}

// transfersBack returns the transfers that the checks of the preference started.
func transfersBack(r *result.Run) []result.Operation {
	return lists.Filter(r.Operations, func(o result.Operation) bool { return o.Action == fault.Prefer.String() })
}

// knownMedian returns the median of l, or "" if l is nil or has too few samples.
func knownMedian(l *result.Latency) string {
	if l == nil {
		return ""
	}
	median, known := values.OfLatency(l, "p50")
	if !known {
		return ""
	}
	return wording.Time(median)
}

// preferenceFacts returns the absences of the preferred leader, and the cost of the transfers that ended them.
func preferenceFacts(r *result.Run) doc.Facts {
	p := r.Preference
	if p == nil {
		return nil
	}
	lines := func(lines ...string) doc.Facts { return wording.LabeledLines("Leader away", doc.Plain, lines) }
	if leaderStayed(r) {
		return lines("never, so no transfer to " + p.Target + " was needed")
	}
	away := "from " + p.Target + " for " + timeAway(p)
	if p.Absences > 1 {
		away += " in " + doc.Plural(p.Absences, "absence")
	}
	if p.Leaderless > 0 {
		away += ", including " + doc.Duration(p.Leaderless) + " without a leader"
	}
	if p.AwayAtEnd {
		away += ", and still at the end"
	}
	if median := knownMedian(p.Elsewhere); median != "" {
		away += "; the median response time was " + median + " with another leader"
		if preferred := knownMedian(p.Preferred); preferred != "" {
			away += ", and " + preferred + " with a preferred one"
		}
	}
	transfers := transfersBack(r)
	if len(transfers) == 0 {
		return lines(away, "no check found another leader and a preferred voter that could take over")
	}
	onlyTransfers := &result.Run{Measured: r.Measured, Operations: transfers}
	cost := doc.Plural(len(transfers), "transfer") + " back"
	if notDone := onlyTransfers.OperationsNotDone(); notDone > 0 {
		cost += fmt.Sprintf(" (%d not done)", notDone)
	}
	if pause, known := values.Of(onlyTransfers, "operation.pause"); known {
		cost += ", longest pause " + wording.Time(pause)
	}
	return lines(away, cost)
}
