package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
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
	prints(t, 0, run+"--threshold p50<=5ms --threshold throughput>=50/s", "2 of 2 thresholds met", "--threshold .response.p50<=5ms")
	prints(t, 99, run+"--repeat 2 --threshold p50<=1ms -o missed.json", "^MISSED +2 of 2 thresholds")
	prints(t, 0, "export --to junit missed.json", "<failure")
	prints(t, 2, run+"--threshold p99<=1s", "--duration 12s")
	prints(t, 99, run+"mine.yaml --threshold p50<=1ms", "1 of 2 thresholds met")
	for _, invalid := range []string{"p99<=+5%", "p98x<=5ms", "response.p50@mars<=5ms"} {
		prints(t, 2, run+"--threshold "+invalid)
	}
}

func TestAnyPercentileInOtherCommands(t *testing.T) {
	t.Chdir(t.TempDir())
	const fixed = " -d 200ms --jitter 0 --quiet"
	mustMatch(t, runLine(t, 0, "sweep --over nodes=3,5 --metrics p75 -o sweep.json"+fixed), `p75`, `5 2\.00ms`)
	runLine(t, 0, "export --to csv sweep.json", "response.p75")
	runLine(t, 0, "metrics p75", "response.p75", "This metric is percentile 75")

	runLine(t, 0, "run --store store"+fixed)
	runLine(t, 0, "run -o run.json --store store"+fixed)
	runLine(t, 0, "gate --baseline run.json --quiet --threshold p75<2.1ms")
	runLine(t, 99, "gate --baseline run.json --quiet --threshold p75<2ms", "response.p75")
	runLine(t, 0, "history trend p75 p95 --store store", "response.p75", "2.00ms")
}

func TestRunIsLengthenedForItsLimits(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GITHUB_ACTIONS", "")
	writeScenario(t, "workload: {rate: 100/s}\nexpect: [p99<=10ms]")
	for _, flags := range []string{"--rate 100/s --threshold p99<=10ms", "s.yaml"} {
		runLine(t, 0, "run --quiet -o first.json "+flags, "DEFAULTS", "--duration 12s")
		file, err := result.Load("first.json")
		if err != nil {
			t.Fatal(err)
		}
		if file.Runs[0].Measured != int64(12*time.Second) {
			t.Errorf("%s: the run took %v", flags, time.Duration(file.Runs[0].Measured))
		}
		runLine(t, 0, strings.Join(file.Rerun[1:], " "))
		runLine(t, 0, "gate --quiet --baseline first.json")
	}
}
