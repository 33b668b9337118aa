package workload

import (
	"math"
	"math/bits"
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Limits of [Sizes].
const (
	MaxSizeClasses = 16
	TotalWeight    = 1_000_000 // the sum of the weights of all classes
)

// SizeClass is one size, or a range of equally likely sizes, with its share of the commands.
type SizeClass struct {
	Min, Max int // bytes, inclusive
	Weight   int // out of TotalWeight
}

// Sizes is a distribution of payload sizes. Its classes are in ascending order. The size of a command depends
// only on a seed and on the command's ID, so a retry has the same size and a check can recompute it.
//
// A workload with a single size uses nil instead, which supports only [Sizes.MeanOr].
type Sizes []SizeClass

// Smallest returns the smallest size in bytes.
func (s Sizes) Smallest() int { return s[0].Min }

// Largest returns the largest size in bytes.
func (s Sizes) Largest() int { return s[len(s)-1].Max }

// MeanOr returns the mean size in bytes, or single if s is nil.
func (s Sizes) MeanOr(single int) float64 {
	if s == nil {
		return float64(single)
	}
	doubled := lists.SumOf(s, func(c SizeClass) int64 { return int64(c.Min+c.Max) * int64(c.Weight) })
	return float64(doubled) / (2 * TotalWeight)
}

// Deviation returns the standard deviation of the sizes in bytes.
func (s Sizes) Deviation() float64 {
	mean := s.MeanOr(0)
	variance := lists.SumOf(s, func(c SizeClass) float64 {
		low, high := float64(c.Min)-mean, float64(c.Max)-mean
		meanSquare := (float64(low*low) + float64(low*high) + float64(high*high)) / 3
		return meanSquare * float64(c.Weight) / TotalWeight
	})
	return math.Sqrt(variance)
}

// Within reports whether s is a valid distribution without sizes above largest.
func (s Sizes) Within(largest int) bool {
	invalid := func(c SizeClass) bool {
		return c.Min < 0 || c.Min > c.Max || c.Max > largest || c.Weight <= 0 || c.Weight > TotalWeight
	}
	total := lists.SumOf(s, func(c SizeClass) int { return c.Weight })
	return len(s) <= MaxSizeClasses && total == TotalWeight && !slices.ContainsFunc(s, invalid)
}

// Draw returns the size in bytes of the command with the given ID, and the index of its class.
func (s Sizes) Draw(seed, id uint64) (size, class int) {
	// The high word of the product selects the class, and the low word a size within it.
	point, rest := bits.Mul64(mixBits(mixBits(seed+streamSizes)+id*0x9e3779b97f4a7c15), TotalWeight)
	for point >= uint64(s[class].Weight) {
		point -= uint64(s[class].Weight)
		class++
	}
	c := &s[class]
	offset, _ := bits.Mul64(rest, uint64(c.Max-c.Min+1))
	return c.Min + int(offset), class
}

// Initial returns the size in bytes of the initial value of a key, which is numbered within its consensus group.
func (s Sizes) Initial(seed uint64, group int, key uint32) int {
	size, _ := s.Draw(^seed, uint64(group)<<32|uint64(key))
	return size
}

// mixBits is the output function of the SplitMix64 generator.
func mixBits(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
