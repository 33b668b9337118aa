package main

import (
	"path/filepath"
	"strings"
	"testing"
)

// fitsOnScreen runs consbench run with the flags, and checks the size and the labels of its report.
func fitsOnScreen(t *testing.T, flags string, height int, labels ...string) {
	t.Helper()
	t.Setenv("COLUMNS", "80")
	text := succeeds(t, words("run --quiet "+flags)...)
	counted, inWarning := 0, false
	for line := range strings.Lines(text) {
		if len(line) > 80+len("\n") {
			t.Errorf("run %s: this line is too long: %s", flags, line)
		}
		inWarning = strings.HasPrefix(line, "WARNING") || inWarning && strings.HasPrefix(line, " ")
		// The warnings of a live run depend on the machine, and decide whether blank lines are removed.
		varies := strings.Contains(flags, "--network") && (inWarning || line == "\n")
		if !varies {
			counted++
		}
	}
	if counted > height {
		t.Errorf("run %s: %d lines, want at most %d:\n%s", flags, counted, height, text)
	}
	for _, label := range append(labels, "CORRECT ", "RERUN ") {
		if !strings.Contains(text, "\n"+label) {
			t.Errorf("run %s: no line starts with %q:\n%s", flags, label, text)
		}
	}
}

func TestRunReportFitsOnScreen(t *testing.T) {
	const crash = " --warmup 0s -d 1s --fault 'crash node 3 at 300ms for 400ms'"
	const regionsTable = 8 // five regions, their heading and a blank line
	var names []string
	for _, p := range protocols() {
		names = append(names, p.Name)
		for flags, height := range map[string]int{
			"--rate 300/s": 40,
			"--rate 300/s --storage disk --sync-latency 1ms":             40,
			"--clients 2 --mix ycsb-a --storage disk --sync-latency 1ms": 40,
			"--rate 100/s --topology wan5":                               40 + regionsTable,
		} {
			fitsOnScreen(t, "-p "+p.Name+" "+flags+crash, height, "THROUGHPUT", "LATENCY", "COMMIT", "FAULTS")
		}
	}
	fitsOnScreen(t, "--rate 300/s --groups 20"+crash, 40, "GROUPS", "FAULTS")
	fitsOnScreen(t, "--rate 300/s --groups 20 -d 1s --fault 'drain node 1 at 300ms'", 40, "ADMIN OPERATIONS")
	fitsOnScreen(t, "--rate 300/s --mix ycsb-a --read-mode stale"+crash, 40, "STALENESS")
	fitsOnScreen(t, "--rate 100/s -d 10s --fault 'crash leader every 1s for 500ms'", 40, " elected")
	fitsOnScreen(t, "--rate 300/s --fault 'transfer to follower at 1s; replace node 2 at 3s'", 40, "ADMIN OPERATIONS")
	fitsOnScreen(t, "--rate 300/s -p "+strings.Join(names, ",")+crash, 50, "SIDE BY SIDE", "COMMIT")
	// make run also prints its command.
	fitsOnScreen(t, "-p raft,multipaxos --fault 'crash leader at 2s for 1s'", 49, " election.elected", "COMMIT")
}

func TestVerboseRunReport(t *testing.T) {
	file := filepath.Join(t.TempDir(), "result.json")
	run := append(words("run --rate 100/s --fault 'crash leader at 2s for 1s' -o"), file)
	for _, args := range [][]string{run, {"report", file}, {"history", "show", file}} {
		brief, full := succeeds(t, args...), succeeds(t, append(args, "--verbose")...)
		for _, label := range []string{"COMMANDS", "TIMERS", "OVER TIME", "PER COMMIT", "MACHINE"} {
			if strings.Contains(brief, label) || !strings.Contains(full, label) {
				t.Errorf("%s must print %s with --verbose, and only then", args[0], label)
			}
		}
		if strings.Contains(brief, "See the warning") || !strings.Contains(brief, "percentiles that need more samples") {
			t.Errorf("%s must warn about too few samples only at the end:\n%s", args[0], brief)
		}
	}
}

func TestRunReportOpensWithInstability(t *testing.T) {
	const (
		stable      = "Throughput was"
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
		"-p epaxos --topology wan5 --fault 'pause node 1 at 2.5s'":     unrecovered + "some clients",
		"--groups 9 --active-groups 1 --fault 'crash node 2 at 2.95s'": unrecovered + "a failover",
		"--bandwidth 800kbit/s --fault 'pause all at 500ms for 1.5s'":  unrecovered + "the slowest responses",
		"--bandwidth 300kbit/s": "The cluster did not keep up with the load",
		"-d 5s --loss 30% --election-timeout 60ms-80ms --pre-vote=false": "The cluster held ",
	} {
		text := succeeds(t, words("run --rate 200/s -d 3s "+flags)...)
		if !strings.HasPrefix(strings.Join(strings.Fields(text), " "), want) {
			t.Errorf("run %s does not start with %q:\n%s", flags, want, text)
		}
	}
}
