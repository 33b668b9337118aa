package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// longerOutage reports whether r shows an outage or a failover that is noticeably longer. A run has only a few
// of those, so other seeds cannot show that the change is harmless.
func longerOutage(r *result.GateRow) bool {
	h := harm.OfRow(r)
	return (h.Concern == measure.Outage || h.Concern == measure.FailoverTime) && h.Severity != harm.Slight
}

// promoteOutage moves an outage or a rise in failed commands to the front of sorted rows, if they begin with a tail
// latency of the same run that several seeds judged alike. Either makes such a percentile change manyfold. If that
// metric is worse still in another run, it moves the row of that run.
func promoteOutage(rows []*result.GateRow) {
	if len(rows) == 0 || rows[0].Seeds == 0 {
		return
	}
	if m := measure.Lookup(rows[0].Metric); m.Concern != measure.ResponseTime || m.Quantile <= 0.5 {
		return
	}
	i := slices.IndexFunc(rows, func(r *result.GateRow) bool {
		unserved := longerOutage(r) || harm.OfRow(r).Concern == measure.FailedCommands
		return RunOf(r) == RunOf(rows[0]) && r.Judgement == rows[0].Judgement && unserved
	})
	if i > 0 {
		row := greatestLike(rows[i], rows)
		i = slices.Index(rows, row)
		copy(rows[1:], rows[:i])
		rows[0] = row
	}
}

// greatestLike returns the row with the greatest harm among those that have the metric and the finding of r. rows must
// contain r, which wins a tie.
func greatestLike(r *result.GateRow, rows []*result.GateRow) *result.GateRow {
	greatest := r
	for _, other := range rows {
		sameFinding := other.Metric == r.Metric && other.Outcome == r.Outcome && other.Judgement == r.Judgement
		if sameFinding && harm.CompareRows(other, greatest) < 0 {
			greatest = other
		}
	}
	return greatest
}

// AffectsClients reports whether clients see the metric of a row. They see neither costs nor details, and no gap that
// is too short for an outage.
func AffectsClients(r *result.GateRow) bool {
	concern := harm.OfRow(r).Concern
	return concern != measure.ResourceUse && concern != measure.Detail
}

// WorstChange returns the end of the confidence interval of a row that is worse for users. For a row without an
// interval, it returns the change itself, which may be nil.
func WorstChange(r *result.GateRow) *float64 {
	if measure.Lookup(r.Metric).Better == measure.Higher {
		return cmp.Or(r.Low, r.Change)
	}
	return cmp.Or(r.High, r.Change)
}

// LargestPossibleHarm returns the row that would harm clients most if each metric had its [WorstChange]. It returns
// nil if none would.
func LargestPossibleHarm(rows []result.GateRow) *result.GateRow {
	var worstCases []*result.GateRow
	origins := map[*result.GateRow]*result.GateRow{}
	for _, r := range lists.Pointers(rows) {
		worst := *r
		worst.Change = WorstChange(r)
		if worst.Change == nil || r.Old == nil {
			continue
		}
		worst.New = new(*r.Old * (1 + *worst.Change))
		worst.Outcome, worst.Judgement = "fail", result.JudgedWorse
		if AffectsClients(&worst) && harm.OfRow(&worst).Factor > 1 {
			worstCases = append(worstCases, &worst)
			origins[&worst] = r
		}
	}
	if worstCases == nil {
		return nil
	}
	sorted, _ := byHarm(worstCases)
	return origins[sorted[0]]
}

// byHarm sorts rows as [harm.CompareRows] does. One change moves many related metrics, so a row goes to the back
// if a more harmful row of its run has the same concern. leading is the number of rows in front of those.
func byHarm(rows []*result.GateRow) (sorted []*result.GateRow, leading int) {
	rows = slices.Clone(rows)
	slices.SortStableFunc(rows, harm.CompareRows)
	promoteOutage(rows)
	type group struct {
		run     GateRun
		metric  string
		concern measure.Concern
	}
	seen := map[group]bool{}
	var related []*result.GateRow
	for _, r := range rows {
		g := group{RunOf(r), "", harm.OfRow(r).Concern}
		if g.concern == measure.ResourceUse {
			g.metric = r.Metric
		}
		missesThreshold := r.Outcome == "fail" && !r.LimitKind.IsDefault() // A row with another threshold cannot stand for it.
		if seen[g] && !missesThreshold {
			related = append(related, r)
			continue
		}
		seen[g] = true
		seen[group{RunOf(r), "", measure.Detail}] = true
		sorted = append(sorted, r)
	}
	return append(sorted, related...), len(sorted)
}
