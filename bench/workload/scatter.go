package workload

import "math/rand/v2"

// scatter draws a given number of uniform values from [0, 1] in ascending order, without storing them. The gaps between
// n such values are distributed as n+1 exponential variables divided by their sum. It draws those twice from the same
// state of its generator, first to find the sum.
type scatter struct {
	source rand.PCG
	rng    *rand.Rand

	left       int
	sum, total float64
}

func newScatter(seed uint64) *scatter {
	s := &scatter{source: *rand.NewPCG(seed, streamArrivals)}
	s.rng = rand.New(&s.source)
	return s
}

// start begins a series of n values.
func (s *scatter) start(n int) {
	s.left, s.sum = n, 0
	s.total = s.rng.ExpFloat64() // the gap after the last value
	state := s.source
	for range n {
		s.total += s.rng.ExpFloat64()
	}
	s.source = state
}

// next returns the next value of the series, which must have one left.
func (s *scatter) next() float64 {
	s.left--
	s.sum += s.rng.ExpFloat64()
	return s.sum / s.total
}
