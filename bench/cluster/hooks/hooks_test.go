//go:build long && unix

package hooks

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/support/child"
)

// victimHook holds two lines: a fault command that the process runs, and its undo command.
const victimHook = "TEST_FAULT_COMMANDS"

func TestMain(m *testing.M) {
	begin, end, isVictim := strings.Cut(os.Getenv(victimHook), "\n")
	if !isVictim {
		os.Exit(m.Run())
	}
	commands := NewCommands(context.Background(), &config.Service{Kill: begin, Restart: end}, []string{"a"})
	if err := commands.Strike(cluster.ReplicaCrash, 1, "a"); err != nil {
		panic(err)
	}
	runtime.GC() // Nothing refers to the commands any more, and their fault must last nevertheless.
	time.Sleep(time.Hour)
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

// TestRaceHooks: commands are given the server, quoted, and what fails is undone and told.
func TestRaceHooks(t *testing.T) {
	dir := t.TempDir()
	h := NewCommands(t.Context(), &config.Service{
		Kill: "echo {host} {id} >" + dir + "/{node}", Restart: "rm " + dir + "/{node}",
		Pause: "echo no such server >&2; exit 3", Resume: "touch " + dir + "/undone",
	}, []string{"http://user:pass/word@[::1]:2379"})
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
	commands := config.Service{Kill: "echo {node} >node", Restart: chattyServer + " echo no luck; exit 4"}
	h := NewCommands(t.Context(), &commands, []string{"nats://token@a:1"})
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

func TestIntegrationTerminationLeavesASlowUndoRunning(t *testing.T) {
	t.Chdir(t.TempDir())
	patience, terminate := context.WithCancel(t.Context())
	h := NewCommands(patience, &config.Service{Kill: "true", Restart: "until [ -e go ]; do sleep 0.01; done; touch up"}, []string{"a"})
	if err := h.Strike(cluster.ReplicaCrash, 1, "a"); err != nil {
		t.Fatal(err)
	}
	terminate()
	if err := h.Restore(cluster.ReplicaCrash, 1); err == nil {
		t.Error("the fault counts as ended")
	}
	touch(t, "go")
	eventually(t, "the command ends by itself", func() bool { return exists("up") })
}
