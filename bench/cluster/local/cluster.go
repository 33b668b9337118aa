package local

import (
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/driver"
	"github.com/consbench/consbench/bench/cost"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
	"golang.org/x/sync/errgroup"
)

// node is the state of a replica that survives its crashes. An incarnation is the life of a replica
// from one start to the next crash. A replica with several worker loops has a node for each.
type node struct {
	loop  int
	actor int // its number in the scheduler, and its index in Cluster.nodes
	id    smr.NodeID
	board replica.Board
	log   wal.Store
	box   *mailbox.Box // commands

	database *replica.Database // the same as log, or nil if there is no database

	current     *replica.Host // nil while it is down
	port        netsim.Port
	connections *connectedPort // nil unless Options.Connections is set
	incarnation int
	paused      bool
	turnAt      smr.Time // when its latest iteration began
	durable     uint64   // bytes of the log that were durable at the last crash
	memory      arena.Pool
	disk        disk
	clock       cluster.Clock // the core's clock
	clients     []replica.Answers

	past     replica.Counters   // counters of earlier incarnations
	network  netsim.Stats       // network counters of earlier incarnations
	recorded *measure.Set       // of all incarnations
	events   []measure.EventLog // of all incarnations, by group
	furthest cluster.Totals     // the furthest progress of any crashed incarnation

	cpu   *cost.CPU   // of all incarnations; nil if work is not counted
	front *clientPort // nil unless work takes simulated time

	cluster *Cluster
	point   CrashPoint           // armed while Nth > 0
	crasher *replica.CrashPoints // of the current incarnation; nil without crash points

	snapshots []cluster.Snapshot // see [cluster.Host.Snapshots]
}

func (n *node) up() bool { return n.current != nil && !n.disk.stopped.Load() }

func (n *node) status() cluster.ReplicaStatus {
	up := n.up()
	return cluster.ReplicaStatus{ID: n.id, Up: up, Live: up && !n.paused, Gone: n.disk.gone != nil, NonVoter: n.disk.nonVoter, View: n.board.View()}
}

// Turn implements [driver.Actor].
func (n *node) Turn(now smr.Time) (wake smr.Time) {
	n.turnAt = now
	switch {
	case n.crasher != nil:
		wake = n.crasher.Turn(now, n.current)
	case n.cpu != nil:
		wake = n.costed(now)
	default:
		wake = n.current.Turn(now)
	}
	if n.current.Stopped() || n.crasher != nil && n.crasher.Crashed {
		n.cluster.replicaStopped(n)
	} else if missed := n.cluster.opts.MissedWake; missed != nil {
		n.current.AuditTurn(wake, missed)
	}
	return wake
}

// Fetch implements [netsim.Fetcher].
func (n *node) Fetch() {
	if f, ok := n.port.(netsim.Fetcher); ok {
		f.Fetch()
	}
}

// Cluster runs replicas and clients in this process, under one scheduler. Its methods must be called
// from one goroutine.
type Cluster struct {
	cluster.Clients
	cluster.Links
	cluster.Findings

	opts     Options
	driver   driver.Driver
	sim      *netsim.Sim // nil in a live cluster
	networks networks
	nodes    []*node                    // in the order of their loops, and then of their IDs
	crashes  [replica.Boundaries]uint64 // crashes at crash points, by boundary
	replayed uint64                     // see collectAfterRestarts
	clients  []*cost.CPU                // by worker; nil: see node.cpu

	processor atomic.Int64 // the process's CPU time at the last metered iteration
}

