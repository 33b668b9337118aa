//go:build long && unix

package servers

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/hooks"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// victim has a process of this test be a run that is killed: it strikes, says so, and waits.
const victim = "CONSBENCH_TEST_NODE"

func TestMain(m *testing.M) {
	dir := os.Getenv(victim)
	if dir == "" {
		os.Exit(m.Run())
	}
	flags := config.Service{Kill: "touch " + dir + "/{node}", Restart: "rm " + dir + "/{node}"}
	commands := hooks.NewCommands(context.Background(), &flags, []string{"a"})
	if err := commands.Strike(cluster.ReplicaCrash, 1, "it's"); err != nil {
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
