package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/cmd"
)

// answers runs a command, checks its exit status and that it prints each wanted text, and returns its output. Runs
// of white space count as one space.
func answers(t *testing.T, status int, command string, wanted ...string) string {
	t.Helper()
	var out bytes.Buffer
	got := cmd.Main(protocols(), strings.Fields(command), &out, &out)
	text := strings.Join(strings.Fields(strings.ReplaceAll(out.String(), "\\\n", "")), " ")
	if got != status {
		t.Fatalf("%s: exit status %d, want %d\n%s", command, got, status, &out)
	}
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%s: no %q in\n%s", command, want, &out)
		}
	}
	return text
}

func TestResultsOfTheFirstReleaseRun(t *testing.T) {
	files, _ := filepath.Glob(stored + "store/runs/*-raft*.json")
	if len(files) != 2 {
		t.Fatal(files)
	}
	for _, path := range files {
		answers(t, 0, "run "+path, "was written by another build, consbench (devel)", "CORRECT")
	}
}

// TestResultStartsNoProgram checks each command that can take its settings from a result.
func TestResultStartsNoProgram(t *testing.T) {
	t.Chdir(t.TempDir())
	text := succeeds(t, "run", "--rate", "100/s", "-d", "1s", "--size", "8B", "--keys", "5", "-o", "-")
	text = strings.ReplaceAll(text, `"raft"`, `"exec"`)
	text = strings.Replace(text, `"config": {`, `"config": {"exec": "mkdir started", "future": 1,`, 1)
	if err := os.WriteFile("theirs.json", []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, command := range []string{
		"run theirs.json", "compare theirs.json theirs.json:nodes=5", "compare exec raft --scenarios theirs.json",
		"gate --against HEAD theirs.json", "play theirs.json -n 5 --html page.html", "scenario validate theirs.json",
	} {
		answers(t, 2, command, "ran with --exec 'mkdir started'", "exec needs --exec COMMAND", "cannot apply: future")
	}
	answers(t, 0, "run theirs.json -p raft", "--size 8B")
	if _, err := os.Stat("started"); err == nil {
		t.Error("the command of the file was run")
	}
}

func TestOtherSpellings(t *testing.T) {
	answers(t, 0, "scenario explain -p all", "raft,multipaxos,paxos,mencius,epaxos")
	answers(t, 0, "scenario explain -p all --read-mode lease --read-ratio 50%", "epaxos is left out", " raft,multipaxos ")
	answers(t, 0, "elections -p all --trials 5", "--protocol raft,multipaxos")
	answers(t, 0, "compare all --rate 50/s -d 1s --pairs 1", "compare raft multipaxos paxos mencius epaxos")
	for flags, want := range map[string]string{
		"--mix workloadb": "mix ycsb-b", "--mix workloads/workloada": "mix ycsb-a", "--mix F": "mix ycsb-f",
		"--network TCP": "network tcp", "--read-mode ReadIndex": "read-mode index", "--pre-vote=off": "pre-vote false",
	} {
		answers(t, 0, "scenario explain "+flags, want)
	}
	for flags, want := range map[string]string{
		"--mix workloade": "needs range scans",
		"--no-prevote":    "--pre-vote=false?", "--no-fsync": "--fsync off?", "--time 1s": "--duration?",
		"--scenario steady": "as an argument",
	} {
		answers(t, 2, "run "+flags, want)
	}
	answers(t, 99, "run --clients 1 -d 1s --threshold p999<1s", "expected response.p99.9<1s")
}
