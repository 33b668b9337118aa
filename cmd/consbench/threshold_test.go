package main

import (
	"os"
	"testing"
)

// The thresholds of a run work like the expectations of a scenario.
func TestRunThresholds(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("CONSBENCH_THRESHOLD", "p99<=+5%") // this is for the gate, and must not affect a run
	if err := os.WriteFile("mine.yaml", []byte("expect:\n  - p50<=5ms\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	const run = "run --quiet --rate 100/s -d 1s "
	prints(t, 0, run)
	prints(t, 0, run+"--threshold p50<=5ms --threshold throughput>=50/s", "all 2 expectations were met", "--threshold .response.p50<=5ms")
	prints(t, 99, run+"--repeat 2 --threshold p50<=1ms -o missed.json", "^The benchmark missed 2 of 2 expectations")
	prints(t, 0, "export --to junit missed.json", "<failure")
	prints(t, 99, run+"--threshold p99<=1s", "too few samples")
	prints(t, 99, run+"mine.yaml --threshold p50<=1ms", "1 of 2 expectations was missed")
	for _, invalid := range []string{"p99<=+5%", "p98x<=5ms", "response.p50@mars<=5ms"} {
		prints(t, 2, run+"--threshold "+invalid)
	}
}
