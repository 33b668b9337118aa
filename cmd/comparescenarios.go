//go:build !js

package cmd

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	nodes "github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// plannedRow is a scenario of compare --scenarios before it runs. It is an ordinary comparison with its own arguments.
type plannedRow struct {
	result.ScenarioRow
	source  *scenario.Scenario
	options comparing
	call    invocation
	sides   []compare.Side // those that can run; fewer than two if the row is skipped
	errs    []error        // by side of the table, why it cannot run
}

// prepareTable checks the command line of compare --scenarios, and plans its rows.
func (k *comparing) prepareTable(c *invocation, out *output) (action, error) {
	scenarios, err := loadScenarios(k.scenarioList)
	err = errors.Join(err, k.readTableSides(c))
	if err = errors.Join(err, c.Locate(k.checkTable(c), k.check(c), out.check(c.Input))); err != nil {
		return nil, err
	}
	rows := lists.Map(scenarios, func(s *scenario.Scenario) *plannedRow { return k.planRow(c, s, nil) })
	sides := make([]compare.Side, len(c.args))
	for i, arg := range c.args {
		first := lists.Find(rows, func(r *plannedRow) bool { return r.errs[i] == nil })
		if first == nil { // the mistake is in the side or the flags, and not in a scenario
			return nil, rows[0].errs[i]
		}
		earlier := lists.Count((*first).errs[:i], func(err error) bool { return err == nil })
		sides[i] = compare.Side{Name: config.RedactSide(arg), Config: (*first).sides[earlier].Config}
	}
	for _, row := range lists.Filter(rows, (*plannedRow).canRun) {
		c.noEffect = append(c.noEffect, row.call.noEffect...)
	}
	return func(ctx context.Context, ex *execution) (*outcome, error) { return k.runTable(ctx, ex, c, sides, rows) }, nil
}

// loadScenarios reads the value of --scenarios.
func loadScenarios(list string) (scenarios []*scenario.Scenario, _ error) {
	var names []string
	for name := range strings.SplitSeq(list, ",") {
		if name = strings.TrimSpace(name); name == scenario.StandardName {
			names = append(names, scenario.Standard()...)
		} else {
			names = append(names, name)
		}
	}
	var errs []error
	for _, name := range lists.Unique(names) {
		s, err := scenario.Load(name)
		if !isScenario(name) && !isRunResult(name) {
			err = fmt.Errorf("--scenarios: %q is not %s, a built-in scenario, a result of run or a file that ends in .yaml%s",
				name, scenario.StandardName, config.ProtocolHint(name, append(scenario.Names(), scenario.StandardName)))
		}
		scenarios, errs = append(scenarios, s), append(errs, err)
	}
	return scenarios, errors.Join(errs...)
}

// checkTable refuses the sides and flags that contradict --scenarios.
func (k *comparing) checkTable(c *invocation) error {
	var errs flagErrors
	errs.addIf(c.IsSet("fault"), "fault", "would replace the faults of every scenario; put it into a scenario file instead")
	if len(c.args) < 2 {
		errs = append(errs, compare.Check(nil))
	}
	return errors.Join(errs...)
}

// readTableSides reads the sides of compare --scenarios into k.tableSides. If the only argument is a file, each of its
// protocols becomes an argument.
func (k *comparing) readTableSides(c *invocation) error {
	var errs []error
	for _, arg := range c.args {
		side, err := parseSide(arg, c.protocols, true)
		sides := []sideArg{side}
		switch s := side.scenario; {
		case err != nil:
		case side.recorded != nil || (s != nil && (s.Builtin || s.Test() != nil)):
			err = fmt.Errorf("%s: with --scenarios, each side must be a protocol, a program or a file that describes "+
				"a cluster, such as raft:batch=1 or cluster.yaml:nodes=5", arg)
		case s != nil && side.protocol == "":
			sides, err = sidePerProtocol(c, side)
		}
		k.tableSides, errs = append(k.tableSides, sides...), append(errs, err)
	}
	file := lists.Find(k.tableSides, func(s sideArg) bool { return s.scenario != nil })
	plain := lists.Find(k.tableSides, func(s sideArg) bool { return s.scenario == nil })
	k.scenarios = file != nil
	if err := errors.Join(errs...); err != nil {
		return err
	}
	if file != nil && plain != nil {
		return fmt.Errorf("%s would run on each scenario's own cluster, and %s on yours; write %s",
			plain.arg, file.arg, config.Quote(sideInScenario(file.scenario, *plain)))
	}
	c.args = lists.Map(k.tableSides, func(s sideArg) string { return s.arg })
	return nil
}

