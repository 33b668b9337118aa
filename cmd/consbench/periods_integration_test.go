//go:build long && unix

package main

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

func TestIntegrationPeriodsOfExec(t *testing.T) {
	enterNodeDirectory(t)
	r, _ := runWithReport(t, "--exec ./a --network sim --rate 200/s -d 1s --warmup 0s --fault 'delay 5ms all at 500ms'", "PERIODS")
	checkPeriodsAddUp(t, r)
	before, after := r.NamedPeriod("before"), r.NamedPeriod("after")
	if *after.Response.P50 < *before.Response.P50+9e6 || after.Commit != nil {
		t.Errorf("the median went from %dns to %dns, and the commit latency is %+v", *before.Response.P50, *after.Response.P50, after.Commit)
	}
}

// TestIntegrationPeriodsOfProcesses checks that the commit latencies of a killed leader and of its successor arrive.
func TestIntegrationPeriodsOfProcesses(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "run.json")
	run := exec.Command(built(t, ""), "run", "--network", "tcp", "--processes", "--storage", "disk", "--dir", dir,
		"--rate", "500/s", "-d", "2s", "--warmup", "0s", "--fault", "crash leader at 700ms", "-o", path)
	if out, err := run.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	file, err := result.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	r := &file.Runs[0]
	checkPeriodsAddUp(t, r)
	var commits uint64
	for i := range r.Periods {
		commits += r.Periods[i].Latencies().Commit.Count
	}
	if commits == 0 || commits != r.Latency.Commit.Count {
		t.Errorf("the periods have %d commit latencies, and the run has %d", commits, r.Latency.Commit.Count)
	}
}
