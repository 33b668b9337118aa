package values

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/support/lists"
)

// HistogramPrecision is the relative error of a quantile that is read from a latency histogram.
const HistogramPrecision = 1e-3

// Figure is the value of a metric, in the metric's unit, and how far it can be trusted.
type Figure struct {
	Value float64
	// AtLeast marks Value as a lower bound, because an unanswered command, an unfinished failover
	// or an outage that had not ended affects it.
	AtLeast bool
	// Precision is the relative error of Value. It is 0 for an exact value.
	Precision float64
}

// Meets reports whether f is known to meet the absolute threshold t. A value that equals the limit
// within its precision meets it. A lower bound never meets an upper limit.
func (f Figure) Meets(t stat.Threshold) bool {
	if f.AtLeast && !t.AtLeast {
		return false
	}
	return t.Widen(f.Precision).Evaluate(stat.ExactValue(f.Value)) == stat.Pass
}

// MeetsAgainst is like [Figure.Meets], but t may also be relative to base. If base is a lower
// bound, the ratio may be smaller than it appears, so it never meets a lower limit.
func (f Figure) MeetsAgainst(base Figure, t stat.Threshold) bool {
	switch {
	case !t.Relative:
		return f.Meets(t)
	case f.AtLeast && !t.AtLeast, base.AtLeast && t.AtLeast:
		return false
	}
	return t.Widen(max(f.Precision, base.Precision)).Evaluate(stat.Exact(base.Value, f.Value)) == stat.Pass
}

// Median returns the median of figures, which must not be empty. For an even number it is the mean
// of the middle two.
func Median(figures []Figure) Figure {
	n := len(figures)
	f := rank(figures, n/2+1)
	f.Value = (rank(figures, (n+1)/2).Value + f.Value) / 2
	return f
}

// rank returns the kth smallest of figures, counted from 1. It is a lower bound if any of the k
// smallest is one, because the true value of that figure may be larger than all others.
func rank(figures []Figure, k int) Figure {
	sorted := slices.SortedFunc(slices.Values(figures), func(a, b Figure) int {
		switch {
		case a.Value != b.Value || a.AtLeast == b.AtLeast:
			return cmp.Compare(a.Value, b.Value)
		case a.AtLeast:
			return 1
		}
		return -1
	})
	f := sorted[k-1]
	f.AtLeast = AnyAtLeast(sorted[:k])
	return f
}

// Mean returns the mean of figures, which must not be empty.
func Mean(figures []Figure) Figure {
	sum := lists.SumOf(figures, func(f Figure) float64 { return f.Value })
	return Figure{Value: sum / float64(len(figures)), AtLeast: AnyAtLeast(figures)}
}

// Numbers returns the values of figures.
func Numbers(figures []Figure) []float64 {
	return lists.Map(figures, func(f Figure) float64 { return f.Value })
}

// AnyAtLeast reports whether one of figures is a lower bound.
func AnyAtLeast(figures []Figure) bool {
	return slices.ContainsFunc(figures, func(f Figure) bool { return f.AtLeast })
}

// exact converts a value that is neither rounded nor a lower bound.
func exact(value float64, known bool) (Figure, bool) { return Figure{Value: value}, known }
