package main

import (
	"strings"
	"testing"
)

func TestElectionsNameTheDefaultsOfRun(t *testing.T) {
	const flags = "-n 3 --heartbeat 50ms --pre-vote"
	runLine(t, 0, "elections --trials 5", "5 servers", "heartbeat 75ms, no pre-vote", "not idle, and because it defaults to "+flags)
	runLine(t, 0, "elections --trials 5 --topology wan5", "because it defaults to --pre-vote")
	report := runLine(t, 0, "elections --trials 5 "+flags, "3 servers", "heartbeat 50ms, pre-vote", "its cluster is not idle")
	if strings.Contains(report, "defaults to") {
		t.Errorf("the trials have the defaults of run, but:\n%s", report)
	}
}
