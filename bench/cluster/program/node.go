package program

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/nodelog"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// node is the state of a replica across its incarnations.
type node struct {
	cluster  *Cluster
	id       smr.NodeID
	name     []byte // in messages
	adapter  adapter
	server   *described.Server // nil unless the cluster has a description
	stderr   *nodelog.Log
	stepAt   atomic.Int64 // in simulation: the time of its latest step
	dir      string
	waker    netsim.Waker
	commands *mailbox.Box
	clients  []replica.Answers // by worker
	clock    cluster.Clock
	events   measure.EventLog
	life     int // the number of incarnations so far
	terms    termHistory
	reads    followerReads
	final    *readBack // nil unless it takes part in the final proof

	mayStart atomic.Bool // the turn of a described server in the start of the cluster has come

	isConfirmedWitness atomic.Bool // it is a witness, and its requests under joined have succeeded in the start

	restarted bool // it has had an orderly shutdown
	upgraded  bool // it runs the new version, or will from its next start
	tenure

	starts, lastStart string // see [node.recordStart]

	furthest   uint64 // the most that any incarnation has applied
	endSilence func() // see [node.expectSilence]; nil before the first fault

	syncs *synctime.Stream // nil until the first latency is drawn

	line, input, output []byte    // buffers
	ready               smr.Ready // the messages and events that have been parsed but not sent
	incarnation
}

// incarnation is the state of a node that a crash discards.
type incarnation struct {
	process *process // nil while the node is down
	pipes   *pipes   // nil unless it is a program in real time
	session *session // nil unless it is a described server
	port    netsim.Port

	held        bool // it gets no init until [Cluster.release]
	initialized bool // it has answered init
	paused      bool
	shutDown    bool     // it has been asked to shut down, has ended, and all its output has been routed
	servesSince smr.Time // when it was last announced as the leader
	deferred    bool     // it could not take input in its last iteration
	status      smr.Status
	unrouted    []byte   // the rest of node.output
	syncedAt    smr.Time // the end of its last sync
	wake        smr.Time // in simulation: when it wants its next tick, by its own clock
	probeAt     smr.Time // the earliest time of its next probe
	audit       uint32   // the key that it is to be asked for; 0 if there is none
	aim         aim
	readsUntil  smr.Time // until then, it is taken to serve stale reads
	rejected    bool     // it has rejected a request, and the clients do not know yet
	applied     uint64   // the count in its last progress message
	reportedAt  smr.Time // when a described server was asked for that count
	ledWriteAt  smr.Time // when it first acknowledged a write as the leader, or 0
	followedAt  smr.Time // when a described server was last asked for a status in which it did not lead
	polledTerm  uint64   // that a described server has last reported

	reportsStatus   bool // it has declared [Status]
	reportsProgress bool // it has declared [Progress]
	traffic
	watchdog
}

// open starts the process of the next incarnation.
func (n *node) open() {
	c := n.cluster
	n.life++
	n.allowAnswers()
	n.chooseVersion()
	n.stepAt.Store(int64(c.Now()))
	n.stderr.Restarted()
	n.commands.Swap() // Discard the commands that were sent while it was down.
	port, err := c.network.Open(n.id, n.waker)
	err = cmp.Or(err, os.MkdirAll(n.dir, 0o700), n.adapter.prepare())
	if err == nil {
		start := func(spec processes.Spec) (*processes.Owner, error) { return c.disks.Start(n.id, spec) }
		n.process, err = c.opts.Pool.get(n.adapter.spec(), n.stderr, start)
	}
	n.port = port
	if err != nil {
		c.refuse("cannot start %v: %w", n.id, err)
	}
	if err != nil || c.opts.Simulated {
		return
	}
	c.callers.SetProcess(n.id, n.process.PID())
	n.adapter.attach()
}

// start sends init to an open node, and starts its iterations.
func (n *node) start() {
	c := n.cluster
	if n.process == nil {
		return
	}
	n.adapter.greet()
	c.driver.Set(int(n.id-1), n)
}

