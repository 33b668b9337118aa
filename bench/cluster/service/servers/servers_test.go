//go:build long && unix

package servers

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

// victim has a process of this test be a run that is killed: it strikes, says so, and waits.
const victim = "CONSBENCH_TEST_NODE"

// victimHook holds two lines: a fault command that the process runs, and its undo command.
const victimHook = "TEST_FAULT_COMMANDS"

func TestMain(m *testing.M) {
	if begin, end, ok := strings.Cut(os.Getenv(victimHook), "\n"); ok {
		h := NewHooks(map[cluster.FaultKind]Hook{cluster.ReplicaCrash: {Begin: begin, End: end}}, []string{"a"})
		if err := h.Strike(cluster.ReplicaCrash, 1, "a"); err != nil {
			panic(err)
		}
		time.Sleep(time.Hour)
		panic(h)
	}
	dir := os.Getenv(victim)
	if dir == "" {
		os.Exit(m.Run())
	}
	if err := hooks(dir).Strike(cluster.ReplicaCrash, 1, "it's"); err != nil {
		panic(err)
	}
	runtime.GC() // Nothing refers to the hooks any more, and their fault must last nevertheless.
	l, err := Start(sleeper, Options{Nodes: 2, Dir: dir})
	if err != nil {
		panic(err)
	}
	fmt.Println(l.dir, serverPID(l, 0), serverPID(l, 1))
	select {}
}

// serverPID returns the process of the server with the given index.
func serverPID(l *Local, i int) int {
	if processes.HasReaper() {
		return l.all[i].owner.Members()[0]
	}
	return l.all[i].owner.PID()
}

// hooks keep a file in dir while a server is down.
func hooks(dir string) *Hooks {
	return NewHooks(map[cluster.FaultKind]Hook{
		cluster.ReplicaCrash: {Begin: "echo {host} {id} >" + dir + "/{node}", End: "rm " + dir + "/{node}"},
		cluster.ReplicaPause: {Begin: "echo no such server >&2; exit 3", End: "touch " + dir + "/undone"},
	}, []string{"http://user:pass/word@[::1]:2379"})
}

// sleeper is a server that does nothing.
func sleeper(c smr.ServerConfig) smr.Server {
	return smr.Server{Program: "sleep", Args: []string{"1000"}, Endpoint: c.Clients[c.ID-1]}
}

// eventually waits until something holds.
func eventually(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(time.Minute); !holds(); time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within a minute", what)
		}
	}
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// TestIntegrationHooks: commands are given the server, quoted, and what fails is undone and told.
func TestIntegrationHooks(t *testing.T) {
	dir := t.TempDir()
	h := hooks(dir)
	if !h.Supports(cluster.ReplicaCrash) || h.Supports(cluster.LinkFailure) {
		t.Error("what has a command is supported, and nothing else")
	}
	if err := h.Strike(cluster.ReplicaCrash, 1, "it's"); err != nil {
		t.Fatal(err)
	}
	if text, err := os.ReadFile(filepath.Join(dir, "it's")); err != nil || string(text) != "::1 1\n" {
		t.Errorf("%q, %v", text, err)
	}
	if err := h.Strike(cluster.ReplicaPause, 1, "a"); err == nil || !strings.Contains(err.Error(), "no such server") || !exists(dir+"/undone") {
		t.Errorf("a command that fails: %v", err)
	}
	if err := h.Close(); err != nil || exists(dir+"/it's") {
		t.Errorf("what was still down was not undone: %v", err)
	}
}

