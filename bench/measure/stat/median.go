package stat

import (
	"math"
	"slices"
)

// Median returns the median of x and a distribution-free confidence interval for it, whose ends
// are two of the values (Conover, "Practical Nonparametric Statistics", 3.2). The interval has at
// least the given confidence, and is infinite if the sample is too small. Median panics if x is
// empty.
func Median(x []float64, confidence float64) (median, low, high float64) {
	x = slices.Sorted(slices.Values(x))
	n := len(x)
	median = Summarize(x).Median
	low, high = math.Inf(-1), math.Inf(1)
	// How many values lie below the true median is a binomial of n and 1/2. With k of them at most with
	// a probability of (1-confidence)/2, the value after those is a bound.
	logs, _ := math.Lgamma(float64(n + 1))
	for k, below := 0, 0.0; k < n/2; k++ {
		a, _ := math.Lgamma(float64(k + 1))
		b, _ := math.Lgamma(float64(n - k + 1))
		if below += math.Exp(logs - a - b - float64(n)*math.Ln2); below > (1-confidence)/2 {
			break
		}
		low, high = x[k], x[n-1-k]
	}
	return median, low, high
}
