//go:build long

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/support/nightly"
)

// Many clients lower the throughput of EPaxos here, but a short probe with them can be lucky. With about the same
// clients as Raft, it also halves the response time, which is not the question.
func TestLongSimulatedTCPIsALimit(t *testing.T) {
	nightly.Only(t)
	expectOutput(t, 0, words("compare raft epaxos --packets cubic --delay 20ms --loss 1% --size 4KiB --clients max -d 5s --quiet"),
		"epaxos did better in throughput", "epaxos 12 ", "TCP's congestion control", "BBR suffers")
}

func TestLongReportsRecommendPackets(t *testing.T) {
	const (
		light       = " --rate 100/s -d 1s"
		large       = "run --delay 50ms --size 64KiB --warmup 0s -d 500ms"
		messageLoss = "Packet loss can cost TCP far more"
		buffer      = "that a TCP socket buffer holds"
	)
	for command, want := range map[string]string{
		"run --network inproc --loss 1% --warmup 0s" + light: messageLoss,
		"run --loss 1% --packets none" + light:               "",
		"run --loss 1%" + light:                              "",

		large + " --clients 100": buffer,
		large + " --clients 50":  "",
	} {
		text := expectOutput(t, 0, words(command))
		for _, note := range []string{messageLoss, buffer} {
			if n := strings.Count(text, note); n > 1 || (n == 1) != (note == want) {
				t.Errorf("%s says %q %d times:\n%s", command, note, n, text)
			}
		}
	}
}

// TestLongLateDropMarksThePeak has a throughput that drops by a quarter after 20 seconds, with every seed.
func TestLongLateDropMarksThePeak(t *testing.T) {
	const flags = "-p mencius -n 5 --packets cubic --bandwidth 20Mbit/s --size 16KiB --delay 5ms --clients max"
	run, _ := runWithReport(t, flags, "UNCERTAIN")
	if need := run.Capacity.Need; need.Duration < time.Minute {
		t.Errorf("the peak needs %v, want at least a minute", need)
	}
}
