package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/support/child"
)

// scratch is a temporary directory that stands in for GitHub: it holds a repository with a pull request,
// and the workspace of a runner.
type scratch struct {
	origin    string // the repository; main holds a copy of the working tree
	workspace string // the checkout of the running job
	temp      string // $RUNNER_TEMP
	cached    string // if set, a consbench binary that each job finds in its cache
}

// newScratch copies the working tree at root, without the files that git ignores, into a new
// repository in dir.
func newScratch(ctx context.Context, root, dir string) (*scratch, error) {
	s := &scratch{origin: filepath.Join(dir, "origin"), workspace: filepath.Join(dir, "workspace"), temp: filepath.Join(dir, "temp")}
	names, err := child.Output(command(ctx, root, "git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"))
	if err != nil {
		return nil, fmt.Errorf("listing the files of %s with git: %w", root, err)
	}
	if err := git(ctx, dir, "init -b main origin"); err != nil {
		return nil, err
	}
	// The list includes deleted files, which --remove skips.
	add := gitCommand(ctx, root, "--git-dir", filepath.Join(s.origin, ".git"), "update-index", "--add", "--remove", "-z", "--stdin")
	add.Stdin = bytes.NewReader(names)
	if _, err := child.Output(add); err != nil {
		return nil, err
	}
	return s, git(ctx, s.origin, "commit -m main", "reset --hard")
}

// keepFewBaselines removes all but three baselines from main. The gate stage of .ci/run checks the whole suite, so a
// short trial need not repeat it for each change.
func (s *scratch) keepFewBaselines(ctx context.Context) error {
	remove := "rm -r results/baseline"
	for _, kept := range []string{"steady", "crash", "large+failover"} {
		remove += " :!results/baseline/" + kept + ".json"
	}
	return git(ctx, s.origin, remove, "commit -m baselines")
}

// propose commits a change on a branch from main, and merges it on the branch "merge", as GitHub does
// for a pull request.
func (s *scratch) propose(ctx context.Context, c *change) error {
	if err := git(ctx, s.origin, "checkout -B change main"); err != nil {
		return err
	}
	files, err := c.edit(s.origin)
	if err != nil {
		return err
	}
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(s.origin, name), []byte(text), 0o644); err != nil {
			return err
		}
	}
	if c.accept != "" {
		if _, err := child.Output(command(ctx, s.origin, "sh", "-ec", c.accept)); err != nil {
			return err
		}
	}
	return git(ctx, s.origin, "commit --all --allow-empty -m change", "checkout -B merge main", "merge --no-ff -m merge change")
}

// run runs a job on the proposed change, in a new checkout, and returns the result of each gate that ran.
// It returns an error if any other step fails, because a change that does not compile says nothing about
// the gate.
func (s *scratch) run(ctx context.Context, j *job, budget time.Duration) ([]gateResult, error) {
	for _, dir := range []string{s.workspace, s.temp} {
		if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755)); err != nil {
			return nil, err
		}
	}
	if err := git(ctx, s.workspace, "clone --no-local --branch merge ../origin ."); err != nil {
		return nil, err
	}
	if s.cached != "" {
		if err := os.Symlink(s.cached, filepath.Join(s.temp, "consbench")); err != nil {
			return nil, err
		}
	}
	if err := s.step(ctx, j, "install"); err != nil {
		return nil, err
	}
	var results []gateResult
	for _, gate := range j.gates {
		r, err := s.gate(ctx, j, gate, budget)
		if err != nil {
			return nil, err
		}
		if len(results) > 0 {
			r.job += " (" + gate + ")"
		}
		if results = append(results, r); r.status != 0 {
			break
		}
	}
	return results, s.step(ctx, j, "export")
}

// shell prepares a shell command of a job, with the variables that it has on GitHub for a pull request.
func (s *scratch) shell(ctx context.Context, j *job, text string) *exec.Cmd {
	cmd := command(ctx, s.workspace, "sh", "-ec", text)
	cmd.Env = slices.Concat(cmd.Env, j.variables, []string{
		"CI=true", "GITHUB_ACTIONS=true", "GITHUB_STEP_SUMMARY=" + filepath.Join(s.temp, "summary.md"),
		"RUNNER_TEMP=" + s.temp, "GATE_BASE=HEAD^1",
	})
	return cmd
}

