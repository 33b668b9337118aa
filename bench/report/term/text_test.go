package term

import (
	"slices"
	"strings"
	"testing"
)

// TestFill: lines are broken between parts, then at blanks.
func TestFill(t *testing.T) {
	if got, want := fill([]string{"aaa", "bb", "c d e f g h"}, 8), []string{"aaa   bb", "c d e", "f g h"}; !slices.Equal(got, want) {
		t.Errorf("fill: %q, want %q", got, want)
	}
}

// TestCommand: a broken command can be pasted into a shell.
func TestCommand(t *testing.T) {
	got := strings.Join(command(strings.Fields("consbench run --aaa 1 --bbb 2"), 19), "\n")
	if want := "consbench run \\\n  --aaa 1 --bbb 2"; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}
