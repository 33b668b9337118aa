package stat

import "math"

// Difference is the mean of the differences within pairs, in the unit of the values.
type Difference struct {
	Mean      float64
	HalfWidth float64 // of the confidence interval; +Inf if there are too few pairs
	P         float64 // two-sided p-value
}

// MeanDifference estimates the mean of b - a with the t-test of [MeanRatio]. Unlike a ratio, it suits values that
// can be 0 or negative. Fewer than [MinPairs] pairs get no estimate.
func MeanDifference(a, b []float64, confidence float64) Difference {
	n := len(a)
	if n < MinPairs {
		return Difference{HalfWidth: math.Inf(1), P: 1}
	}
	differences := residuals(a, b, 1)
	standardError := deviation(differences) / math.Sqrt(float64(n))
	d := Difference{Mean: Mean(differences), HalfWidth: standardError * studentQuantile((1+confidence)/2, n-1), P: 1}
	if d.Mean != 0 {
		d.P = studentP(math.Abs(d.Mean)/standardError, n-1)
	}
	return d
}

// Deviation returns the sample standard deviation, or 0 for fewer than two values.
func Deviation(values []float64) float64 {
	if len(values) < 2 {
		return 0
	}
	return deviation(values)
}
