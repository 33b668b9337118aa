//go:build long

package main

import (
	"strings"
	"testing"
)

// TestLongNoteOnThreeReplicasOfEPaxos checks where reports name the difference from the paper.
func TestLongNoteOnThreeReplicasOfEPaxos(t *testing.T) {
	for command, want := range map[string]int{
		"run -p epaxos --conflicts 50%":                               1,
		"run -p epaxos --mix ycsb-a --verbose":                        1,
		"run -p raft,epaxos --conflicts 50% --repeat 2":               1,
		"compare raft epaxos --conflicts 50%":                         1,
		"sweep -p epaxos --conflicts 50% --over nodes=5,3 --repeat 1": 1,
		"run -p epaxos --conflicts 50% -n 5":                          0,
		"run -p mencius --conflicts 50%":                              0,
		"run -p epaxos --conflicts 0%":                                0,
		"run -p epaxos --mix ycsb-c":                                  0,
		"run -p epaxos":                                               0,
	} {
		report := succeeds(t, strings.Fields(command+" --rate 200/s -d 200ms --warmup 50ms --quiet")...)
		if got := strings.Count(report, "thrifty"); got != want {
			t.Errorf("%s has the note %d times, want %d:\n%s", command, got, want, report)
		}
	}
}
