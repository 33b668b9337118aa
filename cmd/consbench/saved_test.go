package main

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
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

// TestResultIsReproduced checks that a result gives the same figures again, without the files that its run read.
func TestResultIsReproduced(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	cost, err := os.ReadFile(stored + "cost.json")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir())
	for _, c := range []struct{ flags, input string }{
		{"--rate 200/s -d 1s -p all -n 5 --q1 4 --q2 2 --seed 7 --repeat 2", ""},
		{"--rate 200/s -d 1s --topology input --mix workloadb", "a b 60ms\na c 20ms\nb c 70ms\n"},
		{"--rate 200/s -d 1s --size 200B=95%,50KiB=5% --bandwidth 100Mbit/s", ""},
		{"--rate-file input --size 100B-4KiB", "time,rate\n0,100\n1,333.3\n2,50\n"},
		{"--rate-file input --rate-column sum --rate-from peak -d 1.5s --rate-scale 2/3", "t,a,b\n0,9,1\n1,70,5\n2,90,4\n"},
		{"--clients 2 -d 1s --cost input --storage disk --fsync always --sync-latency 1ms-3ms", string(cost)},
	} {
		if err := os.WriteFile("input", []byte(c.input), 0o600); err != nil {
			t.Fatal(err)
		}
		succeeds(t, append(strings.Fields("run -o first.json "+c.flags), "--fault", "crash leader at 300ms for 100ms")...)
		if err := os.Remove("input"); err != nil {
			t.Fatal(err)
		}
		if text := answers(t, 0, "run first.json -o second.json"); strings.Contains(text, "another build") {
			t.Errorf("%s: %s", c.flags, text)
		}
		figures := func(path string) (all []any) {
			file, err := result.Load(path)
			if err != nil {
				t.Fatal(err)
			}
			for _, r := range file.Runs {
				all = append(all, r.Fingerprint, r.Latency, r.Commands, r.Unavailable, r.PerCommit.WireBytes)
			}
			return append(all, file.Config)
		}
		if !reflect.DeepEqual(figures("first.json"), figures("second.json")) {
			t.Errorf("%s: the second run has other figures", c.flags)
		}
		answers(t, 0, "scenario explain first.json -p raft", "first.json (--seed)")
	}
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

func TestCompareChangedResult(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir())
	succeeds(t, "run", "--rate", "100/s", "-d", "1s", "--fault", "crash leader at 200ms", "-o", "theirs.json")
	const again = "The settings of theirs.json were run again"

	text := answers(t, 0, "compare theirs.json raft:nodes=5 --quiet -o dropped.json",
		"They are not ranked.", "consbench compare theirs.json theirs.json:nodes=5")
	if !strings.HasPrefix(text, "theirs.json ran with --fault 'crash leader at 200ms', but raft:nodes=5 did not.") {
		t.Errorf("the report does not start with the fault:\n%s", text)
	}
	answers(t, 0, "report dropped.json", text)
	answers(t, 0, "compare multipaxos theirs.json", "consbench compare theirs.json:protocol=multipaxos theirs.json")

	answers(t, 0, "compare theirs.json theirs.json:nodes=5 --pairs 6", again, "30 seeds", "election.unavailable")
	answers(t, 0, "compare theirs.json theirs.json:protocol=multipaxos --fault none --pairs 1", again, "--fault none")
	answers(t, 0, "compare raft epaxos --scenarios theirs.json --pairs 1", "theirs.json unavailable")
	if text := answers(t, 0, "compare theirs.json theirs.json:raft"); strings.Contains(text, again) {
		t.Errorf("plain files must be compared as saved:\n%s", text)
	}
	answers(t, 2, "compare theirs.json theirs.json:paxos", "write theirs.json:protocol=paxos")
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
		"--mix workloade": "needs range scans", "--read-mode serializable": "serializable reads are stale",
		"--no-prevote": "--pre-vote=false?", "--no-fsync": "--fsync off?", "--time 1s": "--duration?",
		"--scenario steady": "as an argument",
	} {
		answers(t, 2, "run "+flags, want)
	}
	answers(t, 99, "run --rate 50/s -d 1s --threshold p999<1s", "expected response.p99.9<1s")
}
