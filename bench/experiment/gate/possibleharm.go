package gate

import (
	"slices"

	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// A margin grows with the variation between seeds, and a live limit allows for noise. A gate can therefore pass without
// ruling out a large harm. This file finds the largest such harm for the report. It decides no verdict.

// leastPossibleHarm takes the place of the least margin for a metric that has a threshold or a live limit.
const leastPossibleHarm = marginTolerances * stat.DefaultTolerance

// mayHarmClients reports whether a metric that clients see is equal only because its margin is wider than the least one.
func mayHarmClients(j *paired.Judgement) bool {
	isVisible := j.Metric.Concern != measure.ResourceUse && j.Metric.Concern != measure.Detail
	return isVisible && j.Verdict == result.JudgedEqual && j.PossibleHarm() > j.LeastMargin
}

// notePossibleHarm remembers c, which has the figures of j, if j has not ruled out a harm.
func (g *ledger) notePossibleHarm(c check, j *paired.Judgement) {
	if !mayHarmClients(j) || !c.bothKnown() || c.old.Value <= 0 {
		return
	}
	c.interval = c.intervalOfDifference(j)
	c.outcome = outcomePass
	g.possibleHarms = append(g.possibleHarms, &c)
}

// intervalOfDifference returns the interval that j has compared with its margin, as a change. c has the figures of j.
// It is the interval of the difference between the means, divided by the old mean.
func (c *check) intervalOfDifference(j *paired.Judgement) interval {
	low, high := max(0, c.new.Value-j.Change.HalfWidth), c.new.Value+j.Change.HalfWidth
	return interval{relative(low / c.old.Value), relative(high / c.old.Value), j.Confidence}
}

// mayBeNoticeable reports whether the worse end of the interval of c exceeds [leastPossibleHarm]. Without an interval,
// the change itself must.
func (c *check) mayBeNoticeable() bool {
	worst := finding.WorstChange(new(c.row()))
	if worst == nil || c.belowFloor {
		return false
	}
	if c.metric.Better == measure.Higher {
		return -*worst > leastPossibleHarm
	}
	return *worst > leastPossibleHarm
}

// noteUnjudged remembers c, which does not affect the verdict, if it may be a noticeable harm.
func (g *ledger) noteUnjudged(c *check) {
	if c.mayBeNoticeable() {
		g.possibleHarms = append(g.possibleHarms, c)
	}
}

// mayHarmWithinLimit reports whether c meets a threshold or a live limit, but may be noticeably worse. If the default
// limit of a simulation applies as well, its judgement over the seeds is the better evidence.
func (g *ledger) mayHarmWithinLimit(c *check) bool {
	hasOwnLimit := c.limit.kind == result.LimitRelative || c.limit.kind == result.LimitAbsolute
	if !hasOwnLimit || !c.mayBeNoticeable() {
		return false
	}
	isDefaultOfMetric := func(other *check) bool {
		return other.run == c.run && other.metric == c.metric && other.hasDefaultLimit()
	}
	return c.run.layer == result.LayerMeasured || !slices.ContainsFunc(g.checks, isDefaultOfMetric)
}

// largestPossibleHarm returns the value of [result.Gate.PossibleHarm] for a gate that has passed.
func (g *ledger) largestPossibleHarm() *result.GateRow {
	withinLimits := lists.Filter(g.checks, g.mayHarmWithinLimit)
	return finding.LargestPossibleHarm(rowsOf(slices.Concat(g.possibleHarms, withinLimits)))
}
