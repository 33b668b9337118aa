package monotonic

import (
	"testing"
	"time"
)

func TestFromTicks(t *testing.T) {
	const year = 365 * 24 * 3600
	for _, perSecond := range []int64{10e6, 24e6, 3e9} {
		got := fromTicks(year*perSecond+perSecond/4, perSecond)
		if want := year*time.Second + 250*time.Millisecond; got != want {
			t.Errorf("at %d Hz: got %v, want %v", perSecond, got, want)
		}
	}
}

// TestResolution needs only one of many steps to be short, so the load of the machine does not affect it.
func TestResolution(t *testing.T) {
	shortest := time.Hour
	for range 200 {
		before := Now()
		after := before
		for after == before {
			after = Now()
		}
		shortest = min(shortest, after-before)
	}
	if shortest < 0 || shortest > 100*time.Microsecond {
		t.Errorf("the shortest step of the clock is %v", shortest)
	}
}

func TestNowDoesNotAllocate(t *testing.T) {
	if n := testing.AllocsPerRun(100, func() { Now() }); n > 0 {
		t.Errorf("got %v allocations", n)
	}
}
