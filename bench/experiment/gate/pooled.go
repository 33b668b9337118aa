package gate

import (
	"fmt"
	"slices"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// A live run of a program often has too few commands for a p99. A relative limit on such a percentile then applies to
// the commands of all runs of a side together.

// mayPool reports whether the trial judges l on the pooled runs if they are too short. All limits on a metric share
// their values, and an absolute one needs those of each run.
func (t *Trial) mayPool(l stat.Threshold) bool {
	_, scope := measure.SplitRegion(l.Metric.Name)
	isTail := isResponsePercentile(l.Metric) && l.Metric.Quantile > 0.9 && scope == ""
	hasAbsoluteLimit := slices.ContainsFunc(t.Thresholds, func(other stat.Threshold) bool {
		return other.Metric == l.Metric && !other.Relative
	})
	return t.pools && isTail && l.Relative && !hasAbsoluteLimit
}

// seriesOf returns what a pair of runs contributes to the judgement of l, or nil if that is nothing.
func (t *Trial) seriesOf(l stat.Threshold, old, now *result.Run) *series {
	s := seriesOfPair(old, now, l.Metric.Name, t.floor(l))
	if !t.mayPool(l) {
		return s
	}
	responses := [2]result.Latency{old.Latency.Response, now.Latency.Response}
	fewest := min(responses[0].Count, responses[1].Count)
	if s == nil && fewest > 0 && !measure.Enough(fewest, l.Metric.Quantile) {
		s = &series{tooShort: true}
	}
	if s != nil {
		s.responses = append(s.responses, responses)
	}
	return s
}

// judgePooled checks a limit on a percentile of the pooled runs. One stall can decide such a figure, so the check passes
// or fails only if the whole confidence interval does.
func (t *Trial) judgePooled(protocol string, l stat.Threshold, s series, confidence float64) check {
	c := check{run: t.runID(protocol), metric: l.Metric, limit: limitOf(l), pairs: s.pairs(), batches: 1}
	c.outcome, c.redefined = outcomeInconclusive, s.redefined
	pairs, err := s.pooledBins(l.Metric.Quantile)
	if err != nil {
		c.note = err.Error()
		return c
	}
	floor := float64(t.floor(l))
	quantiles, ratio := stat.PooledQuantile(pairs, l.Metric.Quantile, floor, confidence)
	c.old, c.new = s.pooledFigure(0, quantiles[0]), s.pooledFigure(1, quantiles[1])
	if s.redefined {
		c.note = otherRevisions
		return c
	}
	c.change, c.belowFloor = change(c.old.Value, c.new.Value), c.new.Value < floor
	c.note = "of the commands of all runs together"
	s.oldAtLeast, s.newAtLeast = c.old.AtLeast, c.new.AtLeast
	switch {
	case s.oldAtLeast || s.newAtLeast:
		c.note = c.valueNote()
	case min(c.old.Value, c.new.Value) < floor:
		c.note += "; " + floorNote(t.floor(l))
	case ratio.Bounded():
		c.interval = interval{relative(ratio.Low), relative(ratio.High), confidence}
	}
	onWholeInterval := l
	onWholeInterval.Relative = false
	c.outcome = outcomeOf(s.despiteBounds(l, onWholeInterval.Evaluate(ratio, stat.DefaultPower)))
	return c
}

// pooledBins returns the response times of each pair, or an error if a side has too few for the quantile q.
func (s *series) pooledBins(q float64) ([][2][]stat.Bin, error) {
	pairs := make([][2][]stat.Bin, len(s.responses))
	for side := range 2 {
		commands := lists.SumOf(s.responses, func(pair [2]result.Latency) uint64 { return pair[side].Count })
		if !measure.Enough(commands, q) {
			return nil, fmt.Errorf("it needs %d commands, but all runs together have only %d; use a longer --duration",
				measure.SamplesFor(q), commands)
		}
		for i, pair := range s.responses {
			histogram, err := hdrhistogram.Decode([]byte(pair[side].HDR))
			if err != nil {
				return nil, fmt.Errorf("the histogram of a run is damaged: %w", err)
			}
			for _, bar := range histogram.Distribution() {
				if bar.Count > 0 {
					pairs[i][side] = append(pairs[i][side], stat.Bin{Value: float64(bar.To), Count: bar.Count})
				}
			}
		}
	}
	return pairs, nil
}

// pooledFigure returns a quantile of the pooled runs of a side. It is a lower bound if an unanswered command may affect it.
func (s *series) pooledFigure(side int, quantile float64) *values.Figure {
	atLeast := slices.ContainsFunc(s.responses, func(pair [2]result.Latency) bool { return pair[side].AtLeast(quantile) })
	return &values.Figure{Value: quantile, AtLeast: atLeast, Precision: values.HistogramPrecision}
}
