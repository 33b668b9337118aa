package described

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
)

// decodeNamedCommands reads the section commands. section is nil if it is missing.
func (d *decoder) decodeNamedCommands(section *yaml.Node) {
	if section == nil {
		return
	}
	d.server.commands = map[string]*request{}
	d.Fields(section, "commands", nil, func(name string, n *yaml.Node, path string) {
		if !fault.IsCommandName(name) {
			d.At(n, path, "%q is not a name in lower case, such as failover or promote-standby", strictyaml.Clip(name))
		}
		if n.Kind != yaml.ScalarNode {
			d.At(n, path, "expected one shell command, as in %s: my-cli --address {client} promote; "+
				"put a command that begins with { or [ in quotes", strictyaml.Clip(name))
			return
		}
		r := &request{protocol: byCommand}
		d.decodeShellCommand(r, n, path, nil)
		d.server.commands[name] = r
		d.commands = append(d.commands, name)
	})
}

// checkCommand returns an error if f runs a command that the description lacks.
func (d *Description) checkCommand(f fault.Fault) error {
	if !f.Verb.RunsCommand() || slices.Contains(d.commands, f.Command) {
		return nil
	}
	if len(d.commands) == 0 {
		return fmt.Errorf("%s: %s lacks the key commands; add it with an entry %s (see docs/your-system/server-description.md)",
			f, d.Path, f.Command)
	}
	return fmt.Errorf("%s: %s has no such entry under commands, only %s", f, d.Path, strings.Join(d.commands, ", "))
}

// Run runs an entry of the section commands with the placeholders of this node. The exit status is -1 if a signal ended
// the command, or if it could not be started. The output includes the standard error if the command failed.
func (s *Server) Run(ctx context.Context, name string) (exitStatus int, output string) {
	answer, err := s.commands[name].run(ctx, Operands{})
	if answer == nil {
		return -1, err.Error()
	}
	return answer.exitStatus, string(answer.body)
}
