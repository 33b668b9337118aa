package program

import (
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/cluster/program/internal/servers"
	"github.com/consbench/consbench/bench/cluster/program/internal/stdio"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/child"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/inproc"
	"github.com/consbench/consbench/netsim/park"
)

// Cluster is a cluster of programs or of described servers. It implements [cluster.System].
type Cluster struct {
	*host.Host
	cluster.Links

	// Either programs or servers is nil, and kind is the other one.
	kind     kind
	programs *stdio.Cluster
	servers  *servers.Cluster

	finishing bool // Freeze has been called
	guessed   bool // a fault has chosen its target while nothing showed who led
}

// kind is what differs between programs and servers for the cluster as a whole. [gateway.Adapter] is what differs for
// one node. Only the event loop calls these methods.
type kind interface {
	// StartNodes starts the first incarnations.
	StartNodes()
	// KnowsLeader reports whether the leader is more than a guess.
	KnowsLeader() bool

	// BeforeFault and FaultBegan surround the start of a fault. A disk fault gets only the first call.
	BeforeFault(cluster.Fault)
	FaultBegan(cluster.Fault)
	// FaultEnded follows the end of a fault.
	FaultEnded(cluster.Fault)
}

// New starts the nodes and their clients. A node that fails, even at once, makes Await return an error.
func New(o options.Options) (*Cluster, error) {
	var d driver.Driver
	var network netsim.Network
	var sim *netsim.Sim
	actors, seed := o.Nodes+o.Clients.Workers+1, o.Replica.Core.Seed
	if o.Simulated {
		sim = netsim.NewSim()
		virtual := netsim.NewVirtual(sim, seed, o.Link)
		if o.Packets != "" {
			virtual.UseTCP()
		}
		d, network = driver.NewSimulated(sim, actors), virtual
	} else {
		hasDeadlines := o.OpenLoop() || o.NeedsNetwork || o.TakesTime()
		d = driver.NewShared(park.NewClock(), actors, hasDeadlines && !o.Explore)
		network = inproc.New(inproc.Options{Seed: seed, Link: o.Link})
	}
	if o.Explore {
		o.Audit = gateway.ExploreAudit
	}
	c, err := NewManual(o, d, network)
	if err != nil {
		d.Stop()
		return nil, err
	}
	c.StartClients(sim, c.kind.StartNodes)
	return c, nil
}

// NewManual returns a cluster without clients whose nodes are all down, for a caller that decides when
// each one starts ([Cluster.OpenReplica], [Cluster.StartReplica]) and gets requests ([Cluster.Probe]).
func NewManual(o options.Options, d driver.Driver, network netsim.Network) (*Cluster, error) {
	if !child.HasJobControl {
		return nil, errors.New("--exec and --server need a Unix system; on Windows, use WSL")
	}
	h, err := host.New(gateway.New(&o, d), network)
	if err != nil {
		return nil, err
	}
	c := &Cluster{Host: h, Links: cluster.NewLinks(o.Nodes, o.Link, o.Links, h)}
	if o.Description == nil {
		c.programs = stdio.New(h)
		c.kind = c.programs
		return c, nil
	}
	if c.servers, err = servers.New(h); err != nil {
		return nil, errors.Join(err, h.Discard())
	}
	c.kind = c.servers
	return c, nil
}

// OpenReplica starts the process of a node that is down. Messages to it wait until StartReplica.
func (c *Cluster) OpenReplica(id smr.NodeID) error {
	c.Nodes[id-1].Open()
	return c.Err()
}

// StartReplica sends init to a node that OpenReplica has started.
func (c *Cluster) StartReplica(id smr.NodeID) { c.Nodes[id-1].Start() }

// SaveLogs implements [nodelog.Source]. It ends the nodes first. A cluster with a [process.Pool] saves nothing, because its
// processes serve many nodes.
func (c *Cluster) SaveLogs(origin smr.Time, save nodelog.SaveFunc) (paths []string, _ error) {
	c.end()
	return nodelog.SaveAll(lists.Map(c.Runners, func(r *host.Runner) *nodelog.Log { return r.Log }), origin, save)
}

// Close implements [cluster.System].
func (c *Cluster) Close() error {
	c.end()
	return c.CleanUp()
}

// end ends all processes and actors.
func (c *Cluster) end() {
	if c.servers != nil {
		c.servers.StopBackground()
	}
	c.Do(func() {
		c.CloseTransport()
		for _, n := range c.Nodes {
			n.Crash()
		}
	})
	c.Driver.Stop()
	c.Disks.Wait()
	if c.isRunning() {
		c.servers.Leave()
	}
}
