package async

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestSleepEndsWithTheContext(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3*time.Second)
		defer cancel()
		start := time.Now()
		first, second := Sleep(ctx, 2*time.Second), Sleep(ctx, 2*time.Second)
		if !first || second || time.Since(start) != 3*time.Second {
			t.Errorf("got %v and %v after %v, want true and false after 3s", first, second, time.Since(start))
		}
	})
}

func TestTicks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
		defer cancel()
		if got := slices.Collect(Ticks(ctx.Done(), time.Second)); !slices.Equal(got, []int{0, 1, 2}) {
			t.Errorf("got the ticks %v, want 0, 1 and 2", got)
		}
		start := time.Now()
		for range Ticks(nil, time.Second) {
			break
		}
		if took := time.Since(start); took != time.Second {
			t.Errorf("the first tick came after %v, want 1s", took)
		}
	})
}

func TestEachRunsInParallelAndWaits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		want := []time.Duration{3 * time.Second, time.Second, 2 * time.Second}
		got, start := make([]time.Duration, len(want)), time.Now()
		Each(want, func(i int, d time.Duration) {
			time.Sleep(d)
			got[i] = time.Since(start)
		})
		if !slices.Equal(got, want) {
			t.Errorf("the calls ended after %v, want %v", got, want)
		}
	})
}
