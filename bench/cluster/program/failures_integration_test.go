//go:build long && unix

package program_test

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestIntegrationNoSuccessfulWriteIsUndecided(t *testing.T) {
	for _, c := range []struct{ trait, want string }{
		{"13@.", "with code 13"},
		{"13@[1-9]", "with code 13"},
		{"14@[1-9]", "with code 14"},
		{"13@^0", "while consbench waited"},
	} {
		r := simulate(t, "+status '"+c.trait+"'", "UNDECIDED", "rate=40/s")
		wantText(t, r.Reason(), "no write", c.want, `"no disk"`, "run.exec-")
	}
}

func TestIntegrationStderrIsSavedOnlyAfterFailures(t *testing.T) {
	dir := t.TempDir()
	settings := []string{"storage=disk", "dir=" + dir, "fault=crash node 1 at 0s for 10ms"}
	simulate(t, "+data_dir +status", "CORRECT", settings...)
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("a correct run left %v", left)
	}
	paths := simulate(t, "+data_dir +status rivals", "INCORRECT", settings...).Verdict.Stderr
	var starts []int
	for _, path := range paths {
		text, _ := os.ReadFile(path)
		starts = append(starts, strings.Count(string(text), "started\x1b"))
	}
	if !slices.Equal(starts, []int{2, 1, 1}) {
		t.Errorf("%q show %v starts, want two of n1 and one of each other node", paths, starts)
	}
}

// A failure in real time may never recur, so its data must outlast the run and the next one.
func TestIntegrationDataIsKeptOnlyAfterFailures(t *testing.T) {
	dir := t.TempDir()
	live := func(traits string, settings ...string) (*result.Run, error) {
		return run(node("+data_dir +status "+traits), append(settings, "network=inproc", "rate=100/s", "dir="+dir)...)
	}
	incorrect, err := live("rivals")
	if err != nil || incorrect.Outcome() != result.OutcomeIncorrect {
		t.Fatalf("want an INCORRECT run, got the error %v", err)
	}
	_, died := live("dies", "duration=1m", "fault=crash node 3 at 10ms for 10ms")
	if r, err := live(""); err != nil || r.Err() != nil {
		t.Fatalf("want a CORRECT run, got the error %v", err)
	}
	kept, _ := filepath.Glob(filepath.Join(dir, "*.data"))
	stored, _ := filepath.Glob(filepath.Join(dir, "*", "n?", "started"))
	if len(kept) != 2 || len(stored) != 6 || !slices.Contains(kept, incorrect.DataDir) {
		t.Fatalf("two failures left %q with %q, and the result names %q", kept, stored, incorrect.DataDir)
	}
	wantText(t, died, slices.DeleteFunc(kept, func(path string) bool { return path == incorrect.DataDir })...)
}

func TestIntegrationErrorsOfSomeKeysAreReported(t *testing.T) {
	r := simulate(t, "+status 13@2", "CORRECT", "keys=2", "warmup=0s")
	wantText(t, r.Warnings, fmt.Sprintf(` %d with code 13 (the first for a write of key 2 at n2: "no disk")`, r.Commands.Unknown))

	_, err := run(node("+simulation +status 14@2"), "network=sim", "keys=2", "rate=100/s")
	wantText(t, err, "still failed", "with code 14", "The evidence is in")

	_, err = run(node("+simulation 11@0"), "network=sim", "rate=100/s")
	wantText(t, err, "of key 0, did not succeed", "with code 11")

	if r := simulate(t, "+status rejects", "CORRECT"); r.Warned(result.WarnNodeErrors) {
		t.Errorf("passing rejections caused a warning: %q", r.Warnings)
	}
}

// The clients overwrite their only key at once, so only a marker can show what the follower has lost.
func TestIntegrationFollowerDiscardsWhatItMissed(t *testing.T) {
	r, err := run(node("+status +data_dir skips"), "keys=1", "rate=100/s", "duration=3s", "fault=crash node 3 at 0s for 200ms")
	if err != nil {
		t.Fatal(err)
	}
	if r.Outcome() != result.OutcomeIncorrect {
		t.Errorf("the verdict is %+v, want INCORRECT", r.Verdict)
	}
}
