package workload

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
)

// exactShares returns the probability of each rank in a Zipfian distribution.
func exactShares(n int, skew float64) []float64 {
	shares, sum := make([]float64, n), 0.0
	for rank := range shares {
		shares[rank] = math.Pow(float64(rank+1), -skew)
		sum += shares[rank]
	}
	for rank := range shares {
		shares[rank] /= sum
	}
	return shares
}

// TestSkewedKeysFollowTheExactDistribution is a chi-squared test. It merges rare ranks with their neighbours.
func TestSkewedKeysFollowTheExactDistribution(t *testing.T) {
	const draws, leastExpected = 100_000, 50
	for _, d := range []KeyDistribution{Zipfian, Latest} {
		for _, keys := range []int{1, 2, 1000, 30_000} {
			for _, skew := range []float64{0, 0.5, 0.99, 1, 1.2, 3} {
				c := NewChooser(Mix{Keys: d, HasSkew: true, Skew: skew}, keys, 1)
				counts := make([]float64, keys)
				for range draws {
					counts[c.Key(0)]++
				}
				var chiSquared, cells, expected, observed, total float64
				for rank, share := range exactShares(keys, skew) {
					count := counts[c.keyOf(uint64(rank), 0)]
					total += count
					expected += share * draws
					observed += count
					if expected >= leastExpected || rank == keys-1 {
						chiSquared += (observed - expected) * (observed - expected) / max(expected, 1)
						cells++
						expected, observed = 0, 0
					}
				}
				if limit := cells + 4*math.Sqrt(2*cells); chiSquared > limit || total != draws {
					t.Errorf("%s, %d keys, skew %v: chi-squared is %.1f (limit %.1f), and the ranks have %v of %d draws",
						d, keys, skew, chiSquared, limit, total, draws)
				}
			}
		}
	}
}

// The weights within a real band differ too little for a sample to show a mistake in the rejection.
func TestRejectionCorrectsTheWeightsOfABand(t *testing.T) {
	const draws = 100_000
	s := &skewed{skew: 1, bands: []band{{size: 4, highest: 1, lowest: 0.25}}, ends: []float64{4}}
	rng, got := rand.NewPCG(1, 2), make([]float64, 4)
	for range draws {
		got[s.rank(rng)] += 1.0 / draws
	}
	for rank, want := range exactShares(4, 1) {
		if math.Abs(got[rank]-want) > 0.005 {
			t.Errorf("rank %d gets %.4f, want %.4f", rank, got[rank], want)
		}
	}
}

func TestSkewedWeights(t *testing.T) {
	for _, skew := range []float64{0, 1e-9, 0.3, 0.99, 1, 1.2, MaxSkew} {
		for _, rank := range []uint64{0, 1, 999, math.MaxUint32} {
			got, want := (&skewed{skew: skew}).weight(rank), math.Pow(float64(rank+1), -skew)
			if math.Abs(got/want-1) > 1e-13 {
				t.Errorf("skew %v, rank %d: the weight is %v, want %v", skew, rank, got, want)
			}
		}
	}
}

func TestHottestFollowsTheSkew(t *testing.T) {
	const keys = 1000
	mix := Mix{Keys: Zipfian, HasSkew: true, Skew: 1.2}
	c, counts, order := NewChooser(mix, keys, 1), make([]int, keys), make([]uint64, keys)
	for range 50_000 {
		counts[c.Key(0)]++
	}
	for i := range order {
		order[i] = uint64(i)
	}
	slices.SortFunc(order, func(a, b uint64) int { return cmp.Compare(counts[b], counts[a]) })
	if hot := mix.Hottest(keys, 4); !slices.Equal(hot, order[:4]) {
		t.Errorf("the hottest keys are %v, but Hottest returns %v", order[:4], hot)
	}
}
