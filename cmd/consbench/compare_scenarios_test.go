package main

import (
	"os"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

// writeScenarios writes short scenario files into a new working directory.
func writeScenarios(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("COLUMNS", "80")
	const load = "workload: {rate: 200/s, warmup: 50ms, duration: 1500ms}\n"
	for name, text := range map[string]string{
		"calm.yaml":  load + "protocols: [epaxos]\nexpect: [p50<=1ns]\n",
		"crash.yaml": load + "faults: [crash leader at 100ms]\n",
		"split.yaml": load + "faults: [isolate all at 100ms for 1s]\n",
		"move.yaml":  load + "faults: [transfer to follower at 100ms]\noutcome: response.max\n",
		"typo.yaml":  load + "outcome: respones.p50\n",
	} {
		if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

// savedTable reads the result of a comparison.
func savedTable(t *testing.T, path string) *result.Comparison {
	t.Helper()
	data, err := os.ReadFile(path)
	c := new(result.Comparison)
	if err == nil {
		err = result.Unmarshal(data, c)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCompareInScenariosThatASideCannotRun(t *testing.T) {
	writeScenarios(t)
	text := runLine(t, 0, "compare raft epaxos multipaxos --scenarios calm.yaml,move.yaml --pairs 1 --quiet")
	mustMatch(t, text, `move.yaml response.max \S+ not run \d`, `NOT RUN move.yaml: epaxos: .*transfer`)
}

func TestCompareInScenariosRefusesMistakes(t *testing.T) {
	writeScenarios(t)
	for args, want := range map[string]string{
		"raft paxos --scenarios standrad":                          `did you mean "standard"`,
		"raft paxos --scenarios typo.yaml":                         `typo.yaml:2:10: outcome: unknown metric`,
		"raft --scenarios steady":                                  "needs two sides",
		"raft wan --scenarios steady":                              "must be a protocol, a program or a file",
		"raft raft:bacth=1 --scenarios standard":                   `did you mean "batch"`,
		"raft paxos --scenarios steady --fault 'crash any at 10s'": "would replace the faults",
	} {
		runLine(t, 2, "compare "+args, want)
	}
}
