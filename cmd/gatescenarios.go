//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/expect"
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
	for _, part := range append([]*scenario.Scenario{s}, s.Files()...) {
		if !part.Builtin && part.Result == nil && part.Files() == nil && part.Dir == "" {
			return gate.Scenario{}, fmt.Errorf("%s is not a regular file, but the gate reads the scenario of a baseline each time", part.Name)
		}
	}
	one := *k.invocation
	one.Input = k.With()
	if k.IsSet("exec") { // The gate then checks only the program.
		one.Input = k.With("protocol", smr.ExecName)
	}
	workload, err := one.workloadOf(s, nil)
	k.warnOfScenario(s, one.Input)
	k.noEffect = slices.Concat(k.noEffect, one.noEffect)
	return workload, err
}

// rereadScenario implements [gate.Options.ReadScenario].
func (k *gating) rereadScenario(name string, saved *bench.Config, flags []string) (gate.Scenario, error) {
	s, err := scenario.Load(name)
	if err != nil {
		return gate.Scenario{}, err
	}
	one := *k.invocation
	one.Input = config.NewInput(withDefaultProtocol(config.RunSettings, k.protocols))
	one.AssignNamed(saved, flags)
	return one.workloadOf(s, saved)
}

// workloadOf adds a scenario to the flags of in, and returns the resulting simulation. saved is the configuration
// of its baseline, whose former defaults it keeps, or nil.
func (in *invocation) workloadOf(s *scenario.Scenario, saved *bench.Config) (gate.Scenario, error) {
	in.args, in.scenario = []string{s.Name}, s
	s.Assign(in.Input)
	if !in.IsSet("network") {
		in.AssignFlag("network", bench.NetworkSim)
	}
	var pins []config.Flag
	if saved != nil {
		pins = append(in.Pin(saved), in.PinFaults(saved)...)
	}
	in.expandAll(new(command))
	var errs flagErrors
	given, _ := in.Resolve()
	errs.addIf(given.Network != bench.NetworkSim, "network", "a baseline must be simulated; use --network sim")
	cfg, err := in.runConfig(append(errs, given.RefuseSearch(), refuseCount(s, config.InGate))...)
	stems := lists.Map(scenario.Split(s.Name), func(name string) string {
		return strings.TrimSuffix(filepath.Base(name), filepath.Ext(name))
	})
	return gate.Scenario{
		Name: s.Name, Workload: strings.Join(stems, scenario.Separator), Config: cfg,
		Flags: in.RunFlags(), Overriding: overriding(in.RunFlags(), s), Pins: pins,
		Expect: func(file *result.File) []result.Expectation { return expect.Evaluate(s.Expect, file) },
	}, err
}

// overriding returns the flags that contradict the user's scenario. Choosing its protocols or simulating it does not.
func overriding(flags []config.Flag, s *scenario.Scenario) []config.Flag {
	alone := s.Alone()
	own, _ := alone.Resolve()
	return lists.Filter(flags, func(f config.Flag) bool {
		name := f.Setting.Name
		isChoice := s.Builtin || name == "protocol" || name == "network"
		return !isChoice && alone.IsSet(name) && f.Setting.Value(&own).String() != f.Value
	})
}
