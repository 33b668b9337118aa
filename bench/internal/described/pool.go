package described

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// pool keeps the idle connections to one port. The pools of the client libraries are not used, because
// they repeat requests. It is safe for concurrent use.
type pool struct {
	protocol     *protocol.Protocol
	address      string
	login        protocol.Login
	abandoned    abandonedSessions
	logins       *loginGate    // nil unless the server is already running
	connectLimit time.Duration // for opening a connection; 0 if only its request limits that
	opened       atomic.Int32  // the connections that are idle or in use
	freed        chan struct{} // wakes a request that waits for a connection

	mu        sync.Mutex
	idle      []*protocol.Conn
	limit     error     // with which the server last rejected a login because of its limit on connections
	nextLogin time.Time // when to try again after that

	// The connections are numbered in the order of their dials. See [pool.retire].
	numbers             map[*protocol.Conn]uint64
	dials, firstCurrent uint64
	keepsOldest         bool
	oldest              *protocol.Conn // of the retired ones; nil if none is kept
	isSealed            bool           // it opens no connection

	lookUp atomic.Pointer[func(context.Context) error] // see [Server.LookUpBeforeConnecting]; may be nil

	hasShakenHands atomic.Bool   // a TLS handshake has succeeded
	handshakes     chan struct{} // has an item for each one that a request has begun; nil for SQL and without TLS
}

func newPool(speaks *protocol.Protocol, address string, login protocol.Login) *pool {
	p := &pool{protocol: speaks, address: address, login: login, freed: make(chan struct{}, 1), numbers: map[*protocol.Conn]uint64{}}
	if login.TLS != nil && !speaks.IsSQL { // SQL has few connections anyway.
		p.handshakes = make(chan struct{}, maxHandshakes)
	}
	return p
}

// maxHandshakes limits the TLS connections that a pool opens at a time. After an outage, each waiting request would
// otherwise open one. Hundreds of handshakes keep a server busy for seconds, which would count as its outage.
const maxHandshakes = 4

// loginPause is how long a pool makes do with its connections after the server has refused a further one.
const loginPause = time.Second

// acquire returns an idle or a new connection, and notes in a what has delayed that. If the server grants no further
// connection, it waits for one of those that are in use.
func (p *pool) acquire(c *protocol.Call, a *Answer) (*protocol.Conn, error) {
	if err := c.Ended(); err != nil {
		return nil, err
	}
	if conn := p.take(); conn != nil {
		return conn, nil
	}
	if c.Deadline.IsZero() {
		return p.await(c.Context, a)
	}
	ctx, cancel := context.WithDeadline(c.Context, c.Deadline)
	defer cancel()
	return p.await(ctx, a)
}

// await is [pool.acquire] for a request that has found no idle connection.
func (p *pool) await(ctx context.Context, a *Answer) (*protocol.Conn, error) {
	for {
		if conn := p.take(); conn != nil {
			return conn, nil
		}
		p.mu.Lock()
		limit, pause := p.limit, time.Until(p.nextLogin)
		p.mu.Unlock()
		if pause > 0 && p.opened.Load() > 0 {
			a.limit = limit
			select {
			case <-p.freed:
			case <-time.After(pause):
			case <-ctx.Done():
				return nil, limit
			}
			continue
		}
		if p.handshakes != nil {
			select {
			case p.handshakes <- struct{}{}:
			case <-p.freed:
				continue
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		}
		began := time.Now()
		conn, err := p.open(ctx)
		if p.handshakes != nil {
			<-p.handshakes
		}
		if err == nil {
			a.Opening = time.Since(began)
		}
		if p.awaitsOpenConnection(ctx, err) {
			continue
		}
		if !protocol.CauseOf(err).TooManyConnections {
			return conn, err
		}
		a.limit = err
		if p.opened.Load() == 0 {
			return nil, err
		}
	}
}

// wake tells a request that waits for a connection to look again.
func (p *pool) wake() {
	select {
	case p.freed <- struct{}{}:
	default:
	}
}

// dial opens a TCP connection. Tests replace it in order to simulate time.
var dial = dialName

// open returns a new connection, which must be passed to put or discard.
func (p *pool) open(ctx context.Context) (*protocol.Conn, error) {
	if p.isSealed {
		return nil, errSealed
	}
	if lookUp := p.lookUp.Load(); lookUp != nil {
		if err := (*lookUp)(ctx); err != nil {
			return nil, lookUpError{err}
		}
	}
	if err := p.logins.admit(); err != nil {
		return nil, err
	}
	if p.connectLimit > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, p.connectLimit)
		defer cancel()
	}
	p.mu.Lock()
	number := p.dials
	p.dials++
	p.mu.Unlock()
	began := time.Now()
	conn, err := p.connect(ctx)
	p.logins.note(began, err)
	if err == nil {
		p.opened.Add(1)
		p.mu.Lock()
		p.numbers[conn] = number
		p.mu.Unlock()
	} else if protocol.CauseOf(err).TooManyConnections {
		err = p.abandoned.explain(err)
		p.mu.Lock()
		p.limit, p.nextLogin = err, time.Now().Add(loginPause)
		p.mu.Unlock()
	}
	return conn, err
}

func (p *pool) connectAs(ctx context.Context, login *protocol.Login) (*protocol.Conn, error) {
	conn, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return nil, err
	}
	socket := protocol.NewSocket(conn)
	if p.login.TLS != nil && !p.protocol.IsSQL {
		if err := p.shakeHands(ctx, socket); err != nil {
			socket.Close()
			return nil, err
		}
	}
	return p.protocol.Open(ctx, socket, login)
}

// shakeHands encrypts a new socket. It gives up early until the port is known to have TLS, because a server without TLS
// may wait for the end of a line for ever.
func (p *pool) shakeHands(ctx context.Context, s *protocol.Socket) error {
	if !p.hasShakenHands.Load() {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, AttemptLimit)
		defer cancel()
	}
	if err := s.Encrypt(ctx, p.login.TLS); err != nil {
		return err
	}
	p.hasShakenHands.Store(true)
	return nil
}

// knock returns an error unless the port accepts a connection. It closes that connection, because some servers wait
// for the first bytes of one before they accept the next.
func (p *pool) knock(ctx context.Context) error {
	conn, err := dial(ctx, "tcp", p.address)
	if err != nil {
		return err
	}
	return conn.Close()
}

// take removes the idle connection that was used last, or returns nil.
func (p *pool) take() (conn *protocol.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if last := len(p.idle) - 1; last >= 0 {
		conn, p.idle = p.idle[last], p.idle[:last]
	}
	return conn
}

// close closes the idle connections.
func (p *pool) close() {
	for conn := p.take(); conn != nil; conn = p.take() {
		p.discard(conn)
	}
}

// discard closes a connection that is not idle.
func (p *pool) discard(conn *protocol.Conn) {
	conn.Close()
	p.mu.Lock()
	delete(p.numbers, conn)
	p.mu.Unlock()
	p.opened.Add(-1)
	p.wake()
}

func (p *pool) put(conn *protocol.Conn) {
	p.mu.Lock()
	isRetired := p.numbers[conn] < p.firstCurrent
	if !isRetired {
		p.idle = append(p.idle, conn)
	}
	p.mu.Unlock()
	if isRetired {
		p.dismiss(conn)
	}
	p.wake()
}
