//go:build long

package main

import (
	"fmt"
	"os"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongPartOfRateFile(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	writeTrace(t, 10, 20, 100, 50, 10)
	const flags = "--rate-file load.csv --rate-from peak -d 2s --arrival constant "
	offers := func(n int) string { return fmt.Sprintf(" --threshold offered>=%d --threshold offered<=%[1]d", n) }
	runLine(t, 0, "run "+flags+"--rate-scale 2 -o saved.json --svg main.svg"+offers(300), "mean 150/s peak 200/s",
		`column "requests per second"`, "step 1s", "busiest 2s from 2026-03-14 09:30:02", "commands offered", "--duration 2s")
	fileSays(t, "saved.json", `"every 1s: 200 100"`)
	fileSays(t, "main.svg", "Load and response time")
	runLine(t, 2, "run --rate-scale 2", "add --rate-file")
	runLine(t, 2, "run load.csv", "use --rate-file load.csv")

	runLine(t, 0, "compare raft:duration=1s raft:duration=2s --rate-file load.csv --rate-from peak --pairs 1", "busiest 1s")

	// The capacity is 250/s, so the busiest second can grow by a factor of 2.5.
	runLine(t, 0, "sweep "+flags+"--apply-latency 4ms --over rate-scale=1..8 --find-max response.max<=20ms", " 2.5")

	const scenario = "workload: {rate-file: load.csv, rate-from: 2026-03-14 09:30:03, rate-scale: 0.5, arrival: constant}"
	if err := os.WriteFile("half.yaml", []byte(scenario), 0o600); err != nil {
		t.Fatal(err)
	}
	runLine(t, 0, "run half.yaml"+offers(30))
	runLine(t, 0, "run half.yaml --rate 10/s -d 1s"+offers(10))

	// A result needs no file, and its scale is not applied twice.
	writeTrace(t, 1, 1)
	runLine(t, 0, "gate --baseline saved.json")
	runLine(t, 0, "run saved.json --rate-scale 3"+offers(450))
	runLine(t, 2, "run saved.json --rate-from 1s", "holds only the 2s")
	runLine(t, 2, "run saved.json -d 1s", "holds only the 2s")
}

func TestLongAnObjectiveMaySeparateThousands(t *testing.T) {
	runLine(t, 0, "sweep -d 1s --over rate=100..200 --find-max p50<=1,500ms,timed_out<=1,000", "1.5s")
}
