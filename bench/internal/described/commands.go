package described

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/encoding/strictyaml"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
)

// decodeNamedCommands reads the section commands. section is nil if it is missing.
func (d *decoder) decodeNamedCommands(section *yaml.Node) {
	d.server.commands = map[string][]*request{}
	d.entries(section, "commands", nil, func(name string, n *yaml.Node, path string) {
		if !fault.IsCommandName(name) {
			d.At(n, path, "%q is not a name in lower case, such as failover or promote-standby", strictyaml.Clip(name))
		}
		if n.Kind != yaml.ScalarNode {
			d.At(n, path, "expected one shell command, as in %s: my-cli --address {client} promote; "+
				"put a command that begins with { or [ in quotes", strictyaml.Clip(name))
			return
		}
		d.server.commands[name] = d.forEachLeader(n, path)
		d.commands = append(d.commands, name)
	})
}

// forEachLeader reads a command once for each node as the leader, or only once if it does not name the leader.
func (d *decoder) forEachLeader(n *yaml.Node, path string) (all []*request) {
	d.namesLeader = false
	for i := range d.layout.Dirs {
		d.leader = smr.NodeID(i + 1)
		r := &request{protocol: shell}
		r.message = d.compileCommand(requestValue{d: d, r: r, node: n, path: path})
		all, d.allRequests = append(all, r), append(d.allRequests, r)
		if !d.namesLeader {
			break
		}
	}
	d.leader = smr.None
	if d.namesLeader && !d.FindsLeader {
		d.At(n, path, "the command names the leader, so the status must say which node leads; add the key leads there")
	}
	return all
}

// leaderPrefix begins the names of the leader's placeholders.
const leaderPrefix = "leader."

// leaderPlaceholders returns the placeholders of the leader, or none outside the section commands. It leaves out the
// names that are taken, because a description may call a witness or a port leader.
func (d *decoder) leaderPlaceholders(taken map[string]string) map[string]string {
	if d.leader == smr.None {
		return nil
	}
	values := map[string]string{}
	for name, value := range d.ownPlaceholders(d.layout, d.leader) {
		if _, isTaken := taken[leaderPrefix+name]; !isTaken {
			values[leaderPrefix+name] = value
		}
	}
	return values
}

// isOfLeader reports whether a name is that of a placeholder of the leader.
func (d *decoder) isOfLeader(name string) bool {
	own, hasPrefix := strings.CutPrefix(name, leaderPrefix)
	_, exists := d.ownPlaceholders(d.layout, 1)[own]
	return hasPrefix && exists
}

// checkCommand returns an error if f runs a command that the description lacks.
func (d *Description) checkCommand(f fault.Fault) error {
	if !f.Verb.RunsCommand() || slices.Contains(d.commands, f.Command) {
		return nil
	}
	if len(d.commands) == 0 {
		return fmt.Errorf("%s: %s lacks the key commands; add it with an entry %s (see docs/your-system/server-config.md)",
			f, d.Path, f.Command)
	}
	return fmt.Errorf("%s: %s has no such entry under commands, only %s", f, d.Path, strings.Join(d.commands, ", "))
}

// ErrNoLeader says that a command has a placeholder of the leader, but no node leads.
var ErrNoLeader = errors.New("it has a placeholder of the leader, but no node led")

// Command is an entry of the section commands, with the placeholders of one node.
type Command struct {
	Text string // what the shell runs, but with {env.NAME} in place of its value

	server *Server
	cmd    *exec.Cmd
	output commandOutput
	exited <-chan struct{}
}

// Command returns an entry of the section commands, which ends with ctx. leader is None if no node leads.
func (s *Server) Command(ctx context.Context, name string, leader smr.NodeID) (*Command, error) {
	byLeader := s.commands[name]
	r := byLeader[0]
	if namesLeader := len(byLeader) > 1; namesLeader {
		if leader == smr.None {
			return nil, ErrNoLeader
		}
		r = byLeader[leader-1]
	}
	c := &Command{Text: r.describe(Operands{}), server: s, cmd: r.process(ctx, Operands{})}
	c.cmd.Stdout, c.cmd.Stderr = &c.output, &c.output
	return c, nil
}

// Start starts the command, and returns its process ID.
func (c *Command) Start() (pid int, err error) {
	if c.exited, err = child.Start(c.cmd); err != nil {
		return 0, err
	}
	return c.cmd.Process.Pid, nil
}

// Wait waits for a command that has started. The exit status is -1 if a signal ended it. The output has the standard
// output and the standard error, in the order in which they were written.
func (c *Command) Wait() (exitStatus int, output string) {
	<-c.exited
	return c.cmd.ProcessState.ExitCode(), c.server.Redact(strings.TrimSpace(string(c.output.text)))
}
