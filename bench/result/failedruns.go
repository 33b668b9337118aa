package result

import "github.com/consbench/consbench/bench/support/lists"

// FailedRuns counts the runs of one part of an experiment that gave no valid figures, and that have the same status.
// A part is a side of a comparison, a point of a sweep or a workload of a gate.
type FailedRuns struct {
	Name   string `json:"name"`           // of the part
	Status string `json:"status"`         // [Incorrect], [Failed] or [Undecided]
	Runs   int    `json:"runs,omitempty"` // 0 if they were not counted
	Of     int    `json:"of,omitempty"`   // all runs of the part that were not interrupted
}

// FailedRuns returns the runs of s that gave no valid figures, under the given name.
func (s *Side) FailedRuns(name string) []FailedRuns {
	all := s.Good + s.Incorrect + s.Failed + s.Undecided
	byStatus := []FailedRuns{
		{name, Incorrect, s.Incorrect, all},
		{name, Failed, s.Failed, all},
		{name, Undecided, s.Undecided, all},
	}
	return lists.Filter(byStatus, func(f FailedRuns) bool { return f.Runs > 0 })
}

// FailedRuns returns the runs of all points that gave no valid figures. nameOf returns the name of a curve.
func (s *Sweep) FailedRuns(nameOf func(*SweepCurve) string) (failed []FailedRuns) {
	for _, c := range lists.Pointers(s.Curves) {
		for _, p := range c.Points {
			counts := Side{Good: p.Good, Incorrect: p.Incorrect, Failed: p.Failed, Undecided: p.Undecided}
			name := nameOf(c) + " at " + s.Over[0].Setting + " " + p.Value
			failed = append(failed, counts.FailedRuns(name)...)
		}
	}
	return failed
}
