package local

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// NewSimulated starts a cluster in simulated time. Two clusters with the same options and seed
// behave identically, byte for byte.
func NewSimulated(o Options, seed uint64) (*Cluster, error) {
	o.Lean = o.Lean || o.Nodes >= LargeCluster
	sim := netsim.NewSim()
	network := netsim.NewVirtual(sim, seed, o.Link)
	if o.Tell != nil {
		network.Lost = func(from, to smr.NodeID, why netsim.Reason, head, body []byte) {
			o.Tell(&watch.Event{Kind: watch.Dropped, Node: from, Peer: to, At: sim.Now(), Clock: sim.Now(), Data: slices.Concat(head, body), Text: why.String()})
		}
	}
	return start(o, driver.NewSimulated(sim, o.actors()), sim, network)
}

// NewLive starts a cluster in real time on the given network.
func NewLive(o Options, network netsim.Network) (*Cluster, error) {
	clock := park.NewClock()
	if o.Together {
		return start(o, driver.NewShared(clock, o.actors(), o.preciseClients()), nil, network)
	}
	if o.Pollers > 0 {
		return startPolling(o, clock, network)
	}
	return start(o, driver.NewLive(clock, o.actors(), func(i int) bool {
		return i < o.Nodes && o.preciseReplicas() || i >= o.Nodes && o.preciseClients()
	}), nil, network)
}

// startPolling starts a cluster on polling event loops, and keeps the leader in the clients' loop.
func startPolling(o Options, clock *park.Clock, network netsim.Network) (*Cluster, error) {
	d := driver.NewPolling(clock, o.actors(), o.Pollers, o.preciseClients(), o.Measured)
	c, err := start(o, d, nil, network)
	if err != nil {
		return nil, err
	}
	supervise := c.Supervise
	c.Supervise = func() error {
		leader := c.Leader()
		if o.Clients.UsesAllReplicas() {
			leader = 1 // all replicas receive commands, so any placement will do
		}
		if leader != smr.None && o.Pollers > 1 {
			d.Place(o.Nodes, leader)
		}
		d.KeepSpare(c.connecting())
		return supervise()
	}
	return c, nil
}

// connecting reports whether two replicas that are up have no connection.
func (c *Cluster) connecting() bool {
	network, ok := c.network.(interface{ Connected(a, b smr.NodeID) bool })
	for i, a := range c.nodes {
		for _, b := range c.nodes[:i] {
			if ok && a.current != nil && b.current != nil && !network.Connected(a.id, b.id) {
				return true
			}
		}
	}
	return false
}

// reportPolling adds the statistics of the polling driver to o. The driver must have stopped.
func (c *Cluster) reportPolling(d *driver.Polling, o *cluster.Outcome) {
	o.Pollers, o.Spun = c.opts.Pollers, d.Spun()
	setup := "replicas and clients on 1 processor"
	if c.opts.Pollers > 1 {
		setup = fmt.Sprintf("replicas and clients on %d processors, which poll for work", c.opts.Pollers)
	}
	o.Setup = append(o.Setup, setup)
}