// begin is called when the node can take requests.
func (n *node) begin(now smr.Time) {
	n.initialized = true
	n.aim.left = max(n.aim.left, 1) // This read shows whether it serves reads as a follower.
	if n.life > 1 {
		n.returned(now)
		n.reportLosses()
	}
	// The clients have had no time to look for another leader, or no other server was running.
	if c := n.cluster; c.leader == n && (n.restarted || n.server != nil) {
		c.presume(n)
	}
}

// reportLosses tells the clients that a restart has lost their requests, unless the next leader's status will.
func (n *node) reportLosses() {
	if !n.cluster.Uses(Status) {
		n.notify(command.Answer{Status: command.Lost})
	}
	if n.cluster.ObservedStale {
		n.notify(command.Answer{Status: command.GetsLost})
	}
}

// crash ends the current incarnation, if there is one.
func (n *node) crash() {
	c := n.cluster
	if n.process == nil {
		return
	}
	n.confirmTerm(c.Now())
	c.failedShutdown = cmp.Or(c.failedShutdown, n.process.ShutdownWarning(n.id))
	if c.Uses(Reuse) && c.Err() == nil {
		c.opts.Pool.put(n.process)
	} else {
		n.process.kill()
	}
	c.disks.Killed(n.id) // Only a simulation keeps processes in a pool, and it has no disks.
	n.adapter.detach()
	c.disconnect(n.id)
	n.addStats(&c.totals)
	n.port.Close()
	n.ready.Reset()
	n.incarnation, n.input = incarnation{}, n.input[:0]
	c.driver.Set(int(n.id-1), nil)
}

// addStats adds the counters of the node's port to t.
func (n *node) addStats(t *cluster.Totals) {
	if n.process != nil {
		t.AddReplica(new(replica.Counters), wal.Stats{}, new(n.port.Stats()))
	}
}

// Turn implements [driver.Actor].
func (n *node) Turn(now smr.Time) (wake smr.Time) {
	c := n.cluster
	if c.Err() != nil {
		return smr.Never
	}
	wake, err := n.adapter.turn(now)
	if err != nil {
		c.record("%v %v", n.id, err)
		n.fail(err)
	}
	if now < n.syncedAt {
		return n.syncedAt
	}
	if limit := c.opts.Replica.Core.ElectionMax + maxHeadStart; n.id == c.opts.First && (now >= limit || n.lastPeer != smr.None || n.status.Role != smr.Follower) {
		c.release()
	} else if n.id == c.opts.First {
		wake = min(wake, limit)
	}
	return wake
}

// liveTurn is an iteration in real time.
func (n *node) liveTurn(now smr.Time) (wake smr.Time, err error) {
	c := n.cluster
	var closed error
	if len(n.unrouted) == 0 {
		n.output, closed = n.pipes.output.take(n.output, &c.reading)
		n.unrouted = n.output
	} else if now >= n.syncedAt {
		n.waker.Wake() // Newer output may be waiting.
	}
	now = c.Now() // No answer may appear to precede the moment at which it was read.
	if err := n.route(now); err != nil {
		return smr.Never, err
	}
	if closed != nil {
		return smr.Never, n.exited(closed)
	}
	if err := n.supervise(now); err != nil {
		return smr.Never, err
	}
	wake = n.checkAt
	accepts := n.initialized && !n.paused && now >= n.syncedAt && n.pipes.input.size() < maxQueued
	if accepts {
		wake = min(wake, n.deliver(now), n.port.Due())
	}
	n.deferred = !accepts
	if n.pipes.input.size() > 0 {
		n.pipes.flush.Wake()
	}
	if c.opts.Measured.Has(now) {
		c.busy += c.Now() - now
	}
	return wake, nil
}

