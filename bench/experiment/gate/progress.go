package gate

import (
	"errors"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// progress is the subject of the check of a simulated run that is stuck, although the old side completed it.
var progress = measure.Metric{Name: result.Progress}

// stuckRun returns the run that caused err if it was stuck, and nothing else went wrong. Otherwise it returns nil.
func stuckRun(err error) *result.Run {
	failure, isRun := errors.AsType[runError](err)
	if !isRun || !incomplete(err) {
		return nil
	}
	return failure.stuck
}

// onlyStuck reports whether err says only that some runs of file were stuck.
func onlyStuck(file *result.File, err error) bool {
	otherFailure := func(r result.Run) bool { return r.Outcome() != result.OutcomeCorrect && !r.Stuck() }
	return file != nil && stuckRun(err) != nil && !slices.ContainsFunc(file.Runs, otherFailure)
}

// alwaysCompletes reports whether a side completed all its seeds. If it did not, any change may move that to other seeds.
func alwaysCompletes(samples []sample) bool {
	return !slices.ContainsFunc(samples, func(s sample) bool { return len(s) == 0 })
}

// setStuckAside adds a check for each stuck run of fresh. It returns copies of s and fresh without those protocols.
func (x *exactLayer) setStuckAside(g *ledger, s *Source, fresh *result.File) (*Source, *result.File) {
	stuck := lists.Filter(lists.Pointers(fresh.Runs), (*result.Run).Stuck)
	if len(stuck) == 0 {
		return s, fresh
	}
	for _, run := range stuck {
		x.noteCompared(s, &result.File{Runs: []result.Run{*run}})
		c := &check{run: x.compared[len(x.compared)-1].id, metric: progress, outcome: outcomeFail, note: run.Reason()}
		if !alwaysCompletes(s.samples(run.Protocol)) {
			c.outcome, c.meaning = outcomeInconclusive, result.JudgedInconclusive
		}
		g.add(c)
	}
	isStuck := func(r result.Run) bool {
		return slices.ContainsFunc(stuck, func(other *result.Run) bool { return other.Protocol == r.Protocol })
	}
	rest, restOfFresh := new(*s), new(*fresh)
	rest.File = new(*s.File)
	rest.File.Runs = slices.DeleteFunc(slices.Clone(s.File.Runs), isStuck)
	rest.File.Expectations, rest.scenario = nil, nil // They would only repeat that a run is missing.
	restOfFresh.Runs = slices.DeleteFunc(slices.Clone(fresh.Runs), isStuck)
	return rest, restOfFresh
}

// stuckCheck returns the failed check for an error of [changedRun.extend] that has a [stuckRun].
func (c *changedRun) stuckCheck(err error) *check {
	run := stuckRun(err)
	return &check{
		run: c.source.runID(c.first), metric: progress, outcome: outcomeFail, note: run.Reason(),
		laterSeed: int(run.Seed - c.now.config.Seed),
	}
}
