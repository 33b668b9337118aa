package stat

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
)

// Bin is a value and how often it occurred in one run.
type Bin struct {
	Value float64
	Count int64
}

// pooledResamples is the size of the bootstrap. At a confidence level of 99.5%, ten resamples lie beyond each end.
const pooledResamples = 4000

// PooledQuantile compares the quantile q of all values of one side with that of the other. Each pair has one run of
// each side, and no run may be empty. It returns the two quantiles, and their ratio, in which a quantile counts as at
// least floor.
//
// The values of one run are not independent, because one stall delays many commands. The interval therefore comes from
// a percentile bootstrap of whole pairs. Unlike that of [QuantileRatio], it assumes no normal distribution, and needs
// only [MinPairs] pairs.
func PooledQuantile(pairs [][2][]Bin, q, floor, confidence float64) (quantiles [2]float64, ratio Estimate) {
	a, b := poolOf(pairs, 0), poolOf(pairs, 1)
	weights := slices.Repeat([]int64{1}, len(pairs))
	weightedRatio := func() float64 {
		return Exact(max(a.quantile(q, weights), floor), max(b.quantile(q, weights), floor)).Value
	}
	quantiles = [2]float64{a.quantile(q, weights), b.quantile(q, weights)}
	ratio = Estimate{Value: weightedRatio(), High: math.Inf(1), Confidence: confidence, Pairs: len(pairs), P: 1}
	if len(pairs) < MinPairs {
		return quantiles, ratio
	}
	random := rand.New(rand.NewPCG(1, 1)) // The same runs must give the same verdict.
	ratios := make([]float64, pooledResamples)
	for i := range ratios {
		clear(weights)
		for range pairs {
			weights[random.IntN(len(pairs))]++
		}
		ratios[i] = weightedRatio()
	}
	slices.Sort(ratios)
	beyond := int(pooledResamples * (1 - confidence) / 2)
	ratio.Low, ratio.High = ratios[beyond], ratios[pooledResamples-1-beyond]
	return quantiles, ratio
}

// pool holds the values of all runs of one side.
type pool struct {
	bins   []binOfRun // the highest value first
	counts []int64    // of each run
}

type binOfRun struct {
	Bin
	run int
}

func poolOf(pairs [][2][]Bin, side int) pool {
	p := pool{counts: make([]int64, len(pairs))}
	for run, pair := range pairs {
		for _, bin := range pair[side] {
			p.bins = append(p.bins, binOfRun{bin, run})
			p.counts[run] += bin.Count
		}
	}
	slices.SortFunc(p.bins, func(a, b binOfRun) int { return cmp.Compare(b.Value, a.Value) })
	return p
}

// quantile returns the value of the nearest rank if each run counts as often as its weight says.
func (p pool) quantile(q float64, weights []int64) float64 {
	var total int64
	for run, count := range p.counts {
		total += weights[run] * count
	}
	const rounding = 1e-6 // 1-q is not exact.
	above := int64((1-q)*float64(total) + rounding)
	for _, bin := range p.bins {
		above -= weights[bin.run] * bin.Count
		if above < 0 {
			return bin.Value
		}
	}
	return 0
}
