package main

import (
	"strings"
	"testing"
)

// sweepAcrossRegions returns the arguments of a short sweep in wan5.
func sweepAcrossRegions(args string) []string {
	return strings.Fields("sweep --quiet --topology wan5 --warmup 100ms -d 600ms " + args)
}

// TestSweepSharesWorkload checks that a larger cluster gets the same open loop, and that one seed gives no verdict.
func TestSweepSharesWorkload(t *testing.T) {
	expectOutput(t, 0, sweepAcrossRegions("--over nodes=3,5 --repeat 1"),
		"There are too few runs for a verdict", "open loop 500/s", "LEADER us-east-1", "DERIVED --election-timeout 400ms-800ms vs 1s-2s", "--repeat 1")
	expectOutput(t, 0, sweepAcrossRegions("--over nodes=3 --clients 64"), "closed loop 64 clients", "--clients 64")
}
