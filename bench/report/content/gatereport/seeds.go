package gatereport

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// outcomeCell shows the judgement of a row if further seeds or --accept gave it one, and otherwise its outcome.
func outcomeCell(r *result.GateRow) doc.Cell {
	cell := doc.Cell{Text: strings.ToUpper(r.Outcome), Tone: outcomeTones[r.Outcome]}
	isJudgedOnSeeds := r.Seeds > 0 && r.Judgement != "" // A threshold uses the seeds too, but has only an outcome.
	if isJudgedOnSeeds || r.Judgement == result.JudgedAccepted || r.Judgement == result.JudgedMinor {
		cell.Text = strings.ToUpper(r.Judgement)
	}
	if r.Judgement == result.JudgedBetter || r.Judgement == result.JudgedEqual {
		cell.Tone = doc.Good
	}
	if isWithinWideMargin(r) {
		cell = doc.Cell{Text: doc.Keep("IN MARGIN")}
	}
	return cell
}

// isWithinWideMargin reports whether a row was judged equal although its figures are more than a tenth worse.
func isWithinWideMargin(r *result.GateRow) bool {
	if r.Judgement != result.JudgedEqual || r.Seeds == 0 || r.Margin == nil || r.Old == nil || r.New == nil {
		return false
	}
	harm := *r.New - *r.Old
	if measure.Lookup(r.Metric).Better == measure.Higher {
		harm = -harm
	}
	return harm > math.Abs(*r.Old)/10
}

// Margin formats the margin of a row that has one, as a change in the worse direction. A margin that exceeds
// the old value is shown in the unit of the metric, because its percentage would mean little.
func Margin(r *result.GateRow) string {
	sign, direction := "+", 1.0
	if measure.Lookup(r.Metric).Better == measure.Higher {
		sign, direction = "-", -1
	}
	if *r.Margin >= math.Abs(*r.Old) {
		return sign + doc.Unit(r.Unit).Format(*r.Margin)
	}
	return doc.Change.Format(direction * *r.Margin / math.Abs(*r.Old))
}

// Sample says on how many seeds or election trials a row was judged, such as "32 seeds".
func Sample(r *result.GateRow) string {
	if r.Elections {
		return doc.Plural(r.Seeds, "trial")
	}
	return doc.Plural(r.Seeds, "seed")
}

// seedNotes defines the figures of the rows that were judged on several seeds or on election trials.
func seedNotes(rows []*result.GateRow) (notes []string) {
	if trials := lists.Filter(rows, func(r *result.GateRow) bool { return r.Seeds > 0 && r.Elections }); trials != nil {
		notes = append(notes, "elections were judged on "+doc.And(lists.Distinct(trials, Sample)))
	}
	judged := lists.Filter(rows, func(r *result.GateRow) bool { return r.Seeds > 0 && !r.Elections })
	if judged == nil {
		return notes
	}
	counts := lists.Map(judged, func(r *result.GateRow) int { return r.Seeds })
	seeds := doc.Plural(slices.Max(counts), "seed")
	if least := slices.Min(counts); least < slices.Max(counts) {
		seeds = fmt.Sprintf("%d to %s", least, seeds)
	}
	words := lists.Distinct(judged, func(r *result.GateRow) string { return outcomeCell(r).Text })
	note := doc.And(words) + " rows show means over " + seeds
	if rare := lists.Filter(judged, showsShares); rare != nil {
		metrics := lists.Distinct(rare, func(r *result.GateRow) string { return r.Metric })
		note += "; for " + doc.And(metrics) + ", a percentage is the share of the seeds with at least one"
	}
	return append(notes, note)
}

// skippedChecks lists the checks that were skipped after a regression. It returns "" if there are none.
func skippedChecks(skipped []result.GateSkip) string {
	skipped = lists.Filter(skipped, func(s result.GateSkip) bool { return s.Reason == result.SkipAfterRegression })
	var checks []string
	for _, g := range lists.GroupBy(skipped, func(s result.GateSkip) string { return s.Check }) {
		if g.Values[0].Run == "" {
			checks = append(checks, g.Key)
		} else {
			checks = append(checks, g.Key+" of "+doc.Plural(len(g.Values), "run"))
		}
	}
	if checks == nil {
		return ""
	}
	return "after the confirmed regression: " + doc.And(checks)
}
