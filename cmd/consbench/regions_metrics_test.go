package main

import (
	"os"
	"testing"
)

// TestLimitsOnRegions runs a leader in paris, whose commits take 20ms. Clients in oslo add 30ms.
func TestLimitsOnRegions(t *testing.T) {
	t.Chdir(t.TempDir())
	writeScenario(t, `
network: {topology: regions.csv}
workload: {clients: 6, duration: 2s}
expect: [p50@paris <= 30ms, p50@oslo<=45ms, p99@rome<=1s, epaxos: unavailable@oslo<=1s]
`)
	if err := os.WriteFile("regions.csv", []byte("paris oslo 30ms\nparis rome 20ms\noslo rome 45ms\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	prints(t, 99, "run s.yaml --verbose -p raft,epaxos",
		`met +raft +response.p50@paris<=30ms +20.0ms`, `MISSED +raft +response.p50@oslo<=45ms +50.0ms`,
		`MISSED +raft +response.p99@rome<=1s +no value`, `met +epaxos +unavailable@oslo<=1s`)

	// The search must lengthen its runs until the region has enough samples for its p90.
	const search = "sweep --topology regions.csv -d 1s --over clients=3..6 --find-max "
	prints(t, 0, search+"p90@paris<=30ms", `p90@paris`, `20.0ms`, `lengthened`)
	prints(t, 1, search+"p50@oslo<=45ms", `p50@oslo 50ms`)
}
