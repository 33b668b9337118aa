//go:build long

package main

import (
	"math"
	"testing"

	"github.com/consbench/consbench/bench/result/values"
)

// TestLongSampledPeriods has more commands than a load generator keeps, and then a light load.
func TestLongSampledPeriods(t *testing.T) {
	r, _ := runWithReport(t, "--phase 'steady 500k/s for 2s; steady 1k/s for 4s' --size 16B --warmup 10ms", "random sample")
	checkPeriodsAddUp(t, r)
	if offered, _ := values.OfRun(r, "offered@phase1"); math.Abs(offered/1e6-1) > .01 {
		t.Errorf("the first phase has %v commands, want about a million", offered)
	}
	if longest, _ := values.Of(r, "response.max@phase1"); !longest.AtLeast {
		t.Error("the maximum of a sample is not a lower bound")
	}
	if _, known := values.Of(r, "response.p99@phase2"); !known {
		t.Error("the light load has too few samples for a p99")
	}
}
