package gate

import (
	"context"
	"errors"
	"runtime"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/internal/harm"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// alwaysJudged is the number of changed runs that get further seeds even after a confirmed regression. The run that
// looks worst with one seed is not always the one with the largest harm.
const alwaysJudged = 4

// changedRun is one protocol of a workload whose exact figures differ between the two sides, or may do so in further seeds.
type changedRun struct {
	source   *Source
	first    *result.Run // the old side's run of the first seed
	checks   []*check
	limited  []*check         // those of the checks that have a threshold of the user
	accepted []measure.Metric // the metrics that a baseline of --accept records
	old, now seeds
	jobs     int // the number of their runs that may overlap

	narrows bool // a harm to clients that the seeds have not ruled out gets further seeds, even within its margin
}

// noteChanges finds the changed runs of s, which has the given checks, for [exactLayer.judgeChanges].
func (x *exactLayer) noteChanges(g *ledger, checks []*check, s *Source, fresh *result.File) {
	for _, runs := range lists.GroupBy(s.simulated(), func(r *result.Run) string { return r.Protocol }) {
		protocol := runs.Key
		c := &changedRun{source: s, first: runs.Values[0], jobs: x.jobs()}
		c.checks = lists.Filter(checks, func(k *check) bool { return k.run.protocol == protocol })
		s.changed = s.changed || slices.ContainsFunc(c.checks, (*check).differs)
		config := s.Config.Only(x.Protocols, protocol)
		c.accepted = x.accept(g, c.checks, config, fresh)
		c.old = seeds{name: s.Name, config: config, run: s.runOld}
		c.now = seeds{name: s.Name, config: config}
		c.limitBy(x.Thresholds)
		c.old.samples = s.samples(protocol, c.old.extra...)
		c.now.samples = (&Source{File: fresh}).samples(protocol, c.now.extra...)
		c.now.run = x.programFor(slices.Concat(c.metrics(), c.now.extra))
		if len(c.limited) > 0 {
			x.limited = append(x.limited, c)
		}
		if s.revision {
			c.now.name = workingTreeName(s.workload)
			c.now.run = s.runNew
			c.jobs = parallel.NewLimiter(runtime.GOMAXPROCS(0)).Workers(childMemory(&config))
		}
		if slices.ContainsFunc(c.checks, (*check).differs) {
			x.changed = append(x.changed, c)
		} else {
			x.unchanged = append(x.unchanged, c)
		}
	}
}

// programFor returns the fastest program of this build that measures the metrics.
func (x *exactLayer) programFor(metrics []measure.Metric) Program {
	o := *x.Options
	judgesMemory := slices.ContainsFunc(metrics, func(m measure.Metric) bool { return counted(m.Name) })
	if o.RunWithoutHeap != nil && !judgesMemory {
		o.Run = o.RunWithoutHeap
	}
	return inProcess(&o, None)
}

// judgeChanges compares the runs that have changed since its last call on further seeds, the most harmed first.
// One message more or less shifts all later random numbers, so a single seed cannot tell worse from different.
func (x *exactLayer) judgeChanges(ctx context.Context, g *ledger) error {
	if err := x.confirmUnchanged(ctx, g); err != nil {
		return err
	}
	if err := x.judgeThresholds(ctx, g); err != nil {
		return err
	}
	all := x.changed
	worst := map[*changedRun]*result.GateRow{}
	for _, c := range all {
		// The order is that of the report, so that the run which the report names first has further seeds.
		worst[c] = slices.MinFunc(lists.Pointers(rowsOf(c.checks)), harm.CompareRows)
	}
	slices.SortStableFunc(all, func(a, b *changedRun) int { return harm.CompareRows(worst[a], worst[b]) })
	leaks := leakTest{exactLayer: x}
	confirmed := slices.ContainsFunc(g.checks, func(c *check) bool { return c.metric == progress && c.failed() })
	for i := range all {
		x.changed = all[i:] // A deadline would leave these without a judgement.
		skipped := confirmed && i >= alwaysJudged && !x.pickForCause(g, all[i:])
		c := all[i]
		looks := seedLooks(x.seedsFor(c))
		switch {
		case looks == nil:
			x.markRest(c.checks, result.JudgedInconclusive)
			x.warnOfOneSeed(g)
		case skipped:
			x.markRest(c.checks, result.JudgedSkipped)
			g.skipAfterRegression(c.source.Name, "further seeds", c.first.Protocol+" "+c.source.workload)
		default:
			x.Progress.Stage(stageOf("comparing seeds of "+c.first.Protocol, c.source.workloadName(), len(all)-i))
			judgements, err := x.judgeRun(ctx, c, looks, paired.Significance/float64(len(all)), confirmed)
			if stuckRun(err) != nil {
				g.add(c.stuckCheck(err))
				x.markRest(c.checks, result.JudgedSkipped)
				confirmed = true
				continue
			} else if err != nil {
				return err
			}
			x.record(g, c, judgements)
			if err := leaks.confirm(ctx, c.checks); err != nil {
				return err
			}
			confirmed = confirmed || x.failsAnyway(g, c.checks)
		}
	}
	x.changed = nil
	x.excuseMinorCosts(g)
	return leaks.confirm(ctx, lists.Filter(g.checks, (*check).awaitsJudgement)) // in the runs that behave as before
}

// judgeRun compares c at each look, and once more if it is then a suspect. These tests share the significance level.
// confirmed says that the gate fails anyway.
func (x *exactLayer) judgeRun(
	ctx context.Context, c *changedRun, looks []int, level float64, confirmed bool,
) ([]*paired.Judgement, error) {
	c.narrows = x.Seeds > 0 && !x.Update && !confirmed
	if x.Update || x.Seeds > 0 || confirmed {
		return c.compare(ctx, c.metrics(), looks, level/float64(len(looks)))
	}
	level /= float64(len(looks) + 1)
	judgements, err := c.compare(ctx, c.metrics(), looks, level)
	if err != nil || !isSuspect(judgements) {
		return judgements, err
	}
	return c.retest(ctx, level)
}

// seedsFor returns the most seeds on which both sides of c can be compared.
func (x *exactLayer) seedsFor(c *changedRun) int {
	switch {
	case x.Update: // Both sides have all their seeds.
		return min(len(c.old.samples), len(c.now.samples))
	case c.source.revision:
		return mostSeeds(x.Options)
	case x.Seeds > 0:
		return min(x.Seeds, len(c.old.samples))
	}
	return len(c.old.samples)
}

func (x *exactLayer) warnOfOneSeed(g *ledger) {
	const warning = "A baseline has too few seeds to tell worse from different. " +
		"To add them, run the gate with --update on the unchanged code."
	if !x.Update && x.Seeds != 1 && !slices.Contains(g.Warnings, warning) {
		g.Warnings = append(g.Warnings, warning)
	}
}

// metrics returns the metrics of c that the seeds decide.
func (c *changedRun) metrics() []measure.Metric {
	old := reference{config: &c.old.config}
	recordedIn := &c.source.File.Environment
	checksOf := func(m measure.Metric) []*check {
		return lists.Filter(c.checks, func(k *check) bool { return k.metric == m })
	}
	isReplaced := func(m measure.Metric) bool {
		own := checksOf(m)
		return own != nil && !slices.ContainsFunc(own, (*check).hasDefaultLimit)
	}
	return lists.Filter(judgedMetricsOf(c.first), func(m measure.Metric) bool {
		ofAllRegions := measure.Lookup(m.Name)
		hasThreshold := isReplaced(m) || isReplaced(ofAllRegions)
		withinLimit := counted(m.Name) && !slices.ContainsFunc(checksOf(m), (*check).awaitsJudgement)
		redefined := values.Redefined(c.first, recordedIn.Definitions, m.Name)
		tooNew := predates(recordedIn, m.Name, paired.Known(values.Of(c.first, m.Name)))
		return old.judges(m) && !hasThreshold && !withinLimit && !redefined && !tooNew && !slices.Contains(c.accepted, m)
	})
}

// compare adds seeds until every metric is decided, or up to the last look.
func (c *changedRun) compare(
	ctx context.Context, metrics []measure.Metric, looks []int, level float64,
) (all []*paired.Judgement, _ error) {
	for i, n := range looks {
		if err := c.extend(ctx, n); err != nil {
			return nil, err
		}
		old := reference{config: &c.old.config, run: c.first, samples: c.old.samples}
		all = old.compare(metrics, c.now.samples[:n], level, i == len(looks)-1)
		needsSeeds := func(j *paired.Judgement) bool { return j.Open || c.narrows && mayHarmClients(j) }
		if all != nil && !slices.ContainsFunc(all, needsSeeds) {
			break
		}
	}
	return all, nil
}

// extend gives both sides n samples, except that a file keeps those that it has. This build must complete each seed
// that the old side completes, unless both sides are stuck in some seeds.
func (c *changedRun) extend(ctx context.Context, n int) error {
	failures := make([]error, n)
	tolerates := func(run *paired.Run, err error) bool {
		if isOld := run.Side == 0; isOld {
			return !errors.Is(err, bench.ErrInterrupted)
		}
		failures[run.Pair] = err
		return incomplete(err)
	}
	if err := addSeeds(ctx, n, c.jobs, tolerates, &c.old, &c.now); err != nil {
		return err
	}
	for i, err := range failures {
		stuckByChance := stuckRun(err) != nil && !alwaysCompletes(c.old.samples)
		if err != nil && i < len(c.old.samples) && len(c.old.samples[i]) > 0 && !stuckByChance {
			return err
		}
	}
	return nil
}

// record stores the judgements in the checks of c. A metric that is equal and did not change with the first seed
// keeps the figures of that seed.
func (x *exactLayer) record(g *ledger, c *changedRun, judgements []*paired.Judgement) {
	if judgements == nil { // too few seeds completed
		x.markRest(c.checks, result.JudgedInconclusive)
	}
	for _, m := range c.source.unstoredMetrics(c.first.Protocol) {
		if !x.Update && slices.Contains(c.metrics(), m) {
			unjudged := check{run: c.source.runID(c.first), metric: m}
			g.skipCheck(&unjudged, result.SkipNewMetric, notYetStored)
		}
	}
	for _, j := range judgements {
		overSeeds := check{run: c.source.runID(c.first), metric: j.Metric, limit: unchanged, ordinaryGap: c.first.OrdinaryGap}
		overSeeds.setJudgement(j)
		g.notePossibleHarm(overSeeds, j)
		i := slices.IndexFunc(c.checks, func(k *check) bool { return k.metric == j.Metric && k.hasDefaultLimit() })
		if j.Verdict == result.JudgedEqual && (i < 0 || !c.checks[i].awaitsJudgement()) {
			continue
		}
		if i < 0 { // The first seed had nothing to compare.
			i = len(c.checks)
			c.checks = append(c.checks, &overSeeds)
			g.add(&overSeeds)
		}
		c.checks[i].setJudgement(j)
		c.checks[i].outcome = x.outcomeFor(j.Verdict)
	}
	x.markRest(c.checks, result.JudgedDetail)
}

// markRest gives a meaning to the checks that await a judgement. They keep the figures of the first seed.
func (x *exactLayer) markRest(checks []*check, m meaning) {
	for _, c := range lists.Filter(checks, (*check).awaitsJudgement) {
		c.meaning = m
		c.outcome = x.outcomeFor(m)
	}
}

// outcomeFor returns the outcome of a change with the given meaning.
func (x *exactLayer) outcomeFor(m meaning) outcome {
	switch {
	case x.Update || m == result.JudgedAccepted:
		return outcomeChanged
	case !x.WarnOfChanges:
		return outcomeFail
	}
	return outcomeOfChange(m)
}

// outcomeOfChange returns the outcome of a change where only a regression fails.
func outcomeOfChange(m meaning) outcome {
	switch m {
	case result.JudgedWorse:
		return outcomeFail
	case result.JudgedInconclusive:
		return outcomeInconclusive
	}
	return outcomeChanged
}