// simulatedTurn is an iteration in simulation. It runs at most one step of the node.
func (n *node) simulatedTurn(now smr.Time) (wake smr.Time, err error) {
	if n.paused {
		return smr.Never, nil
	}
	if err := n.route(now); err != nil || now < n.syncedAt {
		return smr.Never, err
	}
	last := "init_ok"
	if n.initialized {
		wake = min(n.deliver(now), n.clock.When(n.wake))
		if len(n.input) == 0 && n.clock.Peek(now) < n.wake {
			return wake, nil
		}
		last = "idle"
		n.tell(watch.Event{Kind: watch.Ticked})
		n.write(now, []byte(harness), []byte(`{"type":"tick"}`))
	}
	n.stepAt.Store(int64(now))
	n.output, err = n.process.exchange(n.input, n.output[:0], last, maxOutput+n.cluster.sized.allowance())
	if n.cluster.opts.Pool == nil {
		n.process.stderrPipe.flush()
	}
	if err != nil {
		return smr.Never, err
	}
	n.input, n.unrouted = n.input[:0], n.output
	if err := n.cluster.opts.Journal.add(n.id, now, n.output); err != nil {
		n.cluster.refuse("%v %w", n.id, err)
	}
	return now, cmp.Or(n.route(now), n.countStep(now))
}

// deliver passes the messages and commands that have arrived to the node. It returns when a probe is due.
func (n *node) deliver(now smr.Time) smr.Time {
	due := now
	if !n.deferred {
		due = min(now, n.port.Due()) // A late timer is part of the router's delay.
	}
	n.port.Poll(now)
	for m, ok := n.port.Next(); ok; m, ok = n.port.Next() {
		n.tell(watch.Event{Kind: watch.Received, Peer: m.From, Data: m.Data})
		src, body := n.cluster.nodes[m.From-1].name, m.Data
		if i := bytes.IndexByte(body, '{'); i > 0 { // see [node.forward]
			src, body = body[:i], body[i:]
		}
		n.write(due, src, body)
		n.heard = true
	}
	return n.serve(now)
}

// write queues a line from a peer, a client or consbench, which entitles the node to print more.
func (n *node) write(due smr.Time, src, body []byte) {
	n.given++
	n.enqueue(due, src, body)
}

// loopBack queues a message of the node to itself. Such a message cannot wait in the network while the
// queue is full, so it has a limit of its own. In simulation, the limit on the output of a step applies.
func (n *node) loopBack(now smr.Time, m *message) error {
	n.enqueue(now, m.src, m.body)
	if n.pipes == nil {
		return nil
	}
	// The messages that are no longer in the queue have been written to the node.
	n.looped = min(n.looped+len(n.line), n.pipes.input.size())
	if n.looped > maxOutput {
		return fmt.Errorf("more than %v of messages to itself that it has not read", workload.Size(maxOutput))
	}
	return nil
}

// enqueue queues a line for the node. due is when the node should get it.
func (n *node) enqueue(due smr.Time, src, body []byte) {
	b := append(n.line[:0], '{')
	if c := n.cluster; c.opts.Maelstrom {
		b = append(appendNumber(b, `"id":`, c.envelopes), ',')
		c.envelopes++
	}
	b = append(append(b, `"src":"`...), src...)
	b = append(append(append(b, `","dest":"`...), n.name...), '"')
	if n.pipes == nil {
		b = appendNumber(b, `,"now":`, uint64(n.clock.Read(due)))
	}
	n.line = append(append(append(b, `,"body":`...), body...), '}')
	if n.pipes == nil {
		n.input = append(append(n.input, n.line...), '\n')
	} else {
		n.pipes.input.add(due, n.line)
	}
}

