package tcpmodel

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// Reno would add a segment about every second round trip. Linux first notices that after 1/32 s.
func TestGrowthPausesWhileTheRateIsKept(t *testing.T) {
	const rtt, size = 2 * millisecond, 10
	w := window{size: size, threshold: size, peak: size, epoch: smr.Never, filled: true}
	now := smr.Time(0)
	for ; w.size == size; now += rtt {
		w.grow(now, size, rtt)
	}
	if grewAt := now - rtt; grewAt != 32*millisecond {
		t.Errorf("the window first grew at %v, want 32ms", grewAt)
	}
}

func TestLongTimersAreCoarse(t *testing.T) {
	for d, want := range map[smr.Time]smr.Time{6: 12, 200: 204, 260: 288, 1000: 1024, 2100: 2304} {
		if got := afterTicks(millisecond, d*millisecond); got != want*millisecond {
			t.Errorf("a timer for %d ms fires at %v, want %d ms", d, got, want)
		}
	}
}
