//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The functions in this file serve the commands that take the result of a run in place of a scenario.

// isRunResult reports whether path is a file that consbench run saved. It does not read pipes, which can be read
// only once.
func isRunResult(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && result.SchemaOf(path) == result.Schema
}

// warnOfResult says why a run with the given settings may differ from the result that s stands for. It does nothing
// if s is nil or an ordinary scenario.
func (in *invocation) warnOfResult(s *scenario.Scenario, settings *config.Input) {
	if s == nil || s.Result == nil {
		return
	}
	saved := s.Result
	if saved.Version != bench.ProgramVersion() || saved.Definitions != measure.Definitions {
		in.warn(fmt.Sprintf("%s was written by another build, consbench %s, so the results may differ", s.Name, saved.Version))
	}
	if len(saved.Ignored) > 0 {
		in.warn(fmt.Sprintf("%s has settings that this build cannot apply: %s", s.Name, strings.Join(saved.Ignored, ", ")))
	}
	for _, f := range settings.Withheld(&saved.Config) {
		in.warn(fmt.Sprintf("%s ran with %s, which is never taken from a file; to use it, give that flag yourself", s.Name, f))
	}
}

// followed returns the value of [result.File.Followed] for a run of cfg.
func (in *invocation) followed(cfg *config.Config) []result.Difference {
	return lists.Map(in.Followed(cfg), func(d config.Difference) result.Difference {
		return result.Difference{Option: d.Name, Values: []string{d.Old, d.New}}
	})
}

// checkRestoredFiles returns an error for each input file of which only a result has the contents. It is for the
// commands that pass their settings to another program as flags, which cannot hold a topology or a cost model.
func (in *invocation) checkRestoredFiles() error {
	var errs flagErrors
	for _, name := range in.RestoredFiles() {
		errs.addIf(name == "topology" || name == "cost", name, "this command needs the file itself; name it with --%s", name)
	}
	return errors.Join(errs...)
}

// changesResult reports whether a side such as theirs.json:nodes=5 changes the settings of a result. A colon that is
// followed only by a protocol selects saved runs instead.
func changesResult(path, afterColon string) bool {
	hasSettings := strings.ContainsAny(afterColon, "=,") || config.RunSettings.Find(afterColon) != nil
	_, err := os.Stat(path + ":" + afterColon)
	return hasSettings && err != nil && isRunResult(path)
}

// runsResultsAgain reports whether the results among the sides of a comparison serve as scenarios. Their saved runs
// would usually have too few seeds, and may come from another build or machine.
func (c *invocation) runsResultsAgain() bool {
	for _, arg := range c.args {
		for i := range len(arg) {
			if arg[i] == ':' && changesResult(arg[:i], arg[i+1:]) {
				return true
			}
		}
	}
	return c.HasFlag("protocol") && len(c.args) == 1
}

// findDropped records in each side that is a protocol which settings of the first saved side it lacks. If one lacks
// any, it returns the command that gives those sides the settings of the file.
func (c *invocation) findDropped(args []sideArg, inputs []*config.Input, sides []compare.Side) (matched []string) {
	saved := lists.Find(sides, func(s compare.Side) bool { return s.File != nil })
	if saved == nil {
		return nil
	}
	better := *c
	better.args = lists.Map(args, func(n sideArg) string { return n.arg })
	for i, n := range args {
		if n.recorded != nil || n.scenario != nil {
			continue
		}
		applicable := saved.Config.Only(c.protocols, n.protocol)
		sides[i].Dropped = lists.Map(inputs[i].Dropped(&applicable), config.Flag.String)
		settings := n.settings
		hasOther := slices.ContainsFunc(saved.File.Runs, func(r result.Run) bool { return r.Protocol != n.protocol })
		if hasOther || len(settings) == 0 {
			settings = append([]string{"protocol=" + n.protocol}, settings...)
		}
		better.args[i] = saved.Path + ":" + strings.Join(settings, ",")
	}
	if !slices.ContainsFunc(sides, func(s compare.Side) bool { return len(s.Dropped) > 0 }) {
		return nil
	}
	return better.commandLine("compare", c.RunFlags(), c.CommandFlags())
}
