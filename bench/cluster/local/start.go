package local

import (
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/park"
)

// NewSimulated starts a cluster in simulated time. Two clusters with the same options and seed
// behave identically, byte for byte. Its nodes must have one worker loop.
func NewSimulated(o Options, seed uint64) (*Cluster, error) {
	o.Lean = o.Lean || o.Nodes >= LargeCluster
	sim := netsim.NewSim()
	network := netsim.NewVirtual(sim, seed, o.Link)
	if o.Packets != "" {
		network.UseTCP()
	}
	if o.HoldDuringCuts {
		network.HoldDuringCuts()
	}
	if o.Tell != nil {
		network.Lost = func(from, to smr.NodeID, why netsim.Reason, head, body []byte) {
			o.Tell(&watch.Event{Kind: watch.Dropped, Node: from, Peer: to, At: sim.Now(), Clock: sim.Now(), Data: slices.Concat(head, body), Text: why.String()})
		}
	}
	return start(o, driver.NewSimulated(sim, o.actors()), sim, networks{network})
}

// networks holds the network of each worker loop.
type networks []netsim.Network

// SetLink changes a link in all of them.
func (all networks) SetLink(from, to smr.NodeID, l netsim.Link) {
	for _, n := range all {
		n.SetLink(from, to, l)
	}
}

func (all networks) close() error { return errors.Join(lists.Map(all, netsim.Network.Close)...) }

// NewLive starts a cluster in real time. connect returns the network of a worker loop.
func NewLive(o Options, connect func(loop int) (netsim.Network, error)) (*Cluster, error) {
	var network networks
	for loop := range o.Replica.Groups.Hosts() {
		n, err := connect(loop)
		if err != nil {
			return nil, errors.Join(err, network.close())
		}
		network = append(network, n)
	}
	clock := park.NewClock()
	if o.Together {
		d := driver.NewLoops(clock, o.actors(), len(network), o.preciseClients())
		o.spread(d, len(network))
		return start(o, d, nil, network)
	}
	if o.Pollers > 0 {
		return startPolling(o, clock, network)
	}
	return start(o, driver.NewLive(clock, o.actors(), func(i int) bool {
		return i < o.hosts() && o.preciseReplicas() || i >= o.hosts() && o.preciseClients()
	}), nil, network)
}

// spread puts the same worker loop of all nodes on one event loop, so that a command stays in one
// processor's cache. There may be fewer event loops than worker loops.
func (o *Options) spread(d *driver.Live, eventLoops int) {
	for i := range o.hosts() {
		d.Move(i, i/o.Nodes%eventLoops)
	}
	for i := range o.Clients.Workers {
		d.Move(o.hosts()+i, i%o.Replica.Groups.Hosts()%eventLoops)
	}
}

// startPolling starts a cluster on polling event loops, and keeps the leader in the clients' loop.
func startPolling(o Options, clock *park.Clock, network networks) (*Cluster, error) {
	d := driver.NewPolling(clock, o.actors(), o.Pollers, o.preciseClients(), o.Measured)
	o.spread(d.Live, o.Pollers)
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
		if leader != smr.None && o.Pollers > 1 && len(network) == 1 {
			d.Place(o.Nodes, leader)
		}
		d.KeepSpare(c.connecting())
		return supervise()
	}
	return c, nil
}

// connecting reports whether two replicas that are up have no connection.
func (c *Cluster) connecting() bool {
	for i, a := range c.nodes {
		network, ok := c.networks[a.loop].(interface{ Connected(a, b smr.NodeID) bool })
		for _, b := range c.nodes[a.loop*c.opts.Nodes : i] {
			if ok && a.current != nil && b.current != nil && !network.Connected(a.id, b.id) {
				return true
			}
		}
	}
	return false
}

// reportPolling adds the statistics of the polling scheduler to o. The scheduler must have stopped.
func (c *Cluster) reportPolling(d *driver.Polling, o *cluster.Outcome) {
	o.Pollers, o.Spun = c.opts.Pollers, d.Spun()
	setup := "replicas and clients on 1 processor"
	if c.opts.Pollers > 1 {
		setup = fmt.Sprintf("replicas and clients on %d processors, which poll for work", c.opts.Pollers)
	}
	o.Setup = append(o.Setup, setup)
}
