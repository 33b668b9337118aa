package minheap

import (
	"math/rand/v2"
	"slices"
	"testing"
)

func TestPopsInTheOrderOfAStableSort(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var h Heap[int, uint64]
	var want []Item[int, uint64]
	for step := uint64(0); step < 1000 || len(want) > 0; step++ {
		if step < 1000 && (len(want) == 0 || rng.IntN(3) > 0) {
			item := Item[int, uint64]{Key: rng.IntN(20), Tie: step, Value: rng.Uint64()}
			h.Push(item)
			want = append(want, item)
			continue
		}
		slices.SortStableFunc(want, func(a, b Item[int, uint64]) int { return a.Key - b.Key })
		if got := h.Pop(); got != want[0] || len(h) != len(want)-1 {
			t.Fatalf("step %d: popped %v and left %d items, want %v and %d", step, got, len(h), want[0], len(want)-1)
		}
		want = want[1:]
	}
}
