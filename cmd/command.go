//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/consbench/consbench/bench/cluster/packets"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/config/scenario"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// program holds the state that all commands share.
type program struct {
	protocols      []smr.Protocol
	stdout, stderr io.Writer
	completes      bool // a shell may ask for the values of flags
	isWhole        bool // see [isWholeProgram]
}

// command describes one command. [program.cobraCommand] derives the flags, environment variables,
// help and shell completion from it.
type command struct {
	use, short              string                 // shown in the list of commands
	about, examples, ending string                 // sections of the help
	intro                   func(width int) string // help text above the flags; may be nil
	aliases                 []string               // other names of the command
	groups                  []string               // headings under which the help groups the flags; nil for a single list

	commands []command // subcommands; a command with subcommands sets none of the fields below

	settings config.Settings // in the order of the help
	output   *output         // where the result goes; its settings are among the others

	takesScenario bool                      // the arguments are scenarios that supply settings
	allByDefault  bool                      // without --protocol or a scenario, the command uses all protocols that apply
	checkArgs     func(args []string) error // may be nil
	completeArgs  completion                // nil if the command takes no arguments or a scenario

	// These decide which settings reach the command; see sources.go. The functions may be nil.
	settingsUse config.Use                                // selects the exclusions that the settings declare
	ignores     func(*invocation, config.Assignment) bool // reports the variables and keys that its flags leave unused
	varies      func(setting string) bool                 // reports the settings to which a flag gives several values

	// separatesScenarios reports whether the command reads each scenario by itself, instead of combining them.
	separatesScenarios func(args []string) bool

	// Exactly one of prepare and run is set. Both return all errors in the command line at once.
	prepare func(*invocation) (action, error) // for long-running commands; see [program.execute]
	run     func(*invocation) error           // for commands that finish at once
}

// name returns the word that selects the command.
func (k *command) name() string { return strings.Fields(k.use)[0] }

// completion offers words for a shell to complete.
type completion = func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective)

// invocation is a parsed command line.
type invocation struct {
	program
	*config.Input
	args     []string
	stdin    io.Reader
	scenario *scenario.Scenario // nil: none
	warned   []string           // the warnings about settings that were printed
	unused   []string           // the variables and keys that the command does not use
	noEffect []string           // the warnings about settings without an effect; printed if the command line is valid

	allProtocols bool // --protocol was "all"
	repeating    bool // the process that started this one has already printed the warnings so far
}

// warnOfMisreadings prints a warning for each value in settings that may not mean what the user intended, such as a
// built-in cost model that hides a file of the same name.
func (in *invocation) warnOfMisreadings(settings *config.Input) {
	var dir string
	if in.scenario != nil {
		dir = in.scenario.Dir
	}
	in.warn(settings.AmbiguousShares()...)
	in.warn(settings.AmbiguousBandwidths()...)
	in.warn(settings.ShadowedCost(dir))
}

// warn prints each warning that is not empty and was not printed before.
func (in *invocation) warn(warnings ...string) {
	for _, text := range warnings {
		if text != "" && !slices.Contains(in.warned, text) {
			in.warned = append(in.warned, text)
			if !in.repeating {
				say(in.stderr, "warning: "+text)
			}
		}
	}
}

