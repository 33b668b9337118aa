package gate

import (
	"path/filepath"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// Under Wine, the working directory and the temporary one are on different drives, so the stored path is absolute.
func TestBaselineFindsItsScenario(t *testing.T) {
	dir := t.TempDir()
	want, err := filepath.Abs("mine.yaml")
	if err != nil {
		t.Fatal(err)
	}
	saved, err := (&Scenario{Name: "mine.yaml"}).partsFrom(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, follows := range [][]string{saved, {filepath.ToSlash(want)}} {
		baseline := Source{Name: filepath.Join(dir, "mine.json"), File: &result.File{Follows: follows}}
		if got := baseline.followedScenario(); got != want {
			t.Errorf("a baseline that follows %q reads %s, want %s", follows, got, want)
		}
	}
}
