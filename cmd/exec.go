//go:build !js

package cmd

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

// allowProgram adds the protocol for the command that settings has from --exec or from a side of a
// comparison. Nothing else creates such a protocol, so only the command line can start a program.
func (in *invocation) allowProgram(settings *config.Input) error {
	if !settings.HasFlag("exec") {
		return nil
	}
	cfg, _ := settings.Resolve()
	command := settings.Settings.Find("exec").Value(&cfg).String()
	if strings.TrimSpace(command) == "" { // an unset variable in a script must not select a built-in protocol
		return &config.FieldError{Flag: "exec", Msg: "needs the command that starts one node, such as ./my-node"}
	}
	if !slices.ContainsFunc(in.protocols, func(p smr.Protocol) bool { return p.Command == command }) {
		in.protocols = append(slices.Clip(in.protocols), smr.Exec(command))
	}
	return nil
}

// withoutExec returns the settings of run for a command that cannot start programs.
func withoutExec() config.Settings {
	return slices.DeleteFunc(slices.Clone(config.RunSettings), func(s config.Setting) bool { return s.Name == "exec" })
}

// simulatedExec returns the setting --exec for a command that only simulates.
func simulatedExec(command *string, group string) config.Setting {
	return config.Setting{
		Name: "exec", Group: group, FlagOnly: true, Kind: "command", Example: "./my-node", Var: command,
		Help: "shell command that starts one node of your own implementation, which must support simulation (see docs/exec.md). It runs as the protocol 'exec', in addition to any in --protocol",
	}
}

// withExec returns the protocols that a command with [simulatedExec] runs, given the value of --protocol.
func (in *invocation) withExec(names []string) []string {
	switch {
	case !in.HasFlag("exec") || slices.Contains(names, smr.ExecName) || slices.Contains(names, "all"):
		return names
	case in.IsSet("protocol"):
		return append(slices.Clip(names), smr.ExecName)
	}
	return []string{smr.ExecName}
}
