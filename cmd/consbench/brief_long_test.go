//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongRunReportOpensWithInstability(t *testing.T) {
	const (
		stable      = "Three simulated Raft replicas answered"
		unrecovered = "The cluster had not recovered at the end of the run: "
		noQuorum    = "--fault 'crash node 1 at 1s; crash node 2 at 1s'"
	)
	for flags, want := range map[string]string{
		"--fault 'crash leader at 1s'":            stable,
		"--fault 'pause all at 1s for 1.5s'":      stable,
		"--fault 'transfer to follower at 1s'":    stable,
		"--groups 9 --fault 'crash node 1 at 1s'": stable,
		noQuorum:                     unrecovered + "an outage",
		"-p raft,epaxos " + noQuorum: "With raft and epaxos, the cluster had not recovered",
		"-p epaxos --topology wan5 --fault 'pause node 1 at 2.5s'":                      unrecovered + "some clients",
		"--groups 9 --active-groups 1 --fault 'crash node 2 at 2.95s'":                  unrecovered + "a failover",
		"--bandwidth 800kbit/s --fault 'pause all at 500ms for 1.5s'":                   unrecovered + "its backlog was shrinking",
		"--fault 'disk slow 200ms all at 1s'":                                           unrecovered + "the slowest responses",
		"--bandwidth 300kbit/s":                                                         "The cluster did not keep up with the load",
		"-d 5s --loss 40% --packets none --election-timeout 60ms-80ms --pre-vote=false": "The cluster held ",
	} {
		text := succeeds(t, words("run --rate 200/s -d 3s "+flags)...)
		if !strings.HasPrefix(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("run %s does not start with %q:\n%s", flags, want, text)
		}
	}
}

func TestLongBriefRunReport(t *testing.T) {
	nightly.Only(t)
	const crash = " --warmup 0s -d 1s --fault 'crash node 3 at 300ms for 400ms'"
	var names []string
	for _, p := range protocols() {
		names = append(names, p.Name)
		for _, flags := range []string{
			"--rate 300/s",
			"--rate 300/s --storage disk --sync-latency 1ms",
			"--clients 2 --mix ycsb-a --storage disk --sync-latency 1ms",
			"--rate 100/s --topology wan5",
		} {
			checkBriefReport(t, "-p "+p.Name+" "+flags+crash, "THROUGHPUT", "LATENCY", "COMMIT", "FAULTS")
		}
	}
	checkBriefReport(t, "--rate 300/s --groups 20"+crash, "GROUPS", "FAULTS")
	checkBriefReport(t, "--rate 300/s --groups 20 -d 1s --fault 'drain node 1 at 300ms'", "PERIODS")
	checkBriefReport(t, "--rate 300/s --mix ycsb-a --read-mode stale"+crash, "STALENESS")
	checkBriefReport(t, "--rate 100/s -d 10s --fault 'crash leader every 1s for 500ms'", " elected")
	checkBriefReport(t, "--rate 300/s --fault 'transfer to follower at 1s; replace node 2 at 3s'", "PERIODS")
	checkBriefReport(t, "--rate 300/s -p "+strings.Join(names, ",")+crash, "SIDE BY SIDE", "RESPONSE")
	checkBriefReport(t, "-p raft,multipaxos --rate 1k/s --fault 'crash leader at 2s for 1s'", " election.elected", "RESPONSE")
}
