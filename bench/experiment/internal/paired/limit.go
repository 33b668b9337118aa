package paired

import (
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result/values"
)

// Limit decides whether live runs rule out a regression beyond a threshold.
type Limit struct {
	stat.Threshold
	Floor time.Duration // a relative limit counts all times below it as equal
	Pools bool          // a relative limit applies to all runs of a side together if they are too short; see [CanPool]

	// Disturbed says that the machine was busy during runs which were not interleaved. The noise then has no known
	// bounds, so an interval that includes the limit decides nothing.
	Disturbed bool
}

// Ruling is what a series shows about a limit.
type Ruling struct {
	Outcome stat.Outcome
	Figures [2]*values.Figure // the medians of the sides, or the percentiles of their pooled runs; nil if unknown
	Ratio   stat.Estimate

	IsFloored   bool // the floor has replaced a value in Ratio, but not in Figures
	IsDisturbed bool // [Limit.Disturbed] has made the outcome inconclusive
}

// MayPool reports whether l is judged on the pooled runs if they are too short.
func (l Limit) MayPool() bool { return l.Pools && l.Relative && CanPool(l.Metric) }

// IsPooled reports whether l is judged on the pooled runs of s.
func (l Limit) IsPooled(s *Series) bool { return l.MayPool() && s.tooShort }

// Pairs returns the number of pairs of s on which l is judged.
func (l Limit) Pairs(s *Series) int {
	if l.IsPooled(s) {
		return len(s.responses)
	}
	return s.Pairs()
}

// Ignores reports whether both sides have figures, and all of them are below the floor. The runs then need no pairs.
// That matters for the lag, which is sampled so rarely that a short run can lack it.
func (l Limit) Ignores(s *Series) bool {
	reachesFloor := func(f values.Figure) bool { return f.Value >= float64(l.Floor) }
	hasFigures := s.All[0] != nil && s.All[1] != nil
	return l.Relative && l.Floor > 0 && hasFigures && !slices.ContainsFunc(slices.Concat(s.All[0], s.All[1]), reachesFloor)
}

// Judge checks s against l at a confidence level. An error says why its figures are unusable, and comes with an
// inconclusive ruling.
func (l Limit) Judge(s *Series, confidence float64) (r Ruling, err error) {
	isPooled := l.IsPooled(s)
	if isPooled {
		err = r.comparePooled(s, float64(l.Floor), confidence)
	} else {
		err = r.comparePairs(s, l, confidence)
	}
	if err != nil || s.Redefined && l.Relative {
		return r, err
	}
	threshold, estimate := l.Threshold, r.Ratio
	if isPooled { // One stall can decide such a figure, so it passes or fails only if its whole interval does.
		threshold.Relative = false
	}
	if !l.Relative {
		threshold = threshold.Widen(s.Paired[1][0].Precision)
		estimate, _ = stat.Single(s.Values()[1], confidence) // The values were usable for the ratio.
	}
	includesLimit := estimate.Low <= threshold.Limit && threshold.Limit <= estimate.High
	r.IsDisturbed = l.Disturbed && includesLimit && !isPooled

	outcome := threshold.Evaluate(estimate)
	bounds := Bounds{l.Relative && r.Figures[0].AtLeast, r.Figures[1].AtLeast}
	isHigher := (outcome == stat.Pass) == l.AtLeast
	if !r.IsDisturbed && bounds.Allow(isHigher) {
		r.Outcome = outcome
	}
	return r, nil
}

// comparePairs estimates the ratio within the pairs.
func (r *Ruling) comparePairs(s *Series, l Limit, confidence float64) (err error) {
	if s.Pairs() == 0 {
		return errors.New("no pair of runs has a value on both sides")
	}
	floor := float64(l.Floor)
	// A bound below the floor means that the excess ended with the warm-up.
	isBound := func(f values.Figure) bool { return f.AtLeast && (floor == 0 || f.Value > floor) }
	sides := s.Values()
	for side, all := range sides {
		r.Figures[side] = &values.Figure{Value: stat.Summarize(all).Median, AtLeast: slices.ContainsFunc(s.Paired[side], isBound)}
		for i, value := range all {
			if l.Relative && floor > 0 && value < floor {
				all[i], r.IsFloored = floor, true
			}
		}
	}
	r.Ratio, err = stat.Paired(sides[0], sides[1], confidence)
	return err
}
