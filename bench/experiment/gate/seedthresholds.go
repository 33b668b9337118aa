package gate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// The checks of thresholds begin with the figures of the first seed. This file adds the other seeds: an absolute
// threshold limits each of them, and a relative one their mean.

// limitBy makes the further seeds of c measure the thresholds that have a check in its first seed.
func (c *changedRun) limitBy(thresholds []stat.Threshold) {
	c.limited = lists.Filter(c.checks, func(k *check) bool {
		return k.run == c.source.runID(c.first) && slices.Contains(thresholds, k.limit.threshold)
	})
	c.now.extra = lists.Map(c.limited, func(k *check) measure.Metric { return k.metric })
	c.old.extra = c.now.extra
	for _, k := range c.limited {
		if !k.limit.threshold.Relative {
			c.now.limits = append(c.now.limits, k.limit.threshold)
		}
	}
	c.now.ignoresDoubts = expectedWarnings(c.source, c.first) != nil
}

// judgeThresholds judges the thresholds of the runs in x.limited on further seeds.
func (x *exactLayer) judgeThresholds(ctx context.Context, g *ledger) error {
	for len(x.limited) > 0 {
		c := x.limited[0]
		x.Progress.Stage(stageOf("checking the thresholds of "+c.first.Protocol, c.source.workloadName(), len(x.limited)))
		for _, k := range c.limited {
			var err error
			if k.limit.threshold.Relative {
				err = x.limitMean(ctx, c, k)
			} else {
				err = x.limitEachSeed(ctx, c, k)
			}
			if stuckRun(err) != nil {
				g.add(c.stuckCheck(err))
				break
			} else if err != nil {
				return err
			}
		}
		x.limited = x.limited[1:]
	}
	return nil
}

// limitEachSeed gives the check of an absolute threshold the outcome of the worst seed.
func (x *exactLayer) limitEachSeed(ctx context.Context, c *changedRun, k *check) error {
	if k.failed() {
		return nil
	}
	if err := c.extend(ctx, x.seedsFor(c)); err != nil {
		return err
	}
	for _, later := range c.now.unmet {
		isWorse := k.outcome == outcomePass || later.failed() && !k.failed()
		if later.limit != k.limit || !isWorse {
			continue
		}
		f := figures{old: c.figuresIn(later.laterSeed, k.metric.Name).old, new: later.new, redefined: k.redefined}
		if f.equal() { // The old figure is rounded, which must not look like a change.
			f.old = f.new
		}
		k.change = nil
		k.setFigures(f)
		k.outcome, k.meaning, k.doubted, k.laterSeed = later.outcome, later.meaning, later.doubted, later.laterSeed
		k.note = fmt.Sprintf("with seed %d", c.now.config.Seed+uint64(later.laterSeed))
		if later.doubted {
			k.note += ", " + later.note
		}
	}
	return nil
}

// unmetLimits returns a check for each absolute threshold that the run of seed i misses, or meets with doubts.
func (s *seeds) unmetLimits(i int, run *result.Run) (unmet []*check) {
	for _, t := range s.limits {
		f, known := values.Of(run, t.Metric.Name)
		if !known { // A seed can lack a figure such as the time of a failover.
			continue
		}
		c := judgeThreshold(check{metric: t.Metric, figures: figures{new: &f}, laterSeed: i}, t)
		if !s.ignoresDoubts {
			c.withholdIfDoubted(doubtsOf(&s.config, run, t))
		}
		if c.outcome != outcomePass {
			unmet = append(unmet, c)
		}
	}
	return unmet
}

// limitMean judges a relative threshold on the means of the seeds. It adds seeds until the confidence interval of the
// change lies on one side of the limit, or until there are no more.
func (x *exactLayer) limitMean(ctx context.Context, c *changedRun, k *check) error {
	if !k.bothKnown() || k.redefined || !x.mayHaveChanged(c, k) {
		return nil
	}
	if !c.source.revision && len(known(c.old.samples, k.metric.Name)) < stat.MinPairs {
		k.note = cmp.Or(k.note, "of the first seed, because the baseline has no further seeds of this metric")
		return nil
	}
	t := k.limit.threshold
	onWholeInterval := t
	onWholeInterval.Relative = false
	var j *paired.Judgement
	for _, n := range seedLooks(x.seedsFor(c)) {
		if err := c.extend(ctx, n); err != nil {
			return err
		}
		now := c.now.samples[:min(len(c.old.samples), len(c.now.samples))]
		j = paired.NewJudgement(seriesOf(k.metric, c.old.samples, now), earlyConfidence)
		ratio, err := stat.MeanRatio(j.Old, j.New, earlyConfidence)
		if err == nil && onWholeInterval.Evaluate(ratio) != stat.Inconclusive {
			break
		}
	}
	if j == nil || len(j.Old) < stat.MinPairs {
		return nil
	}
	precision := k.new.Precision
	k.setJudgement(j)
	k.margin, k.new.Precision = nil, precision
	k.new.AtLeast = slices.ContainsFunc(c.now.samples, func(s sample) bool { return s[k.metric.Name].AtLeast })
	k.outcome = judgeThreshold(*k, t).outcome
	return nil
}

// mayHaveChanged reports whether further seeds could differ in the metric of k.
func (x *exactLayer) mayHaveChanged(c *changedRun, k *check) bool {
	if slices.Contains(x.changed, c) || k.failed() {
		return true
	}
	for seed := range min(len(c.old.samples), len(c.now.samples)) {
		if !counted(k.metric.Name) && c.differsIn(seed, k.metric.Name) {
			return true
		}
	}
	return false
}
