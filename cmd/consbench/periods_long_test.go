//go:build long

package main

import (
	"encoding/json"
	"math"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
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

// TestLongCompareRanksTheLastPeriod compares a longer outage and a worse steady state with the same base.
func TestLongCompareRanksTheLastPeriod(t *testing.T) {
	path := filepath.Join(t.TempDir(), "comparison.json")
	runLine(t, 0, "compare raft raft:election-timeout=600ms-700ms raft:sync-latency=2ms --rate 200/s -d 2s --warmup 100ms "+
		"--fault 'crash leader at 500ms' --pairs 8 -o '"+path+"'", "response.p50@after")
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var c result.Comparison
	if err := json.Unmarshal(data, &c); err != nil {
		t.Fatal(err)
	}
	for side, wantWorse := range []bool{false, true} {
		lines := c.Against[side].Lines
		i := slices.IndexFunc(lines, func(l result.Line) bool { return l.Metric == "response.p50@after" })
		if i < 0 || (lines[i].Verdict == "worse") != wantWorse {
			t.Errorf("side %d: line %d of %+v", side+1, i, lines)
		}
	}
}
