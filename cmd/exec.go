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
