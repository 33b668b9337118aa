package gate

import (
	"context"
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// A suspect is a run that is still undecided after the usual seeds. Among a hundred changed runs, chance alone often
// produces one. Suspects are few, so they can have many more seeds than the other runs.

// suspectFactor is how many times the usual seeds a suspect gets.
const suspectFactor = 4

func isSuspect(judgements []*judgement) bool {
	has := func(m meaning) bool {
		return slices.ContainsFunc(judgements, func(j *judgement) bool { return j.verdict == m })
	}
	return has(result.JudgedInconclusive) && !has(result.JudgedWorse)
}

// retest judges a suspect again on more seeds. A baseline file cannot run any, so only this build does then.
func (c *changedRun) retest(ctx context.Context, level float64) ([]*judgement, error) {
	return c.compare(ctx, c.metrics(), []int{suspectFactor * len(c.now.samples)}, level)
}

// addUnpaired also uses the values of seeds that only this build has run, if that gives a narrower interval. It
// does not if both sides still draw the same random numbers, because pairs then cancel most of the variation.
func (j *judgement) addUnpaired(further []float64, confidence float64) {
	if len(further) == 0 {
		return
	}
	all := slices.Concat(j.now, further)
	if change := stat.UnpairedDifference(j.old, all, confidence); change.HalfWidth < j.change.HalfWidth {
		j.now = all
		j.change = change
	}
}