// newCluster returns a cluster whose replicas are down and have no logs, mailboxes or clients yet.
func newCluster(o Options, d driver.Driver, sim *netsim.Sim, network networks) *Cluster {
	c := &Cluster{
		Clients: cluster.NewClients(&o.Options, d, o.hosts()), Links: cluster.NewLinks(o.Nodes, o.Link, o.Links, network), Findings: cluster.NewFindings(o.Hold),
		opts: o, driver: d, sim: sim, networks: network,
	}
	if sim == nil {
		c.Supervise = func() error { c.crashStopped(); return nil }
	}
	for i := range o.hosts() {
		id, loop := smr.NodeID(i%o.Nodes+1), i/o.Nodes
		c.nodes = append(c.nodes, &node{
			id: id, loop: loop, actor: i, clock: cluster.NewClock(), recorded: measure.NewSet(o.NewHistogram), cluster: c,
			events: slices.Repeat([]measure.EventLog{{Node: id}}, o.Replica.Groups.OnLoop(loop)),
		})
	}
	return c
}

// hosts returns the worker loops of replica id.
func (c *Cluster) hosts(id smr.NodeID) []*node {
	return lists.Filter(c.nodes, func(n *node) bool { return n.id == id })
}

// onHosts calls f between two iterations of each worker loop of replica id. For a replica that is down, f runs on
// the caller's goroutine, where it can wait for files without delaying the other actors of the event loop.
func (c *Cluster) onHosts(id smr.NodeID, f func(*node)) {
	for _, n := range c.hosts(id) {
		if n.current == nil {
			f(n)
		} else {
			c.driver.Do(n.actor, func() { f(n) })
		}
	}
}

// start creates and starts all actors.
func start(o Options, d driver.Driver, sim *netsim.Sim, network networks) (*Cluster, error) {
	c := newCluster(o, d, sim, network)
	targets := make([]client.Target, o.hosts())
	c.charge(&o)
	if live, ok := d.(liveDriver); ok {
		live.Measure(o.Measured)
	}
	for i, n := range c.nodes {
		n.box = o.NewCommandBox()
		n.box.TimeArrivals(d.Now)
		if sim != nil {
			n.box.Confine()
		}
		targets[i] = n.target(d.Waker(i))
	}
	c.Cuttable, c.CrossRegion = o.ClientCuts, o.CrossRegion
	workers, answers := c.Connect(&o.Options, targets, o.Distance)
	for i, n := range c.nodes {
		for _, to := range answers[i] {
			n.clients = append(n.clients, n.chargeAnswers(to))
		}
	}
	if err := c.openLogs(); err != nil {
		c.Close()
		return nil, err
	}
	if err := c.openAll(); err != nil {
		c.Close()
		return nil, err
	}
	for _, n := range c.nodes {
		c.join(n)
	}
	for i, w := range workers {
		if sim != nil {
			w.Answers.Confine()
		}
		d.Do(o.hosts()+i, func() { d.Set(o.hosts()+i, c.chargeClient(i, w)) })
	}
	c.startClientPorts()
	return c, nil
}

// openAll creates the first incarnation of every replica. It does so in parallel in a live run,
// because prefaulting a replica's memory is slow.
func (c *Cluster) openAll() error {
	var group errgroup.Group
	if c.sim != nil {
		group.SetLimit(1)
	}
	for _, n := range c.nodes {
		group.Go(func() error { return c.open(n) })
	}
	return group.Wait()
}

