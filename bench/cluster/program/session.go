package program

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// session carries the requests to one incarnation of a described server. Each request has a goroutine, which adds
// its answer to the node's output in the form of the node protocol.
type session struct {
	ctx         context.Context // ends with the process
	connections chan struct{}   // has an item for each request in progress

	// After a restart, these are set in turn.
	listens, joined atomic.Bool

	polling    bool
	polledAt   smr.Time
	freshUntil smr.Time  // after that, more than one poll has been missed
	polled     chan poll // has room for the result of the poll in progress

	// While it leads, the server may also be asked for its members and for a step of an operation.
	listing, operating bool
	listedAt           smr.Time
	finished           chan func() // has room for the results of both
}

// poll is the result of asking a server for its status.
type poll struct {
	described.Status
	failed bool
}

const (
	// maxConnections is the most requests that one server has in progress. An open loop would otherwise use up the
	// ports of this machine while a server is paused.
	maxConnections = 1024

	// pollGrace is how late the status of a busy server may be before the previous one counts as old.
	pollGrace = smr.Time(500 * time.Millisecond)
)

// openSession begins the session of a process that has just started.
func (n *node) openSession() {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{
		ctx: ctx, connections: make(chan struct{}, maxConnections),
		polled: make(chan poll, 1), finished: make(chan func(), 2),
	}
	process, pipes := n.process, new(pipes)
	n.session, n.pipes = s, pipes
	pipes.running.Go(func() {
		<-process.Exited()
		process.AwaitShutdown()
		cancel()
		if process.Terminated() {
			n.verifyShutdown()
		}
		pipes.close(fmt.Errorf("ended by itself (%v)", process.Exit()), n.waker)
	})
	if n.formsCluster() {
		s.joined.Store(true) // Otherwise the cluster does not start.
		return
	}
	voters := len(n.cluster.nodes)
	if n.cluster.opts.Replica.Core.Reconfigures {
		voters = 0
	}
	pipes.running.Go(func() { // If it never returns, the final proof says so.
		limit := n.cluster.servers.PollLimit
		forever := described.Patience{Mistake: time.Duration(smr.Never), Attempt: limit, Request: limit}
		s.listens.Store(n.server.AwaitListening(ctx, forever) == nil)
		n.waker.Wake()
		s.joined.Store(n.server.AwaitRejoining(ctx, voters, forever) == nil)
	})
}

// formsCluster reports whether the incarnation is one of those that the cluster starts with.
func (n *node) formsCluster() bool { return n.life == 1 && !n.layout.Adds }

// serverTurn is an iteration of a described server. Every request has a time limit, so it needs no watchdog.
func (n *node) serverTurn(began smr.Time) (wake smr.Time, err error) {
	c := n.cluster
	if n.life == 0 && int32(n.id) <= c.servers.startable.Load() && c.servers.lifetime.Err() == nil {
		n.open()
	}
	if n.entering && n.process == nil && !n.hasCrashFault && !n.hasPauseFault {
		if began < n.entersAt {
			return n.entersAt, nil
		}
		n.open()
	}
	if n.session == nil {
		return smr.Never, nil
	}
	var closed error
	n.output, closed = n.pipes.output.take(n.output, &c.reading)
	n.unrouted = n.output
	now := c.Now() // No answer may appear to precede the moment at which it was read.
	if err := n.route(now); err != nil {
		return smr.Never, err
	}
	if closed != nil {
		return smr.Never, n.exited(closed)
	}
	isUp := n.formsCluster() && c.servers.tried.Load() || n.session.listens.Load()
	if isUp && !n.initialized {
		c.record("%v takes requests", n.id)
		n.begin(now)
	}
	if !n.initialized || n.paused {
		return smr.Never, nil
	}
	wake = min(n.pollStatus(now), n.serve(now))
	n.administer(now)
	if c.opts.Measured.Has(now) {
		c.busy += c.Now() - now
	}
	return wake, nil
}

// call sends r to a described server. expectedSize is the size of the value that a compare-and-set expects.
func (n *node) call(r *request, expectedSize int) {
	c, s, output := n.cluster, n.session, &n.pipes.output
	id, op, due := r.ID, r.Op, r.Call
	operands := described.Operands{Key: strconv.FormatUint(uint64(r.Key), 10)}
	if op != command.Read {
		c.body = c.sized.appendText(c.body[:0], id, r.size)
		operands.Value = string(c.body)
	}
	if op == command.CompareAndSwap {
		c.body = c.sized.appendText(c.body[:0], r.Expect, expectedSize)
		operands.Expected = string(c.body)
	}
	n.pipes.running.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, c.requestLimit())
		defer cancel()
		answer := described.Answer{Outcome: described.Refused}
		text := "consbench had no free connection"
		if c.acquire(ctx, s, due) {
			answer, text = n.server.Do(ctx, op, operands), ""
			<-s.connections
		}
		output.add(c.Now(), appendAnswer(nil, id, op, &answer, text))
		n.waker.Wake()
	})
}

