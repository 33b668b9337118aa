package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/service/servers"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd/consbench-peers/systems"
)

var serversDir string // with programs of servers, once they are built; removed behind all tests

// buildServers takes minutes the first time.
var buildServers = sync.OnceValue(func() (err error) {
	if serversDir, err = os.MkdirTemp("", "consbench-test-servers-"); err != nil {
		return err
	}
	for program, path := range map[string]string{"etcd": "go.etcd.io/etcd/server/v3", "nats-server": "github.com/nats-io/nats-server/v2"} {
		build := exec.Command("go", "build", "-o", filepath.Join(serversDir, program), path)
		build.Dir = "../../tools/servers"
		if out, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("go build %s in tools/servers: %w\n%s", path, err, out)
		}
	}
	return nil
})

// withServers puts the servers on PATH. It builds etcd and nats-server, unless TEST_SERVERS names a
// directory that has them.
func withServers(t testing.TB) {
	t.Helper()
	dir := os.Getenv("TEST_SERVERS")
	if dir == "" {
		if err := buildServers(); err != nil {
			t.Fatalf("cannot build the servers: %v", err)
		}
		dir = serversDir
	}
	dir, err := filepath.Abs(dir)
	must(t, err)
	for _, program := range []string{"etcd", "nats-server"} {
		if _, err := exec.LookPath(filepath.Join(dir, program)); err != nil {
			t.Fatalf("TEST_SERVERS must name a directory with etcd and nats-server: %v", err)
		}
	}
	const debianZooKeeper = "/usr/share/zookeeper/bin"
	t.Setenv("PATH", strings.Join([]string{dir, os.Getenv("PATH"), debianZooKeeper}, string(os.PathListSeparator)))
}

// needProgram skips the test if a server is not installed. In CI and in the full conformance suite,
// it fails the test instead.
func needProgram(t testing.TB, program string) {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		stop := t.Skipf
		if *full || os.Getenv("CI") != "" {
			stop = t.Fatalf
		}
		stop("%v; on Debian, ZooKeeper is in the package zookeeper", err)
	}
}

// measured are the runs of a command.
func measured(t *testing.T, args ...string) []result.Run {
	t.Helper()
	var f result.File
	if err := json.Unmarshal([]byte(consbench(t, append(args, "--format", "json", "--quiet")...)), &f); err != nil {
		t.Fatal(err)
	}
	for _, r := range f.Runs {
		if r.Error != "" || !r.Verdict.Correct || r.Commands.Acknowledged == 0 {
			t.Fatalf("%s: %s %+v %+v", r.Protocol, r.Error, r.Verdict, r.Commands)
		}
	}
	return f.Runs
}

// TestEtcdCrash: a cluster of three loses its leader, beside a Raft of ours with the same timers. Nobody
// votes for another before the shortest election timeout has passed since the last heartbeat.
func TestEtcdCrash(t *testing.T) {
	withServers(t)
	runs := measured(t, "run", "--start", "etcd:3", "-p", "raft", "--dir", testdir.New(t), "--clients", "8", "--warmup", "200ms", "-d", "5s",
		"--election-timeout", "500ms-1s", "--heartbeat", "50ms", "--fault", "crash leader at 500ms for 2s")
	if len(runs) != 2 || runs[0].Protocol != "raft" || runs[1].Protocol != "etcd-server" {
		t.Fatalf("%d runs", len(runs))
	}
	for _, r := range runs {
		if out := time.Duration(r.Faults[0].Unavailable); r.Faults[0].Skipped != "" || out < 400*time.Millisecond || out > 4*time.Second {
			t.Errorf("%s: %+v: an outage of %v with election timeouts from 500ms on", r.Protocol, r.Faults[0], out)
		}
	}
}

// TestNATSWithoutLeader: a server that answers is not called silent because its stream has no leader.
func TestNATSWithoutLeader(t *testing.T) {
	withServers(t)
	local, err := servers.Start(systems.NATS.Service.Server, servers.Options{Nodes: 3, Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer local.Close()
	for _, id := range []smr.NodeID{2, 3} {
		if err := local.Strike(cluster.ReplicaCrash, id, ""); err != nil {
			t.Fatal(err)
		}
	}
	client, err := systems.NATS.Service.Connect(smr.ServiceConfig{Endpoints: local.Endpoints()})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var m smr.Member
	for attempt := 0; attempt < 300 && (m.ID == "" || m.Err != nil); attempt++ { // it is still starting
		time.Sleep(100 * time.Millisecond)
		ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
		m = client.Members(ctx)[0]
		cancel()
	}
	if m.Err != nil || m.Name != "n1" || m.Leader {
		t.Errorf("%+v", m)
	}
}

// TestStart crashes the leader of servers that --start has started. TestEtcdCrash covers etcd.
func TestStart(t *testing.T) {
	if !*full {
		t.Skip("make conformance runs this test")
	}
	withServers(t)
	for _, s := range []*system{natsSystem, zooKeeperSystem} {
		t.Run(s.name, func(t *testing.T) {
			needProgram(t, s.program)
			r := measured(t, "run", "--start", s.name+":3", "--dir", testdir.New(t), "--clients", "8", "--warmup", "200ms", "-d", "3s",
				"--fault", "crash leader at 500ms for 1s")[0]
			if r.Faults[0].Skipped != "" || r.Faults[0].Unavailable == 0 {
				t.Errorf("%+v", r.Faults[0])
			}
		})
	}
}