// TestIntegrationLocal: servers are paused, killed and started anew, and one that ends by itself is noticed.
func TestIntegrationLocal(t *testing.T) {
	l, err := Start(sleeper, Options{Nodes: 1, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	if port := l.Endpoints()[0]; len(port) != len("127.0.0.1:10000") || port > "127.0.0.1:32767" {
		t.Errorf("%s may be taken while the server is down", port)
	}
	first := serverPID(l, 0)
	for _, kind := range []cluster.FaultKind{cluster.ReplicaPause, cluster.ReplicaCrash} {
		if err := l.Strike(kind, 1, ""); err != nil {
			t.Error(err)
		}
		if err := l.Err(); err != nil {
			t.Errorf("it was struck: %v", err)
		}
		if err := l.Restore(kind, 1); err != nil {
			t.Error(err)
		}
	}
	second := serverPID(l, 0)
	if second == first || syscall.Kill(first, 0) == nil {
		t.Errorf("process %d was not replaced", first)
	}
	if err := syscall.Kill(second, syscall.SIGKILL); err != nil {
		t.Fatal(err)
	}
	eventually(t, "an end is noticed", func() bool { return l.Err() != nil })
	if err := l.Close(); err != nil || exists(l.dir) {
		t.Errorf("%s is left behind: %v", l.dir, err)
	}
	missing := func(smr.ServerConfig) smr.Server { return smr.Server{Program: "no-such-server"} }
	if _, err := Start(missing, Options{Nodes: 1, Dir: t.TempDir()}); err == nil || !strings.Contains(err.Error(), "no-such-server is not on PATH") {
		t.Error(err)
	}
}

// chattyServer starts a background process that waits for the file "go", writes more than a pipe can
// hold, and then creates the file "alive".
const chattyServer = `(until [ -e go ]; do sleep 0.01; done; head -c 300000 /dev/zero && echo >&2 && touch alive) &`

// TestIntegrationUndoAfterKill kills the process group of a run while its fault command is still running. The
// undo command must run after the fault command, and both must be able to print.
func TestIntegrationUndoAfterKill(t *testing.T) {
	t.Chdir(t.TempDir())
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	run := exec.Command(self)
	run.SysProcAttr = child.OwnSession()
	run.Env = append(os.Environ(), victimHook+"=touch begun; until [ -e killed ]; do sleep 0.01; done; sleep 0.1; echo a && echo b && touch down\n"+
		"echo c && echo d >&2 && mv down up; "+chattyServer)
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the fault command starts", func() bool { return exists("begun") })
	if err := child.KillGroup(run.Process); err != nil {
		t.Fatal(err)
	}
	_ = run.Wait() // it was killed
	touch(t, "killed")
	eventually(t, "the fault is undone", func() bool { return exists("up") })
	touch(t, "go")
	eventually(t, "the server writes", func() bool { return exists("alive") })
}

// TestIntegrationBackgroundServer checks that a server can write after the command that started it has ended,
// and that a failed command's output is shown although the server keeps it open.
func TestIntegrationBackgroundServer(t *testing.T) {
	t.Chdir(t.TempDir())
	hook := Hook{Begin: "echo {node} >node", End: chattyServer + " echo no luck; exit 4", EndName: "--restart"}
	h := NewHooks(map[cluster.FaultKind]Hook{cluster.ReplicaCrash: hook}, []string{"nats://token@a:1"})
	if err := h.Strike(cluster.ReplicaCrash, 1, "nats://token@a:1"); err != nil {
		t.Fatal(err)
	}
	if node, _ := os.ReadFile("node"); string(node) != "nats://a:1\n" {
		t.Errorf("{node} is %q", node)
	}
	if err, want := h.Close(), "the --restart command failed: exit status 4: no luck"; err == nil || err.Error() != want {
		t.Errorf("got %v, want %s", err, want)
	}
	touch(t, "go")
	eventually(t, "the server writes", func() bool { return exists("alive") })
}

func touch(t *testing.T, path string) {
	t.Helper()
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
}

// TestIntegrationKilled: what a run has begun is undone when it is killed: servers are up again, those that it has
// started are gone, and so are their files.
func TestIntegrationKilled(t *testing.T) {
	dir := t.TempDir()
	run := exec.Command(os.Args[0])
	run.Env = append(os.Environ(), victim+"="+dir)
	out, err := run.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := run.Start(); err != nil {
		t.Fatal(err)
	}
	line, err := bufio.NewReader(out).ReadString('\n')
	var files string
	var pids [2]int
	if _, scanned := fmt.Sscan(line, &files, &pids[0], &pids[1]); err != nil || scanned != nil || !exists(files) || !exists(dir+"/it's") {
		t.Errorf("%q: %v, %v", line, err, scanned)
	}
	if err := run.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = run.Wait() // it was killed
	eventually(t, "the server that was struck is up", func() bool { return !exists(dir + "/it's") })
	eventually(t, "files are gone", func() bool { return !exists(files) })
	eventually(t, "servers are gone", func() bool { return syscall.Kill(pids[0], 0) != nil && syscall.Kill(pids[1], 0) != nil })
}
