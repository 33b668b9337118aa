package program

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Replicas implements [cluster.System].
func (c *Cluster) Replicas() (all []cluster.ReplicaStatus) {
	c.Do(func() {
		all = lists.Map(c.Nodes, (*gateway.Node).ReplicaStatus)
		if c.servers != nil {
			c.servers.CompleteStatus(all)
		}
	})
	return all
}

// Ready implements [cluster.Preparing]. The load starts when a write has succeeded.
func (c *Cluster) Ready() (ready bool) {
	c.Do(func() { ready = !c.Probing() })
	return ready && c.Settled()
}

// Settled implements [cluster.System]. The logs are not visible, so it only waits for the nodes that may
// be hanging.
func (c *Cluster) Settled() (settled bool) {
	c.Do(func() {
		owesAnswer := slices.ContainsFunc(c.Nodes, func(n *gateway.Node) bool { return n.OwesAnswer() && !c.Faulty() })
		isSuspicious := c.programs != nil && c.programs.Suspicious()
		settled = !owesAnswer && !isSuspicious
	})
	return settled
}

// Freeze implements [cluster.System]. Its first call sends one last read to each program, because a node that
// no client uses could otherwise hang unnoticed.
func (c *Cluster) Freeze() bool {
	c.Do(func() {
		if !c.finishing && c.programs != nil {
			c.programs.AskOnceMore()
		}
		c.finishing = true
	})
	return c.Settled()
}

// GuessesLeader implements [cluster.Guesser].
func (c *Cluster) GuessesLeader() (guesses bool) {
	c.Do(func() { guesses = !c.kind.KnowsLeader() })
	return guesses
}

// LosesLogs implements [cluster.Volatile].
func (c *Cluster) LosesLogs() (loses bool) {
	c.Do(func() { loses = !c.Uses(extension.DataDir) })
	return loses
}

// Up reports whether a node of a simulation is running, possibly paused.
func (c *Cluster) Up(id smr.NodeID) bool { return c.Nodes[id-1].Up() }

// Leader returns the current leader, as defined by [cluster.Leader].
func (c *Cluster) Leader() smr.NodeID { return cluster.Leader(c.Replicas(), smr.ToLeader) }

// Stats implements [cluster.System]. Its Usage is that of consbench, without the nodes.
func (c *Cluster) Stats() cluster.Stats {
	s := cluster.Stats{Usage: measure.ReadUsage(), Nodes: c.NodeUsage()}
	c.Do(func() {
		s.Totals = c.Totals
		if s.Totals.Fsyncs == 0 { // The nodes do not report their syncs.
			s.Totals.Fsyncs = c.Disks.Syncs()
		}
		c.AddProxyStats(&s.Totals)
		if c.programs != nil {
			c.programs.AddStats(&s.Totals)
		}
	})
	return s
}
