//go:build !js

package cmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/gate/workers"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/support/suggest"
)

// Exit statuses.
const (
	exitGood      = 0
	exitFailed    = 1
	exitUsage     = 2
	exitIncorrect = 3
)

// failure is an error with an exit status. Main treats every other error as a usage error.
type failure struct {
	status int
	err    error // nil if the error has already been printed
}

func (f *failure) Error() string {
	if f.err == nil {
		return ""
	}
	return f.err.Error()
}

func (f *failure) Unwrap() error { return f.err }

// failed gives err the exit status of a failed run. It returns nil if err is nil.
func failed(err error) error {
	if err == nil {
		return nil
	}
	if _, ok := errors.AsType[*machine.MemoryError](err); ok {
		return &failure{exitUsage, err} // the fix is a smaller configuration
	}
	return &failure{exitFailed, err}
}

// failedFlag is like failed for an error about the file or directory that a flag names.
func failedFlag(flag string, err error) error { return failed(flagged(flag, err)) }

func init() { cobra.EnableCommandSorting = false } // the help lists commands in the order that users need them

// Main runs consbench with the given protocols and command-line arguments (without the program
// name), and returns the exit status.
//
// If args is os.Args[1:] and stdout is os.Stdout, the gate starts the program again for each core. Those processes
// must reach Main with the same protocols.
func Main(protocols []smr.Protocol, args []string, stdout, stderr io.Writer) int {
	if os.Getenv(workers.Env) != "" {
		return serveAsWorker(protocols, stderr)
	}
	completes := slices.Contains(args, cobra.ShellCompRequestCmd) || slices.Contains(args, cobra.ShellCompNoDescRequestCmd)
	root := newRoot(program{
		protocols: protocols, stdout: stdout, stderr: stderr, completes: completes, isWhole: isWholeProgram(args, stdout),
	})
	root.SetArgs(append([]string{}, args...)) // nil would mean os.Args
	err := cmp.Or(missingCommand(root, protocols, args), unknownCommand(root, args), singleDash(root, args))
	if err == nil {
		err = root.ExecuteContext(context.Background())
	}
	if err == nil {
		return exitGood
	}
	status := exitUsage
	if f := (*failure)(nil); errors.As(err, &f) {
		status = f.status
	}
	mistakes := flatten(err)
	if status == exitUsage {
		mistakes = append(mistakes, flatten(correction(root, args))...)
	}
	secrets := config.SecretsIn(args, os.Environ())
	for _, e := range mistakes[:min(len(mistakes), maxMistakes)] {
		say(stderr, secrets.Redact(e.Error()))
	}
	if more := len(mistakes) - maxMistakes; more > 0 {
		say(stderr, fmt.Sprintf("and %d more", more))
	}
	io.WriteString(stderr, installedReferences(err.Error()))
	return status
}

// maxMistakes is the largest number of errors printed at once. A generated command line can repeat
// the same mistake hundreds of times.
const maxMistakes = 10

// say prints a message with the program name as its prefix. Further lines of the message, such as
// a marker under a mistyped word, have no prefix.
func say(w io.Writer, msg string) {
	for i, line := range strings.Split(withProgramName(msg), "\n") {
		if i == 0 {
			line = "consbench: " + line
		}
		fmt.Fprintln(w, doc.Clean(line))
	}
}

// flatten splits errors that were combined by errors.Join. An error that wraps several others in a
// message of its own is not split.
func flatten(err error) []error {
	switch e := err.(type) {
	case nil:
		return nil
	case interface{ Unwrap() []error }:
		var all []error
		var lines []string
		for _, one := range e.Unwrap() {
			all, lines = append(all, flatten(one)...), append(lines, one.Error())
		}
		if err.Error() != strings.Join(lines, "\n") {
			return []error{err}
		}
		return all
	case *failure:
		return flatten(e.err)
	}
	return []error{err}
}

const about = `consbench is a benchmark for replicated logs. It runs a cluster of Raft or Paxos
replicas under the workload and faults that you choose, and reports latency,
throughput and failover time. Every run is also checked for correctness, and
prints INCORRECT if a command was lost or applied twice.`

