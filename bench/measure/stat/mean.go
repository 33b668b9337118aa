package stat

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// MeanRatio estimates the ratio of the arithmetic means of paired, non-negative values. Unlike [Paired], it
// gives a minority of the pairs their full weight, so it suits outcomes that fall into separate clusters.
//
// The p-value is that of Student's t-test on the differences. The interval holds the ratios r for which the
// same test accepts that b - r*a has a mean of 0 (Fieller's method). Fewer than
// [MinPairs] pairs get no interval.
func MeanRatio(a, b []float64, confidence float64) (Estimate, error) {
	if _, err := logRatios(a, b, confidence); err != nil {
		return Estimate{}, err
	}
	return meanRatio(a, b, confidence), nil
}

// PooledMeanRatio is like [MeanRatio] for pairs in which each side has any number of values, such as the
// failovers of a run. It compares the means of all values of each side.
func PooledMeanRatio(groups [][2][]float64, confidence float64) (Estimate, error) {
	var linearized [2][]float64
	for side := range linearized {
		all := lists.FlatMap(groups, func(g [2][]float64) []float64 { return g[side] })
		if _, err := logarithms(all, confidence); err != nil {
			return Estimate{}, err
		}
		// Each group is replaced by one value that has the same influence on the mean.
		mean := Mean(all)
		meanSize := float64(len(all)) / float64(len(groups))
		for _, g := range groups {
			excess := lists.Sum(g[side]) - mean*float64(len(g[side]))
			linearized[side] = append(linearized[side], mean+excess/meanSize)
		}
	}
	return meanRatio(linearized[0], linearized[1], confidence), nil
}

func meanRatio(a, b []float64, confidence float64) Estimate {
	n := len(a)
	meanA, meanB := Mean(a), Mean(b)
	e := Estimate{Value: Exact(meanA, meanB).Value, High: math.Inf(1), Confidence: confidence, Pairs: n, P: 1}
	if n < MinPairs {
		return e
	}
	if meanA != meanB {
		standardError := Deviation(residuals(a, b, 1)) / math.Sqrt(float64(n))
		e.P = studentP(math.Abs(meanB-meanA)/standardError, n-1)
	}
	switch {
	case meanA > 0:
		// This approximates the deviation of the logarithms, and does not depend on which side is the larger.
		e.Spread = Deviation(residuals(a, b, 1)) / max(meanA, meanB)
		e.Low, e.High = fieller(a, b, confidence)
	case meanB == 0 || e.P <= 1-confidence:
		e.Low, e.High = e.Value, e.Value
	default:
		e.Spread = Deviation(b) / meanB
	}
	return e
}

// fieller returns the confidence interval of the ratio of the means. The mean of a must be positive. If it does
// not differ significantly from 0, the interval has no upper end.
func fieller(a, b []float64, confidence float64) (low, high float64) {
	meanA := Mean(a)
	ratio := Mean(b) / meanA
	rest := residuals(a, b, ratio)
	t := studentQuantile((1+confidence)/2, len(a)-1)
	scale := t * t / float64(len(a))

	// The ends are ratio+d for the solutions of quadratic*d*d + 2*linear*d = constant.
	quadratic := meanA*meanA - scale*covariance(a, a)
	linear := scale * covariance(a, rest)
	constant := scale * covariance(rest, rest)
	discriminant := linear*linear + quadratic*constant
	if discriminant < 0 {
		return 0, math.Inf(1)
	}
	root := math.Sqrt(discriminant)
	switch {
	case quadratic > 0:
		return max(0, ratio-(linear+root)/quadratic), ratio + (root-linear)/quadratic
	case linear < 0:
		return max(0, ratio+constant/(linear-root)), math.Inf(1)
	}
	return 0, math.Inf(1)
}

// residuals returns b - ratio*a for each pair.
func residuals(a, b []float64, ratio float64) []float64 {
	out := make([]float64, len(a))
	for i := range out {
		out[i] = b[i] - ratio*a[i]
	}
	return out
}

// covariance returns the sample covariance of at least two pairs.
func covariance(x, y []float64) float64 {
	meanX, meanY := Mean(x), Mean(y)
	sum := 0.0
	for i := range x {
		sum += (x[i] - meanX) * (y[i] - meanY)
	}
	return sum / float64(len(x)-1)
}

// Mean returns the arithmetic mean of values, which must not be empty. The mean of equal values is
// exactly that value.
func Mean(values []float64) float64 {
	return min(max(average(values), slices.Min(values)), slices.Max(values))
}

// average is like Mean, but rounding may move it slightly outside the range of the values.
func average(values []float64) float64 {
	return lists.SumOf(values, func(v float64) float64 { return v / float64(len(values)) })
}
