//go:build long

package main

import (
	"math"
	"regexp"
	"strings"
	"testing"
)

// TestLongThroughputIsRankedByItsLimit asks about capacity with and without enough load.
func TestLongThroughputIsRankedByItsLimit(t *testing.T) {
	const modelled = "compare raft epaxos -n 5 --cost epyc --pairs 6 --quiet "
	text := expectOutput(t, 0, words(modelled+"-d 500ms --warmup 50ms"), "To compare capacity, use --clients max.", "not ranked")
	if first, _, _ := strings.Cut(text, ". "); !strings.Contains(first, "response time") || strings.Contains(first, "throughput") {
		t.Errorf("the clients limit both sides, but the first sentence is %q", first)
	}
	expectOutput(t, 0, words(modelled+"--clients max --size 4KiB --delay 20us"),
		"epaxos did better in throughput", "interface of 10Gbit/s, and not a service such as etcd", "interface (100%")
	expectOutput(t, 0, words("compare raft:groups=1 raft:groups=8 --apply-latency 500us -d 1s --pairs 6 --quiet"), "/s better 5.")
}

// TestIntegrationLiveCapacity runs the live command of make run for one protocol. It checks no figure, so that it
// also passes on a busy machine.
func TestIntegrationLiveCapacity(t *testing.T) {
	expectOutput(t, 0, words("run --network tcp --clients max -d 100ms --warmup 20ms --quiet"), "Peak throughput was", "CORRECT")
}

// TestLongPeakCanBeSustained checks loads whose short runs give a wrong peak.
func TestLongPeakCanBeSustained(t *testing.T) {
	t.Chdir(t.TempDir())
	const rareLarge = "--bandwidth 100Mbit/s --size 200B=99.9%,1MiB=0.1%"
	for flags, want := range map[string]float64{
		rareLarge:               10_000, // The link carries 12.5 MB/s, and the mean size is 1,248 B.
		rareLarge + " --seed 4": 10_000,
		// Snapshots take half of the bandwidth, and half of the commands are writes.
		"--disk-bandwidth 20MB/s --mix ycsb-a --keys 100000 --size 1KB --sync-latency 1ms": 20_000,
		"--apply-latency 1ms --think-time 1s":                                              1000,
	} {
		if got := runPeak(t, flags, "peak.json").Throughput; math.Abs(got/want-1) > 0.1 {
			t.Errorf("%s: the peak is %.0f/s, want %.0f/s within 10%%", flags, got, want)
		}
		checkOutput(t, words("report peak.json"), "Peak throughput", "!UNCERTAIN", "!UNSTEADY")
	}
}

// TestLongComparisonOfChangedPeak has a disk that is four times as fast. The saved clients would use half of it.
func TestLongComparisonOfChangedPeak(t *testing.T) {
	t.Chdir(t.TempDir())
	runPeak(t, "--disk-bandwidth 125MB/s --size 4KiB", "c.json")
	text := expectOutput(t, 0, words("compare c.json c.json:disk-bandwidth=500MB/s --pairs 1"),
		"the search is repeated", "AT THE PEAK")
	if !regexp.MustCompile(`throughput (3\.[5-9]|4\.0)x higher`).MatchString(text) {
		t.Errorf("the ratio is not between 3.5 and 4:\n%s", text)
	}
}
