//go:build long

package main

import (
	"os"
	"testing"
)

func TestLongBaselineFollowsItsScenario(t *testing.T) {
	t.Chdir(t.TempDir())
	writeMine(t)
	runLine(t, 0, "gate --save base mine.yaml --nodes 5 --seeds 12")
	const check = "--baseline base"
	lacks(t, runLine(t, 0, "gate "+check), "has changed")

	writeMine(t, "150ms-300ms", "400ms-500ms")
	command := reproduceFailure(t, check, "The longest outage of raft rose", "election-timeout went from 150ms-300ms to 400ms-500ms")
	writeMine(t)
	runLine(t, 0, command)

	writeMine(t, "p50<=50ms", "p50<=1us")
	reproduceFailure(t, check, "misses the threshold", "--update does not accept")
	writeMine(t, "[raft]", "[raft, multipaxos]")
	runLine(t, 0, "gate "+check, "the baseline lacks this run", "out of date")
	writeMine(t, "[raft]", "[multipaxos]")
	runLine(t, 99, "gate "+check, "raft is in the baseline but did not run")

	writeMine(t, "150ms-300ms", "400ms-500ms", "seed: 1", "seed: 2")
	runLine(t, 0, "gate --baseline base --update --seeds 12", "The longest outage of raft rose")
	t.Chdir("base")
	lacks(t, runLine(t, 0, "gate --baseline . -v", "raft/5/sim"), "has changed")
	if err := os.Remove("../mine.yaml"); err != nil {
		t.Fatal(err)
	}
	runLine(t, 2, "gate --baseline .", "mine.json needs its scenario")
	runLine(t, 2, "gate --baseline . --update", "mine.json needs its scenario")
}

func TestLongEditedDelay(t *testing.T) {
	t.Chdir(t.TempDir())
	const fault = "faults: [crash leader at 200ms]"
	writeMine(t, fault, "network: {delay: 5ms}")
	runLine(t, 0, "gate --save base mine.yaml --seeds 6")
	runLine(t, 0, "gate --save fixed mine.yaml --seeds 1 --delay 5ms")
	writeMine(t, fault, "network: {delay: 20ms}")
	runLine(t, 99, "gate --baseline base", "raft takes 300% more time to respond (median)")
	runLine(t, 0, "gate --baseline fixed", "was saved with --delay 5ms, which overrides mine.yaml")
	writeMine(t, fault, "", "p50<=50ms", "p50<=1us")
	runLine(t, 0, "gate --baseline fixed --update --seeds 1", "so the gate will fail")
}
