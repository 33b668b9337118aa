//go:build long && unix

package repotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// fakeProgram stands for each program that .ci/run starts. It prints its command line, which selects what it does.
const fakeProgram = `#!/bin/sh
command="${0##*/} $*"
case $command in
"go env"*) exit ;;
python3*) exit 1 ;;
"make build") mkdir -p bin && cp "$0" bin/consbench ;;
consbench*) echo CORRECT ;;
esac
case $GOFLAGS in
*-count=1*) echo "ran $command without the cache" ;;
*) echo "ran $command with the cache" ;;
esac
[ "$command" != "$EDITING" ] || echo edited >>source
[ "$command" != "$LEAKING" ] || touch "$TMPDIR/consbench-file"
[ "$command" != "$FAILING" ]
`

// fakeCheckout returns a repository with .ci/run, and a directory of fake programs.
func fakeCheckout(t *testing.T) (checkout, programs string) {
	checkout = t.TempDir()
	programs = t.TempDir()
	files := map[string]string{
		filepath.Join(checkout, ".ci", "run"): ReadPage(t, filepath.Join(root, ".ci", "run")),
		filepath.Join(checkout, ".gitignore"): "/bin/\n",
		filepath.Join(checkout, "source"):     "",
	}
	for _, name := range []string{"make", "go", "apt-get", "sudo", "python3"} {
		files[filepath.Join(programs, name)] = fakeProgram
	}
	for path, text := range files {
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return checkout, programs
}

// TestIntegrationResume runs .ci/run several times in one checkout. Each step depends on those before it.
func TestIntegrationResume(t *testing.T) {
	const (
		commit    = "git add . && git -c user.name=a -c user.email=a@example.com commit -qm message && "
		allPassed = "21 passed, 0 failed"
		oneFailed = "20 passed, 1 failed"
		skipped   = "has already passed"
	)
	checkout, programs := fakeCheckout(t)
	path := programs + string(os.PathListSeparator) + os.Getenv("PATH")
	environment := []string{"PATH=" + path, "TMPDIR=" + t.TempDir(), "HOME=" + t.TempDir()}
	for _, step := range []struct {
		script string
		want   []string // in this order
		absent string
	}{
		{
			"git init -q && " + commit + "FAILING='make race' .ci/run",
			[]string{"go clean -testcache", "make lint", "make test", "race failed", "== timed", "== leftovers", oneFailed}, skipped,
		},
		{".ci/run --resume", []string{"long " + skipped, "make race without the cache", allPassed}, "make long"},
		{"CI=true .ci/run --resume", []string{"go clean -testcache", "make long", allPassed}, skipped},
		{"FAILING='make manual' .ci/run manual test", []string{"make test without the cache", "1 passed, 1 failed"}, "make long"},
		{
			"echo fix >>source && .ci/run --resume",
			[]string{"make manual", "make test with the cache", "make integration without the cache", allPassed}, skipped,
		},
		{"echo new >untracked && .ci/run --resume", []string{allPassed}, skipped},
		{"echo more >>untracked && .ci/run --resume", []string{allPassed}, skipped},
		{"EDITING='make lint' .ci/run", []string{"The code changed during this run"}, skipped},
		// This restores the code with which the previous run started, but on which its later stages did not run.
		{"echo fix >source && .ci/run --resume", []string{"tidy " + skipped, "make lint", "make long"}, "test " + skipped},
		{"LEAKING='make long' .ci/run", []string{"make long", "go clean -testcache", "leftovers failed", oneFailed}, skipped},
		{"LEAKING='make long' .ci/run --resume", []string{"make long", "leftovers failed", oneFailed}, "make test"},
		{"FAILING='make build' .ci/run", []string{"build failed", "failed: build gate smoke"}, skipped},
	} {
		shell := exec.Command("sh", "-c", step.script)
		shell.Dir = checkout
		shell.Env = environment
		output, err := shell.CombinedOutput()
		text := string(output)
		if passed := strings.HasSuffix(text, " 0 failed\n"); passed != (err == nil) {
			t.Fatalf("%s: the error %v contradicts the output:\n%s", step.script, err, text)
		}
		if strings.Contains(text, step.absent) {
			t.Fatalf("%s: want no %q in:\n%s", step.script, step.absent, text)
		}
		rest := text
		for _, want := range step.want {
			var found bool
			if _, rest, found = strings.Cut(rest, want); !found {
				t.Fatalf("%s: want %q in this order, but %q is missing:\n%s", step.script, step.want, want, text)
			}
		}
	}
}

func TestIntegrationMakeRunToleratesOnlyABusyMachine(t *testing.T) {
	const slow = "consbench: raft: UNDECIDED: some correctness checks could not be completed\n"
	for _, c := range []struct {
		status, messages string
		want             int
	}{
		{"1", slow, 0},
		{"1", slow + "consbench: multipaxos: the run failed\n", 1},
		{"2", "panic: index out of range\n", 2},
		{"3", slow, 3},
	} {
		messages := filepath.Join(t.TempDir(), "messages")
		if err := os.WriteFile(messages, []byte(c.messages), 0o600); err != nil {
			t.Fatal(err)
		}
		script := exec.Command(filepath.Join(root, ".ci", "busy"), c.status, messages)
		out, _ := script.CombinedOutput()
		if got := script.ProcessState.ExitCode(); got != c.want || !strings.Contains(string(out), c.messages) {
			t.Errorf("status %s with %q became %d, with the output %q", c.status, c.messages, got, out)
		}
	}
}
