package smrtest

import (
	"io/fs"
	"strings"
	"testing"
)

// A failure quotes the hint of its command and the opening comment of its script, so both must exist.
func TestEveryFailureHasAnExplanation(t *testing.T) {
	for name := range commands {
		if strings.Count("\n\n"+hints, "\n\n\""+name+"\" ") != 1 {
			t.Errorf("hints.txt needs one paragraph for %q", name)
		}
	}
	paths, err := fs.Glob(embedded, "testdata/*/*.txt")
	if len(paths) == 0 {
		t.Fatalf("there are no scripts: %v", err)
	}
	for _, path := range paths {
		if text, _ := embedded.ReadFile(path); !strings.HasPrefix(string(text), "# ") {
			t.Errorf("%s must start with a comment that states its purpose", path)
		}
	}
}