// acquire takes one of the connections of a session for a request that was due at the given time.
func (c *Cluster) acquire(ctx context.Context, s *session, due smr.Time) bool {
	measured := c.opts.Measured.Has(due)
	if len(s.connections) == maxConnections && measured && !c.hadFault.Load() { // Under a fault, the server is the limit.
		c.servers.queued.Add(1)
	} else if measured {
		c.writing.lines.Add(1)
		c.writing.sum.Add(int64(max(c.Now()-due, 0)))
	}
	select {
	case s.connections <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// errorCodes has the code of the node protocol for each outcome other than success.
var errorCodes = [...]uint64{
	described.Unknown: codeIndefinite, described.Absent: codeAbsent,
	described.Mismatch: codeMismatch, described.Refused: codeUnavailable,
}

// appendAnswer appends the line with which a node would answer. text replaces that of the answer, unless it is empty.
func appendAnswer(line []byte, id uint64, op command.Op, a *described.Answer, text string) []byte {
	line = appendNumber(line, `{"src":"n1","dest":"c1","body":{"in_reply_to":`, id) // The names have no effect.
	if a.Outcome != described.Done {
		line = appendNumber(line, `,"type":"error","code":`, errorCodes[a.Outcome])
		if text == "" {
			text = excerpt([]byte(a.Text()))
		}
		if a.Rule != "" {
			line = appendString(line, `,"rule":`, a.Rule)
		}
		return append(appendString(line, `,"text":`, text), "}}"...)
	}
	line = appendString(line, `,"type":`, successes[op])
	if op == command.Read {
		line = appendString(line, `,"value":`, string(a.Value))
	}
	return append(line, "}}"...)
}

// appendString appends a prefix, such as `,"text":`, and a string in JSON.
func appendString(dst []byte, prefix, text string) []byte {
	quoted, _ := json.Marshal(text) // A string can always be encoded.
	return append(append(dst, prefix...), quoted...)
}

// pollIntervals returns the usual time between two polls of a server, and that while the clients wait for a leader.
// The second limits what polling adds to an outage.
func (c *Cluster) pollIntervals() (usual, urgent smr.Time) {
	if c.servers.PollsCommand && c.opts.Replica.Operations { // A round of catch-up must fit into an election timeout.
		return smr.Time(200 * time.Millisecond), smr.Time(100 * time.Millisecond)
	}
	if c.servers.PollsCommand {
		return smr.Time(time.Second), smr.Time(100 * time.Millisecond)
	}
	return smr.Time(50 * time.Millisecond), smr.Time(10 * time.Millisecond)
}

// pollStatus takes the result of the last poll, and starts the next one if it is due. It returns when to look again.
// All nodes are polled at the same moments, so that their progress can be compared.
func (n *node) pollStatus(now smr.Time) smr.Time {
	c, s := n.cluster, n.session
	if !c.Uses(Status) && !c.Uses(Progress) {
		return smr.Never
	}
	select {
	case p := <-s.polled:
		s.polling = false
		n.polled(p)
	default:
	}
	interval, urgent := c.pollIntervals()
	if c.Uses(Status) && c.awaitsLeader(now) {
		interval = urgent
	}
	if !s.polling && now/interval > s.polledAt/interval {
		s.polling, s.polledAt = true, now
		n.pipes.running.Go(func() {
			ctx, cancel := context.WithTimeout(s.ctx, c.servers.PollLimit)
			defer cancel()
			status, err := n.server.Status(ctx)
			s.polled <- poll{status, err != nil}
			n.waker.Wake()
		})
	}
	return (now/urgent + 1) * urgent
}

// awaitsLeader reports whether the leader is gone or leaving, or has served nothing for so long that it may soon be replaced.
func (c *Cluster) awaitsLeader(now smr.Time) bool {
	isGone := c.leader == nil || c.leader.status.Role != smr.Leader || c.leader.paused
	isLeaving := !isGone && (c.leader.terminating() || c.order != nil && c.order.step == described.Transfer)
	return isGone || isLeaving || c.needsLeader() && now-c.progress > c.opts.Replica.Core.ElectionMin/4
}

// polled applies the result of a poll. The parts of a reply need not be from one instant, so terms only order the claims
// to lead, and a run is never judged by them.
func (n *node) polled(p poll) {
	c := n.cluster
	if p.failed && !c.faulty() { // A busy leader is still the leader.
		return
	}
	if !p.failed {
		n.reportedAt, n.polledTerm = n.session.polledAt, p.Term
		n.setApplied(p.Applied)
		interval, _ := c.pollIntervals()
		took := c.Now() - n.reportedAt
		n.session.freshUntil = c.Now() + 2*(interval+took) + pollGrace
		n.entering = false
	}
	isOutdated := c.leader != nil && c.leader != n && c.leader.status.Role == smr.Leader && p.Term < c.leader.polledTerm
	role := smr.Follower
	if p.Leads && !p.failed && !isOutdated {
		role = smr.Leader
	}
	if c.Uses(Status) {
		n.setRole(role, smr.None)
	}
}
