//go:build long

package main

import (
	"strings"
	"testing"
)

// TestLongThroughputIsRankedByItsLimit asks about capacity with and without enough load.
func TestLongThroughputIsRankedByItsLimit(t *testing.T) {
	const modelled = "compare raft epaxos -n 5 --cost epyc --pairs 6 --quiet "
	text := expectOutput(t, 0, words(modelled+"-d 500ms --warmup 50ms"), "To compare capacity, use --clients max.", "not ranked")
	if first, _, _ := strings.Cut(text, ". "); !strings.Contains(first, "response time") || strings.Contains(first, "throughput") {
		t.Errorf("the clients limit both sides, but the first sentence is %q", first)
	}
	expectOutput(t, 0, words(modelled+"--clients max --size 4KiB --delay 20us"),
		"epaxos did better in throughput", "interface of 10Gbit/s, and not a service such as etcd", "interface (100%")
	expectOutput(t, 0, words("compare raft:groups=1 raft:groups=8 --apply-latency 500us -d 1s --pairs 6 --quiet"), "/s better 5.")
}

// TestIntegrationLiveCapacity runs the live command of make run for one protocol. It checks no figure, so that it
// also passes on a busy machine.
func TestIntegrationLiveCapacity(t *testing.T) {
	expectOutput(t, 0, words("run --network tcp --clients max -d 100ms --warmup 20ms --quiet"), "Peak throughput was", "CORRECT")
}
