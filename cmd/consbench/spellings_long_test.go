//go:build long

package main

import (
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/support/nightly"
)

func TestLongOtherSpellingsRunLikeTheStandardOnes(t *testing.T) {
	nightly.Only(t)
	t.Chdir(t.TempDir())
	const short = " -d 50ms --warmup 0s"
	const run = "run" + short
	for _, c := range []struct{ command, typed, standard string }{
		{run, "--rate 1000 --size 1024", "--rate 1k/s --size 1KiB"},
		{run, "-R2k --size 100-200=90%,4096=10%", "--rate 2k/s --size 100B-200B=90%,4KiB=10%"},
		{run, "-c 8 --replicas 5 -q", "--clients 8 --nodes 5 --quiet"},
		{run, "--concurrency 8 --runs 2 --sim", "--clients 8 --repeat 2 --network sim"},
		{run, "--qps 500 --val-size 8", "--rate 500/s --size 8B"},
		{run, "--fault 'kill follower at 20ms'", "--fault 'crash follower at 20ms'"},
		{run, "--fault 'pause node 1 at 10ms and Kill node 2 at 20ms'", "--fault 'pause node 1 at 10ms; crash node 2 at 20ms'"},
		{"run --warmup 0s", "--phase 'hold 2k/s for 20ms; constant 1k/s for 20ms'", "--phase 'steady 2k/s for 20ms; steady 1k/s for 20ms'"},
		{run + " --rate 1k/s", "--read-mode serializable", "--read-mode stale"},
		{run, "Multi-Paxos raft", "-p multipaxos,raft"},
		{run, "-p raft -p multi_paxos", "-p raft,multipaxos"},
		{run, "paxos steady", "steady -p paxos"},
		{"compare" + short, "raft multi-paxos:batch=1 -c 2 --runs 2", "raft multipaxos:batch=1 --clients 2 --pairs 2"},
		{"sweep --repeat 1" + short, "multi-paxos --over size=64,1024 -R 1000", "-p multipaxos --over size=64B,1024B --rate 1k/s"},
		{"sweep --repeat 1" + short, "--over size=10..1000:log3 -c 1", "--over size=10B..1000B:log3 --clients 1"},
		{"elections", "multi-paxos --replicas 3 --runs 5", "-p multipaxos -n 3 --trials 5"},
	} {
		got := rerunLine.FindString(runLine(t, 0, c.command+" "+c.typed))
		want := rerunLine.FindString(runLine(t, 0, c.command+" "+c.standard))
		if got != want || want == "" {
			t.Errorf("%s %s:\n got %s\nwant %s", c.command, c.typed, got, want)
		}
	}
	runLine(t, 0, "check multi-paxos --runs 1 -q", "multipaxos")
	runLine(t, 0, "scenario explain steady --tcp --qps 10", "network tcp --network", "rate 10/s --rate")
}

func TestLongFormatPrintsTheExportOfTheSavedResult(t *testing.T) {
	if testing.Short() {
		t.Skip("a simulation gives the race detector nothing to find")
	}
	t.Chdir(t.TempDir())
	output := func(line string) string { return outputOf(t, strings.Fields(line)...) }
	output("run -d 50ms --clients 2 -o base.json")
	for command, formats := range map[string]string{
		"run -d 50ms --clients 2":                          "csv jsonl hlog hgrm gobench junit",
		"compare raft paxos -d 50ms --clients 2 --pairs 2": "csv jsonl gobench",
		"elections --trials 5":                             "csv jsonl gobench",
		"sweep --over clients=1,2 -d 50ms --repeat 1":      "csv jsonl",
		"gate --baseline base.json":                        "jsonl junit",
	} {
		for format := range strings.FieldsSeq(formats) {
			direct := output(command + " -o r.json --format " + format)
			exported := output("export r.json --to " + format)
			if direct != exported || direct == "" {
				t.Errorf("%s --format %s prints\n%s\nbut export prints\n%s", command, format, direct, exported)
			}
			if reported := output("report r.json --format " + format); reported != exported {
				t.Errorf("report --format %s prints\n%s\nbut export prints\n%s", format, reported, exported)
			}
		}
	}
	output("history add base.json")
	runLine(t, 0, "run -d 50ms --clients 2 -o results/own.json")
	runLine(t, 0, "history show results/own.json --format csv", ",throughput,1/s,")
	runLine(t, 0, "export base.json --json", `"metric":"throughput"`)
	runLine(t, 2, "sweep --over clients=1,2 --format hlog", `"hlog" is not one of table, json, markdown, csv, jsonl`)
	runLine(t, 2, "run --format csv --transcript -", "cannot both go to standard output")
}
