package stat

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// PairedMean is like [Paired], but estimates the geometric mean of the ratios, with the interval
// of Student's t-test. It suits simulated pairs, which have no outliers from noise but are often
// exactly equal. If most pairs are equal, [Paired] reports exactly 1 however much the rest differ.
// Fewer than [MinPairs] pairs get no interval.
func PairedMean(a, b []float64, confidence float64) (Estimate, error) {
	logs, err := logRatios(a, b, confidence)
	if err != nil {
		return Estimate{}, err
	}
	n, mean := len(logs), average(logs)
	e := Estimate{Value: math.Exp(mean), High: math.Inf(1), Confidence: confidence, Pairs: n, Spread: deviation(logs), P: 1}
	if n < MinPairs {
		return e, nil
	}
	se := e.Spread / math.Sqrt(float64(n))
	half := studentQuantile((1+confidence)/2, n-1) * se
	e.Low, e.High = math.Exp(mean-half), math.Exp(mean+half)
	if mean != 0 {
		e.P = studentP(math.Abs(mean)/se, n-1)
	}
	return e, nil
}

// studentP returns the two-sided p-value of t with v degrees of freedom. It inverts
// [studentQuantile] by bisection, so that p-values and intervals agree.
func studentP(t float64, v int) float64 {
	low, high := 0.0, 1.0
	for range 48 {
		if p := (low + high) / 2; studentQuantile(1-p/2, v) > t {
			low = p
		} else {
			high = p
		}
	}
	return high
}

// MeanRatio is like [PairedMean] for values that may be 0, which have no logarithm. It estimates the
// ratio of the arithmetic means. The p-value is that of the t-test on the differences, and the interval
// comes from the variance of a ratio estimator (Cochran, Sampling Techniques, 3rd ed., section 6.4).
func MeanRatio(a, b []float64, confidence float64) (Estimate, error) {
	logs, err := logRatios(a, b, confidence)
	if err != nil {
		return Estimate{}, err
	}
	n, meanA, meanB := len(logs), Mean(a), Mean(b)
	e := Estimate{Value: Exact(meanA, meanB).Value, High: math.Inf(1), Confidence: confidence, Pairs: n, P: 1}
	if n < MinPairs {
		return e, nil
	}
	spread := func(ratio float64) float64 {
		residuals := make([]float64, n)
		for i := range residuals {
			residuals[i] = b[i] - ratio*a[i]
		}
		return deviation(residuals)
	}
	root := math.Sqrt(float64(n))
	if meanA != meanB {
		e.P = studentP(math.Abs(meanB-meanA)/spread(1)*root, n-1)
	}
	switch {
	case meanA > 0:
		e.Spread = spread(e.Value) / meanA
		half := studentQuantile((1+confidence)/2, n-1) * e.Spread / root
		e.Low, e.High = max(0, e.Value-half), e.Value+half
	case meanB == 0 || e.P <= 1-confidence:
		e.Low, e.High = e.Value, e.Value
	default:
		e.Spread = spread(0) / meanB
	}
	return e, nil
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

// GeometricMean returns the geometric mean of positive values, which must not be empty.
func GeometricMean(values []float64) float64 {
	logs := lists.Map(values, func(v float64) float64 { return math.Log(v / values[0]) }) // equal values give exactly that value
	return values[0] * math.Exp(Mean(logs))
}