// step runs a step of the script that is not a gate.
func (s *scratch) step(ctx context.Context, j *job, name string) error {
	if out, err := s.shell(ctx, j, "sh "+script+" "+name).CombinedOutput(); err != nil {
		return fmt.Errorf("job %s: step %s: %w\n%s", j.name, name, err, out)
	}
	return nil
}

// gate runs one of the gates of a job.
func (s *scratch) gate(ctx context.Context, j *job, name string, budget time.Duration) (gateResult, error) {
	protocols := "all"
	if name == "disk" { // One protocol covers the log, in a third of the time of five.
		budget, protocols = budget/3, "raft"
	}
	var stdout, stderr bytes.Buffer
	cmd := s.shell(ctx, j, j.command(name))
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.Env = append(cmd.Env, budgetVariable+"="+budget.String(), "GATE_PROTOCOLS="+protocols)
	err := runBeside(ctx, cmd, j.busy)
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		err = ctx.Err()
	}
	r := gateResult{job: j.name, status: cmd.ProcessState.ExitCode(), report: stdout.String(), messages: stderr.String()}
	r.read(filepath.Join(s.workspace, resultFile(name)))
	return r, err
}

// runBeside runs cmd while a number of other processes keep the CPUs busy.
func runBeside(ctx context.Context, cmd *exec.Cmd, busy int) error {
	for range busy {
		spin := exec.CommandContext(ctx, "sh", "-c", `while kill -0 "$PPID"; do :; done`) // ends if the trial is killed
		if err := spin.Start(); err != nil {
			return err
		}
		defer func() { _, _ = spin.Process.Kill(), spin.Wait() }()
	}
	return cmd.Run()
}

// read adds what the gate's result file says. Without a valid file, the verdict stays empty.
func (r *gateResult) read(path string) {
	var file struct {
		Verdict    string
		Unmeasured []string `json:"unmeasured_protocols"`
		Rows       []struct{ Run, Outcome string }
	}
	if data, err := os.ReadFile(path); err != nil || json.Unmarshal(data, &file) != nil {
		return
	}
	r.verdict, r.unmeasured = file.Verdict, file.Unmeasured
	for _, row := range file.Rows {
		if row.Outcome == "fail" {
			r.failed = append(r.failed, row.Run)
		}
	}
}

// git runs git commands in dir. Spaces separate the arguments.
func git(ctx context.Context, dir string, commands ...string) error {
	for _, args := range commands {
		if _, err := child.Output(gitCommand(ctx, dir, strings.Fields(args)...)); err != nil {
			return err
		}
	}
	return nil
}

// gitCommand prepares a git command that ignores the user's configuration.
func gitCommand(ctx context.Context, dir string, args ...string) *exec.Cmd {
	options := strings.Fields("-c user.name=gatetrial -c user.email=gatetrial@example.com -c maintenance.auto=false")
	cmd := command(ctx, dir, "git", append(options, args...)...)
	cmd.Env = append(cmd.Env, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_NOSYSTEM=1")
	return cmd
}

// command prepares a process in dir. It does not inherit variables that would change the gate's settings
// or direct git to another repository, as those of a git hook do. A gate runs no cases of check, because the
// trials are about performance.
func command(ctx context.Context, dir, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(cmd.Environ(), func(v string) bool {
		return strings.HasPrefix(v, "CONSBENCH_") || strings.HasPrefix(v, "GIT_")
	})
	cmd.Env = append(cmd.Env, "CONSBENCH_CASES=0")
	// A shell does not pass a signal on to the gate, so the whole group gets it. SIGINT lets the gate remove its files.
	cmd.SysProcAttr = child.OwnGroup()
	cmd.Cancel = func() error { return child.SignalGroup(cmd.Process, syscall.SIGINT) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}
