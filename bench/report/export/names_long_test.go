//go:build long

package export

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongBaselinesHaveDistinctNames(t *testing.T) {
	nightly.Only(t)
	paths, err := filepath.Glob("../../../results/baseline/*.json")
	if err != nil || len(paths) < 2 {
		t.Fatalf("%d baselines, %v", len(paths), err)
	}
	var docs []Document
	runs := 0
	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		d, err := Read(path, strings.NewReader(string(data)))
		if err != nil {
			t.Fatal(err)
		}
		if d.Result != nil {
			docs, runs = append(docs, d), runs+len(d.Result.Runs)
		}
	}
	for _, format := range Formats() {
		if names := namesIn(t, format, Options{}, docs...); len(names) != runs {
			t.Errorf("%s: %d names for %d runs: %q", format, len(names), runs, names)
		}
	}
}
