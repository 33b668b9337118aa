package agenda

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// TestAgainstAList compares an agenda with a plain list of timers.
func TestAgainstAList(t *testing.T) {
	for n := 1; n < 40; n++ {
		rng, a, timers := rand.New(rand.NewPCG(uint64(n), 0)), New(n), slices.Repeat([]smr.Time{smr.Never}, n)
		for now := range smr.Time(500) {
			task := rng.IntN(n)
			timers[task] = now + smr.Time(rng.IntN(60))
			if a.Set(task, timers[task]); a.Next(now) != slices.Min(timers) {
				t.Fatalf("%d tasks, at %d: the next timer is at %d, want %d", n, now, a.Next(now), slices.Min(timers))
			}
			for range a.Expire(now) {
				next := a.Peek()
				if task = a.Pop(); task != next {
					t.Fatalf("%d tasks: Peek returned %d, but Pop returned %d", n, next, task)
				}
				if timers[task] != now {
					t.Fatalf("%d tasks: the timer for %d expired at %d", n, timers[task], now)
				}
				timers[task] = smr.Never
			}
		}
	}
}
