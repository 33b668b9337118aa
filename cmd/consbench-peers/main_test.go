package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/cluster/remote"
	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd"
)

// mainEnv is the environment variable that makes the test binary act as consbench-peers.
const mainEnv = "TEST_AS_CONSBENCH_PEERS"

func TestMain(m *testing.M) {
	if os.Getenv(mainEnv) != "" || os.Getenv(remote.NodeEnv) != "" { // the latter is a replica of a run with --processes
		main()
	}
	status := testdir.Tests{M: m}.Run()
	if serversDir != "" {
		_ = os.RemoveAll(serversDir)
	}
	os.Exit(status)
}

// consbench carries out a command and returns what it prints.
func consbench(t *testing.T, args ...string) string {
	t.Helper()
	var out, complaints bytes.Buffer
	if status := cmd.Main(protocols(), args, &out, &complaints); status != 0 {
		t.Fatalf("consbench-peers %s: status %d\n%s%s", strings.Join(args, " "), status, &complaints, &out)
	}
	return out.String()
}

// TestSeed: equal seeds give equal transcripts, elections included.
func TestSeed(t *testing.T) {
	transcript := func(seed string) string {
		file := filepath.Join(t.TempDir(), "transcript")
		consbench(t, "run", "-p", "etcd", "--seed", seed, "--clients", "4", "--warmup", "0s", "-d", "600ms",
			"--fault", "crash leader at 100ms for 300ms", "--transcript", file)
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if n := strings.Count(string(text), "IS ELECTED"); n < 2 {
			t.Fatalf("seed %s: %d elections", seed, n)
		}
		return string(text)
	}
	if one := transcript("1"); transcript("1") != one {
		t.Error("seed 1 takes another course the second time")
	} else if transcript("2") == one {
		t.Error("seeds 1 and 2 take the same course")
	}
}

// TestGate checks that the gate rejects a library, because the gate needs simulated runs.
func TestGate(t *testing.T) {
	var out bytes.Buffer
	if status := cmd.Main(protocols(), []string{"gate", "--against", "HEAD", "-p", "raft,hashicorp"}, &out, &out); status != 2 || !strings.Contains(out.String(), "hashicorp cannot be simulated") {
		t.Errorf("status %d\n%s", status, &out)
	}
}

// TestCheck runs deterministic simulation tests on the adapter for etcd's library.
func TestCheck(t *testing.T) {
	seeds := "300"
	if testing.Short() {
		seeds = "30"
	}
	consbench(t, "check", "-p", "etcd", "--seeds", seeds, "--save", filepath.Join(t.TempDir(), "case"), "--quiet")
}

// TestLive loses the leader and then a follower, on each kind of network and log. The logs are so
// short that snapshots are taken, and sent to whoever comes back.
func TestLive(t *testing.T) {
	for name, args := range map[string][]string{
		"etcd inproc":      {"-p", "etcd", "--network", "inproc"},
		"etcd disk":        {"-p", "etcd", "--network", "tcp", "--storage", "disk"},
		"etcd processes":   {"-p", "etcd", "--network", "tcp", "--storage", "disk", "--processes"},
		"etcd-node inproc": {"-p", "etcd-node", "--network", "inproc"},
		"etcd-node tcp":    {"-p", "etcd-node", "--network", "tcp"},
		"etcd-node disk":   {"-p", "etcd-node", "--network", "tcp", "--storage", "disk"},
		"hashicorp inproc": {"-p", "hashicorp", "--network", "inproc"},
		"hashicorp tcp":    {"-p", "hashicorp", "--network", "tcp"},
		"hashicorp disk":   {"-p", "hashicorp", "--network", "tcp", "--storage", "disk"},

		"dragonboat inproc": {"-p", "dragonboat", "--network", "inproc"},
		"dragonboat tcp":    {"-p", "dragonboat", "--network", "tcp"},
		"dragonboat disk":   {"-p", "dragonboat", "--network", "tcp", "--storage", "disk"},
	} {
		t.Run(name, func(t *testing.T) {
			args = append([]string{"run", "--clients", "8", "--keys", "100", "--size", "4KiB", "--retain", "64KiB", "--warmup", "10ms", "-d", "800ms",
				"--dir", testdir.New(t), "--fault", "crash leader at 50ms for 100ms; crash follower at 400ms for 200ms", "--quiet"}, args...)
			if out := consbench(t, args...); !strings.Contains(out, "\nCORRECT") {
				t.Error(out)
			}
		})
	}
}

// TestDragonboatGroups crashes a node with several groups, on each kind of network and log.
func TestDragonboatGroups(t *testing.T) {
	for _, flags := range []string{
		"--network inproc --active-groups 4",
		"--network tcp --mix ycsb-a --read-mode follower",
		"--network tcp --storage disk --keys 100",
		"--network inproc --storage disk --group-log separate --mix ycsb-a --read-mode index",
	} {
		t.Run(flags, func(t *testing.T) {
			out := consbench(t, append([]string{"run", "-p", "dragonboat", "--groups", "6", "--clients", "12", "--size", "4KiB", "--retain", "64KiB",
				"--warmup", "10ms", "-d", "600ms", "--dir", testdir.New(t), "--fault", "crash leader at 50ms for 400ms", "--quiet", "--verbose"}, strings.Fields(flags)...)...)
			// The library does not report elections, so a count of 0 lost leaders would be wrong.
			if !strings.Contains(out, "\nCORRECT") || !strings.Contains(out, "in 6 groups") || strings.Contains(out, "lost  recovered") {
				t.Error(out)
			}
		})
	}
}

func TestRefusedGroups(t *testing.T) {
	for protocol, want := range map[string]string{"hashicorp": "only one group per node", "dragonboat": "fewer --groups"} {
		var out bytes.Buffer
		args := []string{"run", "-p", protocol, "--groups", "65536", "--nodes", "128", "--network", "inproc"}
		if status := cmd.Main(protocols(), args, &out, &out); status == 0 || !strings.Contains(out.String(), want) {
			t.Errorf("%s: status %d\n%s", protocol, status, &out)
		}
	}
}
