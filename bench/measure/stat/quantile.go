package stat

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
)

const (
	resamples = 400 // estimates a standard error to about 4%
	minGroups = 30  // with fewer groups, the bootstrap is unreliable
)

// QuantileRatio estimates the ratio of quantile q (nearest rank) of side B to that of side A. Each
// group holds values of A and of B that may depend on each other, such as the failovers of one
// seed. Different groups must be independent.
//
// The interval is a normal interval for the logarithm of the ratio, with a standard error from a
// bootstrap over the groups (Efron and Tibshirani, An Introduction to the Bootstrap, chapter 6).
// The resamples have a fixed seed, so equal data gives equal results. Fewer than 30 groups get no
// interval. Pairs is the number of groups.
func QuantileRatio(groups [][2][]float64, q, confidence float64) (Estimate, error) {
	var sides [2]grouped
	for g, group := range groups {
		for i, values := range group {
			for _, v := range values {
				if err := usable(v); err != nil {
					return Estimate{}, err
				}
				sides[i] = append(sides[i], member{log(v), g})
			}
		}
	}
	for _, s := range sides {
		if len(s) == 0 {
			return Estimate{}, fmt.Errorf("%w: empty", ErrSample)
		}
		slices.SortFunc(s, func(a, b member) int { return cmp.Compare(a.log, b.log) })
	}
	n := len(groups)
	weights := slices.Repeat([]int{1}, n)
	logRatio := func() float64 { return sides[1].quantile(q, weights) - sides[0].quantile(q, weights) }
	center := logRatio()
	e := Estimate{Value: math.Exp(center), High: math.Inf(1), Confidence: confidence, Pairs: n, P: 1}
	if n < minGroups {
		return e, nil
	}
	rng := rand.New(rand.NewPCG(1, uint64(n)))
	ratios := make([]float64, resamples)
	for i := range ratios {
		clear(weights)
		for range n {
			weights[rng.IntN(n)]++
		}
		ratios[i] = logRatio()
	}
	se := Deviation(ratios)
	half := normalQuantile((1+confidence)/2) * se
	e.Low, e.High, e.Spread = math.Exp(center-half), math.Exp(center+half), se*math.Sqrt(float64(n))
	if center != 0 {
		e.P = 2 * normalCDF(-math.Abs(center)/se)
	}
	return e, nil
}

// member is the logarithm of a value and the index of its group.
type member struct {
	log   float64
	group int
}

// grouped holds the values of one side in ascending order.
type grouped []member

// quantile returns quantile q when each value counts as often as the weight of its group says.
func (s grouped) quantile(q float64, weights []int) float64 {
	total := 0
	for _, m := range s {
		total += weights[m.group]
	}
	const rounding = 1e-6 // q times total is not exact
	rank := int(math.Ceil(q*float64(total) - rounding))
	for _, m := range s {
		if rank -= weights[m.group]; rank <= 0 {
			return m.log
		}
	}
	return s[len(s)-1].log
}
