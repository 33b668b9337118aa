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
