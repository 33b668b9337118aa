//go:build !js

package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file leads from the flags, the variables and the scenarios of any command to its [config.Input]. A setting
// that the command cannot use is refused if it is a flag. Otherwise it is only listed, because a file or a variable
// serves many commands.

// refuseFlags removes the flags that the command cannot use, and returns an error for each.
func (in *invocation) refuseFlags(k *command) error {
	var errs flagErrors
	for _, s := range lists.Pointers(in.Settings) {
		if in.HasFlag(s.Name) && !s.Accepts(k.settingsUse, in.Text(s.Name)) {
			reason := s.ExcludedFrom(k.settingsUse).Reason
			errs = append(errs, in.Locate(wrongFlag(s.Name, "is not supported by %s, because %s", k.name(), reason)))
			in.Unset(s.Name)
		}
	}
	return errors.Join(errs...)
}

// readLowerSources adds the settings from the environment and the scenarios. Flags, which take
// precedence, have already been read.
func (in *invocation) readLowerSources(k *command) (err error) {
	skip := func(a config.Assignment) bool {
		if k.varies != nil && k.varies(a.Name) {
			return true
		}
		s := in.Settings.Find(a.Name)
		isOwnFlag := s.FlagOnly && s.Var != nil // The command gives the name another meaning.
		isUnused := isOwnFlag || !s.Accepts(k.settingsUse, a.Value) || (k.ignores != nil && k.ignores(in, a))
		if isUnused {
			in.noteUnused(a.Origin)
		}
		return isUnused
	}
	if slices.ContainsFunc(in.Settings, func(s config.Setting) bool { return !s.FlagOnly }) {
		in.AssignExcept(skip, func(*config.Input) { in.readVariables(k) })
	}
	isSeparate := k.separatesScenarios != nil && k.separatesScenarios(in.args)
	if !k.takesScenario || len(in.args) == 0 || isSeparate {
		return nil
	}
	if in.scenario, err = scenario.LoadAll(in.args); err != nil {
		return err
	}
	if test := in.scenario.Test(); test != nil && in.Settings.Find("fault").ExcludedFrom(k.settingsUse) != nil {
		return fmt.Errorf("%s chooses its own faults, so it cannot run %s; remove that, or use: %s",
			k.name(), test.Name, strings.Join(in.commandLine("run"), " "))
	}
	in.AssignExcept(skip, in.scenario.Assign)
	in.scenario.Expect = slices.DeleteFunc(in.scenario.Expect, func(e scenario.Expected) bool {
		isForTrials := k.settingsUse == config.InElections && !in.scenario.Builtin && values.InTrials(e.Threshold.Metric.Name)
		isUnused := k.settingsUse&withoutExpectations != 0 && !isForTrials
		if isUnused {
			in.unused = append(in.unused, "the threshold "+e.Threshold.String())
		}
		return isUnused
	})
	if k.varies != nil { // The command checks each of its configurations.
		return nil
	}
	return in.scenario.Check(in.Input)
}

// refuseCount returns an error if a scenario, which an experiment takes as a whole, has a count. s may be nil. A saved
// result is repeated as it ran.
func refuseCount(s *scenario.Scenario, use config.Use) error {
	if s == nil || s.Result != nil {
		return nil
	}
	own := s.Alone()
	if !own.IsSet("count") {
		return nil
	}
	reason := config.RunSettings.Find("count").ExcludedFrom(use).Reason
	return own.Locate(wrongFlag("count", "is not supported by this command, because %s", reason))
}

// warnOfScenario says where a run with the given settings differs from what the files of s describe. s may be nil.
func (in *invocation) warnOfScenario(s *scenario.Scenario, settings *config.Input) {
	if s == nil || s.Check(settings) != nil {
		return
	}
	in.warnOfResult(s, settings)
	for _, file := range s.Files() {
		in.warnOfResult(file, settings)
	}
	if keys := s.Replaced(); keys != nil {
		in.warn(fmt.Sprintf("%s replaces your %s", s.Test().Name, doc.And(keys)))
	}
}

// withoutExpectations are the commands whose runs are not those for which the expectations of a scenario were written.
// The user's limits on elections do apply to election trials.
const withoutExpectations = config.InSweep | config.InAdvise | config.InElections

// readVariables adds the settings from the environment.
func (in *invocation) readVariables(k *command) {
	environ, known := os.Environ(), variableSettings(in.commands())
	for _, s := range lists.Pointers(in.Settings) {
		variable := config.Variable(s.Name)
		isRunFlag := s.FlagOnly && config.RunSettings.Find(s.Name) != nil
		isForOthers := slices.Contains(known, s.Name) || s.ExcludedFrom(k.settingsUse) != nil
		if isRunFlag && isForOthers && os.Getenv(variable) != "" && !in.HasFlag(s.Name) {
			in.unused = append(in.unused, variable)
			environ = slices.DeleteFunc(environ, func(entry string) bool { return strings.HasPrefix(entry, variable+"=") })
		}
	}
	in.AssignVariables(environ, known)
}

// noteUnused records that the command does not use a variable or a key.
func (in *invocation) noteUnused(from config.Origin) {
	key, _, _ := strings.Cut(from.Path, "[") // The items of a list count as one.
	in.unused = append(in.unused, cmp.Or(key, from.Text))
}

// warnOfUnused lists the variables and keys that the command does not use.
func (in *invocation) warnOfUnused(name string) {
	if len(in.unused) > 0 {
		in.warn(fmt.Sprintf("%s does not use %s", name, doc.And(lists.Unique(in.unused))))
	}
	in.unused = nil
}

// checkScenarios refuses the first argument that is neither a scenario nor a result.
func (p program) checkScenarios(args []string) error {
	if i := slices.IndexFunc(args, func(arg string) bool { return !scenario.Is(arg) }); i >= 0 {
		return unexpectedArgument(args[i:], p.protocols)
	}
	return nil
}
