package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/testdir"
	"github.com/consbench/consbench/cmd"
)

// stalledBlackout has a stall before the power loss, so that a busy machine also has time for some writes.
const stalledBlackout = "--fault=disk stall all at 500ms for 1s; power-loss all at 1500ms for 100ms"

func TestStartWithSlowDisksAndPowerLoss(t *testing.T) {
	withServers(t)
	dir := testdir.New(t)
	r := measured(t, arguments("run"+fastEtcd+"--rate 20/s --warmup 0s -d 2s --sync-latency 20ms --dir "+dir, stalledBlackout)...)[0]
	if fastest := time.Duration(*r.Latency.Response.Min); fastest < 20*time.Millisecond || r.Totals.Fsyncs == 0 {
		t.Errorf("the fastest write took %v, after %d syncs", fastest, r.Totals.Fsyncs)
	}
	if held := time.Duration(r.Faults[1].SyncsHeld); held == 0 {
		t.Errorf("no syncs were held: %+v", r.Faults)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("the run left the files %v", left)
	}
}

func TestStartFindsAMissingSync(t *testing.T) {
	withServers(t)
	etcd, err := exec.LookPath("etcd")
	must(t, err)
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "etcd"), []byte("#!/bin/sh\n'"+etcd+"' --unsafe-no-fsync \"$@\"\n"), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	var out bytes.Buffer
	// Several servers may lose different entries, which makes etcd panic before a client sees the loss.
	oneServer := strings.Replace(fastEtcd, "etcd:3", "etcd:1", 1)
	t.Chdir(dir) // A relative --dir must lead the server to the directory that loses power.
	args := arguments("run"+oneServer+"--rate 50/s --warmup 0s -d 2s --dir .", stalledBlackout)
	if status := cmd.Main(protocols(), args, &out, &out); status != 3 {
		t.Errorf("got the status %d, want 3:\n%s", status, &out)
	}
	if kept, _ := filepath.Glob(filepath.Join(dir, "*.data", "n1", "*")); len(kept) == 0 {
		t.Errorf("the data of the server was not kept:\n%s", &out)
	}
}

func TestCompareFindsTheServersFirst(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var out bytes.Buffer
	status := cmd.Main(protocols(), arguments("compare raft etcd-server --start etcd:3 -d 1h"), &out, &out)
	if status != 1 || !strings.Contains(out.String(), "not on PATH") {
		t.Errorf("got the status %d:\n%s", status, &out)
	}
}
