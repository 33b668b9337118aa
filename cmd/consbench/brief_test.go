package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// fitsOnScreen runs consbench run with the flags, and checks the size and the labels of its report.
func fitsOnScreen(t *testing.T, flags string, height int, labels ...string) {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	text := succeeds(t, words("run --quiet "+flags)...)
	counted, inWarning := 0, false
	for line := range strings.Lines(text) {
		if len(line) > 80+len("\n") {
			t.Errorf("run %s: this line is too long: %s", flags, line)
		}
		inWarning = strings.HasPrefix(line, "WARNING") || inWarning && strings.HasPrefix(line, " ")
		// The warnings of a live run depend on the machine, and decide whether blank lines are removed.
		varies := strings.Contains(flags, "--network") && (inWarning || line == "\n")
		if !varies {
			counted++
		}
	}
	if counted > height {
		t.Errorf("run %s: %d lines, want at most %d:\n%s", flags, counted, height, text)
	}
	for _, label := range append(labels, "CORRECT ", "RERUN ") {
		if !strings.Contains(text, "\n"+label) {
			t.Errorf("run %s: no line starts with %q:\n%s", flags, label, text)
		}
	}
}

func TestVerboseRunReport(t *testing.T) {
	file := filepath.Join(t.TempDir(), "result.json")
	run := append(words("run --rate 100/s --fault 'crash leader at 2s for 1s' -o"), file)
	for _, args := range [][]string{run, {"report", file}, {"history", "show", file}} {
		brief, full := succeeds(t, args...), succeeds(t, append(args, "--verbose")...)
		for _, label := range []string{"COMMANDS", "TIMERS", "OVER TIME", "PER COMMIT", "MACHINE"} {
			if strings.Contains(brief, label) || !strings.Contains(full, label) {
				t.Errorf("%s must print %s with --verbose, and only then", args[0], label)
			}
		}
		if strings.Contains(brief, "See the warning") || !strings.Contains(brief, "percentiles that need more samples") {
			t.Errorf("%s must warn about too few samples only at the end:\n%s", args[0], brief)
		}
	}
}
