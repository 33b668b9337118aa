package gate

import (
	"context"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// A suspect is a run that is still undecided after the usual seeds. Among a hundred changed runs, chance alone often
// produces one. Suspects are few, so they can have many more seeds than the other runs.

// suspectSeeds is the number of seeds that a suspect gets.
const suspectSeeds = 4 * DefaultSeeds

func isSuspect(judgements []*judgement) bool {
	has := func(m meaning) bool {
		return slices.ContainsFunc(judgements, func(j *judgement) bool { return j.verdict == m })
	}
	return has(result.JudgedInconclusive) && !has(result.JudgedWorse)
}

// seedsInAdvance returns the number of seeds that a baseline stores of a run that varies much in the usual seeds. A
// file cannot add seeds when the run becomes a suspect, so it has more of them for the runs that often do.
func (r *reference) seedsInAdvance() int {
	// A learner catches up once. In a few of 100 seeds, a loss or a large command multiplies its time and its bytes.
	irregular := r.config.Loss > 0 || r.config.Sizes != ""
	if irregular && known(r.samples, "operation.catch_up") != nil {
		return suspectSeeds
	}
	// A percentile has a value only in the seeds with enough commands.
	hasFewValues := func(m measure.Metric) bool {
		values := len(known(r.samples, m.Name))
		return values >= stat.MinPairs && values < DefaultSeeds/2
	}
	if slices.ContainsFunc(judgedMetrics, hasFewValues) {
		return 2 * DefaultSeeds
	}
	return DefaultSeeds
}

// retest judges a suspect again on more seeds. A baseline file cannot run any, so only this build does then.
func (c *changedRun) retest(ctx context.Context, level float64) ([]*judgement, error) {
	return c.compare(ctx, c.metrics(), []int{max(suspectSeeds, len(c.now.samples))}, level)
}

// addUnpaired also uses the values of seeds that only this build has run, if that gives a narrower interval. It
// does not if both sides still draw the same random numbers, because pairs then cancel most of the variation.
//
// The p-value allows for rare, costly seeds that the few old ones lack by chance, because those would look like a harm.
// The interval does not, because it only has to rule out a harm. If the old code has such seeds too, the true harm is
// smaller than the estimate.
func (j *judgement) addUnpaired(further []float64, confidence float64) {
	if len(further) == 0 {
		return
	}
	all := slices.Concat(j.now, further)
	if change := stat.UnpairedDifference(j.old, all, confidence); change.HalfWidth < j.change.HalfWidth {
		j.now = all
		j.change = change
		j.change.HalfWidth = stat.WelchHalfWidth(j.old, all, confidence)
	}
}

// rareShare is the share of the seeds up to which an event is rare. The usual seeds more often lack such an event
// than have it.
const rareShare = 0.5 / DefaultSeeds

// isTooRareForOldSeeds reports whether a detail that is 0 in all old seeds, such as needless elections, is so rare in
// this build that the old side may have it as often. Such a metric has no margin, so no number of seeds could decide
// it. What the event costs clients is judged by other metrics, to which this does not apply.
func (j *judgement) isTooRareForOldSeeds() bool {
	events := lists.Count(j.now, func(value float64) bool { return value != 0 })
	seeds := min(len(j.now), suspectSeeds) // More seeds on both sides make more events significant.
	return j.metric.Concern == measure.Detail && events > 0 && float64(events) <= rareShare*float64(seeds)
}
