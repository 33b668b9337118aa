package stat

import (
	"math"

	"gonum.org/v1/gonum/mathext"
)

// The two tails of Student's t with v degrees of freedom have the probability I(v/(v+t*t); v/2, 1/2), where I is the
// regularized incomplete beta function. gonum's package distuv has the same formulas, but every build would then have
// to compile its linear algebra.

// studentP returns the two-sided p-value of t with v degrees of freedom. v must be positive.
func studentP(t float64, v int) float64 {
	n := float64(v)
	square := float64(t * t) // The conversion prevents a fused multiply-add.
	return mathext.RegIncBeta(n/2, 0.5, n/(n+square))
}

// studentQuantile returns the p-quantile of Student's t with v degrees of freedom. v must be positive.
func studentQuantile(p float64, v int) float64 {
	n := float64(v)
	tails := 2 * min(p, 1-p)
	x := mathext.InvRegIncBeta(n/2, 0.5, tails)
	return math.Copysign(math.Sqrt(n*(1-x)/x), p-0.5)
}
