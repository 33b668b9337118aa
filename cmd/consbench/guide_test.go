package main

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// TestGuides runs the commands in each protocol's guide, and checks that the quoted lines appear in
// their transcripts in the same order.
func TestGuides(t *testing.T) {
	if testing.Short() {
		t.Skip("long under the race detector, which has nothing to find in a simulation")
	}
	for _, p := range protocols() {
		var out, errs bytes.Buffer
		if status := cmd.Main(protocols(), []string{"help", p.Name}, &out, &errs); status != 0 || p.Guide == "" {
			t.Fatalf("help %s: status %d, %d bytes of guide\n%s", p.Name, status, len(p.Guide), &errs)
		}
		if first, _, _ := strings.Cut(p.Guide, "\n"); !strings.Contains(strings.Join(strings.Fields(out.String()), " "), first) {
			t.Errorf("help %s does not say %q", p.Name, first)
		}
		command, transcript, quotes := "", "", 0
		for _, line := range strings.Split(strings.ReplaceAll(p.Guide, "\\\n", " "), "\n") {
			switch quoted, isQuote := strings.CutPrefix(line, "    "); {
			case strings.HasPrefix(line, "  consbench run "):
				command = strings.TrimSpace(line)
				transcript = transcriptOf(t, command)
			case isQuote:
				quotes++
				_, rest, found := strings.Cut(transcript, "ms  "+quoted+"\n")
				if !found {
					t.Fatalf("help %s: after the previous quote, the transcript of\n%s\nhas no %q", p.Name, command, quoted)
				}
				transcript = rest
			}
		}
		if quotes < 5 {
			t.Errorf("help %s quotes %d lines", p.Name, quotes)
		}
	}
}

// transcriptOf runs a command and returns its output.
func transcriptOf(t *testing.T, command string) string {
	t.Helper()
	var out, errs bytes.Buffer
	if status := cmd.Main(protocols(), append(words(command)[1:], "--quiet"), &out, &errs); status != 0 {
		t.Fatalf("%s: status %d\n%s", command, status, &errs)
	}
	return out.String()
}

// TestTranscriptMistakes checks the errors for invalid uses of --transcript.
func TestTranscriptMistakes(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"--transcript run.txt --network inproc", 2, "--transcript: a live run saves only a trace"},
		{"--transcript=", 2, "--transcript: needs a file name"},
		{"--transcript - -o -", 2, "cannot both go to standard output"},
		{"--transcript - --format json", 2, "cannot both go to standard output"},
		{"--transcript x -o x", 2, "--transcript: is the same file as --output"},
		{"--transcript " + dir, 1, "--transcript: " + dir + " is a directory"},
		{"--transcript " + dir + "/no/run.txt", 1, "--transcript: cannot write to directory " + filepath.Join(dir, "no")},
	} {
		var out, errs bytes.Buffer
		status := cmd.Main(protocols(), append([]string{"run", "-d", "10ms", "--quiet"}, strings.Fields(c.args)...), &out, &errs)
		if status != c.status || !strings.Contains(errs.String(), c.want) {
			t.Errorf("%s: status %d\n%s", c.args, status, &errs)
		}
	}
}
