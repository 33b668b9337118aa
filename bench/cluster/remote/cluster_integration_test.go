//go:build long

package remote_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/raft"
)

// TestIntegrationForgetfulReplica checks that a problem is reported when a replica restarts without
// its durable entries. Here the log is in memory, so it is lost with the process.
func TestIntegrationForgetfulReplica(t *testing.T) {
	r := start(t, options(raft.Protocol))
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	r.Load(r.Now(), smr.Never)
	for _, done := range []func() bool{
		func() bool { return r.Acknowledged() > 50 },
		func() bool { r.Unload(); return r.Open() == 0 && r.Settled() },
	} {
		if _, err := r.Await(ctx, smr.Never, done); err != nil {
			t.Fatalf("%v: %s", err, cluster.Describe(r.Replicas()))
		}
	}
	if p := r.Problems(); len(p) > 0 {
		t.Fatalf("before: %q", p)
	}
	r.Crash(3)
	if err := r.Restart(3); err != nil {
		t.Fatal(err)
	}
	if p := r.Problems(); len(p) != 1 || !strings.HasPrefix(p[0], "n3: recovered entries up to 0, but entries up to ") {
		t.Errorf("%q", p)
	}
}

// TestRaceNodeDies checks that the unexpected exit of a replica's process is an error that
// includes its standard error output.
func TestRaceNodeDies(t *testing.T) {
	t.Setenv(nodeRole, "panics")
	r := start(t, options(raft.Protocol))
	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	_, err := r.Await(ctx, smr.Never, nil)
	if err == nil || !strings.Contains(err.Error(), "exited unexpectedly: exit status 2") || !strings.Contains(err.Error(), "panic: this replica is broken") {
		t.Fatalf("%v", err)
	}
	r.Stop() // the remaining replicas can still be stopped
}

// TestIntegrationNodeCannotBegin checks that New returns the reason why a replica cannot start.
func TestIntegrationNodeCannotBegin(t *testing.T) {
	o := options(raft.Protocol)
	o.Replica.Protocol.Name = "smoke signals"
	if r, err := remote.New(o); err == nil || !strings.Contains(err.Error(), `no protocol "smoke signals"`) {
		t.Errorf("%v", err)
		if err == nil {
			r.Close()
		}
	}
	missing := options(raft.Protocol)
	missing.Node = []string{"./there is no such program"}
	if _, err := remote.New(missing); err == nil || !strings.Contains(err.Error(), "there is no such program") {
		t.Errorf("%v", err)
	}
	t.Setenv(remote.NodeEnv, "1")
	if _, err := remote.New(options(raft.Protocol)); err == nil || !strings.Contains(err.Error(), remote.NodeEnv) {
		t.Errorf("a replica began a run: %v", err)
	}
}

// TestIntegrationNoOrphans checks that the replicas' processes exit when the run is killed. Each holds
// a connection, which the operating system closes when the process exits.
func TestIntegrationNoOrphans(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	c := exec.Command(os.Args[0])
	c.Env = append(os.Environ(), nodeRole+"=orphans", livenessAddr+"="+listener.Addr().String())
	out, err := c.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	var said string
	if _, err := fmt.Fscanln(out, &said); err != nil || said != "up" {
		t.Fatalf("%q, %v", said, err)
	}
	limit := time.Now().Add(time.Minute)
	var nodes [3]net.Conn
	for i := range nodes {
		if nodes[i], err = listener.Accept(); err != nil {
			t.Fatal(err)
		}
		defer nodes[i].Close()
		if err := nodes[i].SetReadDeadline(limit); err != nil {
			t.Fatal(err)
		}
	}
	if err := c.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = c.Wait()
	for i, conn := range nodes {
		if _, err := io.Copy(io.Discard, conn); err != nil && errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("the process of connection %d has outlived the run", i)
		}
	}
}