const examples = `  # Simulate three Raft replicas and crash the leader after two seconds:
  consbench run --fault 'crash leader at 2s for 1s'

  # Measure your own server, with a short server config:
  consbench run --server examples/servers/etcd.yaml --rate 200/s -d 10s

  # Run Raft and Multi-Paxos over TCP at 10,000 commands per second:
  consbench run -p raft,multipaxos --network tcp --rate 10k/s

  # Measure the effect of batching, with confidence intervals:
  consbench compare raft raft:batch=1 --network inproc

  # Measure peak throughput in one process and save the result as JSON:
  consbench run --network inproc --clients 1024 -d 10s -o result.json`

// Command returns the root cobra command, for example to generate manual pages from it.
func Command(protocols []smr.Protocol, stdout, stderr io.Writer) *cobra.Command {
	return newRoot(program{protocols: protocols, stdout: stdout, stderr: stderr, completes: true})
}

// newRoot returns the root command of p.
func newRoot(p program) *cobra.Command {
	protocols, stdout, stderr := p.protocols, p.stdout, p.stderr
	config.SetProgram(programName())
	root := &cobra.Command{
		Use:           config.Program(),
		Short:         "benchmark replicated logs",
		Long:          about,
		Example:       withProgramName(examples),
		SilenceErrors: true, // Main prints them
		SilenceUsage:  true,
		Args:          refuseUnknown,
		RunE:          showHelp,
	}
	root.SetOut(stdout) // must precede InitDefaultCompletionCmd, which captures the writer
	root.SetErr(stderr)
	root.Version = versionLine()
	root.SetVersionTemplate("{{.Version}}\n")
	root.SetFlagErrorFunc(flagError)
	for _, k := range p.commands() {
		root.AddCommand(p.cobraCommand(k))
	}
	root.AddCommand(newWordsTopic(), newFaultsTopic(), newScenariosTopic(), newVariablesTopic())
	root.AddCommand(newGuides(protocols)...)
	root.SetHelpCommand(newHelp(root, protocols))
	root.InitDefaultCompletionCmd()
	for _, c := range root.Commands() {
		if c.Name() == "completion" { // by default, cobra prints the help and exits 0 for an unknown shell
			c.Short = "generate a shell completion script"
			c.Args, c.RunE = refuseUnknown, showHelp
		}
	}
	group(root)
	root.SetHelpTemplate(rootHelp)
	fitHelp(root, stdout)
	return root
}

// commands returns all commands, in the order of the help.
func (p program) commands() []command {
	return append([]command{
		p.runCommand(),
		p.playCommand(),
		p.adviseCommand(),
		p.compareCommand(),
		p.electionsCommand(),
		p.sweepCommand(),
		p.scenarioCommand(),
		p.calibrateCommand(),
		p.machineCommand(),
		p.lessonCommand(),
		p.checkCommand(),
		p.gateCommand(),
		p.reportCommand(),
		p.historyCommand(),
		p.exportCommand(),
		p.metricsCommand(),
		p.walCommand(),
		p.versionCommand(),
		p.nodeCommand(),
		p.loadCommand(),
		p.certsCommand(),
		p.deployCommand(),
	}, p.testCommands()...)
}

// commandGroups are the sections of the command list in the help. Commands that are in no group
// are listed last.
var commandGroups = []struct {
	title string
	names []string
}{
	{"Measure", []string{"run", "advise", "compare", "elections", "sweep", "scenario", "calibrate", "machine"}},
	{"Run on several machines", []string{"node", "load", "certs", "deploy"}},
	{"Learn the protocols", []string{"explain", "play"}},
	{"Test", []string{"check", "gate"}},
	{"Work with results", []string{"report", "history", "export", "metrics"}},
}

// group assigns the subcommands of root to their groups.
func group(root *cobra.Command) {
	for _, g := range commandGroups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title + ":"})
		for _, c := range root.Commands() {
			if slices.Contains(g.names, c.Name()) {
				c.GroupID = g.title
			}
		}
	}
}

const manualNote = "The manual starts at docs/README.md in a release or in the source tree."

