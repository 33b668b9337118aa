package stdio

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/cluster/program/internal/host"
	"github.com/consbench/consbench/bench/cluster/program/internal/phrase"
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/synctime"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/bench/workload"
	"github.com/consbench/consbench/netsim"
)

// node is the state of a program across its incarnations. It implements [gateway.Adapter].
type node struct {
	*gateway.Node
	*host.Runner
	cluster *Cluster
	name    []byte // in messages
	events  measure.EventLog
	terms   termHistory

	syncs *synctime.Stream // nil until the first latency is drawn

	line, input, output []byte    // buffers
	ready               smr.Ready // the messages and events that have been parsed but not sent
	incarnation
}

// incarnation is the state of a program that a crash discards.
type incarnation struct {
	pipes *pipes // nil in simulation
	port  netsim.Port

	held     bool     // it gets no init until [Cluster.release]
	deferred bool     // it could not take input in its last iteration
	unrouted []byte   // the rest of node.output
	syncedAt smr.Time // the end of its last sync
	wake     smr.Time // in simulation: when it wants its next tick, by its own clock

	reportsStatus   bool // it has declared [extension.Status]
	reportsProgress bool // it has declared [extension.Progress]
	traffic
	watchdog
}

// addStats adds the counters of the node's port to t.
func (n *node) addStats(t *cluster.Totals) {
	if n.Up() {
		t.AddReplica(new(replica.Counters), wal.Stats{}, new(n.port.Stats()))
	}
}

// liveTurn is an iteration in real time.
func (n *node) liveTurn(now smr.Time) (wake smr.Time, err error) {
	c := n.cluster
	var closed error
	if len(n.unrouted) == 0 {
		n.output, closed = n.pipes.output.take(n.output, c, &c.Reading)
		n.unrouted = n.output
	} else if now >= n.syncedAt {
		n.Waker.Wake() // Newer output may be waiting.
	}
	now = c.Now() // No answer may appear to precede the moment at which it was read.
	if err := n.route(now); err != nil {
		return smr.Never, err
	}
	if closed != nil && n.Terminating() {
		n.HasShutDown = len(n.unrouted) == 0
		return smr.Never, nil
	}
	if closed != nil {
		return smr.Never, closed
	}
	if err := n.supervise(now); err != nil {
		return smr.Never, err
	}
	wake = n.checkAt
	accepts := n.Serving() && !n.Paused() && now >= n.syncedAt && n.pipes.input.size() < maxQueued
	if accepts {
		wake = min(wake, n.deliver(now), n.port.Due())
	}
	n.deferred = !accepts
	if n.pipes.input.size() > 0 {
		n.pipes.flush.Wake()
	}
	if c.Opts.Measured.Has(now) {
		c.Busy += c.Now() - now
	}
	return wake, nil
}

// simulatedTurn is an iteration in simulation. It runs at most one step of the node.
func (n *node) simulatedTurn(now smr.Time) (wake smr.Time, err error) {
	if n.Paused() {
		return smr.Never, nil
	}
	if err := n.route(now); err != nil || now < n.syncedAt {
		return smr.Never, err
	}
	last := "init_ok"
	if n.Serving() {
		wake = min(n.deliver(now), n.Clock.When(n.wake))
		if len(n.input) == 0 && n.Clock.Peek(now) < n.wake {
			return wake, nil
		}
		last = "idle"
		n.Tell(watch.Event{Kind: watch.Ticked})
		n.write(now, []byte(harness), []byte(`{"type":"tick"}`))
	}
	n.StepAt.Store(int64(now))
	n.output, err = exchange(n.Process, n.input, n.output[:0], last, maxOutput+n.cluster.Sized.Allowance())
	if n.cluster.Opts.Pool == nil {
		n.Process.FlushStderr()
	}
	if err != nil {
		return smr.Never, err
	}
	n.input, n.unrouted = n.input[:0], n.output
	if err := n.cluster.Opts.Journal.Add(n.ID, now, n.output); err != nil {
		n.cluster.Refuse("%v %w", n.ID, err)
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
		n.Tell(watch.Event{Kind: watch.Received, Peer: m.From, Data: m.Data})
		src, body := n.cluster.nodes[m.From-1].name, m.Data
		if i := bytes.IndexByte(body, '{'); i > 0 { // see [node.forward]
			src, body = body[:i], body[i:]
		}
		n.write(due, src, body)
		n.heard = true
	}
	return n.Serve(now)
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
	if c := n.cluster; c.Opts.Maelstrom {
		b = append(appendNumber(b, `"id":`, c.envelopes), ',')
		c.envelopes++
	}
	b = append(append(b, `"src":"`...), src...)
	b = append(append(append(b, `","dest":"`...), n.name...), '"')
	if n.pipes == nil {
		b = appendNumber(b, `,"now":`, uint64(n.Clock.Read(due)))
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
			return fmt.Errorf("printed %w: %s", err, phrase.Excerpt(line))
		}
		n.printed++
		n.Heard()
	}
	if !n.cluster.Proving() { // Later elections are not part of the result.
		n.events.Add(n.ready.Events)
	}
	n.Tell(watch.Event{Kind: watch.Output, Ready: &n.ready, Status: n.Status})
	for _, f := range n.ready.Frames {
		n.cluster.Totals.Sent(f.Kind, len(f.Head)+len(f.Body))
		n.port.Send(now, f.To, 0, f.Head, f.Body)
		n.sentTo(f.To)
	}
	n.port.Flush(now)
	n.ready.Reset()
	n.ReportRejections()
	return nil
}

// handle processes one line. Its error describes the line.
func (n *node) handle(now smr.Time, line []byte) error {
	c := n.cluster
	m, err := parse(line)
	switch peer := c.nodeNumber(m.dest); {
	case err != nil:
		return err
	case string(m.src) == "n0" && !c.Opts.Maelstrom:
		return errors.New("a message from n0, although the nodes are named from n1")
	case peer == int64(n.ID):
		return n.loopBack(now, &m)
	case peer > 0 && peer <= int64(len(c.nodes)):
		n.forward(smr.NodeID(peer), &m)
	case number('c', m.dest) > 0 && !n.Serving() && m.is("init_ok"):
		c.Record("%v has answered init", n.ID)
		n.Begin(now)
		return c.declare(n.ID, m.body)
	case number('c', m.dest) > 0 && !n.Serving() && m.is("error"):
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
		c.Totals.Fsyncs++
		c.Disks.LeaveLatencyToNodes()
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
	n.cluster.Routed = true
}

// note adds a line to the transcript, if there is one.
func (n *node) note(what string, text []byte) {
	if n.cluster.Opts.Tell != nil {
		n.Tell(watch.Event{Kind: watch.Noted, Text: what + string(text)})
	}
}

// syncLatency returns how long the node's next sync takes.
func (n *node) syncLatency() smr.Time {
	o := &n.cluster.Opts
	if o.Syncs == nil {
		return o.SyncLatency
	}
	if n.syncs == nil {
		n.syncs = o.Syncs.Stream(o.Replica.Core.Seed, uint64(n.ID))
	}
	return n.syncs.Next()
}
