package netsim

// slab stores values under small numbers, which it reuses.
type slab[T any] struct {
	items []T
	idle  []uint32
}

// reserve returns the number of an unused element of items.
func (s *slab[T]) reserve() uint32 {
	if last := len(s.idle) - 1; last >= 0 {
		n := s.idle[last]
		s.idle = s.idle[:last]
		return n
	}
	s.items = append(s.items, *new(T))
	return uint32(len(s.items) - 1)
}

// free clears element n and makes it available again.
func (s *slab[T]) free(n uint32) {
	s.items[n] = *new(T)
	s.idle = append(s.idle, n)
}
