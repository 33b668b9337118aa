package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ScenarioResult is how a side did against the first one in one scenario.
type ScenarioResult struct {
	Row *result.ScenarioRow
	Ran bool // both sides ran, although they may have no valid pair

	// Standing is Better, Worse, Same, Undecided or Unranked. It rests on the outcome of the row alone.
	Standing Standing
	// Change holds the figures of the outcome. It is nil if the side did not run, or if neither has the metric.
	Change *Change
	// Healed counts, for the first side and this one, the runs whose outage ended only when the fault did.
	Healed [2]int
	Pairs  int

	// OtherLosses holds, for the first side and this one, its significant losses to clients besides the outcome.
	OtherLosses [2][]*result.Line
}

// InScenarios returns the result of a side in each scenario of c.
func InScenarios(c *result.Comparison, side int) []ScenarioResult {
	return lists.Map(lists.Pointers(c.Scenarios), func(row *result.ScenarioRow) ScenarioResult { return inScenario(row, side) })
}

func inScenario(row *result.ScenarioRow, side int) ScenarioResult {
	r := ScenarioResult{Row: row}
	a := row.Against(side)
	if a == nil {
		return r
	}
	c, lines := row.Comparison, lists.Pointers(a.Lines)
	r.Ran, r.Pairs = true, a.Pairs
	for _, l := range slices.Concat(lines, lists.Pointers(a.Regions)) {
		if measure.InRegion(l.Metric, l.Region) == row.Outcome {
			r.Change = new(Comparison).ChangeOf(l)
		}
	}
	for _, l := range append(KeyLines(c, a), lists.Pointers(a.Regions)...) {
		m, _ := measure.Find(l.Metric)
		switch {
		case r.Change != nil && l == r.Change.Line, m.IsCost(), IsPause(l, lines):
		case l.Verdict == stat.Better.String():
			r.OtherLosses[0] = append(r.OtherLosses[0], l)
		case l.Verdict == stat.Worse.String():
			r.OtherLosses[1] = append(r.OtherLosses[1], l)
		}
	}
	if r.Change == nil {
		return r
	}
	if r.Change.Metric.Kind == measure.LongestGap {
		for _, pair := range result.GoodPairs(&c.Sides[a.Base], &c.Sides[a.Side]) {
			for i, sample := range pair {
				if sample.UntilHealed {
					r.Healed[i]++
				}
			}
		}
		r.Change.Side.Pause = IsPause(r.Change.Line, lines) && r.Healed == [2]int{}
	}
	r.Standing = r.standing()
	return r
}

// MostlyHealed reports whether only healing ended the outage in most runs of the first side (0) or of this one (1).
func (r *ScenarioResult) MostlyHealed(side int) bool { return 2*r.Healed[side] > r.Pairs }

func (r *ScenarioResult) standing() Standing {
	l := r.Change.Line
	switch {
	case r.Change.Side.Pause, r.Healed == [2]int{r.Pairs, r.Pairs}, l.Verdict == stat.Same.String():
		return Same
	case l.Verdict == stat.Better.String():
		return Better
	case l.Verdict == stat.Worse.String():
		return Worse
	case isOpen(l):
		return Undecided
	}
	return Unranked
}
