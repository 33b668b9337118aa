package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// words splits a command like a shell that supports only single quotes.
func words(command string) []string {
	var all []string
	for i, part := range strings.Split(command, "'") {
		if i%2 != 0 {
			all = append(all, part)
		} else {
			all = append(all, strings.Fields(part)...)
		}
	}
	return all
}

// excerpt returns the lines of text from the first that starts with from, up to but excluding the next
// that starts with until. If until is empty, the excerpt extends to the end.
func excerpt(text, from, until string) (string, error) {
	_, text, found := strings.Cut("\n"+text, "\n"+from)
	if !found {
		return "", fmt.Errorf("no line begins with %q", from)
	}
	text = from + text
	if until != "" {
		text, _, found = strings.Cut(text, "\n"+until)
		if !found {
			return "", fmt.Errorf("no line after %q begins with %q", from, until)
		}
	}
	return strings.TrimRight(text, "\n") + "\n", nil
}

func TestExcerpt(t *testing.T) {
	for _, c := range []struct{ from, until, want string }{
		{"b", "d", "bb\nc\n"},
		{"c", "", "c\n\nd\n"},
		{"missing", "d", ""},
		{"b", "missing", ""},
		{"b", "a", ""},
	} {
		got, err := excerpt("a\nbb\nc\n\nd\n", c.from, c.until)
		wantError := c.want == ""
		if got != c.want || (err != nil) != wantError {
			t.Errorf("from %q until %q: got %q and error %v, want %q", c.from, c.until, got, err, c.want)
		}
	}
}

var (
	machine     = regexp.MustCompile(`(?ms)^(MACHINE|FLOORS) .*?(^\S|\z)`)
	allocations = regexp.MustCompile(`[<\d.]+ allocations|[\d.]+[mun]?s CPU|allocs/(commit|op).*`)
	blanks      = regexp.MustCompile(`\s+`)
)

// steady removes the machine-dependent parts of text. It also joins the lines, because the lengths of
// those parts move the line breaks.
func steady(text string) string {
	for machine.MatchString(text) {
		text = machine.ReplaceAllString(text, "$2")
	}
	return blanks.ReplaceAllString(allocations.ReplaceAllString(text, ""), " ")
}

// dependsOnMachine reports whether text has a part that steady removes.
func dependsOnMachine(text string) bool {
	return machine.MatchString(text) || allocations.MatchString(text)
}

func TestDependsOnMachine(t *testing.T) {
	for text, want := range map[string]bool{
		"LATENCY 1ms\n":                 false,
		"LATENCY 1ms\nMACHINE 2 CPUs\n": true,
		"SAVED COST allocs/op -16%\n":   true,
	} {
		if got := dependsOnMachine(text); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}

// TestSteady checks that steady removes only machine-dependent figures.
func TestSteady(t *testing.T) {
	const a = "LATENCY 1ms\nPER COMMIT 0.0007 allocations   4 messages\n\nMACHINE x, 2 CPUs,\n        y\nFLOORS 20ns\n   3us\nRERUN run\n"
	b := strings.NewReplacer("0.0007", "<0.0001", "2 CPUs", "4 CPUs", "y", "z", "20ns", "30ns").Replace(a)
	if steady(a) != steady(b) || strings.Contains(steady(a), "CPUs") || !strings.Contains(steady(a), "RERUN run") {
		t.Errorf("%q\n%q", steady(a), steady(b))
	}
	for _, other := range []string{"2ms", "5 messages", "RERUN run -d"} {
		c := strings.NewReplacer("1ms", "2ms", "4 messages", "5 messages", "RERUN run", "RERUN run -d").Replace(a)
		if steady(a) == steady(c) {
			t.Errorf("the change to %s was ignored", other)
		}
	}
	if got := words("run --fault 'crash leader at 2s' -d 1s"); len(got) != 5 || got[2] != "crash leader at 2s" {
		t.Errorf("%q", got)
	}
}
