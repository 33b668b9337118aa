package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// These methods concern only programs.

// OpenReplica starts the process of a node that is down. Messages to it wait until StartReplica.
func (c *Cluster) OpenReplica(id smr.NodeID) error {
	c.Nodes[id-1].Open()
	return c.Err()
}

// StartReplica sends init to a node that OpenReplica has started.
func (c *Cluster) StartReplica(id smr.NodeID) { c.Nodes[id-1].Start() }

// Up reports whether a node of a simulation is running, possibly paused.
func (c *Cluster) Up(id smr.NodeID) bool { return c.Nodes[id-1].Up() }

// Leader returns the current leader, as defined by [cluster.Leader].
func (c *Cluster) Leader() smr.NodeID { return cluster.Leader(c.Replicas(), smr.ToLeader) }

// Freeze implements [cluster.System].
func (c *Cluster) Freeze() bool {
	c.Do(c.AskOnceMore)
	return c.Settled()
}

// Stats implements [cluster.System].
func (c *Cluster) Stats() cluster.Stats {
	s := c.started.Stats()
	c.Do(func() { c.AddStats(&s.Totals) })
	return s
}
