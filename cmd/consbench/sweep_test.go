package main

import (
	"strings"
	"testing"
)

// sweepAcrossRegions returns the arguments of a short sweep in wan5.
func sweepAcrossRegions(args string) []string {
	return strings.Fields("sweep --quiet --topology wan5 --warmup 100ms -d 600ms " + args)
}

// TestSweepSharesWorkload checks that a larger cluster gets the same open loop, and that one seed gives no verdict.
func TestSweepSharesWorkload(t *testing.T) {
	expectOutput(t, 0, sweepAcrossRegions("--over nodes=3,5 --repeat 1"),
		"There are too few runs for a verdict", "open loop 500/s", "LEADER us-east-1", "DERIVED --election-timeout 400ms-800ms vs 1s-2s", "--repeat 1")
	expectOutput(t, 0, sweepAcrossRegions("--over nodes=3 --clients 64"), "closed loop 64 clients", "--clients 64")
}

// TestSweepHeadline checks that whatever limits a ranking precedes the table, with or without verdicts.
func TestSweepHeadline(t *testing.T) {
	for args, want := range map[string][]string{
		"--over nodes=3,5,7,9 --repeat 6":                                                     {"failures tolerated: 1 for nodes=3; 2 for nodes=5", "ADDED COST messages/commit at nodes=9: 4.0x higher"},
		"-p raft,multipaxos --over nodes=3,5":                                                 {"failures tolerated: 1 for nodes=3; 2 for nodes=5"},
		"-p multipaxos -n 5 --over q2=3,5":                                                    {"failures tolerated: 2 for q2=3; 0 for q2=5"},
		"--over read-mode=index,stale --mix ycsb-b --keys 10":                                 {"reads: linearizable for read-mode=index; possibly stale for read-mode=stale"},
		"--over fsync=always,off --over nodes=3,5 --storage disk":                             {"not durable for fsync=off", "2 for nodes=5", "syncs take no time"},
		"--over bandwidth=500Kbit/s,1Gbit/s":                                                  {"OVERLOAD raft at 500Kbit/s"},
		"--over size=64B,128B --repeat 2 --leader 1 --fault 'crash node 1 at 100ms for 50ms'": {"LEADER HIT in 2 of 2 runs"},
	} {
		if !strings.Contains(args, "--repeat") {
			args += " --repeat 1"
		}
		paragraphs := strings.Split(succeeds(t, words("sweep --quiet --rate 500/s --warmup 50ms -d 600ms "+args)...), "\n\n")
		headline := strings.Join(strings.Fields(paragraphs[1]), " ")
		for _, text := range want {
			if !strings.Contains(headline, text) {
				t.Errorf("sweep %s: the headline lacks %q:\n%s", args, text, paragraphs[1])
			}
		}
	}
}
