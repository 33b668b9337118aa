package gate

import (
	"context"
	"math"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	otherSeeds = 8 // additional runs for each run that failed
	// maxDeviations is how many standard deviations the baseline may lie from the mean of those
	// nine runs and still count as seed variation. For normally distributed values, 1 in 1,000
	// lies further out.
	maxDeviations = 5.3
)

// Redraw marks the failed rows whose change is no larger than the variation between seeds. One
// message more or less shifts all later random numbers, which changes nearly every metric slightly
// and hides the real cause. Redraw therefore repeats the failed runs with other seeds to measure
// that variation. It ignores rows with explicit thresholds, lower bounds, redefined metrics,
// allocations and instructions. It considers retained memory only if other metrics of the run changed too.
func Redraw(ctx context.Context, s *Source, rows []result.GateRow, run Runner, known []smr.Protocol, progress bench.Progress) error {
	undecided := func(r *result.GateRow) bool {
		return r.Outcome != stat.Pass.String() && r.Limit == tolerance && r.Old != nil && r.New != nil &&
			!r.OldAtLeast && !r.NewAtLeast && !r.Redefined
	}
	c := s.Config
	c.Protocols = slices.DeleteFunc(slices.Clone(c.Protocols), func(p string) bool {
		return !slices.ContainsFunc(rows, func(r result.GateRow) bool {
			return undecided(&r) && slices.ContainsFunc(s.simulated(), func(v *result.Run) bool { return v.Protocol == p && s.title(v) == r.Run })
		})
	})
	if len(c.Protocols) == 0 {
		return nil
	}
	c.Repeat = 1
	drawn := map[string][]*result.Run{}
	for i := range uint64(otherSeeds) {
		c.Seed = s.Config.Seed + 1<<32 + i
		file, err := runChecked(ctx, s.Name, c, run, known, progress)
		if err != nil {
			return err
		}
		for j := range file.Runs {
			drawn[file.Runs[j].Protocol] = append(drawn[file.Runs[j].Protocol], &file.Runs[j])
		}
	}
	for _, was := range s.simulated() {
		reordered := slices.ContainsFunc(rows, func(r result.GateRow) bool { return r.Run == s.title(was) && undecided(&r) })
		for i := range rows {
			r := &rows[i]
			heapFailed := hasDefaultHeapLimit(r) && r.Outcome == stat.Fail.String() && r.Old != nil && r.New != nil
			mayBeVariation := undecided(r) || reordered && heapFailed
			if r.Run != s.title(was) || !mayBeVariation {
				continue
			}
			all := []float64{*r.New}
			for _, other := range drawn[was.Protocol] {
				if f, known := values.Of(other, r.Metric); known && !f.AtLeast {
					all = append(all, f.Value)
				}
			}
			r.Redrawn = len(all) == otherSeeds+1 && withinSpread(*r.Old, all)
		}
	}
	return nil
}

// withinSpread reports whether x could come from the same distribution as values.
func withinSpread(x float64, values []float64) bool {
	mean := lists.SumOf(values, func(v float64) float64 { return v / float64(len(values)) })
	squares := lists.SumOf(values, func(v float64) float64 { return (v - mean) * (v - mean) / float64(len(values)-1) })
	return math.Abs(x-mean) <= maxDeviations*math.Sqrt(squares)
}