// cobraCommand builds the cobra command for k.
func (p program) cobraCommand(k command) *cobra.Command {
	k.examples = withProgramName(k.examples)
	if k.commands != nil {
		c := &cobra.Command{Use: k.use, Short: k.short, Long: k.about, Example: k.examples, Args: refuseUnknown, RunE: showHelp}
		for _, below := range k.commands {
			c.AddCommand(p.cobraCommand(below))
		}
		return c
	}
	settings := withDefaultProtocol(k.settings, p.protocols)
	settings = withExportFormats(settings, k.name())
	settings = slices.Concat(settings, k.exportFileSettings())
	settings = settings.With(func(s *config.Setting) { s.Hidden = s.Hidden || s.ExcludedFrom(k.settingsUse) != nil })
	if !slices.ContainsFunc(p.protocols, func(p smr.Protocol) bool { return p.Service != nil }) {
		settings = settings.With(func(s *config.Setting) { s.Hidden = s.Hidden || s.NeedsDriver() })
	}
	in := &invocation{program: p, Input: config.NewInput(settings)}
	c := &cobra.Command{
		Use: k.use, Short: k.short, Long: k.about, Example: k.examples, // for manual pages; the help is writeHelp
		Aliases:           k.aliases,
		ValidArgsFunction: cobra.NoFileCompletions,
		Args: func(c *cobra.Command, args []string) error {
			in.args = in.takeProtocols(&k, args)
			refusal := k.refuseArgs(c, in.args)
			if cause := in.checkOmittedValues(); refusal != nil && cause != nil { // The argument was meant as a value.
				return cause
			}
			return in.withExecAdvice(in.args, refusal)
		},
		RunE: func(c *cobra.Command, _ []string) error {
			if k.prepare != nil {
				surviveClosedPipes()
			}
			in.stdin = c.InOrStdin()
			in.repeating = packets.Restarted()
			var needs networkNeeds
			in.Observe(needs.add)
			refused := in.refuseFlags(&k)
			if err := in.readLowerSources(&k); err != nil {
				return in.withExecAdvice(in.args, err)
			}
			if err := in.allowProgram(in.Input); err != nil {
				return err
			}
			if err := in.CheckWritten(in.files()...); err != nil {
				return err
			}
			in.warnOfMisreadings(in.Input)
			in.warnOfScenario(in.scenario, in.Input)
			in.expandAll(&k)
			if k.run != nil {
				in.warnOfUnused(k.name())
				return k.run(in)
			}
			do, err := k.prepare(in)
			if err := errors.Join(refused, err); err != nil {
				return err
			}
			if err := in.checkTargets(); err != nil {
				return err
			}
			if err := in.usePrivateNetwork(&needs); err != nil {
				return err
			}
			if needs.simulated && !needs.live {
				machine.UseHugePages()
			}
			in.repeating = false
			in.warnOfUnused(k.name())
			in.warn(in.noEffect...)
			if in.IsSet("rate-file") {
				cfg, _ := in.Resolve()
				in.warn(longTraceWarnings(&cfg)...)
			}
			return withinMemory(c.Context(), func(ctx context.Context) error { return p.execute(ctx, do, k.output) })
		},
	}
	switch {
	case k.completeArgs != nil:
		c.ValidArgsFunction = k.completeArgs
	case k.takesScenario:
		c.ValidArgsFunction = completeScenarios
	}
	c.Flags().SortFlags = false
	addFlags(c.Flags(), in.Input, "")
	addAliases(c.Flags(), in.Input)
	c.SetHelpFunc(func(c *cobra.Command, _ []string) { k.writeHelp(c, in.Input) })
	if p.completes {
		p.registerCompletions(c, settings)
	}
	return c
}

// registerCompletions lets a shell complete the values of flags. Cobra keeps them in a global map, so the settings of
// c are never freed.
func (p program) registerCompletions(c *cobra.Command, settings config.Settings) {
	for _, s := range settings {
		if values := slices.Concat(s.Choices, s.Common); len(values) > 0 {
			_ = c.RegisterFlagCompletionFunc(s.Name, cobra.FixedCompletions(values, cobra.ShellCompDirectiveNoFileComp))
		}
	}
	if settings.Find("protocol") != nil {
		_ = c.RegisterFlagCompletionFunc("protocol", p.completeProtocols)
	}
	if settings.Find("fault") != nil {
		_ = c.RegisterFlagCompletionFunc("fault", cobra.FixedCompletions(fault.Openings(), cobra.ShellCompDirectiveNoSpace|cobra.ShellCompDirectiveNoFileComp))
	}
}

