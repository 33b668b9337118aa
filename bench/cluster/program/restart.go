package program

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// Terminate implements [cluster.Terminator]. The node keeps getting requests, as it would from real clients.
func (c *Cluster) Terminate(id smr.NodeID) {
	c.hadFault.Store(true)
	c.do(func() {
		n := c.nodes[id-1]
		n.restarted = true
		if n.process == nil {
			return
		}
		c.record("%v gets SIGTERM", id)
		n.confirmTerm(c.Now())
		n.recordUsage()
		n.process.Terminate()
	})
}

// Terminating implements [cluster.Terminator].
func (c *Cluster) Terminating(id smr.NodeID) (terminating bool) {
	c.do(func() { terminating = c.nodes[id-1].terminating() && !c.nodes[id-1].shutDown })
	return terminating
}

// terminating reports whether the current incarnation has been asked to shut down.
func (n *node) terminating() bool { return n.process != nil && n.process.Terminated() }

// chooseVersion is called before each start. A node that is added during an upgrade needs no upgrade of its own.
func (n *node) chooseVersion() {
	c := n.cluster
	if c.opts.UpgradeTo != "" && (n.restarted || n.entering && n.life == 1 && c.upgrading) {
		n.upgraded, c.upgrading = true, true
	}
}

// exited handles the end of the node's output. It returns why if that end is a failure.
func (n *node) exited(why error) error {
	switch {
	case n.terminating():
		n.shutDown = len(n.unrouted) == 0
	case n.leaving:
		n.earlyExit = why.Error() + n.process.stderr.describe("output")
		n.retire()
	case n.entering && n.mayEnterAgain():
		n.enterAgain(why)
	default:
		return why
	}
	return nil
}

// answers reports whether the node has finished its start. A learner may be unable to serve requests.
func (n *node) answers() bool {
	if n.session == nil {
		return n.initialized
	}
	if n.isWitness() {
		return n.session.joined.Load()
	}
	awaitsPoll := n.cluster.Uses(Progress) && n.reportedAt == 0
	return n.initialized && !n.entering && !awaitsPoll && (n.session.joined.Load() || !n.votes())
}

// reportRestarts adds the new version and a failed shutdown to o.
func (c *Cluster) reportRestarts(o *cluster.Outcome) {
	if c.failedShutdown != "" {
		o.Warn(result.WarnOther, c.failedShutdown)
	}
	switch {
	case len(c.unchanged) > 0:
		const format = "the upgrade may have changed nothing: %s restarted with the same commands and files as before; " +
			"put the new version into the key restart of %s or, if it has none, into start and join"
		o.Warn(result.WarnSameVersion, fmt.Sprintf(format, strings.Join(c.unchanged, ", "), c.opts.UpgradeTo))
	case c.upgrading && c.opts.UpgradeTo == c.opts.Replica.Protocol.Command:
		o.Warn(result.WarnSameVersion, "the upgrade may have changed nothing: --upgrade-to is the same command as --exec")
	case c.upgrading:
		o.Setup = append(o.Setup, "the restarts upgraded the nodes to "+c.opts.UpgradeTo)
	}
}
