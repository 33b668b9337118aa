package service

import (
	"slices"
	"testing"
)

// TestOverdueAttempts checks that only an attempt that a server held beyond the retry window can
// explain a duplicate.
func TestOverdueAttempts(t *testing.T) {
	var e endpoint
	e.abandon(abandoned{id: 1, began: 10, until: 110})
	e.caughtUp(20, 30)
	e.abandon(abandoned{id: 2, began: 40, until: 140})
	e.caughtUp(35, 50) // an older request says nothing about the attempt
	e.abandon(abandoned{id: 3, began: 100, until: 200})
	e.caughtUp(150, 160)
	if !slices.Equal(e.overdue, []uint64{2}) || len(e.abandoned) > 0 {
		t.Errorf("overdue %v and pending %v, want only write 2 overdue", e.overdue, e.abandoned)
	}
}
