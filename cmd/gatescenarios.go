//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/gate"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// savesScenarios reports whether --save writes the baselines of the user's scenarios instead of the standard suite.
func (k *gating) savesScenarios() bool { return k.save != "" && len(k.args) > 0 }

// readScenarios makes each argument a workload of --save.
func (k *gating) readScenarios() error {
	var errs []error
	for _, arg := range k.args {
		s, err := k.readScenario(arg)
		sameFile := func(other gate.Scenario) bool { return strings.EqualFold(other.Workload, s.Workload) }
		if other := lists.Find(k.options.Scenarios, sameFile); err == nil && other != nil {
			err = fmt.Errorf("%s and %s would both be saved as %s.json; rename one of them", other.Name, arg, s.Workload)
		}
		k.options.Scenarios, errs = append(k.options.Scenarios, s), append(errs, err)
	}
	return errors.Join(errs...)
}

// readScenario returns the workload of one argument, with the flags and variables applied to it.
func (k *gating) readScenario(arg string) (gate.Scenario, error) {
	s, err := scenario.Load(arg)
	if err != nil {
		return gate.Scenario{}, err
	}
	one := *k.invocation
	one.Input, one.args, one.scenario = k.With(), []string{arg}, s
	if k.IsSet("exec") { // The gate then checks only the program.
		one.Input = k.With("protocol", smr.ExecName)
	}
	s.Assign(one.Input)
	if !one.IsSet("network") {
		one.AssignFlag("network", bench.NetworkSim)
	}
	one.expandAll(new(command))
	k.warnOfScenario(s, one.Input)
	var errs flagErrors
	given, _ := one.Resolve()
	errs.addIf(given.Network != bench.NetworkSim, "network", "a baseline must be simulated; use --network sim")
	cfg, err := one.runConfig(append(errs, given.RefuseSearch())...)
	k.noEffect = slices.Concat(k.noEffect, one.noEffect)
	stems := lists.Map(scenario.Split(arg), func(name string) string {
		return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
	})
	return gate.Scenario{
		Name: s.Name, Workload: strings.Join(stems, scenario.Separator), Config: cfg,
		Rerun:  one.commandLine("run", one.RunFlags()),
		Expect: func(file *result.File) []result.Expectation { return evaluate(s.Expect, file) },
	}, err
}
