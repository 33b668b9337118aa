// Package async has common patterns of concurrent code: waits that end early, and parallel loops.
package async

import (
	"context"
	"iter"
	"sync"
	"time"
)

// Sleep waits for the duration. It returns false if the context ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-time.After(d):
		return true
	case <-ctx.Done():
		return false
	}
}

// Ticks yields 0, 1, 2 and so on, one number after each interval, until done is closed. Like a
// [time.Ticker], it does not catch up on the intervals that a slow caller has missed.
func Ticks(done <-chan struct{}, interval time.Duration) iter.Seq[int] {
	return func(yield func(int) bool) {
		for n, tick := 0, time.Tick(interval); ; n++ {
			select {
			case <-done:
				return
			case <-tick:
			}
			if !yield(n) {
				return
			}
		}
	}
}

// Each calls f for all elements in parallel, and returns when every call has returned.
func Each[T any](list []T, f func(i int, v T)) {
	var group sync.WaitGroup
	for i, v := range list {
		group.Go(func() { f(i, v) })
	}
	group.Wait()
}

// IsClosed reports whether done is closed, without waiting.
func IsClosed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}
