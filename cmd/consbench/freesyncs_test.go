package main

import (
	"strings"
	"testing"
)

func TestADiskWithoutLatencySaysSo(t *testing.T) {
	const note = "Simulated disk writes and syncs take no time here, so their cost is missing. Set --sync-latency"
	for command, want := range map[string]bool{
		"run --storage disk --fsync always":              true,
		"run --storage disk --verbose":                   true,
		"run --storage disk -p raft,multipaxos":          true,
		"sweep --storage disk --over fsync=batch,always": true,
		"run":                            false,
		"run --storage disk --fsync off": false,
		"run --storage disk --fsync always --sync-latency 100us": false,
	} {
		if report := runLine(t, 0, command+" -d 50ms --warmup 0s"); strings.Contains(report, note) != want {
			t.Errorf("%s: want the note: %v\n%s", command, want, report)
		}
	}
}
