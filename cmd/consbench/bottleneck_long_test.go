//go:build long

package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestLongReportsNameTheLimit asks questions whose figures are easily mistaken for the capacity of the cluster.
func TestLongReportsNameTheLimit(t *testing.T) {
	nightly.Only(t)
	const (
		freeCPU       = "CPU time is not simulated here"
		freeBandwidth = "Bandwidth is unlimited here"
		hidden        = "too light to show the effect of --fsync"
		fullWindow    = "run -v --topology wan5 --size 16KiB --rate 10k/s -d 3s"
		syncs         = "compare raft:fsync=batch raft:fsync=always --storage disk --sync-latency 2ms -d 1s --pairs 6"
	)
	for _, test := range []struct {
		command      string
		want, absent []string
	}{
		{"run -v", []string{"BOTTLENECK the 64 clients; for capacity, use --clients max", "--network tcp or --cost epyc (a simulated AMD EPYC CPU)"}, nil},
		{fullWindow, []string{"BOTTLENECK the window of 8MiB (full ", "raise --window"}, nil},
		{fullWindow + " --window 64MiB", []string{"BOTTLENECK the run kept up with the offered rate"}, nil},
		{
			"sweep --over size=256B,256KiB --cost epyc -d 200ms --warmup 50ms -v",
			[]string{"size 256B: the 64 clients", "size 256KiB: the leader's interface ("},
			[]string{"no CPU or interface", freeCPU, freeBandwidth},
		},
		{"sweep --over nodes=3,5,7 -d 1s -v", []string{"MODEL " + freeCPU, "BOTTLENECK the 64 clients"}, []string{freeBandwidth}},
		{"sweep --over size=1KiB,64KiB,256KiB --rate 100/s --topology wan5 -d 3s --repeat 1", []string{"MODEL " + freeBandwidth}, []string{freeCPU}},
		{syncs + " --think-time 0s", []string{hidden, "or --clients max."}, []string{freeCPU}},
		{syncs + " --rate 2k/s -v", []string{"raft:fsync=batch: the run kept up with the offered rate", "raft:fsync=always: the disks (100% busy); use --fsync batch"}, []string{hidden}},
		{"sweep --over rate=100,200,500,1k -v", []string{"BOTTLENECK the run kept up with the offered rate", "offered up to 5% fewer commands than the rate"}, nil},

		// The time of an outage does not dilute the evidence, and a slow minority is no limit.
		{"run -v --bandwidth 2Mbit/s -d 2s --fault 'crash all at 500ms for 800ms'", []string{"BOTTLENECK the outage, and at other times the leader's link of 2Mbit/s ("}, nil},
		{"run -v --cost epyc --size 64KiB -d 500ms --warmup 50ms --delay 100us --clients 64 --fault 'crash leader at 100ms'", []string{"BOTTLENECK the outage, and at other times the leader's interface ("}, nil},
		{"run -v --clients 64 -d 1s --fault 'slow 1Mbit/s follower at 0s'", []string{"BOTTLENECK the 64 clients"}, nil},
		{"run -v --clients 64 -d 1s --fault 'slow 1Mbit/s leader at 0s'", []string{"BOTTLENECK the leader's link ("}, nil},

		{"sweep --bandwidth 10Mbit/s --size 4KiB --over rate=100..5k --find-max 'p50<=1s' -d 2s", []string{"/s: a link (100% busy); raise --bandwidth"}, nil},
		{"sweep --bandwidth 10Mbit/s --size 4KiB --over rate=20..5k --find-max 'mean<=6ms' -d 5s -v", []string{"the threshold ended the search before"}, nil},
		{"compare raft raft:delay=2ms -d 200ms --pairs 6 -v", []string{"BOTTLENECK the 64 clients"}, []string{"MODEL"}},
	} {
		text := expectOutput(t, 0, words(test.command+" --quiet"), test.want...)
		for _, absent := range test.absent {
			if strings.Contains(text, absent) {
				t.Errorf("%s: the report has %q:\n%s", test.command, absent, text)
			}
		}
	}
}

// TestIntegrationLiveBottlenecks runs workloads whose limit is the same on a fast, a slow and a busy machine.
func TestIntegrationLiveBottlenecks(t *testing.T) {
	processors := []result.Resource{result.ResourceCPU, result.ResourceSharedCPUs, result.ResourceGenerator}
	for flags, want := range map[string][]result.Resource{
		"--network tcp --clients 1":       {result.ResourceClients},
		"--network inproc --clients 1024": processors,
		"--network tcp --storage disk --fsync always --batch 1 --clients 16 --fault 'disk slow 10ms all at 0s' --dir " + t.TempDir(): {result.ResourceDisk},
		"--network tcp --rate 2k/s --fault 'slow 1Mbit/s leader at 400ms'":                                                           {result.ResourceLink},
		"--network tcp --bandwidth 1Mbit/s": {result.ResourceLink},
	} {
		path := filepath.Join(t.TempDir(), "result.json")
		succeeds(t, append(words("run --quiet -d 1s --warmup 100ms --election-timeout 1s-2s "+flags), "-o", path)...)
		file, err := result.Load(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := file.Runs[0].Limit; !got.Is(want...) {
			t.Errorf("run %s: the limit is %+v, want one of %v", flags, got, want)
		}
	}
}
