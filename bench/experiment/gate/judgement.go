package gate

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Limits on the number of seeds of a workload whose figures have changed.
const (
	DefaultSeeds = 32
	MaxSeeds     = 1000
)

// seedLooks returns the numbers of seeds after which a comparison of up to most seeds is evaluated.
func seedLooks(most int) []int {
	if most < stat.MinPairs {
		return nil
	}
	return lists.Unique([]int{stat.MinPairs, max(stat.MinPairs, most/2), most})
}

const (
	significance = 1 - stat.DefaultConfidence
	// earlyConfidence applies to the interval that shows equality before the last look. Only one of its ends can
	// let a regression pass. If the figures are normally distributed, the three looks together therefore pass a harm as
	// large as the margin in less than 1% + 1% + 2.5% of the cases. Outages are skewed, and pass far more often; see
	// docs/experiments/gate.md.
	earlyConfidence = 0.98
	// doubtLevel is the significance level within one run at which a harm is no longer equal, although it is
	// within the margin and not confirmed for the whole gate.
	doubtLevel = 0.005
)

// judgement compares one metric over the seeds of both sides.
type judgement struct {
	metric     measure.Metric
	old, now   []float64 // of the seeds for which both sides have a value; see also addUnpaired
	bounds     [2]int    // the lower bounds among those, by side
	unanswered bool      // a latency includes commands whose time is unknown
	lost       int       // how many more seeds have a value on the old side
	change     stat.Difference
	confidence float64 // of change

	leastMargin float64 // the margin that the metric would have if it did not vary between seeds

	verdict meaning
	limit   float64 // see [result.GateRow.Margin]
	open    bool    // further seeds could change the verdict
}

// pairUp collects the values of a metric.
func pairUp(m measure.Metric, old, now []sample) *judgement {
	j := &judgement{metric: m, lost: len(known(old, m.Name)) - len(known(now, m.Name))}
	for i := range now {
		a, inOld := old[i][m.Name]
		b, inNew := now[i][m.Name]
		if !inOld || !inNew {
			continue
		}
		j.old = append(j.old, a.Value)
		j.now = append(j.now, b.Value)
		for side, atLeast := range []bool{a.AtLeast, b.AtLeast} {
			// A latency is a lower bound because of unanswered commands, and their number is judged too.
			if atLeast && m.IsLatency() {
				j.unanswered = true
			} else if atLeast {
				j.bounds[side]++
			}
		}
	}
	return j
}

// compare judges the metrics on the first len(now) seeds, with the paired t-test and Holm's correction. level is the
// significance level for all of them together. last says that no further seeds follow.
func (r *reference) compare(metrics []measure.Metric, now []sample, level float64, last bool) (all []*judgement) {
	pairs := min(len(now), len(r.samples))
	old, now, unpaired := r.samples[:pairs], now[:pairs], now[pairs:]
	confidence := earlyConfidence
	if last {
		confidence = stat.DefaultConfidence
	}
	for _, m := range metrics {
		j := pairUp(m, old, now)
		j.confidence = confidence
		j.change = stat.MeanDifference(j.old, j.now, confidence)
		j.addUnpaired(known(unpaired, m.Name), confidence)
		if len(j.old) >= stat.MinPairs || j.lost > len(now)/2 {
			all = append(all, j)
		}
	}
	adjusted := stat.Holm(lists.Map(all, func(j *judgement) float64 { return j.change.P }))
	for i, j := range all {
		allowance := 0.0
		if before := mean(old, "throughput"); j.metric.Name == "groups.frames" && before > 0 {
			gain := max(0, mean(now, "throughput")/before-1) // More commands per second need more frames.
			allowance = gain * mean(old, j.metric.Name)
		}
		shift := r.shiftedLag(j.metric, old, now)
		tolerance := r.tolerance(j.metric) + allowance + r.lostBatching(j.metric, old, now) + math.Abs(shift)
		margin := r.margin(j.metric) + allowance + max(0, shift)
		j.leastMargin = r.leastMargin(j.metric) + allowance + max(0, shift)
		j.decide(tolerance, margin, adjusted[i], level)
	}
	return all
}

// harm returns the mean change for the worse, which is negative for a gain.
func (j *judgement) harm() float64 {
	if j.metric.Better == measure.Higher {
		return -j.change.Mean
	}
	return j.change.Mean
}

// decide sets the verdict from the adjusted p-value.
func (j *judgement) decide(tolerance, margin, p, level float64) {
	harm := j.harm()
	matters := math.Abs(harm) > tolerance
	confirmed := matters && p <= level
	doubtful := harm > tolerance && p <= doubtLevel
	// The mean hides a harm if many more seeds lack the value, or have only a lower bound.
	hidden := j.lost > len(j.old) || j.bounds[1]-j.bounds[0] > len(j.old)/4
	j.limit = margin
	switch {
	case confirmed && harm > 0:
		j.verdict = result.JudgedWorse
		j.limit = tolerance
	case confirmed && !hidden:
		j.verdict = result.JudgedBetter
		j.limit = tolerance
	case margin == 0 && !hidden && j.isTooRareForOldSeeds():
		j.verdict = result.JudgedEqual
		j.limit = rareShare * slices.Max(j.now)
	case hidden || doubtful || harm+j.change.HalfWidth > margin:
		j.verdict = result.JudgedInconclusive
		j.open = true
	default:
		j.verdict = result.JudgedEqual
		j.open = matters && j.change.P <= significance
	}
}

// store replaces the figures of the first seed in c with those of all seeds.
func (j *judgement) store(c *check) {
	c.meaning, c.laterSeed = j.verdict, 0
	if len(j.old) < stat.MinPairs {
		c.note = "most seeds of this build have no value for this metric"
		return
	}
	before, now := stat.Mean(j.old), stat.Mean(j.now)
	c.seeds = len(j.old)
	c.margin = &j.limit
	c.setShares(j.old, j.now)
	c.old = &values.Figure{Value: before, AtLeast: j.bounds[0] > 0}
	c.new = &values.Figure{Value: now, AtLeast: j.bounds[1] > 0}
	c.note = c.valueNote()
	if j.unanswered {
		c.note = "commands without a known time rank above all others"
	}
	c.change = change(math.Abs(before), math.Abs(before)+now-before) // heap.growth can be negative.
	if len(j.now) > len(j.old) {
		c.note = cmp.Or(c.note, fmt.Sprintf("the mean of this build is over %d seeds", len(j.now)))
		if before > 0 {
			low, high := now-j.change.HalfWidth, now+j.change.HalfWidth
			c.interval = interval{relative(low / before), relative(high / before), stat.DefaultConfidence}
		}
	} else if ratio, err := stat.MeanRatio(j.old, j.now, stat.DefaultConfidence); err == nil && ratio.Bounded() {
		c.interval = interval{relative(ratio.Low), relative(ratio.High), ratio.Confidence}
	}
}
