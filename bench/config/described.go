package config

import (
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// A described server runs as the protocol "exec" too, so --server FILE is another way to give the setting exec. That
// setting then has the value "--server FILE", which no shell accepts as a command. Whatever keeps files and variables
// from starting a program, or passes a program on to another run, therefore applies to descriptions as well.

// describedSetting is only a name for the command line. [Input.AssignFlag] turns it into exec.
var describedSetting = Setting{
	Name: "server", Group: "Cluster", FlagOnly: true,
	Help: "server config: a YAML file that says how to start a server and how to use it over HTTP, the Redis protocol or SQL " +
		"(see docs/guides/server.md). It runs like a program of --exec, by default with --election-timeout 1s-2s --heartbeat 100ms. " +
		"With --endpoints, nothing is started, and the built-in server configs postgres, mysql, redis and etcd can take the place of a file",
	Kind: "file", Example: "my-server.yaml", DefaultHelp: "-",
	Field:  func(*Config) any { return new(string) },
	Needs:  needsNothing,
	Except: except(onlySimulated, unswept("use consbench compare server=one.yaml server=other.yaml")),
}

const describedPrefix = smr.DescribedPrefix

// Described returns the value of [Config.Exec] for the servers that a file describes.
func Described(path string) string { return describedPrefix + path }

// DescriptionOf is the inverse of [Described]. It returns false for the command of a program.
func DescriptionOf(exec string) (path string, ok bool) {
	return strings.CutPrefix(exec, describedPrefix)
}

// IsDescribed reports whether [Config.Exec] names a description instead of a command.
func (c *Config) IsDescribed() bool { return strings.HasPrefix(c.Exec, describedPrefix) }

// ExecFlag returns the flag that gives [Config.Exec] a value, quoted for a shell and without secrets.
func ExecFlag(exec string) string {
	if path, ok := DescriptionOf(exec); ok {
		return describedPrefix + Quote(path)
	}
	return "--exec " + QuoteProgram(exec)
}

// NamesTwoPrograms reports whether both --exec and --server were given.
func (in *Input) NamesTwoPrograms() bool {
	for _, a := range in.assigned {
		if a.Name == "exec" && a.Origin != in.Origin("exec") {
			return true
		}
	}
	return false
}

// storedAs returns the name and the value under which a flag is assigned.
func storedAs(name, value string) (_, _ string) {
	if name == describedSetting.Name {
		return execSetting.Name, Described(value)
	}
	return name, value
}