// open creates the next incarnation of n.
func (c *Cluster) open(n *node) (err error) {
	n.port, err = c.networks[n.loop].Open(n.id, c.driver.Waker(n.actor))
	if err != nil {
		return err
	}
	o := c.opts.Replica
	o.Loop, o.Core.ID, o.Core.NonVoter = n.loop, n.id, n.disk.nonVoter
	o.Core.Memory = &n.memory
	if c.sim != nil { // Page faults take no simulated time, so a restart need not reuse the memory.
		o.Core.Memory = &arena.Pool{Confined: true}
	}
	o.Core.Prefault = o.Core.Prefault && n.incarnation == 0 // prefaulting would delay a restart
	if first := c.opts.First == n.id; first || c.opts.Clocks {
		o.Protocol.New = onClock(&n.clock, o.Protocol.New, first && n.incarnation == 0)
	}
	at := c.driver.Now()
	devices := replica.Devices{Log: n.log, Port: c.chargePort(n), Blocking: c.opts.Disks.Blocking, Database: n.database}
	devices.Port = c.CrossRegion.Port(n.id, c.opts.Nodes, devices.Port)
	devices.TCP, _ = n.port.(netsim.TCPReporter)
	parts := replica.Parts{
		Commands: n.box, Clients: n.clients,
		Clock: c.clock(n), CPU: n.cpu, Measured: c.opts.Measured, Digests: c.Digests(),
		Events: n.events, Recorded: n.recorded, Failed: c.Failed,
		CountReads: c.opts.CountReads, Followed: c.opts.Followed, AtSnapshot: c.opts.AtSnapshot,
	}
	if c.sim != nil {
		parts.SnapshotTook = func(took smr.Time, received bool) { n.recordSnapshot(c.Now(), took, received) }
	}
	if c.opts.Connections {
		n.connections = &connectedPort{Port: devices.Port}
		devices.Port = n.connections
	}
	if c.opts.Tell != nil {
		parts.Pieces = func(e *watch.Event) {
			e.At = c.Now()
			e.Clock = e.At
			c.opts.Tell(e)
		}
	}
	if c.opts.CrashPoints {
		n.crasher = new(replica.CrashPoints)
		n.crasher.Wrap(&devices, &o, &parts)
	}
	h, recovery, err := replica.NewHost(devices, o, parts, &n.board, n.incarnation)
	restart := n.incarnation > 0
	n.incarnation++
	if err != nil {
		n.port.Close()
		return err
	}
	if restart {
		c.noteRestart(n, at, recovery)
		if why := n.disk.checkRecovery(n.durable, recovery); why != nil {
			c.Failed(n.id, why)
		}
	}
	n.disk.nonVoter = h.Groups[0].NonVoter()
	n.current = h
	c.arm(n)
	return nil
}

// noteRestart records a recovery that began at the given time. The worker loops of a replica share one record.
func (c *Cluster) noteRestart(n *node, at smr.Time, recovery wal.Recovery) {
	if n.loop == 0 {
		c.Restarts = append(c.Restarts, cluster.Restart{Node: n.id, At: at, Unchecked: n.disk.torn})
	}
	r := &c.Restarts[len(c.Restarts)-1]
	r.Took = c.driver.Now() - r.At
	r.Add(recovery)
}

// join starts the timers and iterations of a replica that open has created.
func (c *Cluster) join(n *node) {
	c.driver.Do(n.actor, func() {
		n.current.Start(c.driver.Now())
		c.driver.Set(n.actor, n)
	})
}

// Up reports whether replica id is running, possibly paused.
func (c *Cluster) Up(id smr.NodeID) bool { return c.nodes[id-1].up() }

// Host returns the current incarnation of replica id in a simulation, or nil while it is down.
func (c *Cluster) Host(id smr.NodeID) *replica.Host { return c.nodes[id-1].current }

// View returns the published status of replica id.
func (c *Cluster) View(id smr.NodeID) replica.View { return c.nodes[id-1].board.View() }

// Leader returns the current leader, as defined by [cluster.Leader].
func (c *Cluster) Leader() smr.NodeID {
	return cluster.Leader(c.Replicas(), c.opts.Replica.Protocol.Routing())
}

// Crash crashes replica id. It loses its core, the messages in flight to it and the unsynced part
// of its log.
func (c *Cluster) Crash(id smr.NodeID) {
	if c.nodes[id-1].current == nil {
		return
	}
	c.reachedBy(id, probe.FaultCrashLeader)
	c.noteStop(id)
	crashedAt := map[*node]smr.Time{}
	c.onHosts(id, func(n *node) {
		if n.current == nil { // An earlier worker loop has recovered, but this one could not.
			return
		}
		c.driver.Set(n.actor, nil)
		now := c.driver.Now()
		if c.opts.Tell != nil {
			e := watch.Event{Kind: watch.Crashed, Node: id, At: now, Clock: now}
			if why := n.current.Failure(); why != nil {
				e.Text = "its log has failed: " + why.Error()
			} else if n.crasher != nil {
				e.Text = n.crasher.Where
			}
			c.opts.Tell(&e)
		}
		c.retire(n)
		n.port.Close()
		n.durable = n.log.Durable(now)
		crashedAt[n] = now
		n.current, n.paused = nil, false
		n.dropAnswers(now)
		n.disk.stopped.Store(false)
		n.board.Down()
		c.reachedAllDown()
		c.tellPeers(id, false)
	})
	for n, at := range crashedAt {
		n.log.Crash(at) // It waits for real files, so it runs outside the event loop.
	}
}

