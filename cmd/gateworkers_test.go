//go:build long

package cmd

import (
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/nightly"
)

// TestIntegrationGateOnAllCores saves and checks baselines with a user's own program, which has a protocol of its own.
func TestIntegrationGateOnAllCores(t *testing.T) {
	nightly.Only(t)
	if testing.Short() {
		t.Skip("the race detector cannot see into the programs that this test builds")
	}
	m := newUserModule(t)
	m.change(`all[1].Name = "mine"
	if os.Getenv("LEAK") != "" {
		all = gate.Leaky.With(all)
	}
	os.Stdout.WriteString(os.Getenv("CONSBENCH_WORKER_PROCESS"))`)
	m.must("go", "build", "-trimpath", "-o", m.binary, "./tool")
	m.write("crash.yaml", "workload: {rate: 2k/s, duration: 2s}\nfaults: [crash leader at 500ms for 500ms]\n")
	m.write("calm.yaml", "workload: {rate: 2k/s, duration: 2s}\n")

	var seeds [][]result.SeedFigures
	var rows [][]result.GateRow
	for _, cores := range []string{"1", "2"} {
		t.Setenv("GOMAXPROCS", cores)
		t.Setenv("LEAK", "")
		if err := os.RemoveAll(filepath.Join(m.dir, "saved")); err != nil {
			t.Fatal(err)
		}
		status, _, stderr := m.run(m.dir, m.binary,
			strings.Fields("gate --quiet --save saved --seeds 6 -p raft,mine crash.yaml calm.yaml")...)
		if hasWorkers := strings.ContainsAny(stderr, "0123456789"); status != 0 || hasWorkers != (cores != "1") {
			t.Fatalf("%s cores: status %d\n%s", cores, status, stderr)
		}
		file, err := result.Load(filepath.Join(m.dir, "saved", "crash.json"))
		if err != nil {
			t.Fatal(err)
		}
		for _, stored := range file.Seeds {
			for metric := range stored.Metrics {
				if isMeasuredByTheRuntime(metric) {
					delete(stored.Metrics, metric)
				}
			}
		}
		seeds = append(seeds, file.Seeds)

		g, _, _ := m.gate(m.dir, 0, "--baseline saved")
		rows = append(rows, slices.DeleteFunc(g.Rows, func(r result.GateRow) bool { return isMeasuredByTheRuntime(r.Metric) }))

		t.Setenv("LEAK", "yes")
		if g, report, _ := m.gate(m.dir, exitGate, "--baseline saved"); failedProtocols(g, "heap.growth") != "mine raft" {
			t.Errorf("%s cores: the gate missed a leak:\n%s", cores, report)
		}
	}
	if len(seeds[0]) != 2 || !reflect.DeepEqual(seeds[0], seeds[1]) {
		t.Errorf("one core saves\n%v\nand two save\n%v", seeds[0], seeds[1])
	}
	if len(rows[0]) == 0 || !reflect.DeepEqual(rows[0], rows[1]) {
		t.Errorf("one core gives the rows\n%v\nand two give\n%v", rows[0], rows[1])
	}
}

func isMeasuredByTheRuntime(metric string) bool {
	return strings.HasPrefix(metric, "heap.") || strings.HasPrefix(metric, "allocs/")
}
