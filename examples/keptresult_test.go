//go:build long && linux

package examples

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/result"
)

// This file checks that a run on a running cluster keeps its result, and cleans up, however it is ended.

// loadRun returns the only run of a result file.
func loadRun(t *testing.T, path string) *result.Run {
	t.Helper()
	file, err := result.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}

func wantNoKeys(t *testing.T, s *ownServer) {
	t.Helper()
	if keys := s.mustRun(redisCLI + " DBSIZE"); keys != "0\n" {
		t.Errorf("the run has left %q keys", keys)
	}
}

// withClosedPipe starts consbench with a standard output and a standard error that nobody reads.
func withClosedPipe(t *testing.T, u *ordinaryUser, args ...string) *background {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	reader.Close()
	defer writer.Close()
	cmd := exec.Command(filepath.Join(u.dir, "consbench"), args...)
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = u.dir, u.env, writer, writer
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: u.credential, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill() })
	return &background{t: t, cmd: cmd}
}

func testClosedPipes(t *testing.T, u *ordinaryUser) {
	const closedPipe = 128 + int(syscall.SIGPIPE)
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	path, live := filepath.Join(s.dir, "result.json"), filepath.Join(s.dir, "live")
	run := withClosedPipe(t, u, "run", "--server=redis", "--endpoints="+s.address, "--rate=100/s", "-d=10m", "-o", path, "--live", live)
	s.await("grep acknowledged $DIR/live")
	_ = run.cmd.Process.Signal(os.Interrupt)
	run.wait(130)
	if r := loadRun(t, path); !r.Verdict.Correct || r.Commands.Acknowledged == 0 {
		t.Errorf("the saved run has the verdict %+v and the commands %+v", r.Verdict, r.Commands)
	}
	wantNoKeys(t, s)

	withClosedPipe(t, u, "run", "-d=100ms", "--transcript=-", "-o", path).wait(closedPipe)
	if r := loadRun(t, path); !r.Verdict.Correct || r.Network != "sim" {
		t.Errorf("the saved run has the verdict %+v and the network %s", r.Verdict, r.Network)
	}

	report := withClosedPipe(t, u, "report", path)
	report.wait(-1)
	if signal := report.cmd.ProcessState.Sys().(syscall.WaitStatus).Signal(); signal != syscall.SIGPIPE {
		t.Errorf("a command that only prints was ended by %v", signal)
	}
}

// redisWithSingleReads has no read-many, so each request reads one key back.
const redisWithSingleReads = `
write:
  redis: HSET consbench:{run_id} {key} {value}
read:
  redis: HGET consbench:{run_id} {key}
cleanup:
  redis: UNLINK consbench:{run_id}
`

// launchLongReadBack starts a run, and returns when reading its writes back would take more than ten seconds.
func launchLongReadBack(t *testing.T, u *ordinaryUser) (run *background, s *ownServer, path string) {
	s = u.newServer(t).start(startRedis, redisCLI+" PING")
	path = filepath.Join(s.dir, "result.json")
	description := filepath.Join(s.dir, "single-reads.yaml")
	if err := os.WriteFile(description, []byte(redisWithSingleReads), 0o644); err != nil {
		t.Fatal(err)
	}
	run = u.launch(t, "--server="+description, "--endpoints="+s.address, "--allow-lost-writes", "--read-ratio=0%", "-d=10m", "-o", path)
	eventually(t, "1,100 writes", func() bool {
		time.Sleep(time.Second)
		return redisCount(s) > 1100
	})
	return run, s, path
}

// The read-back is limited to 100 keys per second, so the number of keys that it has read bounds its time from below,
// whatever the load of the machine.
func testTermination(t *testing.T, u *ordinaryUser) {
	run, s, path := launchLongReadBack(t, u)
	_ = run.cmd.Process.Signal(syscall.SIGTERM)
	run.wait(143)
	wantNoKeys(t, s)
	r := loadRun(t, path)
	if r.Running.Leftover != "" || r.Verdict.Correct || r.LostWrites.Complete() {
		t.Fatalf("the run has left %q, and has the verdict %+v and the losses %+v", r.Running.Leftover, r.Verdict, r.LostWrites)
	}
	if l := r.LostWrites; l.Counted() && l.Acknowledged-l.Worst().Unread > 400 {
		t.Errorf("the checks went on for more than four seconds: %+v", l)
	}
}

// GitHub Actions cancels a job like this.
func testTerminationAfterInterrupt(t *testing.T, u *ordinaryUser) {
	run, s, path := launchLongReadBack(t, u)
	_ = run.cmd.Process.Signal(os.Interrupt)
	s.await("test -e " + path + " && sleep 1")
	_ = run.cmd.Process.Signal(syscall.SIGTERM)
	run.wait(130)
	wantNoKeys(t, s)
	if r := loadRun(t, path); r.Running.Leftover != "" || r.LostWrites.Complete() {
		t.Errorf("the run has left %q, and has the losses %+v", r.Running.Leftover, r.LostWrites)
	}
}

func testKillDuringChecks(t *testing.T, u *ordinaryUser) {
	run, _, path := launchLongReadBack(t, u)
	_ = run.cmd.Process.Signal(os.Interrupt)
	eventually(t, "the first result", func() bool {
		_, err := os.Stat(path)
		return err == nil
	})
	kept := loadRun(t, path) // This is what SIGKILL would leave.
	isUnknown := !kept.LostWrites.Counted() && !kept.Verdict.Correct && kept.Outcome() == result.OutcomeInterrupted
	if !isUnknown || kept.LostWrites.Acknowledged < 1000 || !strings.Contains(kept.Running.Leftover, kept.Running.RunID) {
		t.Errorf("the first result has the verdict %+v, the losses %+v and %+v", kept.Verdict, kept.LostWrites, kept.Running)
	}
	run.wait(130)
	final := loadRun(t, path)
	if !final.LostWrites.Complete() || !final.Verdict.Correct || final.Running.Leftover != "" {
		t.Errorf("the final result has the verdict %+v, the losses %+v and %+v", final.Verdict, final.LostWrites, final.Running)
	}
	figures := func(r *result.Run) string {
		text, _ := json.Marshal([]any{r.Commands, r.Unavailable, r.Throughput, r.Hidden, r.Gaps, r.Latency, r.Series})
		return string(text)
	}
	if figures(kept) != figures(final) {
		t.Errorf("the figures have changed from\n%s\nto\n%s", figures(kept), figures(final))
	}
}

func testVanishedOutput(t *testing.T, u *ordinaryUser) {
	s := u.newServer(t).start(startRedis, redisCLI+" PING")
	s.mustRun("mkdir $DIR/out")
	dir := filepath.Join(s.dir, "out")
	run := u.launch(t, "--server=redis", "--endpoints="+s.address, "-d=3s", "-o", filepath.Join(dir, "result.json"))
	_ = run.cmd.Process.Signal(syscall.SIGSTOP) // The run must not end before the directory has gone.
	if err := errors.Join(os.RemoveAll(dir), run.cmd.Process.Signal(syscall.SIGCONT)); err != nil {
		t.Fatal(err)
	}
	run.wait(1)
	path := regexp.MustCompile(`\S+/consbench-result-\S+/result\.json`).FindString(run.stderr.String())
	if r := loadRun(t, path); !r.Verdict.Correct {
		t.Errorf("the result in %s has the verdict %+v", path, r.Verdict)
	}
}
