package gateway

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// Node is what the gateway knows about a replica across its incarnations. Other packages only read its figures, and change
// its states through the transitions in state.go.
type Node struct {
	ID       smr.NodeID    // from 1
	Adapter  Adapter       // of the node's kind
	Waker    netsim.Waker  // schedules its next iteration
	Clock    cluster.Clock // in simulation, faults can change it
	Life     int           // the number of incarnations so far
	Furthest uint64        // the most that any incarnation has applied

	standing standing
	contact  contact
	faults   uint8 // a bit for each [cluster.FaultKind] that is in force; see [Node.SetFault]

	restarted bool // it has been asked to shut down at least once

	cluster  *Gateway
	commands *mailbox.Box
	clients  []replica.Answers // by worker
	reads    followerReads
	final    *readBack // nil unless it takes part in the final proof
	servedAt smr.Time  // when it was last ready for the commands of clients
	incarnation
}

// incarnation is the state of a node that a crash discards.
type incarnation struct {
	stage      stage
	paused     bool // a fault has stopped it
	owesAnswer bool // see [Node.OwesAnswer]

	Status     smr.Status // as reported or presumed
	ReportedAt smr.Time   // when a described server was asked for the count in applied
	PolledTerm uint64     // that a described server has last reported
	ClaimedAt  smr.Time   // when a status without a term first showed its latest claim to lead

	servesSince smr.Time // when it was last announced as the leader
	probeAt     smr.Time // the earliest time of its next probe
	audit       uint32   // the key that it is to be asked for; 0 if there is none
	aim         aim
	readsUntil  smr.Time // until then, it is taken to serve stale reads
	rejected    bool     // it has rejected a request, and the clients do not know yet
	applied     uint64   // the count in its last progress message
	ledWriteAt  smr.Time // when it first acknowledged a write as the leader, or 0
}

// Start greets an open node, and starts its iterations.
func (n *Node) Start() {
	if !n.Up() {
		return
	}
	n.Adapter.Greet()
	n.Schedule()
}

// Schedule starts the iterations of the node, even if it is down. A crash ends them.
func (n *Node) Schedule() { n.cluster.Driver.Set(int(n.ID-1), n) }

// reportLosses tells the clients that a restart has lost their requests, unless the next leader's status will.
func (n *Node) reportLosses() {
	if !n.cluster.Uses(extension.Status) {
		n.notify(command.Answer{Status: command.Lost})
	}
	if n.cluster.ObservedStale {
		n.notify(command.Answer{Status: command.GetsLost})
	}
}

// Hindered reports whether a fault or a shutdown may keep a running node from doing its work.
func (n *Node) Hindered() bool { return n.Paused() || n.Adapter.Terminating() || n.Adapter.Impaired() }

// Turn implements [driver.Actor].
func (n *Node) Turn(now smr.Time) (wake smr.Time) {
	c := n.cluster
	if c.Err() != nil {
		return smr.Never
	}
	wake, err := n.Adapter.Iterate(now)
	if err != nil {
		c.Record("%v %v", n.ID, err)
		c.Refuse("%w", n.Adapter.Explain(err))
	}
	return wake
}

// Tell reports an event of the node to the observer, if there is one.
func (n *Node) Tell(e watch.Event) {
	if c := n.cluster; c.Opts.Tell != nil {
		e := e // Only this copy escapes to the heap.
		e.Node, e.Life, e.Running, e.At, e.Clock = n.ID, n.Life, true, c.Now(), n.Clock.Peek(c.Now())
		c.Opts.Tell(&e)
	}
}

// IsWitness reports whether the node has no data.
func (n *Node) IsWitness() bool { return int(n.ID) > len(n.cluster.DataNodes()) }

func idsOf(nodes []*Node) []smr.NodeID {
	return lists.Map(nodes, func(n *Node) smr.NodeID { return n.ID })
}