// route processes the node's output, up to a sync that takes time.
func (n *node) route(now smr.Time) error {
	if len(n.unrouted) == 0 || now < n.syncedAt {
		return nil
	}
	for len(n.unrouted) > 0 && now >= n.syncedAt {
		var line []byte
		line, n.unrouted, _ = bytes.Cut(n.unrouted, []byte{'\n'})
		if len(line) == 0 {
			continue
		}
		if err := n.handle(now, line); err != nil {
			return fmt.Errorf("printed %w: %s", err, excerpt(line))
		}
		n.printed++
		n.asked = !n.initialized
	}
	if n.cluster.proof == nil { // Later elections are not part of the result.
		n.events.Add(n.ready.Events)
	}
	n.tell(watch.Event{Kind: watch.Output, Ready: &n.ready, Status: n.status})
	for _, f := range n.ready.Frames {
		n.cluster.totals.Sent(f.Kind, len(f.Head)+len(f.Body))
		n.port.Send(now, f.To, 0, f.Head, f.Body)
		n.sentTo(f.To)
	}
	n.port.Flush(now)
	n.ready.Reset()
	n.reportRejections()
	return nil
}

// handle processes one line. Its error describes the line.
func (n *node) handle(now smr.Time, line []byte) error {
	c := n.cluster
	m, err := parse(line)
	switch peer := c.nodeNumber(m.dest); {
	case err != nil:
		return err
	case string(m.src) == "n0" && !c.opts.Maelstrom:
		return errors.New("a message from n0, although the nodes are named from n1")
	case peer == int64(n.id):
		return n.loopBack(now, &m)
	case peer > 0 && peer <= int64(len(c.nodes)):
		n.forward(smr.NodeID(peer), &m)
	case number('c', m.dest) > 0 && !n.initialized && m.is("init_ok"):
		c.record("%v has answered init", n.id)
		n.begin(now)
		return c.declare(n.id, m.body)
	case number('c', m.dest) > 0 && !n.initialized && m.is("error"):
		return errors.New("an error in answer to init, which needs init_ok")
	case number('c', m.dest) > 0:
		return n.answered(now, &m)
	case string(m.dest) != harness:
		return errors.New("a message whose dest is not a node or a client (Maelstrom's services are not provided)")
	case m.is("status"):
		return n.setStatus(now, &m)
	case m.is("progress"):
		return n.setProgress(&m)
	case m.is("sync"):
		c.totals.Fsyncs++
		c.disks.LeaveLatencyToNodes()
		n.syncedAt = now + n.syncLatency()
	case m.is("idle"):
		wake, ok := m.integer("wake")
		n.wake = smr.Time(wake)
		if m.field("wake") == nil {
			n.wake = smr.Never
		} else if !ok {
			return errors.New("a wake that is neither null nor a whole number of nanoseconds")
		}
	default:
		return errors.New("a message to consbench whose type is not status, progress, sync or idle")
	}
	return nil
}

// forward queues a message to a peer. The network carries only its body, after its src if the node passes
// on the message of somebody else.
func (n *node) forward(to smr.NodeID, m *message) {
	frame := smr.Frame{To: to, Kind: m.kind, Head: m.body}
	if !bytes.Equal(m.src, n.name) {
		frame.Head, frame.Body = m.src, m.body
	}
	n.ready.Frames = append(n.ready.Frames, frame)
}

// tell reports an event of the node to the observer, if there is one.
func (n *node) tell(e watch.Event) {
	if c := n.cluster; c.opts.Tell != nil {
		e := e // Only this copy escapes to the heap.
		e.Node, e.Life, e.Running, e.At, e.Clock = n.id, n.life, true, c.Now(), n.clock.Peek(c.Now())
		c.opts.Tell(&e)
	}
}

// note adds a line to the transcript, if there is one.
func (n *node) note(what string, text []byte) {
	if n.cluster.opts.Tell != nil {
		n.tell(watch.Event{Kind: watch.Noted, Text: what + string(text)})
	}
}

// syncLatency returns how long the node's next sync takes.
func (n *node) syncLatency() smr.Time {
	o := &n.cluster.opts
	if o.Syncs == nil {
		return o.SyncLatency
	}
	if n.syncs == nil {
		n.syncs = o.Syncs.Stream(o.Replica.Core.Seed, uint64(n.id))
	}
	return n.syncs.Next()
}
