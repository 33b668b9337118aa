//go:build !js

package cmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	nodes "github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/config"
)

// This file has what the commands need for described servers that are already running.

// checkEndpointSource returns an error unless the addresses of a running cluster are on the command line. A variable
// that is left in a shell could otherwise send a run to a cluster that the user does not mean.
func checkEndpointSource(settings *config.Input, given *config.Config) error {
	if !given.IsRunning() || settings.HasFlag("endpoints") {
		return nil
	}
	return fmt.Errorf("%s: with --server, consbench takes addresses only from the command line; unset it, "+
		"and use --endpoints if you mean a running cluster", settings.Origin("endpoints").Text)
}

// missingDescription returns the error for a value of --server or --upgrade-to that names no description.
func missingDescription(settings *config.Input, flag, name string) error {
	builtin := strings.TrimSuffix(name, ".yaml")
	isNearBuiltin := flag == "server" && nodes.Builtin(builtin) != nil
	fix := "give a server config such as examples/servers/etcd.yaml"
	switch {
	case isNearBuiltin && name == builtin && !takesEndpoints(settings):
		return refuseRunning("server")
	case isNearBuiltin && name == builtin:
		return wrongFlag("endpoints", "is required, because the built-in server config %s is for a running cluster; "+
			"give its address (see docs/guides/running.md)", name)
	case isNearBuiltin && settings.IsSet("endpoints"):
		fix = fmt.Sprintf("use the built-in server config with --server %s, or save that with: %s scenario server %[1]s > %[3]s",
			builtin, config.Program(), name)
	case settings.IsSet("endpoints"):
		fix = "give one, or use --server " + strings.Join(nodes.BuiltinNames(), "|")
	}
	return wrongFlag(flag, "%q is not a file; %s", name, fix)
}

// takesEndpoints reports whether the command has the flag --endpoints.
func takesEndpoints(settings *config.Input) bool {
	s := settings.Settings.Find("endpoints")
	return s != nil && !s.Hidden
}

// refuseRunning returns the error of a command that needs servers of its own, for the flag that asks for running ones.
func refuseRunning(flag string) error {
	return wrongFlag(flag, "this command injects faults of its own, so it refuses a running cluster; "+
		"use run, or let consbench start the servers")
}

// builtinServerCommand returns the command that prints a built-in description.
func builtinServerCommand() command {
	names := nodes.BuiltinNames()
	return command{
		use: "server " + strings.Join(names, "|"), short: "print a built-in server config of a running cluster, for --server",
		completeArgs: cobra.FixedCompletions(names, cobra.ShellCompDirectiveNoFileComp),
		run: func(in *invocation) error {
			if len(in.args) != 1 || !slices.Contains(names, in.args[0]) {
				return fmt.Errorf("server: needs one of the names %s", strings.Join(names, ", "))
			}
			return printText(in.stdout, string(nodes.Builtin(in.args[0])))
		},
	}
}
