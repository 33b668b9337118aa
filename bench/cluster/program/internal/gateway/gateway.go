package gateway

import (
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/cluster/program/internal/options"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
)

// Gateway stands between the clients and the nodes. Node i+1 is actor i of its scheduler. All actors share one event
// loop, which owns the state of the gateway.
type Gateway struct {
	cluster.Clients
	Opts       options.Options       // of the run; they do not change
	Driver     driver.Driver         // runs the event loop
	Nodes      []*Node               // by ID, from 1
	Extensions []extension.Extension // those that all nodes have declared so far
	Members    replica.Members       // as the leader has last listed them
	Totals     cluster.Totals        // without the counters of open ports

	HadFault atomic.Bool // a fault, a shutdown or a command has begun

	// The load of the event loop in the measured period.
	Reading, Writing Waits
	Busy             smr.Time

	// OtherErr returns an error outside the nodes that ends the run, such as that of a disk. It may be nil.
	OtherErr func() error
	// Contest is nil unless its key is used.
	Contest Contender
	// OnlyLeaderReads says that no follower serves reads. It must be set before any node takes requests.
	OnlyLeaderReads bool

	traits       Traits
	sim          *netsim.Sim           // nil in real time
	failure      atomic.Pointer[error] // the first error of a node, which ends the run
	onFirstWrite []func(now smr.Time, by *Node)
	notices      uint64 // the number of times that the clients have been told of the members
	linkFaults   int    // the number of those that are active
	cuts         map[fault.Link]cut
	renumbered   bool // see [cluster.ReplicaStatus.Renumbered]

	requests
	leadership
	replication
}

// New returns a gateway without clients, whose nodes are down. Each node needs an [Adapter].
func New(o *options.Options, d driver.Driver) *Gateway {
	c := &Gateway{Clients: cluster.NewClients(&o.Options, d, o.Nodes), Opts: *o, Driver: d, requests: newRequests(o)}
	c.cuts = map[fault.Link]cut{}
	observed := o.Clients
	observed.ReadMode = "" // Stale reads stay in the history, because the writes do not name the values that they replace.
	c.Supervise, c.Observed = c.Err, client.NewLazyHistory(&observed, o.Histories)
	c.ObservedStale = o.Clients.ReadMode == smr.ReadStale
	for i, id := range o.Replica.Core.Peers {
		n := &Node{cluster: c, ID: id, Waker: d.Waker(i), commands: o.NewCommandBox(), Clock: cluster.NewClock()}
		c.Nodes = append(c.Nodes, n)
	}
	c.Members = replica.Members{Membership: o.Replica.Core.InitialMembership(), Stable: true}
	c.shortestTrip, c.checker = shortestTrip(o), newChecker(c)
	return c
}

// StartClients connects the clients, calls startNodes in the event loop, and sends probes until a write succeeds. sim is
// nil in real time.
func (c *Gateway) StartClients(sim *netsim.Sim, startNodes func()) {
	o, d := c.Opts, c.Driver
	c.sim, c.probing = sim, true
	targets := make([]client.Target, len(c.DataNodes()))
	for i, n := range c.DataNodes() {
		targets[i] = client.Target{Box: n.commands, Wake: n.Waker}
	}
	o.CheckAll, o.Histories = false, 0 // The gateway keeps the history.
	o.Client.WatchWrites = true
	workers, answers := c.Connect(&o.Options, targets, o.Distance)
	c.Do(func() {
		for i, n := range c.DataNodes() {
			n.clients = answers[i]
		}
		startNodes()
		for i, w := range workers {
			d.Set(o.Nodes+i, w)
		}
	})
}

// OnFirstWrite adds a function that is called when a node has acknowledged the probe that the clients wait for.
func (c *Gateway) OnFirstWrite(f func(now smr.Time, by *Node)) {
	c.onFirstWrite = append(c.onFirstWrite, f)
}

// Probing reports whether the clients still wait for a probe to succeed.
func (c *Gateway) Probing() bool { return c.probing }

// Do calls f in the event loop.
func (c *Gateway) Do(f func()) { c.Driver.Do(0, f) }

// Record calls [options.Options.Record].
func (c *Gateway) Record(format string, args ...any) {
	if c.Opts.Record != nil {
		c.Opts.Record(c.Now(), format, args...)
	}
}

// Err returns the error of the first node that failed, or nil.
func (c *Gateway) Err() error {
	if err := c.failure.Load(); err != nil {
		return *err
	}
	if c.OtherErr != nil {
		return c.OtherErr()
	}
	return nil
}

// Refuse ends the run, unless it has already failed.
func (c *Gateway) Refuse(format string, args ...any) {
	c.failure.CompareAndSwap(nil, new(fmt.Errorf(format, args...)))
}

// Uses reports whether the nodes have declared an extension.
func (c *Gateway) Uses(e extension.Extension) bool { return slices.Contains(c.Extensions, e) }

// Simulated returns the number of simulator events so far.
func (c *Gateway) Simulated() uint64 { return c.sim.Fired() }

// Faulty reports whether a crash, a pause, a disk fault or a link fault is active, or a node shuts down.
func (c *Gateway) Faulty() bool {
	return c.linkFaults > 0 || slices.ContainsFunc(c.Nodes, func(n *Node) bool { return n.Hindered() || !n.Up() && !n.Absent() })
}

// DataNodes returns all nodes except the witnesses.
func (c *Gateway) DataNodes() []*Node { return c.Nodes[:len(c.Nodes)-c.Opts.WitnessCount()] }

// AddCounts adds the retries, the errors and the events of the simulator to the result.
func (c *Gateway) AddCounts(run *result.Run) {
	run.Commands.Retried = c.retries // The clients also count the copies that no node got.
	run.Commands.Errors = min(c.failed.givenUp+uint64(len(c.failed.open)), run.Commands.Offered-run.Commands.Acknowledged)
	if c.proof != nil {
		run.Totals.Events = c.proof.events
	} else if c.Opts.Simulated {
		run.Totals.Events = c.Simulated()
	}
}

// cut is the state of a link that faults have cut.
type cut struct {
	faults int
	since  smr.Time
}

// LinkFaultChanged is called when a fault of a link has begun (change is 1) or ended (-1).
func (c *Gateway) LinkFaultChanged(f cluster.Fault, change int) {
	c.linkFaults += change
	if isCut := f.Link.Cut || f.Link.Loss >= 1; !isCut {
		return
	}
	link := fault.Link{From: f.Node, To: f.To}
	state := c.cuts[link]
	if state.faults == 0 {
		state.since = c.Now()
	}
	state.faults += change
	c.cuts[link] = state
}