// rootHelp is the help template for commands that have no help function.
const rootHelp = `{{with or .Long .Short}}{{. | trimTrailingWhitespaces}}{{end}}
{{- if not .IsAdditionalHelpTopicCommand}}

Usage:
  {{if .HasAvailableSubCommands}}{{.CommandPath}} <command>{{else}}{{.UseLine}}{{end}}
{{- end}}
{{- if .HasExample}}

Examples:
{{.Example}}
{{- end}}
{{- if .HasAvailableSubCommands}}{{$commands := .Commands}}
{{- range $g := .Groups}}

{{.Title}}
{{- range $commands}}{{if and (eq .GroupID $g.ID) .IsAvailableCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}
{{- end}}

{{if .Groups}}Other commands:{{else}}Commands:{{end}}
{{- range $commands}}{{if and (not .GroupID) (or .IsAvailableCommand (eq .Name "help"))}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}
{{- if .HasHelpSubCommands}}

Help topics ({{.CommandPath}} help <topic>):
{{- range $commands}}{{if .IsAdditionalHelpTopicCommand}}
  {{rpad .Name .NamePadding}} {{.Short}}{{end}}{{end}}
{{- end}}

Use "{{.CommandPath}} <command> --help" for a summary, or --help-all for details.
{{- if not .HasParent}}
` + manualNote + `
{{- end}}
{{- end}}
`

// refuseUnknown is the argument check of a command that has subcommands.
func refuseUnknown(c *cobra.Command, args []string) error {
	if len(args) == 0 {
		return nil
	}
	return fmt.Errorf("unknown command %q%s", args[0], orHelp(suggest.Hint(args[0], commandNames(c)), c))
}

// unknownCommand refuses a word in the place of a command, before any of the flags that follow it is read.
func unknownCommand(root *cobra.Command, args []string) error {
	root.InitDefaultHelpCmd()
	c, rest, _ := root.Find(args)
	if len(rest) == 0 || !c.HasAvailableSubCommands() {
		return nil
	}
	isFlag := strings.HasPrefix(rest[0], "-")
	if isFlag || strings.HasPrefix(rest[0], cobra.ShellCompRequestCmd) { // Cobra adds that command later.
		return nil
	}
	return refuseUnknown(c, rest)
}

func commandNames(c *cobra.Command) []string {
	visible := lists.Filter(c.Commands(), func(sub *cobra.Command) bool { return !sub.Hidden })
	return lists.Map(visible, (*cobra.Command).Name)
}

// orHelp returns hint, or a pointer to the help of c if hint is empty.
func orHelp(hint string, c *cobra.Command) string {
	return cmp.Or(hint, "; see "+c.CommandPath()+" -h")
}

// flagError rewrites a pflag error as one line that suggests a fix.
func flagError(c *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var noValue *pflag.ValueRequiredError
	switch {
	case errors.As(err, &unknown) && c.HasAvailableSubCommands() && suggest.Of(unknown.GetSpecifiedName(), flagNames(c)) == "":
		return errors.New("a command must come before the flags" + orHelp("", c))
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() != "":
		return fmt.Errorf("unknown flag -%s%s", unknown.GetSpecifiedName(), orHelp(guessHint(c, unknown.GetSpecifiedName()), c))
	case errors.As(err, &unknown) && unknown.GetSpecifiedName() == "endpoints" && c.Flags().Lookup("server") != nil:
		return refuseRunning("endpoints")
	case errors.As(err, &unknown):
		name := unknown.GetSpecifiedName()
		hint := guessHint(c, name)
		if n := suggest.Of(name, flagNames(c)); hint == "" && n != "" {
			hint = "; did you mean --" + n + "?"
		}
		return fmt.Errorf("unknown flag --%s%s", name, orHelp(hint, c))
	case errors.As(err, &noValue):
		flag := noValue.GetFlag()
		if v, ok := flag.Value.(flagValue); ok {
			s := v.setting
			return fmt.Errorf("--%s: needs a value, such as --%[1]s %s%s", s.Name, config.Quote(s.Example), otherMeanings[s.Name])
		}
		return fmt.Errorf("--%s: needs a value", flag.Name)
	}
	return err
}

func flagNames(c *cobra.Command) []string {
	var names []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if !f.Hidden {
			names = append(names, f.Name)
		}
	})
	return names
}

// singleDash refuses -nodes, which would be read as -n odes.
func singleDash(root *cobra.Command, args []string) error {
	c, rest, err := root.Find(args)
	if err != nil || c == root {
		return nil
	}
	for _, arg := range rest {
		if arg == "--" {
			break
		}
		name, _, _ := strings.Cut(strings.TrimPrefix(arg, "-"), "=")
		if strings.HasPrefix(arg, "-") && len(name) > 1 && c.Flags().Lookup(name) != nil {
			return fmt.Errorf("-%s: a long flag needs two dashes: --%s", name, name)
		}
	}
	return nil
}
