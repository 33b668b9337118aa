package workload

import (
	"math"
	"math/bits"
	"math/rand/v2"
	"slices"
)

// MaxSkew is the highest [Mix.Skew]. With it, the hottest key gets 99.9% of the requests.
const MaxSkew = 10

// bandDivisor limits the width of a band to this fraction of its first rank, so that its weights are nearly equal.
const bandDivisor = 64

// skewed draws ranks from 0 to n-1, where rank r has a probability of exactly (r+1)^-skew divided by the sum of these
// weights. Unlike [zipf], it works for every skew, including 1.
//
// It uses rejection sampling. The ranks are divided into bands, whose number grows with the logarithm of n. A draw
// selects a rank as if it had the highest weight of its band, and is repeated as often as that overstates its weight.
type skewed struct {
	skew  float64
	bands []band
	ends  []float64 // by band: the cumulative sum of size times highest
}

// band is a range of consecutive ranks.
type band struct {
	first, size     uint64
	highest, lowest float64 // the weights of its first and its last rank
}

func newSkewed(n uint64, skew float64) *skewed {
	s := &skewed{skew: skew}
	sum := 0.0
	for first := uint64(0); first < n; {
		size := min(1+first/bandDivisor, n-first)
		b := band{first: first, size: size, highest: s.weight(first), lowest: s.weight(first + size - 1)}
		sum += float64(float64(size) * b.highest)
		s.bands = append(s.bands, b)
		s.ends = append(s.ends, sum)
		first += size
	}
	return s
}

// rank draws a rank.
func (s *skewed) rank(rng *rand.PCG) uint64 {
	total := s.ends[len(s.ends)-1]
	for {
		i, _ := slices.BinarySearch(s.ends, fraction(rng.Uint64())*total)
		b := &s.bands[i]
		offset, _ := bits.Mul64(rng.Uint64(), b.size)
		height := fraction(rng.Uint64()) * b.highest
		if height <= b.lowest || height <= s.weight(b.first+offset) { // The first test saves nearly all powers.
			return b.first + offset
		}
	}
}

// weight returns (rank+1)^-skew. The result must be the same on every architecture, which math.Pow does not guarantee.
// Products and square roots do, so it multiplies one root for each binary digit of the exponent.
func (s *skewed) weight(rank uint64) float64 {
	power, exponent := 1.0, s.skew
	for root := float64(rank + 1); exponent > 0 && root > 1; root = math.Sqrt(root) {
		for ; exponent >= 1; exponent-- {
			power *= root
		}
		exponent = float64(2 * exponent)
	}
	return 1 / power
}

// fraction converts 64 random bits to a number from 0 up to, but excluding, 1.
func fraction(random uint64) float64 { return float64(float64(random>>11) * 0x1p-53) }

// stride returns a step that visits each of the keys once, and takes consecutive ranks to distant keys.
func stride(keys uint64) uint64 {
	step := uint64(float64(keys) / math.Phi)
	for greatestCommonDivisor(step, keys) != 1 {
		step++
	}
	return step
}

func greatestCommonDivisor(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}
