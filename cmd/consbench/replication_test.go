package main

import "testing"

// The default clients would all send together, so that a wait could save nothing.
func TestExperimentsShowWhatABatchWaitSaves(t *testing.T) {
	const short = " -d 50ms --warmup 20ms"
	runLine(t, 0, "compare raft raft:batch-wait=200us --pairs 6"+short, "fsyncs/commit", "0.0469 better", "0.0625 better")
	runLine(t, 0, "sweep --over batch-wait=0,200us --repeat 6"+short, "fsyncs/commit", "0.0469 better", "0.0625 better")
}

func TestPipelineInput(t *testing.T) {
	runLine(t, 2, "run --max-inflight 1", "did you mean --pipeline")
	runLine(t, 2, "run -p epaxos --pipeline 1", "--pipeline", "raft or multipaxos")
	runLine(t, 2, "run --batch-wait 2s", "--batch-wait", "use 0s to 1s")
}
