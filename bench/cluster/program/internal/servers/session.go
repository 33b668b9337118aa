package servers

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/cluster/program/internal/endstate"
	"github.com/consbench/consbench/bench/cluster/program/internal/gateway"
	"github.com/consbench/consbench/bench/internal/described"
	"github.com/consbench/consbench/bench/smr"
)

// session carries the requests to one incarnation of a described server. Each request has a [worker], which leaves
// its answer in the inbox.
type session struct {
	ctx         context.Context // ends with the incarnation
	cancel      context.CancelFunc
	connections chan struct{}  // has an item for each request in progress
	staleReads  chan struct{}  // the same for stale reads; nil unless they have connections of their own
	running     sync.WaitGroup // for all its goroutines
	workers     workers
	inbox       inbox
	taken       []arrival // a buffer

	// requests is the context of new requests to a running server; see [session.freeConnections].
	requests context.Context
	giveUp   context.CancelFunc

	// After a restart, these are set in turn.
	listens, joined atomic.Bool

	polling    bool
	polledAt   smr.Time
	freshUntil smr.Time  // after that, more than one poll has been missed
	polled     chan poll // has room for the result of the poll in progress

	looking bool                   // see [node.follow]
	looked  chan endstate.Sighting // has room for the result of the look in progress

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
	answer gateway.Answer
	id     uint64 // of its request
	at     smr.Time
	worker *worker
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

// openSession begins the session of an incarnation that has just started.
func (n *node) openSession() {
	ctx, cancel := context.WithCancel(context.Background())
	s := &session{
		ctx: ctx, cancel: cancel, connections: make(chan struct{}, n.cluster.description.Connections),
		polled: make(chan poll, 1), looked: make(chan endstate.Sighting, 1), finished: make(chan func(), 2),
		workers: workers{all: map[*worker]struct{}{}},
	}
	s.requests, s.giveUp = context.WithCancel(ctx)
	n.session = s
	if n.formsCluster() {
		s.joined.Store(true) // Otherwise the cluster does not start.
		return
	}
	voters := n.cluster.expectedVoters()
	s.running.Go(func() { // If it never returns, the final proof says so.
		limit := n.cluster.findings.PollLimit
		forever := described.Patience{Mistake: time.Duration(smr.Never), Attempt: limit, Request: limit}
		if n.IsWitness() {
			s.joined.Store(n.server.AwaitWitness(ctx, voters, forever) == nil)
			return
		}
		s.listens.Store(n.server.AwaitListening(ctx, forever) == nil)
		n.Waker.Wake()
		s.joined.Store(n.server.AwaitRejoining(ctx, voters, forever) == nil)
	})
}

// freeConnections gives up on the present requests if they occupy all connections. It is called when the clients move to
// or from the server. A follower may hold a request that it has forwarded to a dead leader until the time limit, which
// would otherwise prolong the outage once that follower leads. Those that stand for the application go on;
// see [hangLog].
func (s *session) freeConnections() {
	if len(s.connections) == cap(s.connections) {
		s.giveUp()
		s.requests, s.giveUp = context.WithCancel(s.ctx)
	}
}

// settleArrivals processes the answers that have been taken from the inbox.
func (n *node) settleArrivals(now smr.Time) error {
	c, arrivals := n.cluster, n.session.taken
	for i := range arrivals {
		a := &arrivals[i]
		if c.Opts.Measured.Has(now) {
			c.Reading.Add(1, now-a.at)
		}
		if r, isPending := c.TakePending(a.id); isPending {
			if err := n.Settle(now, r, &a.answer); err != nil {
				return fmt.Errorf("gave %w", err)
			}
		}
		n.session.release(a.worker)
		n.Heard()
	}
	n.ReportRejections()
	return nil
}

// errorCodes has the code of the node protocol for each outcome other than success.
var errorCodes = [...]uint64{
	described.Unknown: gateway.CodeIndefinite, described.Absent: gateway.CodeAbsent,
	described.Mismatch: gateway.CodeMismatch, described.Refused: gateway.CodeUnavailable,
}

// noConnection is the answer to a request that has waited in vain for a connection.
var noConnection = gateway.Answer{
	Code: gateway.CodeUnavailable, Text: []byte("consbench had no free connection"), IsUnsent: true,
}

// answerOf converts the answer of a server.
func answerOf(a described.Answer) gateway.Answer {
	if a.Outcome != described.Done {
		return gateway.Answer{Code: errorCodes[a.Outcome], Text: []byte(a.Text()), Rule: a.Rule, IsSilent: a.IsSilent()}
	}
	if a.Value == nil { // An empty value is not an absent key.
		a.Value = []byte{}
	}
	return gateway.Answer{Succeeded: true, Value: a.Value}
}