// retire adds the counters of the current incarnation to those of the node.
func (c *Cluster) retire(n *node) {
	c.reachedLinks(n)
	counters := n.current.Counters()
	n.furthest.Reach(cluster.StateTotals(n.current.States()...))
	n.past.Add(&counters)
	n.network.Add(n.port.Stats())
}

// Restart restarts a replica that is down. If recovery fails, Restart returns the error and the
// replica stays down permanently. This is a correctness violation unless its device is known to be
// damaged.
func (c *Cluster) Restart(id smr.NodeID) error {
	n := c.nodes[id-1]
	c.crashStopped()
	if n.current != nil || n.disk.gone != nil {
		return n.disk.gone
	}
	if d, ok := c.driver.(*driver.Polling); ok {
		d.KeepSpare(true)
	}
	c.collectAfterRestarts(n)
	for _, h := range c.hosts(id) {
		h.dropRequests()
		if err := c.open(h); err != nil {
			c.Crash(id)
			c.cannotRecover(n, err)
			return err
		}
	}
	c.reached(probe.FaultRestarted)
	c.tellPeers(id, true)
	for _, h := range c.hosts(id) {
		c.join(h)
	}
	return nil
}

// Pause stops running replica id. Its clock keeps running, and its inbound messages queue up.
func (c *Cluster) Pause(id smr.NodeID) {
	if n := c.nodes[id-1]; n.current != nil && !n.paused {
		c.reachedBy(id, probe.FaultPausedLeader)
		c.onHosts(id, func(n *node) {
			n.paused = true
			c.driver.Set(n.actor, nil)
		})
	}
}

// Resume ends a pause.
func (c *Cluster) Resume(id smr.NodeID) {
	if n := c.nodes[id-1]; n.current != nil && n.paused {
		c.onHosts(id, func(n *node) {
			n.paused = false
			c.driver.Set(n.actor, n)
		})
	}
}

// Freeze stops the replicas if the state machines of all members have applied the same entry, and reports whether
// they have. Otherwise the replicas keep running. The published statuses alone cannot decide this,
// because the log may advance between reading one and the next.
func (c *Cluster) Freeze() bool {
	if !c.Settled() {
		return false
	}
	members := cluster.Membership(c.Replicas())
	same, previous := true, make([][]replica.Position, len(c.networks)) // by loop
	for i, n := range c.nodes {
		if n.current == nil {
			continue
		}
		c.driver.Do(i, func() { c.driver.Set(i, nil) })
		if !members.Contains(n.id) {
			continue
		}
		at := lists.Map(n.current.States(), (*replica.State).Position)
		same = same && (previous[n.loop] == nil || slices.Equal(at, previous[n.loop])) && !n.current.Stopped()
		previous[n.loop] = at
	}
	if !same {
		for i, n := range c.nodes {
			if n.current != nil {
				c.driver.Do(i, func() { c.driver.Set(i, n) })
			}
		}
	}
	return same
}

// end stops all actors, after which their state can be read safely.
func (c *Cluster) end() {
	for _, n := range c.nodes {
		c.reachedLinks(n)
	}
	c.driver.Stop()
}

// Close stops the cluster and releases its ports, sockets and logs.
func (c *Cluster) Close() error {
	c.driver.Stop()
	err := c.networks.close()
	for _, n := range c.nodes {
		if n.log != nil {
			_ = n.log.Close() // its contents are no longer needed
		}
	}
	return err
}
