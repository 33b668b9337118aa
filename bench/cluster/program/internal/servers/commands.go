package servers

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// commandLog is what the commands of the schedule have left. It is safe for concurrent use.
type commandLog struct {
	mu      sync.Mutex
	text    strings.Builder // each command and its output
	warning string          // about the first command that could bypass the links of its node
}

// RunCommand implements [cluster.Commander].
func (c *Cluster) RunCommand(name string, id smr.NodeID) <-chan cluster.CommandExit {
	c.HadFault.Store(true)
	c.ending.Disturb()
	var command *described.Command
	var err error
	c.Do(func() {
		n := c.nodes[id-1]
		command, err = n.server.Command(c.lifetime, name, n.leaderForCommand())
		if err == nil {
			n.checkAddresses(name, command.Text)
		}
	})
	exit := make(chan cluster.CommandExit, 1)
	if err != nil {
		exit <- cluster.CommandExit{At: c.Now(), Status: -1, NotStarted: err}
		return exit
	}
	c.background.Go(func() { exit <- c.execute(name, id, command) })
	return exit
}

// leaderForCommand returns the leader for a command on n, or None. If both n and another node claim to lead, it is the
// other one, because such a command is meant to make n follow.
func (n *node) leaderForCommand() smr.NodeID {
	c := n.cluster
	for _, other := range slices.Concat([]*gateway.Node{c.CurrentLeader}, c.Nodes) {
		if other != n.Node && other.ClaimsToLead() {
			return other.ID
		}
	}
	if n.ClaimsToLead() {
		return n.ID
	}
	return smr.None
}

// execute runs a command with the links of its node, and waits for it.
func (c *Cluster) execute(name string, id smr.NodeID, command *described.Command) cluster.CommandExit {
	var err error
	ended := c.Callers.StartOn(id, func() (pid int) {
		pid, err = command.Start()
		return pid
	})
	defer ended()
	if err != nil {
		return cluster.CommandExit{At: c.Now(), Status: -1, NotStarted: err}
	}
	status, output := command.Wait()
	c.ending.Disturb()
	exit := cluster.CommandExit{At: c.Now(), Status: status, Output: c.excerptOf(output)}

	c.commands.mu.Lock()
	defer c.commands.mu.Unlock()
	fmt.Fprintf(&c.commands.text, "%s on %v\n  command: %s\n  exit status: %d\n  output:\n    %s\n\n",
		name, id, indented(command.Text), status, indented(output))
	return exit
}

// excerptOf returns an excerpt of a command's output without secrets. Only its last line stays a line of its own.
func (c *Cluster) excerptOf(output string) string {
	lastBreak := strings.LastIndexByte(output, '\n')
	if lastBreak < 0 {
		return c.quote(output)
	}
	return c.quote(output[:lastBreak]) + "\n" + c.quote(output[lastBreak+1:])
}

// checkAddresses prepares a warning if a command on n names a port of another node to which the links do not apply.
func (n *node) checkAddresses(name, text string) {
	c, d := n.cluster, n.server.Description
	if !c.Opts.NeedsCallers { // All links are alike, so none is cut.
		return
	}
	direct := d.Ports
	if c.Opts.Packets == "" {
		direct = d.AllPorts()
	}
	numbers := regexp.MustCompile(`\d+`).FindAllString(text, -1)
	c.commands.mu.Lock()
	defer c.commands.mu.Unlock()
	for _, other := range c.nodes {
		for _, port := range direct {
			_, number, _ := net.SplitHostPort(n.layout.Listen(other.ID, port)) // consbench has chosen it.
			if other != n && slices.Contains(numbers, number) && c.commands.warning == "" {
				c.commands.warning = fmt.Sprintf("the command %s on %v names the port %s of %v, which it reaches even if "+
					"%v cannot; use an advertised address such as {leader.peer.advertised}, to which link faults apply",
					name, n.ID, port, other.ID, n.ID)
			}
		}
	}
}

// report adds the log and its warning to o. The commands must have ended.
func (l *commandLog) report(o *cluster.Outcome) {
	o.Warn(result.WarnOther, l.warning)
	if l.text.Len() > 0 {
		o.Files[cluster.CommandsFile] = l.text.String()
	}
}
