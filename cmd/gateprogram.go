//go:build !js

package cmd

import (
	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/smr"
)

// programDefaults are the defaults of --against with --exec. The load is light enough for a script,
// and the delay is long enough that round trips, not pipes or batching timers, determine the response time.
var programDefaults = [][2]string{{"rate", "200/s"}, {"delay", "25ms"}, {"pairs", "10"}}

// assignProgramDefaults applies [programDefaults] to the settings that the user left out.
func (k *gating) assignProgramDefaults() {
	for _, d := range programDefaults {
		if k.IsSet("exec") && !k.IsSet("endpoints") && k.options.Against != "" && k.scenario == nil {
			k.Assign(config.Assignment{Name: d[0], Value: d[1], Origin: config.Origin{Source: config.FromFile, Text: "the default --" + d[0] + " with " + k.Origin("exec").Text}})
		}
	}
}

// checkProgram validates the flags of a gate for a program, and removes a scenario's other protocols
// from cfg.
func (k *gating) checkProgram(cfg *bench.Config) (errs flagErrors) {
	if cfg.Exec == "" {
		errs.addIf(k.IsSet("build"), "build", "needs --exec or --server to name the program that it builds")
		return errs
	}
	errs = append(errs, config.CheckUnmasked("build", k.options.Build))
	if cfg.IsRunning() {
		errs.addIf(true, "endpoints", "the gate makes no runs of its own on a running cluster; "+
			"save two results with run -o FILE, and use consbench gate OLD.json NEW.json")
		return errs
	}
	errs.addIf(cfg.IsDescribed() && (k.options.Against == "" || len(k.baselines) > 0), "server",
		"a real server cannot be simulated, so it has no baselines; use only --against, as in --against main")
	flag := k.Origin("exec").Text
	errs.addIf(k.options.SelfTest, "self-test", "cannot inject regressions into a program; remove %s", flag)
	errs.addIf(k.HasFlag("protocol") && len(cfg.Protocols) > 1, "protocol", "with %s, the gate checks only the program; remove this flag", flag)
	fix := "remove it, or add --network sim if the nodes have simulated time"
	if cfg.IsDescribed() {
		fix = "remove it"
	}
	for _, t := range k.options.Thresholds {
		errs.addIf(len(k.baselines) == 0 && cfg.Network != bench.NetworkSim && gate.VirtualOnly(t.Metric.Name),
			"threshold", "live runs cannot reproduce %s; %s", t.Metric.Name, fix)
	}
	cfg.Protocols = []string{smr.ExecName}
	if k.options.FitsBudget && k.options.Against != "" && !k.IsSet("duration") && !hasSchedule(cfg) {
		sides := []compare.Side{{Config: *cfg}}
		compare.SuitLinks(sides, !k.IsSet("warmup"))
		*cfg = sides[0].Config
	}
	return errs
}
