package servers

import (
	"context"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// node is the state of a server across its incarnations. It has the methods of [gateway.Adapter] that its kinds share.
type node struct {
	*gateway.Node
	cluster *Cluster
	kind    nodeKind
	layout  described.Layout
	server  *described.Server

	mayStart atomic.Bool // its turn in the start of the cluster has come

	isConfirmedWitness atomic.Bool // it is a witness, and its requests under joined have succeeded in the start

	incarnation
}

// nodeKind is what differs between a [startedNode] and a [runningNode].
type nodeKind interface {
	gateway.Adapter
	// perform sends a request, and returns its answer. It runs in the worker's goroutine.
	perform(s *session, w *worker, j *job) gateway.Answer
	// poller returns the function that makes the next poll outside the event loop.
	poller() func(context.Context) poll
	// takePoll is told whether the server has responded to a poll, and reports whether that poll decides its role.
	takePoll(responded bool) (decides bool)
}

func (n *node) setKind(kind nodeKind) { n.kind, n.Adapter = kind, kind }

// incarnation is the state of a server that a crash discards.
type incarnation struct {
	session    *session // nil while it is down
	followedAt smr.Time // when it was last asked for a status in which it did not lead
	hasClaimed bool     // it led by its latest poll, with whatever term
	isNamed    bool     // it is a running server that leads, and any Sentinels have named it since that began
}

// Greet implements [gateway.Adapter]. The server's commands and files take the place of init.
func (n *node) Greet() {}

// HasRoom implements [gateway.Adapter]. Requests wait for a connection in the session.
func (n *node) HasRoom() bool { return true }

func idsOf(nodes []*node) []smr.NodeID {
	return lists.Map(nodes, func(n *node) smr.NodeID { return n.ID })
}

// formsCluster reports whether the incarnation is one of those that the cluster starts with.
func (n *node) formsCluster() bool { return n.Life == 1 && !n.layout.Adds }

// Iterate implements [gateway.Adapter]. Every request has a time limit, so it needs no watchdog.
func (n *node) Iterate(smr.Time) (wake smr.Time, err error) {
	c := n.cluster
	if n.Life == 0 && n.mayStart.Load() && c.lifetime.Err() == nil {
		n.Open()
	}
	if n.session == nil {
		return smr.Never, nil
	}
	var closed error
	n.session.taken, closed = n.session.inbox.take(n.session.taken)
	now := c.Now() // No answer may appear to precede the moment at which it was read.
	if err := n.settleArrivals(now); err != nil {
		return smr.Never, err
	}
	if closed != nil {
		return smr.Never, closed
	}
	wake = n.follow(now)
	if n.IsWitness() {
		return wake, nil
	}
	listens := n.formsCluster() && c.tried.Load() || n.session.listens.Load()
	if listens && !n.Serving() {
		c.Record("%v takes requests", n.ID)
		n.Begin(now)
	}
	if !n.Serving() || n.Paused() {
		return wake, nil
	}
	wake = min(wake, n.pollStatus(now), n.Serve(now))
	if c.Opts.Measured.Has(now) {
		c.Busy += c.Now() - now
	}
	return wake, nil
}

// answers reports whether a node that is up has finished its start. A learner may be unable to serve requests.
func (n *node) answers() bool {
	if n.IsWitness() {
		return n.session.joined.Load()
	}
	awaitsPoll := n.cluster.Uses(extension.Progress) && n.ReportedAt == 0
	return n.Serving() && !n.Entering() && !awaitsPoll && (n.session.joined.Load() || !n.Votes())
}

// contact says whether a described server that runs still tells its status.
func (n *node) contact() cluster.Contact {
	if n.session != nil && !n.Paused() && n.cluster.Now() > n.session.freshUntil {
		return cluster.Silent
	}
	return cluster.Reporting
}

// Statuses is like [gateway.Gateway.Statuses], and adds what the gateway does not know.
func (c *Cluster) Statuses() []cluster.ReplicaStatus {
	all := c.Gateway.Statuses()
	for i, n := range c.nodes {
		all[i].Starting = n.Up() && !n.answers()
		all[i].Contact = n.contact()
	}
	c.describeWitnesses(all)
	return all
}
