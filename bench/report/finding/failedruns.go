package finding

import "github.com/consbench/consbench/bench/result"

// FailedRuns returns the runs of a comparison that gave no valid figures, by side and by scenario.
func FailedRuns(c *result.Comparison) (failed []result.FailedRuns) {
	add := func(part *result.Comparison, where string) {
		for i := range part.Sides {
			failed = append(failed, part.Sides[i].FailedRuns(SideName(part, i)+where)...)
		}
	}
	if len(c.Scenarios) == 0 {
		add(c, "")
	}
	for _, row := range c.Scenarios {
		if row.Comparison != nil {
			add(row.Comparison, " in "+row.Scenario)
		}
	}
	return failed
}

// FailedRunsOfSweep returns the runs of a sweep that gave no valid figures, by point.
func FailedRunsOfSweep(s *result.Sweep) []result.FailedRuns {
	return s.FailedRuns(func(c *result.SweepCurve) string { return CurveName(s, c) })
}
