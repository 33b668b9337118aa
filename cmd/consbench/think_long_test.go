//go:build long

package main

import (
	"testing"
)

// TestLongThinkTimeClosedForm checks that 40 places with a response of 2 ms and a mean pause of 38 ms send 1,000/s.
func TestLongThinkTimeClosedForm(t *testing.T) {
	for _, flags := range []string{
		"--clients 40 --think-time 38ms",
		"--clients 40 --think-time 8ms-68ms --check linearizable",
		"--clients 10 --inflight 4 --think-time 8ms-68ms",
		"--clients 10 --inflight 4 --think-time 8ms-68ms --mix ycsb-f",
		"--clients 40 --think-time 8ms-68ms --groups 40",
		"--clients 40 --think-time 8ms-68ms --groups 4 --mix ycsb-a",
		"--clients 10000 --think-time 5s-15s", // The run is shorter than a pause.
	} {
		t.Run(flags, func(t *testing.T) {
			run, _ := runWithReport(t, "--delay 1ms -d 3s --warmup 100ms "+flags, "pausing")
			expectFigure(t, run, "throughput", 1000, 0.04)
			expectFigure(t, run, "response.max", 2e6, 0.01)
			if run.Unavailable > 2e6 {
				t.Errorf("a pause counts as unavailability of %d ns", run.Unavailable)
			}
		})
	}
}
