package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestPartsOfResponseTimeInReports(t *testing.T) {
	const run = "run --delay 5ms --jitter 0s --clients 1 -d 200ms --warmup 0s"
	saved := filepath.Join(t.TempDir(), "run.json")
	checkOutput(t, append(words(run), "-o", saved), "!TIME SPENT")
	checkOutput(t, words(run+" --verbose"), `TIME SPENT .* raft 0 0 10.0ms 0 0 10.0ms`)
	page := succeeds(t, "report", saved, "--html", "-")
	for _, want := range []string{"Where the time goes", "replica wait 0, consensus 10.0ms"} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q", want)
		}
	}
}

func TestCompareNamesPartOfDifference(t *testing.T) {
	const flags = " --jitter 0s -d 200ms --warmup 20ms"
	checkOutput(t, words("compare raft raft:window=65KiB --size 60KiB --clients 8"+flags),
		"longer, and the largest part of that is waiting at the replica")
	checkOutput(t, words("compare raft:sync-latency=3ms raft --clients 1"+flags),
		`3.00ms shorter, and the largest part of that is consensus \(-3.00ms\)`)
	checkOutput(t, words("compare raft multipaxos --clients 1 --verbose"+flags), "TIME SPENT", "!largest part")
}
