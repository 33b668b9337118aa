package service

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/smr"
)

// Network is the modelled network between servers that were started for the run.
type Network interface {
	// Impair adds a fault to a directed link.
	Impair(from, to smr.NodeID, f cluster.LinkFault)
	// Repair undoes one call of Impair with the same arguments.
	Repair(from, to smr.NodeID, f cluster.LinkFault)
	// CheckRoute returns an error if the servers bypass the network. They must have acknowledged a write.
	CheckRoute() error
	// Report adds a description of the network and its warnings to o.
	Report(o *cluster.Outcome)
}

// impair starts a link fault on the modelled network. The first fault on the links of a member starts its aimed reads.
func (c *Cluster) impair(f cluster.Fault) {
	c.opts.Network.Impair(f.Node, f.To, f.Link)
	for _, id := range []smr.NodeID{f.Node, f.To} {
		c.impaired[id]++
		if c.impaired[id] == 1 {
			c.suspect(id)
		}
	}
}

// repair ends a fault that impair started.
func (c *Cluster) repair(f cluster.Fault) {
	c.opts.Network.Repair(f.Node, f.To, f.Link)
	for _, id := range []smr.NodeID{f.Node, f.To} {
		c.impaired[id]--
		if c.impaired[id] == 0 {
			c.suspect(id)
		}
	}
}

// checkRoute ends the run if the servers bypass its network.
func (c *Cluster) checkRoute() {
	if c.opts.Network == nil {
		return
	}
	if err := c.opts.Network.CheckRoute(); err != nil {
		c.fail(err)
	}
}
