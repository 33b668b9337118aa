package advise

import (
	"time"

	"github.com/consbench/consbench/bench/experiment/advise/internal/placement"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// This file keeps chance out of the choice between candidates. If half of the clients are nearer than the others, the
// median of a run falls on either half, so the means of two equal candidates can be far apart.

// isTie reports whether the seeds cannot tell two candidates apart in a response time. No run may be under way.
func (a *advisor) isTie(metric string, x, y *result.AdvisedRun) bool {
	ofX, ofY := x.Values[metric], y.Values[metric]
	rangesOverlap := ofX.Low < ofY.High && ofY.Low < ofX.High
	if !rangesOverlap {
		return false
	}
	c, err := compare.Run(a.ctx, []compare.Side{a.side(x), a.side(y)}, compare.Options{})
	if err != nil {
		a.cancel(err)
		return false
	}
	return judged(c.Against[0].Lines, metric, stat.CannotTell)
}

// isSlower reports whether a response time of x is noticeably higher than that of y, and not by chance.
func (a *advisor) isSlower(metric string, x, y *result.AdvisedRun) bool {
	mean := func(r *result.AdvisedRun) time.Duration { return time.Duration(r.Values[metric].Average().Value) }
	return mean(x) > placement.Nearly(mean(y)) && !a.isTie(metric, x, y)
}

// isSlowerPlace reports whether place i has a noticeably higher median than place j. In a tie, the round trips decide.
func (a *advisor) isSlowerPlace(i, j int) bool {
	x, y := &a.advice.Places[i].AdvisedRun, &a.advice.Places[j].AdvisedRun
	if a.world != nil && a.isTie(median, x, y) {
		return a.predicted[i] > placement.Nearly(a.predicted[j])
	}
	return a.isSlower(median, x, y)
}

// isFaster reports whether x has a lower median than y or, if neither has, a lower p99.
func (a *advisor) isFaster(x, y *result.AdvisedRun) bool {
	return a.isSlower(median, y, x) || !a.isSlower(median, x, y) && a.isSlower(tail, y, x)
}
