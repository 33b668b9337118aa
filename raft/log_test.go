package raft

import "testing"

func TestLastWhere(t *testing.T) {
	const base = 7
	for top := uint64(base - 1); top < base+40; top++ {
		for last := uint64(base); last < base+45; last++ {
			got := lastWhere(base, top, func(i uint64) bool {
				if i <= base || i > top {
					t.Fatalf("index %d is outside (%d, %d]", i, base, top)
				}
				return i <= last
			})
			if want := max(base, min(last, top)); got != want {
				t.Fatalf("top %d, last %d: got %d, want %d", top, last, got, want)
			}
		}
	}
}
