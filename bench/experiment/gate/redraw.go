package gate

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	otherSeeds = 8 // additional runs for each run that is redrawn
	// maxDeviations is how many standard deviations the baseline may lie from the mean of those
	// nine runs and still count as seed variation. For normally distributed values, 1 in 1,000
	// lies further out.
	maxDeviations = 5.3
	// maxMargin is the factor by which the baseline may lie outside the range of those runs.
	maxMargin = 1.25
	// maxRedrawn limits the runs that one gate repeats with other seeds. Repeating that many takes
	// about as long as one pass of the standard suite.
	maxRedrawn = 12
	// reportedRows is the number of rows that the summary of a gate shows at most.
	reportedRows = 6
)

// redrawWorst calls [Redraw] for the runs in which the greatest harm occurred, among the sources that were
// compared since its last call. It stops when that covers all rows that a summary shows, or with a warning
// after maxRedrawn runs. It changes no outcome, but a run with another seed can fail or be incorrect.
func (o *Options) redrawWorst(ctx context.Context, g *result.Gate) []error {
	sources := o.compared
	o.compared = nil
	done := map[finding.GateRun]bool{}
	for !g.Interrupted {
		row, source := nextToRedraw(g, sources, done)
		if row == nil {
			break
		}
		if len(done) == maxRedrawn {
			g.Warnings = append(g.Warnings, fmt.Sprintf("Only the %d most affected runs were repeated with other "+
				"seeds, so a change in another run may be within the variation between seeds.", maxRedrawn))
			break
		}
		run := finding.RunOf(row)
		done[run] = true
		rows := lists.Filter(lists.Pointers(g.Rows), func(r *result.GateRow) bool { return finding.RunOf(r) == run })
		o.Progress.Stage("repeating " + row.Run + " with other seeds")
		if err := Redraw(ctx, source, rows, o.Run, o.Protocols, o.Progress.Run); err != nil {
			Blame(g, err)
			return []error{err}
		}
	}
	return nil
}

// nextToRedraw returns the most harmful of the reported rows whose run can still be redrawn, and its source.
// It returns nil if there is none.
func nextToRedraw(g *result.Gate, sources []*Source, done map[finding.GateRun]bool) (*result.GateRow, *Source) {
	found := finding.ExplainGate(g)
	for _, row := range found.Decisive[:min(found.Leading, reportedRows)] {
		if done[finding.RunOf(row)] {
			continue
		}
		hasSideEffects := slices.ContainsFunc(found.Decisive, func(r *result.GateRow) bool {
			return finding.RunOf(r) == finding.RunOf(row) && mayBeSideEffect(r)
		})
		i := slices.IndexFunc(sources, func(s *Source) bool { return s.runOf(row) != nil })
		if hasSideEffects && i >= 0 {
			return row, sources[i]
		}
	}
	return nil, nil
}

// runOf returns the simulated run of s to which row belongs, or nil.
func (s *Source) runOf(row *result.GateRow) *result.Run {
	if row.Source != s.Name || row.Workload != s.workload {
		return nil
	}
	for _, r := range s.simulated() {
		if s.title(r) == row.Run && s.File.ConfigName(r) == row.Name {
			return r
		}
	}
	return nil
}

// mayBeSideEffect reports whether r failed only because its value differs from the baseline's. It is false for
// explicit thresholds, lower bounds, redefined metrics and the costs that have limits of their own.
func mayBeSideEffect(r *result.GateRow) bool {
	comparable := r.Old != nil && r.New != nil && !r.OldAtLeast && !r.NewAtLeast && !r.Redefined
	return r.Outcome != stat.Pass.String() && r.Limit == tolerance && comparable
}

// Redraw marks the failed rows whose change is no larger than the variation between seeds. One
// message more or less shifts all later random numbers, which changes nearly every metric slightly
// and hides the real cause. Redraw therefore repeats the run with other seeds to measure that variation.
// All rows must belong to one run of s.
func Redraw(
	ctx context.Context, s *Source, rows []*result.GateRow, run Runner, known []smr.Protocol, progress bench.Progress,
) error {
	if !slices.ContainsFunc(rows, mayBeSideEffect) {
		return nil
	}
	// The order of events has changed, and the retained memory depends on it too.
	rows = lists.Filter(rows, func(r *result.GateRow) bool {
		heapFailed := hasDefaultHeapLimit(r) && r.Outcome == stat.Fail.String() && r.Old != nil && r.New != nil
		return mayBeSideEffect(r) || heapFailed
	})
	c := s.Config.Only(known, finding.ProtocolOf(rows[0]))
	c.Repeat = 1
	var drawn []result.Run
	for i := range uint64(otherSeeds) {
		c.Seed = s.Config.Seed + 1<<32 + i
		file, err := runChecked(ctx, s.Name, c, run, known, progress)
		if err != nil {
			return err
		}
		drawn = append(drawn, file.Runs...)
	}
	for _, r := range rows {
		all := []float64{*r.New}
		for i := range drawn {
			if f, known := values.Of(&drawn[i], r.Metric); known && !f.AtLeast {
				all = append(all, f.Value)
			}
		}
		r.Redrawn = len(all) == otherSeeds+1 && explainedBySeeds(*r.Old, *r.New, all)
	}
	return nil
}

// explainedBySeeds reports whether a change from old to now is plausible for a metric that has the given
// values with different seeds.
//
// A metric that depends on a single failover varies so widely that almost any baseline lies within
// maxDeviations. The baseline must therefore also be close to a value that some seed reaches.
func explainedBySeeds(old, now float64, seeds []float64) bool {
	margin := maxMargin
	if now >= 2*old || old >= 2*now {
		margin = 1 // A change this large needs a seed that reaches the baseline.
	}
	if old*margin < slices.Min(seeds) || old > slices.Max(seeds)*margin {
		return false
	}
	mean := stat.Mean(seeds)
	variance := lists.SumOf(seeds, func(v float64) float64 { return (v - mean) * (v - mean) }) / float64(len(seeds)-1)
	return math.Abs(old-mean) <= maxDeviations*math.Sqrt(variance)
}
