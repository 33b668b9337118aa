//go:build long

package main

import (
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongAdviceDoesNotBlameDiskForFewSyncs(t *testing.T) {
	nightly.Only(t)
	checkOutput(t, withDisk("advise -p raft -n 3 --delay 250us --rate 10/s", writeFewSyncs(t)),
		"measurement of the disk is unreliable", "measured syncs is only 3,", "!disk is the problem")
}

// TestLongNamedDurationMeetsStalls repeats a run for as long as its warning asks. Its p99 rises from 16 ms.
func TestLongNamedDurationMeetsStalls(t *testing.T) {
	checkOutput(t, withDisk("run --rate 1k/s -d 7m17s --threshold p99>=500ms", "p0=1ms p99=3ms p99.9=20ms p100=2s"),
		"1 of 1 threshold met", "!too short")
}
