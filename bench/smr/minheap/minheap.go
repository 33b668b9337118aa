// Package minheap implements a priority queue that, unlike container/heap, does not allocate for each item.
package minheap

import "cmp"

// Item is a value with its priority. Items are ordered by Key, and then by Tie.
type Item[K cmp.Ordered, V any] struct {
	Key   K
	Tie   uint64
	Value V
}

// Heap is a binary heap whose first item is the lowest. An empty or sorted slice is a valid heap.
type Heap[K cmp.Ordered, V any] []Item[K, V]

func (h Heap[K, V]) less(i, j int) bool {
	return h[i].Key < h[j].Key || h[i].Key == h[j].Key && h[i].Tie < h[j].Tie
}

// Push adds an item.
func (h *Heap[K, V]) Push(item Item[K, V]) {
	*h = append(*h, item)
	for s, i := *h, len(*h)-1; i > 0 && s.less(i, (i-1)/2); i = (i - 1) / 2 {
		s[i], s[(i-1)/2] = s[(i-1)/2], s[i]
	}
}

// Pop removes the lowest item and returns it. The heap must not be empty.
func (h *Heap[K, V]) Pop() Item[K, V] {
	s, last := *h, len(*h)-1
	first := s[0]
	s[0], *h = s[last], s[:last]
	for i, child := 0, 1; child < last; i, child = child, 2*child+1 {
		if child+1 < last && s.less(child+1, child) {
			child++
		}
		if !s.less(child, i) {
			break
		}
		s[i], s[child] = s[child], s[i]
	}
	return first
}
