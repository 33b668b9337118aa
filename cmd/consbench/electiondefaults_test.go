package main

import "testing"

func TestElectionsHaveTheClusterOfRun(t *testing.T) {
	runLine(t, 0, "elections --trials 5", "3 servers", "heartbeat 50ms", "pre-vote, check-quorum")
}
