package contenttest

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/support/lists"
)

var update = flag.Bool("update", false, "rewrite the golden files")

// Show returns d as terminal text. It fails the test if a line is too long, ends in a space or has control characters.
func Show(t *testing.T, d *doc.Document, o term.Options) string {
	t.Helper()
	var b strings.Builder
	if err := term.Write(&b, d, o); err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(b.String()) {
		line = strings.TrimSuffix(line, "\n")
		if n := utf8.RuneCountInString(line); n > max(o.Width, 60) || strings.HasSuffix(line, " ") || doc.Clean(line) != line {
			t.Errorf("%+v: a line of %d columns: %q", o, n, line)
		}
	}
	return b.String()
}

// Facts returns the facts of all sections of d.
func Facts(d *doc.Document) doc.Facts { return slices.Concat(doc.Only[doc.Facts](d.Blocks())...) }

// Labeled returns the facts of d that have the given label.
func Labeled(d *doc.Document, label string) doc.Facts {
	return slices.DeleteFunc(Facts(d), func(f doc.Fact) bool { return f.Label != label })
}

// Golden compares got with the file of that name in testdata.
func Golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s: got:\n%s\nwant (go test -update rewrites it):\n%s", name, got, want)
	}
}

// FactLines returns facts as text, one on each line.
func FactLines(facts doc.Facts) string {
	out := lists.Map(facts, func(f doc.Fact) string { return f.Label + ": " + strings.Join(f.Items, "; ") })
	return strings.Join(out, "\n")
}