// checkOmittedValues reports a flag that has taken the next flag as its value, as in --packets --loss 1%.
func (in *invocation) checkOmittedValues() error {
	for _, s := range in.Settings {
		if next, isFlag := strings.CutPrefix(in.Text(s.Name), "--"); isFlag && in.Settings.Find(next) != nil {
			return fmt.Errorf("--%s: needs a value, such as --%[1]s %s", s.Name, config.Quote(s.Example))
		}
	}
	return nil
}

// refuseArgs reports arguments that the command cannot take.
func (k *command) refuseArgs(c *cobra.Command, args []string) error {
	if k.checkArgs != nil {
		if err := k.checkArgs(args); err != nil {
			return err
		}
	}
	switch {
	case len(args) == 0 || k.completeArgs != nil || k.takesScenario:
		return nil
	case len(k.settings) == 0:
		return fmt.Errorf("unexpected argument %q%s", args[0], orHelp("", c))
	}
	return fmt.Errorf("unexpected argument %q: settings must be given as flags%s", args[0], orHelp("", c))
}

// files returns the parts of the arguments that may be file names, as in old.json or
// mine.yaml:batch=1.
func (in *invocation) files() (names []string) {
	for _, arg := range in.args {
		for i := range len(arg) + 1 {
			if i < len(arg) && arg[i] != ':' {
				continue
			}
			for _, name := range scenario.Split(arg[:i]) {
				if config.Find(in.protocols, name) == nil && scenario.Builtin(name) == nil {
					names = append(names, name)
				}
			}
		}
	}
	return names
}

// commandLine is the command with its arguments and the flags.
func (in *invocation) commandLine(name string, flags ...[]config.Flag) []string {
	args := lists.Map(in.args, func(arg string) string { return config.RedactPart(config.Quote(arg)) })
	return slices.Insert(config.Command(name, flags...), 2, args...)
}

// flagValue is a pflag.Value that records the typed text in a config.Input.
type flagValue struct {
	setting *config.Setting
	input   *config.Input
}

func (v flagValue) Set(s string) error {
	if rest, ok := strings.CutPrefix(s, "~/"); ok && v.setting.Kind != "command" { // shells do not expand ~ in --store=~/dir
		if home, err := os.UserHomeDir(); err == nil {
			s = filepath.Join(home, rest)
		}
	}
	name := v.setting.Name
	if isSweep := v.input.Settings.Find("over") != nil; isSweep && name == "nodes" && strings.Contains(s, ",") {
		name, s = "over", "nodes="+s
	}
	v.input.AssignFlag(name, s)
	return nil // invalid values are reported later, together with all other errors
}

func (v flagValue) String() string { return v.setting.Default }

func (v flagValue) Type() string {
	if v.setting.Kind != "" {
		return v.setting.Kind
	}
	return v.setting.Value(new(config.Config)).Type()
}

// addFlags makes flags of the settings of a group, or of all if group is empty.
func addFlags(flags *pflag.FlagSet, in *config.Input, group string) {
	for i := range in.Settings {
		s := &in.Settings[i]
		if group != "" && s.Group != group {
			continue
		}
		f := flags.VarPF(flagValue{s, in}, s.Name, s.Short, s.Help)
		f.Hidden = s.Hidden
		f.DefValue = strings.TrimPrefix(cmp.Or(s.DefaultHelp, s.Default), "-")
		if s.IsSwitch() {
			f.NoOptDefVal = "true"
		}
	}
}

// writeHelp writes the help, with the flags in their groups.
func (k *command) writeHelp(c *cobra.Command, in *config.Input) {
	w := c.OutOrStdout()
	wide := min(max(width(w), 80), 120)
	fmt.Fprintf(w, "%s\n\nUsage:\n  %s %s\n", cmp.Or(k.about, k.short), c.Parent().CommandPath(), k.use)
	if k.examples != "" {
		fmt.Fprintf(w, "\nExamples:\n%s\n", k.examples)
	}
	if k.intro != nil {
		fmt.Fprint(w, k.intro(wide))
	}
	if k.groups == nil && len(k.settings) > 0 {
		fmt.Fprintf(w, "\nFlags:\n%s", flagUsages(in, "", wide))
	}
	for _, group := range k.groups {
		if usages := flagUsages(in, group, wide); usages != "" {
			fmt.Fprintf(w, "\n%s:\n%s", group, usages)
		}
	}
	fmt.Fprint(w, k.ending)
}

