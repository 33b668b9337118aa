package program

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// session carries the requests to one incarnation of a described server. Each request has a goroutine, which leaves
// its answer in the inbox.
type session struct {
	ctx         context.Context // ends with the process
	connections chan struct{}   // has an item for each request in progress
	running     sync.WaitGroup  // for all its goroutines
	inbox       inbox
	taken       []arrival // a buffer

	// After a restart, these are set in turn.
	listens, joined atomic.Bool

	polling    bool
	polledAt   smr.Time
	freshUntil smr.Time  // after that, more than one poll has been missed
	polled     chan poll // has room for the result of the poll in progress

	looking bool          // see [endWatch.follow]
	looked  chan sighting // has room for the result of the look in progress

	// While it leads, the server may also be asked for its members and for a step of an operation.
	listing, operating bool
	listedAt           smr.Time
	finished           chan func() // has room for the results of both
}

// inbox passes the answers of a server to the event loop. It is safe for concurrent use.
type inbox struct {
	mu       sync.Mutex
	arrivals []arrival
	closed   error // why the server has ended
}

// arrival is an answer that waits for the event loop.
type arrival struct {
	answer
	id uint64 // of its request
	at smr.Time
}

func (b *inbox) add(a arrival) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.arrivals = append(b.arrivals, a)
}

func (b *inbox) close(why error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.closed = why
}

// take returns all answers in exchange for a buffer.
func (b *inbox) take(buffer []arrival) (_ []arrival, closed error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	buffer, b.arrivals = b.arrivals, buffer[:0]
	return buffer, b.closed
}

// poll is the result of asking a server for its status.
type poll struct {
	described.Status
	failed bool
}

// pollGrace is how late the status of a busy server may be before the previous one counts as old.
const pollGrace = smr.Time(500 * time.Millisecond)

// openSession begins the session of a process that has just started.
func (n *node) openSession() {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{
		ctx: ctx, connections: make(chan struct{}, n.cluster.servers.Connections),
		polled: make(chan poll, 1), looked: make(chan sighting, 1), finished: make(chan func(), 2),
	}
	process := n.process
	n.session = s
	s.running.Go(func() {
		<-process.Exited()
		process.AwaitShutdown()
		cancel()
		if process.Terminated() {
			n.verifyShutdown()
		}
		s.inbox.close(fmt.Errorf("ended by itself (%v)", process.Exit()))
		n.waker.Wake()
	})
	if n.formsCluster() {
		s.joined.Store(true) // Otherwise the cluster does not start.
		return
	}
	voters := n.cluster.expectedVoters()
	s.running.Go(func() { // If it never returns, the final proof says so.
		limit := n.cluster.servers.PollLimit
		forever := described.Patience{Mistake: time.Duration(smr.Never), Attempt: limit, Request: limit}
		if n.isWitness() {
			s.joined.Store(n.server.AwaitWitness(ctx, voters, forever) == nil)
			return
		}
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
	if n.life == 0 && n.mayStart.Load() && c.servers.lifetime.Err() == nil {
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
	n.session.taken, closed = n.session.inbox.take(n.session.taken)
	now := c.Now() // No answer may appear to precede the moment at which it was read.
	if err := n.settleArrivals(now); err != nil {
		return smr.Never, err
	}
	if closed != nil {
		return smr.Never, n.exited(closed)
	}
	wake = c.ending.follow(n, now)
	if n.isWitness() {
		return wake, nil
	}
	isUp := n.formsCluster() && c.servers.tried.Load() || n.session.listens.Load()
	if isUp && !n.initialized {
		c.record("%v takes requests", n.id)
		n.begin(now)
	}
	if !n.initialized || n.paused {
		return wake, nil
	}
	wake = min(wake, n.pollStatus(now), n.serve(now))
	n.administer(now)
	if c.opts.Measured.Has(now) {
		c.busy += c.Now() - now
	}
	return wake, nil
}

// settleArrivals processes the answers that have been taken from the inbox.
func (n *node) settleArrivals(now smr.Time) error {
	c, arrivals := n.cluster, n.session.taken
	for i := range arrivals {
		a := &arrivals[i]
		if c.opts.Measured.Has(now) {
			c.reading.lines.Add(1)
			c.reading.sum.Add(int64(now - a.at))
		}
		if r, isPending := c.takePending(a.id); isPending {
			if err := n.settle(now, r, &a.answer); err != nil {
				return fmt.Errorf("gave %w", err)
			}
		}
		n.asked = !n.initialized
	}
	n.reportRejections()
	return nil
}

// call sends r to a described server. expectedSize is the size of the value that a compare-and-set expects.
func (n *node) call(r *request, expectedSize int) {
	c, s := n.cluster, n.session
	id, op, due := r.ID, r.Op, r.Call
	isMeasured := r.ticket != ticket{} && c.opts.Measured.Has(due)
	operands := described.Operands{Key: strconv.FormatUint(uint64(r.Key), 10)}
	if op != command.Read {
		c.body = c.sized.appendText(c.body[:0], id, r.size)
		operands.Value = string(c.body)
	}
	if op == command.CompareAndSwap {
		c.body = c.sized.appendText(c.body[:0], r.Expect, expectedSize)
		operands.Expected = string(c.body)
	}
	s.running.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, c.requestLimit())
		defer cancel()
		result := noConnection
		if c.acquire(ctx, s, due) {
			a := n.server.Do(ctx, op, operands)
			<-s.connections
			result = answerOf(a)
			if a.Opening > 0 && isMeasured {
				c.servers.openings.add(a.Opening)
			}
			if err := a.ConnectionLimit(); err != nil && isMeasured {
				c.servers.rejectedLogins.add(n.id, err, a.AbandonedSessions())
			}
		}
		s.inbox.add(arrival{answer: result, id: id, at: c.Now()})
		n.waker.Wake()
	})
}

// acquire takes one of the connections of a session for a request that was due at the given time.
func (c *Cluster) acquire(ctx context.Context, s *session, due smr.Time) bool {
	measured := c.opts.Measured.Has(due)
	if len(s.connections) == cap(s.connections) && measured && !c.hadFault.Load() { // Under a fault, the server is the limit.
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

// noConnection is the answer to a request that has waited in vain for a connection.
var noConnection = answer{code: codeUnavailable, text: []byte("consbench had no free connection")}

// answerOf converts the answer of a server.
func answerOf(a described.Answer) answer {
	if a.Outcome != described.Done {
		return answer{code: errorCodes[a.Outcome], text: []byte(a.Text()), rule: a.Rule}
	}
	if a.Value == nil { // An empty value is not an absent key.
		a.Value = []byte{}
	}
	return answer{succeeded: true, value: a.Value}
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
		s.running.Go(func() {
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
	if !p.failed && !p.Leads {
		n.followedAt = n.session.polledAt
	}
	isOutdated := c.leader != nil && c.leader != n && c.leader.status.Role == smr.Leader && p.Term < c.leader.polledTerm
	role := smr.Follower
	if p.Leads && !p.failed && !isOutdated {
		role = smr.Leader
	}
	if c.Uses(Status) {
		former := c.leader
		n.setRole(role, smr.None)
		if former != n && c.leader == n {
			n.recordSuccession()
		}
		c.compareClaims()
	}
}
