//go:build long

package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/cmd"
)

// TestLongTranscript checks that a transcript does not change the measurements, is the same for the same
// seed, includes faults and phases, and shows no message that arrives without being sent.
func TestLongTranscript(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	dir := t.TempDir()
	args := func(p string, more ...string) []string {
		return append([]string{"run", "-p", p, "--clients", "4", "--warmup", "100ms", "-d", "500ms", "--quiet", "--storage", "disk", "--sync-latency", "1ms",
			"--fault", "crash leader at 100ms for 200ms", "--fault", "disk stall any at 350ms for 50ms"}, more...)
	}
	for _, p := range builtin.Names(protocols()) {
		var texts, results [3]string
		for i := range results {
			file := filepath.Join(dir, "run.txt")
			more := []string{"--format", "json", "--transcript", file}
			if i == 2 {
				more = more[:2]
			}
			var out, errs bytes.Buffer
			if status := cmd.Main(protocols(), args(p, more...), &out, &errs); status != 0 {
				t.Fatalf("%s: status %d\n%s", p, status, &errs)
			}
			text, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			texts[i], results[i] = string(text), out.String()
			_, results[i], _ = strings.Cut(results[i], `"commands"`)
			results[i], _, _ = strings.Cut(results[i], `"per_commit"`) // it includes allocations and CPU time, which vary
		}
		if texts[0] != texts[1] {
			t.Errorf("%s: the same seed gives different transcripts", p)
		}
		if results[0] != results[2] {
			t.Errorf("%s: the run with a transcript differs from the one without", p)
		}
		sent := map[string]int{}
		for _, line := range strings.Split(texts[0], "\n") {
			if len(line) < 21 {
				continue
			}
			node, what := strings.TrimSpace(line[16:20]), line[21:]
			if to, frame, ok := strings.Cut(strings.TrimPrefix(what, "-> "), "  "); ok && strings.HasPrefix(what, "-> ") {
				for _, peer := range strings.Split(to, ", ") {
					sent[node+" to "+peer+": "+frame]++
				}
			}
			if from, frame, ok := strings.Cut(strings.TrimPrefix(what, "<- "), "  "); ok && strings.HasPrefix(what, "<- ") {
				if sent[from+" to "+node+": "+frame]--; sent[from+" to "+node+": "+frame] < 0 {
					t.Fatalf("%s: a message arrives that was not sent: %s", p, line)
				}
			}
		}
		if len(sent) < 100 {
			t.Errorf("%s: %d different messages", p, len(sent))
		}
		for _, want := range []string{"--   " + p + ", 3 nodes, seed 42\n", "the warm-up begins", "the measured period begins", "FAULT: crash n", "CRASHES\n",
			"FAULT ends: crash n", "FAULT: disk stall n", "on stable storage\n", "the measured period ends"} {
			if !strings.Contains(texts[0], want) {
				t.Errorf("%s: no %q in the transcript", p, want)
			}
		}
	}
}
