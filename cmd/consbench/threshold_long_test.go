//go:build long

package main

import (
	"testing"
)

// TestLongThresholdsAsPeopleTypeThem uses a fixed delay, so that every response takes exactly 2 ms.
func TestLongThresholdsAsPeopleTypeThem(t *testing.T) {
	const run = "run -d 200ms --jitter 0 --threshold "
	for _, met := range []string{"p(99)<2.1ms", "p75<=2ms", "commit.p99.5<2.1ms", "unknown<1", "throughput>31k/s"} {
		runLine(t, 0, run+met, "1 of 1 threshold met")
	}
	for _, missed := range []string{"p99<2ms", "p75<=1.9ms", "unknown<0", "throughput>32k/s"} {
		runLine(t, 99, run+missed, "MISSED")
	}
	runLine(t, 99, run+"p99.95<=1s", "too few samples")
}
