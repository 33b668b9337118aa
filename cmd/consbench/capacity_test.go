package main

import (
	"bytes"
	"errors"
	"os"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// slowLinks saturates a simulation with few commands. EPaxos needs more clients than Raft for that.
const slowLinks = " --bandwidth 100Mbit/s --size 4KiB --clients max --quiet"

func TestMaxClientsRefusals(t *testing.T) {
	for command, want := range map[string]string{
		"run --clients max":                                    "only the window can limit this simulation; add --cost epyc, --bandwidth",
		"run --clients max --groups 4":                         "add --bandwidth or --apply-latency",
		"compare raft paxos --clients max":                     "only the window",
		"sweep --over nodes=3,5 --clients max":                 "only the window",
		"run --clients max --cost epyc --rate 1k/s":            "cannot be combined",
		"run --clients most":                                   "is not a whole number or max",
		"run -p raft,paxos --clients raft=4,paxso=8":           "paxos needs a number",
		"gate --self-test --clients max":                       "max works only with run, compare and sweep",
		"play leader-crash --clients max --cost epyc --html -": "max works only with run, compare and sweep",
	} {
		expectOutput(t, 2, words(command), want)
	}
}

func TestMaxClientsDecidesScenariosByThroughput(t *testing.T) {
	command := "compare raft paxos --scenarios steady --apply-latency 20ms --pairs 1 --clients max"
	expectOutput(t, 0, words(command), "steady throughput")
}

// TestDoubtfulPeaks changes a saved search, because only live runs commonly end in these ways.
func TestDoubtfulPeaks(t *testing.T) {
	t.Chdir(t.TempDir())
	succeeds(t, words("run -o peak.json"+slowLinks)...)
	file, err := result.Load("peak.json")
	if err != nil {
		t.Fatal(err)
	}
	search := file.Runs[0].Capacity
	search.AtLeast, search.Chosen().Throughput = "the memory was full", 9000
	var changed bytes.Buffer
	if err := errors.Join(result.Write(&changed, file), os.WriteFile("peak.json", changed.Bytes(), 0o666)); err != nil {
		t.Fatal(err)
	}
	expectOutput(t, 0, words("report peak.json"),
		"Peak throughput was at least", "may be higher, because the memory was full", "A search run of raft reached 9,000/s")
}

// runPeak runs --clients max with the given flags, and saves the result in path.
func runPeak(t *testing.T, flags, path string) *result.Run {
	t.Helper()
	return runAndRead(t, "run --clients max "+flags, path)
}

func runAndRead(t *testing.T, command, path string) *result.Run {
	t.Helper()
	succeeds(t, append(words(command), "-o", path)...)
	file, err := result.Load(path)
	if err != nil {
		t.Fatal(err)
	}
	return &file.Runs[0]
}
