//go:build long

package main

import (
	"testing"
)

func TestLongFsyncAlwaysSeparatesClients(t *testing.T) {
	const note = "The verdict can change with independent clients"
	for _, flags := range []string{"", "-p multipaxos --size 1KiB-8KiB --seed 4", "-p multipaxos --size 1KiB-8KiB --seed 2"} {
		run, report := runWithReport(t, syncEachEntry+"--clients max "+flags)
		expectFigure(t, run, "throughput", 100, 0.03)
		lacks(t, report, note)
	}
	run, _ := runWithReport(t, syncEachEntry+"-d 1s --think-time 0s", note)
	expectFigure(t, run, "throughput", 64/0.012, 0.03)

	const compare = "compare raft:fsync=batch raft:fsync=always --storage disk --sync-latency 10ms --pairs 6 -d 2s"
	lacks(t, runLine(t, 0, compare, "x lower"), note)
	runLine(t, 0, compare+" --think-time 0s", note)
}
