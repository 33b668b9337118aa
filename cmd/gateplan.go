//go:build !js

package cmd

import (
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/workload"
)

// plan says which parts a gate with --against will run, and which flags limit their time. cfg describes its live runs.
func (k *gating) plan(cfg *bench.Config) string {
	o := &k.options
	isProgram, hasLiveRuns := o.Exec != "", cfg.Network != bench.NetworkSim
	lines := []string{"the gate has these parts, and skips the later ones after a regression:"}
	add := func(applies bool, part string) {
		if applies {
			lines = append(lines, "  - "+part)
		}
	}
	simulated := "your workload"
	if o.Suite {
		simulated = "the standard suite"
	}
	add(len(k.baselines) > 0, "repeat the baselines")
	add(!isProgram || o.Build != "", "build "+o.Against+" and the working tree")
	add(!isProgram && (!k.IsSet("cases") || k.cases > 0), "run cases of consbench check")
	add(!isProgram || !hasLiveRuns, "simulate "+simulated+" with both, for "+doc.And(cfg.Protocols))
	add(!isProgram, "find changed code that did not run, and count instructions with valgrind")
	add(hasLiveRuns, "compare both in pairs of live runs")
	if hasLiveRuns {
		budget := workload.FormatDuration(o.Budget)
		if o.FitsBudget {
			budget = "fitted to the nodes"
		}
		lines = append(lines, "--budget ("+budget+") limits only the live pairs.")
	}
	deadline := "not set"
	if o.Deadline > 0 {
		deadline = workload.FormatDuration(o.Deadline)
	}
	return strings.Join(append(lines, "--deadline ("+deadline+") limits the whole gate."), "\n")
}
