//go:build long && unix

package program_test

import (
	"fmt"
	"os"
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
