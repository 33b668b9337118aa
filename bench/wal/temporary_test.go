package wal

import (
	"os"
	"path/filepath"
	"testing"
)

// A killed process no longer holds its lock, so the next process removes its directory. Directories of
// running processes stay, as do those without the marker file, which the user chose to keep.
func TestAbandonedTemporaryDirectoriesAreRemoved(t *testing.T) {
	if !canLockTemporary {
		t.Skip("this system has no flock")
	}
	parent := t.TempDir()
	living, remove, err := MakeTemporary(parent, "run-")
	if err != nil {
		t.Fatal(err)
	}
	dead, kept, others := filepath.Join(parent, "consbench-dead"), filepath.Join(parent, "consbench-kept"), filepath.Join(parent, "others")
	for _, dir := range []string{dead, kept, others} {
		if err := os.MkdirAll(filepath.Join(dir, "n1"), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, dir := range []string{dead, others} {
		if err := os.WriteFile(filepath.Join(dir, temporaryName), nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, removeNext, err := MakeTemporary(parent, "run-")
	if err != nil {
		t.Fatal(err)
	}
	for dir, want := range map[string]bool{living: true, dead: false, kept: true, others: true} {
		if _, err := os.Stat(dir); (err == nil) != want {
			t.Errorf("%s is there: %v, want %v", filepath.Base(dir), err == nil, want)
		}
	}
	if err := remove(); err != nil {
		t.Error(err)
	}
	if err := removeNext(); err != nil {
		t.Error(err)
	}
	if left, _ := filepath.Glob(filepath.Join(parent, "consbench-run-*")); len(left) > 0 {
		t.Errorf("%v were not removed", left)
	}
}
