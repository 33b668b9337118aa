//go:build long && linux

package examples

import (
	"encoding/json"
	"flag"
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/result"
)

var gateTrial = flag.Bool("gate.trial", false, "run the default gate on changes to the hashicorp example, which takes minutes and depends on timing")

const exitRegression = 99

// doubleCPU spins until the process has spent as much CPU time in it as on everything else.
const doubleCPU = `
var wasted int64

func cpuTime() int64 {
	var usage syscall.Rusage
	syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return usage.Utime.Nano() + usage.Stime.Nano()
}

func doubleCPU() {
	useful := cpuTime() - wasted
	for wasted < useful {
		wasted = cpuTime() - useful
	}
}
`

// hashicorpChanges are pull requests to the hashicorp example.
var hashicorpChanges = []struct {
	name   string
	metric string // must fail the gate; empty for a harmless change
	edits  []edit
}{
	{"comment", "", []edit{{"main.go", "// node is one server.", "// node is one member of the cluster."}}},
	{"round trip", "response.p50", []edit{{"main.go", "future :=", "n.raft.Barrier(0).Error(); future :="}}},
	{"election timeout", "unavailable", []edit{{"start.go", ":= opts.ElectionMin", ":= 2 * opts.ElectionMin"}}},
	{"CPU time", "node_cpu/op", []edit{
		{"store.go", `"io"`, `"io"; "syscall"`},
		{"store.go", "return s.execute(r)\n}", "doubleCPU(); return s.execute(r)\n}" + doubleCPU},
	}},
}

func TestIntegrationHashicorpGate(t *testing.T) {
	for _, c := range hashicorpChanges {
		t.Run(c.name, func(t *testing.T) {
			dir := copyHashicorp(t)
			shell(t, dir, "git init -q -b main && git add . && git -c user.name=test -c user.email=test@example.com commit -qm example")
			applyEdits(t, dir, c.edits)
			if !*gateTrial {
				t.Skip("the change applies; make library-trial runs the gate on it")
			}
			status := exitRegression
			if c.metric == "" {
				status = 0
			}
			t.Chdir(dir)
			out := consbench(t, status, "gate", "--against=main", "--build", buildNode, "--exec=./node", "--format=json")
			var gate result.Gate
			if err := json.Unmarshal(out, &gate); err != nil {
				t.Fatal(err)
			}
			var failed []string
			for _, row := range gate.Rows {
				if row.Change != nil {
					t.Logf("%s: %+.1f%% in %d pairs: %s", row.Metric, 100**row.Change, row.Pairs, row.Outcome)
				}
				if row.Outcome == "fail" {
					failed = append(failed, row.Metric)
				}
			}
			if c.metric != "" && !slices.Contains(failed, c.metric) {
				t.Errorf("the gate failed because of %q, want %s", failed, c.metric)
			}
		})
	}
}
