package hardware

import (
	"testing"
	"time"
)

func TestCoarseClockIsMeasuredQuickly(t *testing.T) {
	const tick = time.Second / 64
	var elapsed time.Duration
	step := clockStep(func() time.Duration {
		elapsed += time.Millisecond
		return elapsed.Truncate(tick)
	})
	if time.Duration(*step) != tick || elapsed > 100*time.Millisecond {
		t.Errorf("found a step of %v after %v", time.Duration(*step), elapsed)
	}
}
