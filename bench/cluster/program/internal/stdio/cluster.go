package stdio

import (
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Cluster is the state of nodes that speak the node protocol.
type Cluster struct {
	*host.Host
	nodes []*node

	partial    []extension.Extension // those that only some have declared
	declaredBy smr.NodeID            // the first node that answered init, or None
	envelopes  uint64                // the number of messages that have been given an id
	blocked    gateway.Waits         // of the lines that waited for a node, and not for the router
	name, body []byte                // buffers

	winners map[uint64]winner // by term, from status messages
	rivalry string            // describes the first term with two leaders
	rivalAt [2]smr.Time       // when each of them was elected

	// Without status messages: the node that made the last rounds, and how many it made in a row.
	talker *node
	rounds int

	guessed          bool // a fault has chosen its target while nothing showed who led
	hasAskedOnceMore bool
}

// New gives each node of the gateway the adapter of a program.
func New(h *host.Host) *Cluster {
	c := &Cluster{Host: h, winners: map[uint64]winner{}}
	c.DialAdvice = `a node must dial and announce only the addresses in "advertised" (see docs/your-system/node-protocol.md)`
	for i, shared := range h.Nodes {
		n := &node{
			Node: shared, Runner: h.Runners[i], cluster: c, name: c.nodeName(shared.ID), events: measure.EventLog{Node: shared.ID},
		}
		shared.Adapter, n.Signals = n, n
		c.nodes = append(c.nodes, n)
	}
	return c
}

// StartNodes starts the first incarnations.
func (c *Cluster) StartNodes() {
	for _, n := range c.nodes {
		n.Open()
	}
	for _, n := range c.nodes {
		n.held = c.Opts.First != smr.None && n.ID != c.Opts.First
		if !n.held {
			n.Start()
		}
	}
}

// maxHeadStart is how long the other nodes wait for [options.Options.First] to send its first message, in addition
// to an election timeout. A node may have timeouts of its own.
const maxHeadStart = smr.Time(5 * time.Second)

// release starts the nodes that wait for [options.Options.First].
func (c *Cluster) release() {
	for _, n := range c.nodes {
		if n.held {
			n.held = false
			n.Start()
		}
	}
}

// BeforeFault is called in the event loop before a fault begins.
func (c *Cluster) BeforeFault(f cluster.Fault) {
	c.guessed = c.guessed || c.Opts.NeedsLeader && !c.KnowsLeader() && len(c.nodes) > 1
	switch f.Kind {
	case cluster.ReplicaCrash:
		c.release()
	case cluster.ReplicaPause, cluster.DiskFailure:
		c.nodes[f.Node-1].confirmTerm(c.Now())
	}
}

// FaultBegan does nothing, because a fault cannot miss a program.
func (c *Cluster) FaultBegan(cluster.Fault) {}

// FaultEnded is called in the event loop when a fault has ended.
func (c *Cluster) FaultEnded(f cluster.Fault) {
	if f.Kind == cluster.ReplicaPause || f.Kind == cluster.DiskFailure {
		c.nodes[f.Node-1].terms.since = c.Now()
	}
}

// KnowsLeader reports whether a status or the traffic shows who leads.
func (c *Cluster) KnowsLeader() bool { return c.Uses(extension.Status) || c.Inferred }

// AddStats adds the counters of the open ports to t.
func (c *Cluster) AddStats(t *cluster.Totals) {
	for _, n := range c.nodes {
		n.addStats(t)
	}
}