// planRow finds the sides that can run a scenario. unsized lists the programs that are known to have only integer values.
func (k *comparing) planRow(c *invocation, s *scenario.Scenario, unsized []string) *plannedRow {
	row := &plannedRow{source: s, errs: make([]error, len(c.args))}
	row.Scenario, row.Doc = s.Name, s.Doc
	args := lists.Map(k.tableSides, func(side sideArg) string { return sideInScenario(s, side) })
	if k.scenarios && s.Builtin { // Its description is about its own cluster.
		row.Doc = ""
	}
	// prepare reads the sides with the given arguments, as the command of the row would.
	prepare := func(args ...string) (err error) {
		row.options, row.call = *k, *c
		row.call.args = args
		row.sides, err = row.options.sides(&row.call)
		c.warned = row.call.warned
		if err = c.Locate(err); err == nil && len(args) > 1 {
			err = errors.Join(compare.Check(row.sides), k.checkMetrics(c, row.sides))
		}
		lacksSizes := func(s compare.Side) bool { return s.NeedsSizedValues() && slices.Contains(unsized, s.Config.Exec) }
		if err == nil && slices.ContainsFunc(row.sides, lacksSizes) {
			return nodes.ErrNoSizedValues
		}
		return err
	}
	if prepare(args...) != nil {
		row.errs[0] = prepare(args[0])
		for i := 1; i < len(args); i++ {
			if row.errs[i] = prepare(args[i]); row.errs[i] == nil && row.errs[0] == nil {
				row.errs[i] = prepare(args[0], args[i]) // a side can change the defaults of the other
			}
		}
	}
	var able []string
	for i, err := range row.errs {
		row.Unable = append(row.Unable, reasonOf(err))
		if err == nil {
			able = append(able, args[i])
		}
	}
	if err := prepare(able...); err != nil {
		row.refuse(err)
	}
	cfg, _ := s.Alone().Resolve()
	if k.scenarios && len(row.sides) > 0 { // The file of a side may supply the faults.
		cfg.Faults = row.sides[0].Config.Faults
	}
	cfg.Saturate = len(row.sides) > 0 && row.sides[0].Config.Saturate // A flag may replace the load of the scenario.
	row.Outcome = compare.Outcome(s.Outcome, &cfg)
	if len(k.metrics) > 0 {
		row.Outcome = k.metrics[0]
	}
	if setting := row.scale(c, k.scenarios && s.Builtin && !setsDuration(c, able)); setting != "" {
		if err := prepare(lists.Map(able, func(arg string) string { return arg + "," + setting })...); err != nil {
			row.refuse(err)
		}
	}
	return row
}

// sideInScenario returns the argument that runs a side in a scenario, such as wan:raft,batch=1 for raft:batch=1.
func sideInScenario(s *scenario.Scenario, n sideArg) string {
	if n.scenario != nil {
		settings := append([]string{n.protocol}, n.settings...)
		return n.scenario.Name + scenario.Separator + s.Name + ":" + strings.Join(settings, ",")
	}
	side := n.arg
	if strings.HasPrefix(side, "exec=") {
		return s.Name + ":" + side
	}
	if s.Result != nil && !strings.Contains(side, ":") { // The protocol alone would select its saved runs.
		side = "protocol=" + side
	}
	return s.Name + ":" + strings.Replace(side, ":", ",", 1)
}

// reasonOf returns the first line of err, or "" for nil.
func reasonOf(err error) string {
	if err == nil {
		return ""
	}
	reason, _, _ := strings.Cut(err.Error(), "\n")
	return reason
}

// refuse marks all remaining sides as unable to run.
func (row *plannedRow) refuse(err error) {
	for i := range row.errs {
		if row.errs[i] == nil {
			row.errs[i] = err
		}
	}
	row.skip(reasonOf(err))
}

// skip gives all remaining sides the reason why the row does not run.
func (row *plannedRow) skip(reason string) {
	for i := range row.Unable {
		if row.Unable[i] == "" {
			row.Unable[i] = reason
		}
	}
}

func (row *plannedRow) canRun() bool { return row.Unable[0] == "" && len(row.sides) > 1 }

// scale applies the advice of [compare.Scale] to a row, and returns the setting that each side must add, or "".
func (row *plannedRow) scale(c *invocation, mayLengthen bool) string {
	if !row.canRun() {
		return ""
	}
	setsLoad := slices.ContainsFunc([]string{"rate", "clients", "phase", "rate-file"}, c.IsSet)
	scaling, err := compare.Scale(row.sides, row.Outcome, !setsLoad, mayLengthen)
	if err != nil {
		row.skip(err.Error())
	}
	row.Scaled = scaling.Note
	return scaling.Setting
}

// setsDuration reports whether a flag or one of the sides in args replaces the duration of a scenario.
func setsDuration(c *invocation, args []string) bool {
	return c.IsSet("duration") || slices.ContainsFunc(args, func(arg string) bool { return strings.Contains(arg, ",duration=") })
}
