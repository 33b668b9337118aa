//go:build !js

package cmd

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

func (p program) scenarioCommand() command {
	return command{
		use: "scenario", short: "list, print, check and explain scenario files",
		about: scenarioAbout, examples: scenarioExamples,
		commands: []command{
			{use: "ls", aliases: []string{"list"}, short: "list the built-in scenarios", run: listScenarios},
			{
				use: "show NAME", short: "print a built-in scenario or a result as a scenario file",
				completeArgs: completeScenarios, run: showScenario,
			},
			{
				use: "schema", short: "print the JSON Schema of scenario files, for editors",
				run: func(in *invocation) error { return printText(in.stdout, string(scenario.Schema())) },
			},
			{
				use: "validate FILE ...", short: "check scenario files without running them",
				completeArgs: completeScenarios, run: validateScenarios,
			},
			p.explainCommand(),
			builtinServerCommand(),
		},
	}
}

const scenarioAbout = `A scenario is a YAML file that describes a run: its cluster, network, storage,
workload, faults and expected results. Run a built-in scenario with
"consbench run NAME", or your own with "consbench run FILE". The file format is
described in "consbench help scenarios".`

const scenarioExamples = `  consbench scenario ls
  consbench scenario show leader-crash > mine.yaml
  consbench scenario validate mine.yaml
  consbench scenario explain mine.yaml --nodes 7
  consbench scenario explain mine.yaml upgrade-in-turn
  consbench run mine.yaml`

func listScenarios(in *invocation) error {
	list := lists.Map(scenario.Names(), func(name string) [2]string { return [2]string{name, scenario.Builtin(name).Doc} })
	return printText(in.stdout, besides(list, "", width(in.stdout)))
}

func showScenario(in *invocation) error {
	if len(in.args) != 1 || len(scenario.Split(in.args[0])) > 1 {
		return errors.New("show: needs one scenario, such as consbench scenario show leader-crash")
	}
	s, err := scenario.Load(in.args[0])
	if err != nil {
		return err
	}
	return printText(in.stdout, string(s.Text))
}

func validateScenarios(in *invocation) error {
	if len(in.args) == 0 {
		return errors.New("validate: needs a file, such as consbench scenario validate mine.yaml")
	}
	var errs []error
	for _, arg := range in.args {
		s, err := scenario.Load(arg)
		if err == nil {
			in.warnOfScenario(s, in.Input)
			err = check(s, in.protocols)
		}
		if err != nil {
			errs = append(errs, err)
			continue
		}
		if _, err := fmt.Fprintf(in.stdout, "%s: good\n", arg); err != nil {
			return wrote(err)
		}
	}
	return errors.Join(errs...)
}

func (p program) explainCommand() command {
	return command{
		use: "explain NAME|FILE ... [flags of run]", short: "show each setting of a run and where it came from",
		groups: config.Groups, settings: config.RunSettings, takesScenario: true,
		run: func(c *invocation) error {
			cfg, err := c.runConfig()
			if err != nil {
				return err
			}
			return c.explain(&cfg)
		},
	}
}

// explain writes each setting with its value and where that came from.
func (c *invocation) explain(cfg *config.Config) error {
	var rows [][3]string
	var out strings.Builder
	if s := c.scenario; s != nil {
		fmt.Fprintf(&out, "%s: %s\n\n", s.Name, doc.Clean(s.Doc))
	}
	def := config.Defaults()
	for _, group := range config.Groups {
		for i := range c.Settings {
			s := &c.Settings[i]
			if s.Group != group {
				continue
			}
			v, from := s.Value(cfg).String(), c.Origin(s.Name)
			text := from.Text
			switch {
			case from.Source == config.FromFile:
				text += " (" + from.Path + ")"
			case from.Source == config.FromDefault && v != s.Value(&def).String():
				text = "default with the other settings"
			case from.Source == config.FromDefault:
				text = "default"
			}
			if from.Source == config.FromDefault && (v == "" || v == "0") && s.DefaultHelp != "" {
				v, _, _ = strings.Cut(s.DefaultHelp, ";")
			}
			rows = append(rows, [3]string{s.Name, doc.Clean(cmp.Or(v, "-")), text})
		}
	}
	wide := [2]int{}
	for _, r := range rows {
		for i := range wide {
			wide[i] = min(max(wide[i], len(r[i])), 24)
		}
	}
	columns := width(c.stdout)
	for _, r := range rows {
		line := fmt.Sprintf("%-*s  %-*s  %s", wide[0], r[0], wide[1], r[1], r[2])
		if len(line) > columns { // omit the key path if the line is too long
			line, _, _ = strings.Cut(line, " (")
		}
		if len(r[1]) > wide[1] || len(line) > columns { // a long value has the line to itself
			line = fmt.Sprintf("%-*s  %s\n%*s  %s", wide[0], r[0], r[1], wide[0]+wide[1]+2, "", r[2])
		}
		fmt.Fprintln(&out, line)
	}
	if c.scenario != nil {
		for _, e := range c.scenario.Expect {
			fmt.Fprintf(&out, "%-*s  %-*s  %s:%d:%d (%s)\n", wide[0], "expect", wide[1], e.Threshold, e.File, e.Line, e.Column, cmp.Or(strings.Join(e.Protocols, ", "), "every protocol"))
		}
	}
	return printText(c.stdout, out.String())
}

// check validates the combination of settings in a scenario.
func check(s *scenario.Scenario, protocols []smr.Protocol) error {
	input := config.NewInput(withDefaultProtocol(config.RunSettings, protocols))
	c := invocation{program: program{protocols: protocols, stderr: io.Discard}, Input: input, scenario: s}
	s.Assign(c.Input)
	c.expandAll(new(command))
	_, err := c.runConfig()
	return err
}

func completeScenarios(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	list := lists.Map(scenario.Names(), func(name string) string { return name + "\t" + strings.TrimSuffix(scenario.Builtin(name).Doc, ".") })
	return list, cobra.ShellCompDirectiveDefault // files too
}
