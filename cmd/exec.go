//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/capability"
	nodes "github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// allowProgram adds the protocol for the command that settings has from --exec or from a side of a
// comparison. Nothing else creates such a protocol, so only the command line can start a program.
func (in *invocation) allowProgram(settings *config.Input) error {
	if !settings.HasFlag("exec") {
		return nil
	}
	command := execCommand(settings)
	if strings.TrimSpace(command) == "" { // an unset variable in a script must not select a built-in protocol
		return wrongFlag("exec", "needs the command that starts one node, such as ./my-node")
	}
	if settings.NamesTwoPrograms() {
		return wrongFlag("server", "cannot be combined with --exec; to compare the two, use compare server=FILE exec=COMMAND")
	}
	program := smr.Exec(command)
	given, _ := settings.Resolve()
	if settings.HasFlag("upgrade-to") {
		program.Upgrade = given.UpgradeTo
		if strings.TrimSpace(program.Upgrade) == "" { // An unset variable in a script must not skip the upgrade.
			return wrongFlag("upgrade-to", "needs the command or the server config of the new version")
		}
	}
	if err := errors.Join(config.CheckUnmasked("exec", command), config.CheckUnmasked("upgrade-to", program.Upgrade)); err != nil {
		return err
	}
	if err := checkEndpointSource(settings, &given); err != nil {
		return err
	}
	program.Endpoints = given.RunningEndpoints()
	isKnown := func(p smr.Protocol) bool {
		return p.Command == command && p.Upgrade == program.Upgrade && slices.Equal(p.Endpoints, program.Endpoints)
	}
	if !slices.ContainsFunc(in.protocols, isKnown) {
		in.protocols = append(slices.Clip(in.protocols), program)
	}
	return checkDescriptions(settings, &program, &given)
}

// checkDescriptions returns the mistakes in the files of --server and --upgrade-to, if p runs described servers.
func checkDescriptions(settings *config.Input, p *smr.Protocol, cfg *config.Config) error {
	if !p.IsDescribed() || settings.Unreadable("endpoints") { // The addresses decide which descriptions apply.
		return nil
	}
	for _, given := range [][2]string{{"server", p.Description}, {"upgrade-to", p.Upgrade}} {
		flag, file := given[0], given[1]
		info, err := os.Stat(file)
		isFile := err == nil && info.Mode().IsRegular() // Each run reads it, so a pipe would not do.
		isBuiltin := cfg.IsRunning() && nodes.Builtin(file) != nil
		if !isFile && !isBuiltin && (flag == "server" || file != "") {
			return missingDescription(settings, flag, file)
		}
	}
	schedule, err := cfg.Schedule()
	if err != nil { // The validation of cfg reports it.
		schedule = nil
	}
	options := nodes.Options{UpgradeTo: p.Upgrade, Running: nodes.RunningOf(cfg)}
	if cfg.IsRunning() { // The validation of cfg refuses the rest, and no key of a description would help.
		options.UpgradeTo = ""
		schedule = slices.DeleteFunc(schedule, func(f fault.Fault) bool { return !f.Verb.Needs().On(capability.RunningServers) })
	}
	err = options.LoadDescriptions(p.Description, schedule, cfg.Nodes)
	if wrong, ok := errors.AsType[*config.FieldError](err); ok && wrong.Flag == "endpoints" && !takesEndpoints(settings) {
		return refuseRunning("server")
	}
	return err
}

// checkFaultTargets returns an error if the schedule of a valid configuration names a node that its described servers
// lack. [config.Config.Validate] cannot tell, because it does not know their witnesses.
func checkFaultTargets(cfg config.Config) error {
	if !cfg.IsDescribed() || !cfg.RunsProgram() {
		return nil
	}
	schedule, _ := cfg.Schedule() // It is valid.
	cfg.Witnesses = countWitnesses(cfg.Exec)
	return flagged("fault", cfg.ValidateFaults(schedule, cfg.Nodes))
}

// countWitnesses returns the number of nodes without data that a value of the setting exec starts.
func countWitnesses(command string) int {
	var options nodes.Options
	path, ok := config.DescriptionOf(command)
	if !ok || options.LoadDescriptions(path, nil, 0) != nil { // [checkDescriptions] reports the mistakes.
		return 0
	}
	return len(options.Description.Witnesses)
}

// isDescribed reports whether a value of the setting exec comes from --server.
func isDescribed(command string) bool {
	_, ok := config.DescriptionOf(command)
	return ok
}

// describedSetting returns the setting --server for a command with [execSetting].
func describedSetting(group string) config.Setting {
	s := *config.RunSettings.Find("server")
	s.Group, s.Help = group, "server config, as a YAML file (see docs/guides/server.md). It runs like a program of --exec, in real time"
	return s
}