// flagUsages is the help on the flags of a group, or on all if group is empty, in the order of
// the settings.
func flagUsages(in *config.Input, group string, wide int) string {
	flags := pflag.NewFlagSet(group, pflag.ContinueOnError)
	flags.SortFlags = false
	addFlags(flags, in, group)
	return flags.FlagUsagesWrapped(wide)
}

// completeProtocols completes the last of the names that were typed.
func (p program) completeProtocols(_ *cobra.Command, _ []string, typed string) (list []string, _ cobra.ShellCompDirective) {
	before := typed[:strings.LastIndexByte(typed, ',')+1]
	for _, p := range p.protocols {
		if !slices.Contains(strings.Split(before, ","), p.Name) {
			list = append(list, before+p.Name+"\t"+p.Doc)
		}
	}
	return list, cobra.ShellCompDirectiveNoSpace | cobra.ShellCompDirectiveNoFileComp
}

// protocol finds the protocol that --protocol names.
func (p program) protocol(name string) (*smr.Protocol, error) {
	if found := config.Find(p.protocols, name); found != nil {
		return found, nil
	}
	names := config.ProtocolNames(p.protocols)
	return nil, wrongFlag("protocol", "%q is not one of %s%s", name, strings.Join(names, ", "), suggest.Hint(name, names))
}

// variableSettings names the settings of the commands that environment variables can set.
func variableSettings(commands []command) (names []string) {
	for _, k := range commands {
		var own config.Settings = lists.Filter(k.settings, func(s config.Setting) bool { return !s.FlagOnly })
		names = slices.Concat(names, own.Names(), variableSettings(k.commands))
	}
	return lists.Unique(names)
}

// withDefaultProtocol returns a copy of the settings whose default protocol is one of the given ones, and in which
// --protocol accepts other spellings of their names.
func withDefaultProtocol(settings config.Settings, protocols []smr.Protocol) config.Settings {
	return settings.With(func(s *config.Setting) {
		if s.Name != "protocol" {
			return
		}
		s.Names = config.ProtocolNames(protocols)
		if s.Var == nil {
			s.Default = defaultProtocol(protocols)
		}
	})
}

// defaultProtocol returns the protocol to run when none is named: Raft, or the first protocol of a
// program that has no Raft.
func defaultProtocol(protocols []smr.Protocol) string {
	if len(protocols) == 0 || config.Find(protocols, "raft") != nil {
		return "raft"
	}
	return protocols[0].Name
}

// wrongFlag returns an error about a flag.
func wrongFlag(flag, format string, args ...any) error {
	return &config.FieldError{Flag: flag, Msg: fmt.Sprintf(format, args...)}
}

// flagged attributes err to the named flag. It returns nil if err is nil.
func flagged(name string, err error) error {
	if err == nil {
		return nil
	}
	return wrongFlag(name, "%v", err)
}

// flagErrors collects the mistakes on a command line, so that all of them are reported at once.
type flagErrors []error

// addIf adds an error about flag if bad is true.
func (e *flagErrors) addIf(bad bool, flag, format string, args ...any) {
	if bad {
		*e = append(*e, wrongFlag(flag, format, args...))
	}
}

// atMostOneArg returns a check that refuses a second argument, which takes the place of %q in format.
func atMostOneArg(format string) func(args []string) error {
	return func(args []string) error {
		if len(args) > 1 {
			return fmt.Errorf(format, args[1])
		}
		return nil
	}
}
