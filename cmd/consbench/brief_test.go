package main

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// sectionStart matches the first lines of the usual tables and of the last section of a run's report.
var sectionStart = regexp.MustCompile(`^(LATENCY|FAULTS|SIDE BY SIDE|MORE) `)

// checkBriefReport runs consbench run with the flags. It checks that the report starts with the answer, that it
// fits 80 columns, that its sections are separated, and that it has the labels.
func checkBriefReport(t *testing.T, flags string, labels ...string) {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	text := succeeds(t, words("run --quiet "+flags)...)
	answer, _, hasSeveralRuns := strings.Cut(text, "\nSIDE BY SIDE ") // Their answer is that table.
	if !hasSeveralRuns {
		answer, _, _ = strings.Cut(text, "\n\n")
	}
	if strings.Count(answer, "\n") >= 10 || !hasSeveralRuns && !strings.HasSuffix(answer, ".") {
		t.Errorf("run %s: the first eleven lines lack the answer:\n%s", flags, text)
	}
	previous := ""
	for line := range strings.Lines(text) {
		if len(line) > 80+len("\n") {
			t.Errorf("run %s: this line is too long: %s", flags, line)
		}
		if sectionStart.MatchString(line) && previous != "\n" {
			t.Errorf("run %s: no blank line precedes %q:\n%s", flags, line, text)
		}
		previous = line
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
		if strings.Contains(brief, "See the warning") || strings.Contains(full, "percentiles that need more samples") {
			t.Errorf("%s must not warn about percentiles that nobody asked for:\n%s", args[0], brief)
		}
	}
}

// TestOnlyAnOutagePrecedesTheLatency checks the place and the length of the line UNAVAILABLE.
func TestOnlyAnOutagePrecedesTheLatency(t *testing.T) {
	t.Setenv("COLUMNS", "80")
	for flags, order := range map[string]string{
		"":                                `(?s)\nLATENCY .*\nCOMMIT .*#.*\n\nUNAVAILABLE \S+ \(no outage; the limit is 50.0ms\)\n+CORRECT`,
		"--fault 'crash leader at 200ms'": `(?s)\nUNAVAILABLE .*\nLATENCY `,
	} {
		text := succeeds(t, words("run --quiet --rate 200/s -d 1s "+flags)...)
		if !regexp.MustCompile(order).MatchString(text) || strings.Count(text, "\nUNAVAILABLE ") != 1 {
			t.Errorf("run %s does not match %s:\n%s", flags, order, text)
		}
	}
}
