package main

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// writeMine writes the scenario mine.yaml, with pairs of old and new texts replaced.
func writeMine(t *testing.T, edits ...string) {
	const text = `protocols: [raft]
seed: 1
timers: {election-timeout: 150ms-300ms}
workload: {rate: 200/s, duration: 2s}
faults: [crash leader at 200ms]
expect: [p50<=50ms]
`
	if err := os.WriteFile("mine.yaml", []byte(strings.NewReplacer(edits...).Replace(text)), 0o666); err != nil {
		t.Fatal(err)
	}
}

// reproduceFailure runs a failing gate and then the command that it prints, which must give the reported figure. It
// returns that command.
func reproduceFailure(t *testing.T, flags string, want ...string) string {
	t.Helper()
	report := runLine(t, 99, "gate -o gate.json "+flags, want...)
	report = strings.Join(strings.Fields(strings.ReplaceAll(report, `\`, "")), " ")
	printed := regexp.MustCompile(`With that seed, \S+ is (\S*\w).*? REPRODUCE consbench (run .*? --threshold '.*?')`).FindStringSubmatch(report)
	if printed == nil {
		t.Fatalf("no reproduction in: %s", report)
	}
	figure, command := printed[1], printed[2]
	runLine(t, 99, command+" -o run.json", figure)
	var g result.Gate
	text, _ := os.ReadFile("gate.json")
	if err := json.Unmarshal(text, &g); err != nil {
		t.Fatal(err)
	}
	run, err := result.Load("run.json")
	if err != nil {
		t.Fatal(err)
	}
	if got, row := run.Expectations[0], g.Reproduction.Row; got.Metric != row.Metric || *got.Value != *row.New {
		t.Errorf("%s gives %s=%v, but the gate reported %s=%v", command, got.Metric, *got.Value, row.Metric, *row.New)
	}
	return command
}

func TestResultOfRunKeepsItsSettings(t *testing.T) {
	t.Chdir(t.TempDir())
	writeMine(t)
	runLine(t, 0, "run mine.yaml -p raft,multipaxos --q1 2 --loss 1% --threshold p50<=1s -o base.json")
	lacks(t, runLine(t, 0, "gate --baseline base.json"), "The scenario")
	writeMine(t, "150ms-300ms", "400ms-500ms", "p50<=50ms", "p50<=1us")
	runLine(t, 0, "gate --baseline base.json", "mine.yaml has changed: election-timeout", "it now expects", "The gate ignored this")
	reproduceFailure(t, "--baseline base.json --threshold unavailable<=10ms")
}

func TestEditsThatFiguresCannotJudgeDoNotPass(t *testing.T) {
	t.Chdir(t.TempDir())
	edit := func(timeout, readMode string) {
		text := "workload: {rate: 200/s, read-ratio: 50%, duration: 1s}\ncluster: {read-mode: " + readMode + "}\n" +
			"timers: {heartbeat: 30ms, election-timeout: " + timeout + "}\n"
		if err := os.WriteFile("mine.yaml", []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	edit("150ms-300ms", "index")
	runLine(t, 0, "gate --save base mine.yaml --seeds 6")
	edit("150ms-400ms", "index")
	runLine(t, 4, "gate --baseline base", "its runs have no failover")
	edit("150ms-300ms", "lease")
	runLine(t, 99, "gate --baseline base", "The edited scenario promises less")
	runLine(t, 0, "gate --baseline base --update")
	runLine(t, 0, "gate --baseline base")
}
