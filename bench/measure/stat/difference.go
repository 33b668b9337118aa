package stat

import "math"

// Difference is the difference between two means, in the unit of the values.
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
	standardError := Deviation(differences) / math.Sqrt(float64(n))
	return testDifference(Mean(differences), standardError, n-1, confidence)
}

// UnpairedDifference estimates the mean of b minus that of a from independent samples. It is conservative: it takes
// the larger of Welch's and the pooled standard error, and the degrees of freedom of the smaller sample. Welch's alone
// is too small if that sample happens to lack a rare value. Fewer than [MinPairs] values get no estimate.
func UnpairedDifference(a, b []float64, confidence float64) Difference {
	n := min(len(a), len(b))
	if n < MinPairs {
		return Difference{HalfWidth: math.Inf(1), P: 1}
	}
	sizeA, sizeB := float64(len(a)), float64(len(b))
	varianceA, varianceB := math.Pow(Deviation(a), 2), math.Pow(Deviation(b), 2)
	pooled := (float64((sizeA-1)*varianceA) + float64((sizeB-1)*varianceB)) / (sizeA + sizeB - 2)
	standardError := math.Sqrt(max(varianceA/sizeA+varianceB/sizeB, pooled/sizeA+pooled/sizeB))
	return testDifference(Mean(b)-Mean(a), standardError, n-1, confidence)
}

// WelchHalfWidth returns the half width of the interval of [UnpairedDifference] with Welch's standard error alone. Each
// sample must have at least two values.
func WelchHalfWidth(a, b []float64, confidence float64) float64 {
	variance := math.Pow(Deviation(a), 2)/float64(len(a)) + math.Pow(Deviation(b), 2)/float64(len(b))
	return math.Sqrt(variance) * studentQuantile((1+confidence)/2, min(len(a), len(b))-1)
}

// testDifference applies the t-test to a difference.
func testDifference(mean, standardError float64, freedom int, confidence float64) Difference {
	d := Difference{Mean: mean, HalfWidth: standardError * studentQuantile((1+confidence)/2, freedom), P: 1}
	if mean != 0 {
		d.P = studentP(math.Abs(mean)/standardError, freedom)
	}
	return d
}
