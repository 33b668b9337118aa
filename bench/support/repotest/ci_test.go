//go:build long && unix

package repotest

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// fakeStages stands for .ci/stages. The stage named in FAILING fails in its first command, and that in LEAKING leaves a file.
const fakeStages = `
first=(build) computing=(long web_pages) waiting=(race) last=(timed)
paths_web_pages='web cmd/page*.go'
act() {
  [ "$1" != "${FAILING:-}" ]
  [ "$1" != "${LEAKING:-}" ] || touch "$TMPDIR/consbench-file"
  echo "finished with $tags"
}
for stage in build long web_pages race timed; do eval "stage_$stage() { act $stage; }"; done
`

// TestIntegrationStagesOfCI runs .ci/run several times in one checkout. Each step depends on those before it.
func TestIntegrationStagesOfCI(t *testing.T) {
	checkout := t.TempDir()
	files := map[string]string{".ci/stages": fakeStages, ".gitignore": "/bin/\n", "web/page.css": "", "cmd/pages.go": ""}
	for _, script := range []string{".ci/run", ".ci/time-tool", ".ci/pack-failures"} {
		files[script] = ReadPage(t, filepath.Join(root, script))
	}
	for name, text := range files {
		path := filepath.Join(checkout, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	const (
		commit   = "git add . && git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m message && "
		ranPages = "[web-pages] finished with long\n"
		leftOut  = "left to the night"
	)
	rowOfTimes := regexp.MustCompile(`(?m)^(timed|web-pages) +\d+ +\d+ +\d+$`)
	environment := []string{"PATH=" + os.Getenv("PATH"), "TMPDIR=" + t.TempDir(), "HOME=" + t.TempDir()}
	for _, step := range []struct {
		script, want, absent string
		status               int
	}{
		{"git init -q && " + commit + commit + ".ci/run", "4 passed, 0 failed", ranPages, 0},
		{"FAILING=long .ci/run", "3 passed, 1 failed", "[long] finished", 1},
		{"LEAKING=race .ci/run", "failed: race", ranPages, 1},
		{".ci/run web-pages", ranPages, "[build]", 0},
		{".ci/run pages", "unknown stage pages", "[build]", 2},
		{".ci/run --nightly", "[web-pages] finished with long,nightly", leftOut, 0},
		{"touch web/new.css && .ci/run", ranPages, leftOut, 0},
		{commit + ".ci/run", ranPages, leftOut, 0},
		{commit + ".ci/run", leftOut, ranPages, 0},
		{"BASE=HEAD~2 .ci/run", ranPages, leftOut, 0},
		{"git update-ref refs/remotes/origin/main HEAD~2 && .ci/run", ranPages, leftOut, 0},
		{"CI=true .ci/run", leftOut, ranPages, 0},
		{"git update-ref refs/remotes/origin/main HEAD && git rm -q cmd/pages.go && .ci/run", ranPages, leftOut, 0},
		{"BASE=missing .ci/run", "BASE must name a revision", "[build]", 2},
	} {
		shell := exec.Command("sh", "-c", step.script)
		shell.Dir = checkout
		shell.Env = environment
		output, _ := shell.CombinedOutput()
		text, status := string(output), shell.ProcessState.ExitCode()
		if status != step.status || !strings.Contains(text, step.want) || strings.Contains(text, step.absent) {
			t.Fatalf("%s: got status %d, want %d with %q and without %q:\n%s", step.script, status, step.status, step.want, step.absent, text)
		}
		if ranStages := status != 2; ranStages && !rowOfTimes.MatchString(text) {
			t.Fatalf("%s: the table has no times:\n%s", step.script, text)
		}
	}
}

func TestIntegrationContainersNeedDockerInCI(t *testing.T) {
	programs := t.TempDir()
	if err := os.WriteFile(filepath.Join(programs, "docker"), []byte("#!/bin/sh\nexit 1\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	for ci, want := range map[string]int{"": 0, "true": 1} {
		script := exec.Command(filepath.Join(root, ".ci", "cluster"))
		script.Env = []string{"PATH=" + programs + ":" + os.Getenv("PATH"), "CI=" + ci}
		out, _ := script.CombinedOutput()
		if got := script.ProcessState.ExitCode(); got != want {
			t.Errorf("CI=%s: got status %d, want %d:\n%s", ci, got, want, out)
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
