package finding

import (
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// standardErrors gives a one-sided confidence of 97.5%.
const standardErrors = 1.96

// JudgeTrials decides whether the election trials of a setting meet a limit. A met maximum for a percentile, a mean or
// a share is inconclusive if it lies within the sampling error. The setting must have its samples.
func JudgeTrials(s *result.ElectionSetting, t stat.Threshold) result.ElectionExpectation {
	x := result.ElectionExpectation{Setting: s.Config.Name(), Metric: t.Metric.Name, Threshold: t.String()}
	if f, known := values.OfSetting(s, t.Metric.Name); known {
		x.Value, x.AtLeast = &f.Value, f.AtLeast
		x.Inconclusive = f.Meets(t) && !t.AtLeast && mayBeChance(s, t, f.Value)
		x.Met = f.Meets(t) && !x.Inconclusive
	}
	return x
}

// mayBeChance reports whether the true value may exceed a maximum that the value of the trials meets.
func mayBeChance(s *result.ElectionSetting, t stat.Threshold, value float64) bool {
	trials := float64(s.Trials)
	shareMayExceed := func(found, allowed float64) bool {
		return found+float64(standardErrors*math.Sqrt(allowed*(1-allowed)/trials)) > allowed
	}
	meanMayExceed := func(samples []float64) bool {
		return value+standardErrors*stat.Deviation(samples)/math.Sqrt(trials) > t.Limit
	}
	name := strings.TrimPrefix(t.Metric.Name, "election.")
	phase, _, _ := strings.Cut(name, ".")
	switch {
	case name == "split_votes":
		return shareMayExceed(value, min(t.Limit, 1))
	case name == "rounds":
		return meanMayExceed(lists.Map(s.Samples.Rounds, func(n int) float64 { return float64(n) }))
	case t.Metric.Statistic == measure.Percentile:
		slower := lists.Count(s.Samples.Of(phase), func(ns *int64) bool { return ns == nil || float64(*ns) > t.Limit })
		return shareMayExceed(float64(slower)/trials, 1-t.Metric.Quantile)
	case t.Metric.Statistic == measure.Mean && !slices.Contains(s.Samples.Of(phase), nil):
		return meanMayExceed(lists.Map(s.Samples.Of(phase), func(ns *int64) float64 { return float64(*ns) }))
	}
	return false
}