// execCommand returns the value of --exec.
func execCommand(settings *config.Input) string {
	cfg, _ := settings.Resolve()
	return settings.Settings.Find("exec").Value(&cfg).String()
}

// withoutExec returns the settings of run for a command that cannot start programs.
func withoutExec() config.Settings {
	return slices.DeleteFunc(slices.Clone(config.RunSettings), func(s config.Setting) bool {
		return s.Name == "exec" || s.Name == "server" || s.Name == "upgrade-to" || s.Name == "maelstrom"
	})
}

// execSetting returns the setting --exec for a command that does not take the settings of run.
func execSetting(command *string, group string) config.Setting {
	return config.Setting{
		Name: "exec", Group: group, FlagOnly: true, Kind: "command", Example: "./my-node", Var: command,
		Help: "shell command that starts one node of your own implementation (see docs/your-system/programs.md). It runs as the protocol 'exec', in addition to any in --protocol",
	}
}

// staleSetting returns the setting --read-mode for a command with [execSetting]; see [invocation.allowStaleReads].
func staleSetting(group string) config.Setting {
	stale := string(smr.ReadStale)
	return config.Setting{
		Name: "read-mode", Group: group, FlagOnly: true, Kind: "mode", Example: stale, Choices: []string{stale}, Var: new(string),
		Help: "with 'stale', the nodes of --exec may answer reads with old values",
	}
}

// allowStaleReads applies [staleSetting] to the protocol of --exec.
func (in *invocation) allowStaleReads() error {
	if !in.HasFlag("read-mode") {
		return nil
	}
	p := config.Find(in.protocols, smr.ExecName)
	if p == nil {
		return wrongFlag("read-mode", "applies only to your own nodes; add --exec or remove this flag")
	}
	p.ReadModes = []smr.ReadMode{smr.ReadStale}
	return nil
}

// withExec returns the protocols that a command with [execSetting] runs, given the value of --protocol.
func (in *invocation) withExec(names []string) []string {
	switch {
	case !in.HasFlag("exec") || slices.Contains(names, smr.ExecName) || slices.Contains(names, "all"):
		return names
	case in.IsSet("protocol"):
		return append(slices.Clip(names), smr.ExecName)
	}
	return []string{smr.ExecName}
}

// mayBeProgram reports whether path is a file that is neither JSON nor named like a scenario.
func mayBeProgram(path string) bool {
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || isScenario(path) {
		return false
	}
	return !strings.HasSuffix(path, ".json") && result.SchemaOf(path) == ""
}

// asCommand returns the shell command that starts the file at path, and whether the file is executable.
func asCommand(path string) (command string, executable bool) {
	if filepath.Base(path) == path {
		path = "./" + path
	}
	_, err := exec.LookPath(path)
	return config.Quote(path), err == nil
}

// withExecAdvice improves an error about the arguments of a command if they may have been meant for --exec.
// err may be nil.
func (in *invocation) withExecAdvice(args []string, err error) error {
	if err == nil || in.Settings.Find("exec") == nil || len(args) == 0 || slices.ContainsFunc(args, isScenario) {
		return err
	}
	if !in.HasFlag("exec") {
		if command, executable := asCommand(args[0]); executable && mayBeProgram(args[0]) {
			return fmt.Errorf("unexpected argument %q: did you mean --exec %s?", args[0], config.Quote(command))
		}
		return err
	}
	if isDescribed(execCommand(in.Input)) {
		return err
	}
	whole := config.QuoteProgram(execCommand(in.Input) + " " + strings.Join(lists.Map(args, config.Quote), " "))
	if mayBeProgram(args[0]) {
		return fmt.Errorf("unexpected argument %q: put the whole command in quotes: --exec %s", args[0], whole)
	}
	return fmt.Errorf("%w\nIf it is part of the node's command, use quotes: --exec %s", err, whole)
}

// withSideAdvice improves the error of a side of a comparison that is a file, if that may be a program.
func withSideAdvice(path string, err error) error {
	if !mayBeProgram(path) {
		return err
	}
	if command, executable := asCommand(path); executable {
		return fmt.Errorf("%s: is a program; to compare it, write exec=%s, with quotes around a command of several words", path, config.Quote(command))
	}
	return fmt.Errorf("%w; if it is a script, write exec=%s", err, config.Quote("INTERPRETER "+config.Quote(path)))
}

// nameOf returns what reports call p. A program has the name of its file.
func nameOf(p smr.Protocol) string {
	if p.Name == smr.ExecName {
		return config.NameOfProgram(p.Command)
	}
	return p.Name
}
