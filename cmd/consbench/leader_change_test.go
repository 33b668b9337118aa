package main

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/builtin"
	"github.com/consbench/consbench/bench/result/values"
)

func TestHandoverPausesClientsForTwoRoundTrips(t *testing.T) {
	const regions = " --topology 'a b 60ms; a c 60ms; b c 60ms' -d 2s "
	for _, name := range builtin.Names(builtin.WithLeader()) {
		for flags, limit := range map[string]time.Duration{
			// The worst-served clients need another round trip to the new leader.
			"--rate 500/s --fault 'transfer to node 2 at 1s'": 190 * time.Millisecond,
			// No later command wakes the new leader, and the membership may change. The pause includes the time
			// for which the only command had already waited.
			"--clients 1 --client-regions b --fault 'transfer to node 2 at 500ms; remove node 3 at 1500ms'": 180 * time.Millisecond,
		} {
			run, _ := runWithReport(t, "-p "+name+regions+flags)
			ofRun, ofOperation := time.Duration(run.Unavailable), time.Duration(*run.Operations[0].Pause)
			if max(ofRun, ofOperation) > limit {
				t.Errorf("%s %s: the longest gap is %v, and the pause of the transfer %v", name, flags, ofRun, ofOperation)
			}
		}
	}
}

func TestRemovedLeaderHandsOverToTheNearestVoter(t *testing.T) {
	const flags = " --topology 'a b 60ms; a c 20ms; b c 70ms' --rate 200/s -d 1s --fault 'remove leader at 100ms'"
	for _, name := range builtin.Names(builtin.WithLeader()) {
		run, _ := runWithReport(t, "-p "+name+flags)
		if len(run.Elections) != 1 || run.Elections[0].Leader != 3 {
			t.Errorf("%s: want one handover to n3, got %+v", name, run.Elections)
		}
	}
}

// With one follower left, a command needs at most one request and one reply.
func TestNewLeaderSendsNoCommandsToTheDeadOne(t *testing.T) {
	const flags = " --leader 1 --rate 500/s --batch 1 -d 2s --election-timeout 1s-1200ms --fault 'crash leader at 0s'"
	for _, name := range builtin.Names(builtin.WithLeader()) {
		run, _ := runWithReport(t, "-p "+name+flags)
		// Half of the commands wait for the election, and share their messages.
		if messages, known := values.OfRun(run, "messages/commit"); !known || messages > 1.1 {
			t.Errorf("%s: %.2f messages per commit", name, messages)
		}
	}
}
