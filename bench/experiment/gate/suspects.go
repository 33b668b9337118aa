package gate

import (
	"context"
	"slices"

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

// retest judges a suspect again on more seeds. A baseline file cannot run any, so only this build does then.
func (c *changedRun) retest(ctx context.Context, level float64) ([]*judgement, error) {
	return c.compare(ctx, c.metrics(), []int{max(suspectSeeds, len(c.now.samples))}, level)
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

// excuseRareEvent decides a count that is 0 in all old seeds, such as that of needless elections. Its margin is 0, so a
// single event would leave it undecided with any number of seeds. It is equal if the seeds of a suspect show that the
// event is too rare to be expected in a baseline. now holds the values of all seeds of this build.
func (j *judgement) excuseRareEvent(now []float64) {
	if j.verdict != result.JudgedInconclusive || j.limit != 0 || len(now) < suspectSeeds {
		return
	}
	affected := lists.Count(now, func(value float64) bool { return value != 0 })
	if affected*DefaultSeeds <= len(now) {
		j.verdict = result.JudgedEqual
		j.open = false
	}
}
