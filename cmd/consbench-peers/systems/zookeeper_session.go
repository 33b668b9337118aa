package systems

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/consbench/consbench/bench/smr"
)

// zkSession is a ZooKeeper session that ends with its first connection.
//
// The library cannot cancel a request, and queues any number of them. A session therefore passes it
// one unsent request at a time, and checks that request's context when the library writes it.
type zkSession struct {
	conn     *zk.Conn
	ended    context.Context
	end      context.CancelFunc
	failover bool // whether the client has other servers to try

	slots    chan struct{}             // holds one element for each request without a response
	turn     chan struct{}             // holds an element while a request is in the library's queue
	queued   atomic.Pointer[zkRequest] // that request
	received atomic.Uint64             // the number of reads from the connection
	granted  atomic.Bool               // whether the server has granted the session
}

// zkRequest is a request that was passed to the library.
type zkRequest struct {
	ctx     context.Context
	release func() // frees the request's slot; idempotent
}

// openZKSession tries the client's addresses in turn until one of them grants a session.
func openZKSession(ctx context.Context, c *zkClient) (*zkSession, error) {
	s := &zkSession{failover: len(c.addresses) > 1, slots: make(chan struct{}, c.outstanding), turn: make(chan struct{}, 1)}
	s.ended, s.end = context.WithCancel(context.Background())
	granted := make(chan struct{})
	var handshake *time.Timer // this and detach belong to the library's goroutine
	detach := func() bool { return false }
	dial := func(string, string, time.Duration) (net.Conn, error) {
		if s.ended.Err() != nil {
			return nil, zk.ErrClosing
		}
		conn, limit, err := c.redial(s.ended)
		if err != nil {
			return nil, err
		}
		detach()
		detach = context.AfterFunc(s.ended, func() { conn.Close() })
		handshake = time.AfterFunc(limit, func() { conn.Close() })
		return &zkWire{Conn: conn, session: s, input: bufio.NewReaderSize(conn, 32<<10)}, nil
	}
	observe := func(event zk.Event) {
		switch {
		case event.State == zk.StateHasSession && !s.granted.Swap(true):
			handshake.Stop()
			close(granted)
		case event.State == zk.StateDisconnected && s.granted.Load():
			s.end()
		}
	}
	buffer := func(*zk.Conn) {}
	if c.valueSize > zkDefaultMaxRequest {
		buffer = zk.WithMaxConnBufferSize(2 * c.valueSize)
	}
	var err error
	s.conn, _, err = zk.Connect(c.addresses, zkSessionTimeout, zk.WithDialer(dial), zk.WithHostProvider(zkHosts{s.ended}),
		zk.WithEventCallback(observe), zk.WithLogger(zkNoLog{}), zk.WithLogInfo(false), buffer,
		zk.WithMaxBufferSize(maxReply(c.valueSize)))
	if err != nil {
		s.end()
		return nil, err
	}
	context.AfterFunc(s.ended, s.conn.Close)
	select {
	case <-granted:
	case <-ctx.Done():
		s.end()
		return nil, ctx.Err()
	}
	if err := s.start(ctx, c.digest); err != nil {
		s.end()
		return nil, err
	}
	c.attempts = 0
	return s, nil
}

// start authenticates a new session. It then lets the server catch up with the leader, so that the
// session does not see older data than the previous one did.
func (s *zkSession) start(ctx context.Context, digest []byte) error {
	if digest != nil {
		if _, err := zkSend(ctx, s, func(c *zk.Conn) (any, error) { return nil, c.AddAuth("digest", digest) }); err != nil {
			return fmt.Errorf("authentication with --user failed: %w", err)
		}
	}
	return s.sync(ctx)
}

// close ends the session, and tells the server if it responds quickly.
func (s *zkSession) close() {
	defer time.AfterFunc(100*time.Millisecond, s.end).Stop()
	go func() {
		s.conn.Close()
		s.end()
	}()
	<-s.ended.Done()
}

// serverID returns the ID of the session's server, which is the top byte of the session's ID.
func (s *zkSession) serverID() uint64 { return uint64(s.conn.SessionID()) >> 56 }

// zkHosts replaces the library's list of servers, because zkClient.redial chooses the address. The
// library sleeps for a second whenever Next reports that all servers were tried. That is also the
// only time at which it notices that it was closed, so Next reports it once the session has ended.
type zkHosts struct{ ended context.Context }

func (zkHosts) Init([]string) error    { return nil }
func (zkHosts) Len() int               { return 1 }
func (zkHosts) Connected()             {}
func (h zkHosts) Next() (string, bool) { return "", h.ended.Err() != nil }

// zkNoLog discards the library's log. Failures are reported by the errors of requests.
type zkNoLog struct{}

func (zkNoLog) Printf(string, ...any) {}

// zkWire is the connection that the library uses. The library writes each packet in one call.
type zkWire struct {
	net.Conn
	session *zkSession
	input   *bufio.Reader // the library reads the length and the rest of each packet separately
}

// The operation codes of the packets that the library sends by itself.
const (
	zkOpPing  = 11
	zkOpClose = -11
)

// Write sends a packet, unless it is a request whose caller has given up.
func (w *zkWire) Write(packet []byte) (int, error) {
	s := w.session
	// After the handshake, a packet starts with its length, its ID and its operation code.
	if op := int32(binary.BigEndian.Uint32(packet[8:])); !s.granted.Load() || op == zkOpPing || op == zkOpClose {
		return w.Conn.Write(packet)
	}
	r := s.queued.Swap(nil)
	if r == nil { // the session has ended
		return 0, net.ErrClosed
	}
	<-s.turn
	if r.ctx.Err() != nil {
		r.release()
		return len(packet), nil
	}
	return w.Conn.Write(packet)
}

func (w *zkWire) Read(b []byte) (int, error) {
	n, err := w.input.Read(b)
	w.session.received.Add(1)
	return n, err
}

// zkSend makes one request, which is a single call of the library. A request occupies a slot until
// the server responds or the session ends, even if its context ends first.
func zkSend[T any](ctx context.Context, s *zkSession, call func(*zk.Conn) (T, error)) (T, error) {
	var none T
	if err := s.acquire(ctx, s.slots); err != nil {
		return none, err
	}
	r := &zkRequest{ctx: ctx, release: sync.OnceFunc(func() { <-s.slots })}
	if err := s.acquire(ctx, s.turn); err != nil {
		r.release()
		return none, err
	}
	s.queued.Store(r)
	began, received := time.Now(), s.received.Load()
	var value T
	done := make(chan error, 1)
	go func() {
		var err error
		value, err = call(s.conn)
		if s.queued.CompareAndSwap(r, nil) { // the library failed before it wrote the request
			<-s.turn
		}
		r.release()
		done <- err
	}()
	select {
	case err := <-done:
		if err != nil {
			return none, zkError(err)
		}
		return value, nil
	case <-ctx.Done():
		if s.failover && s.received.Load() == received && time.Since(began) >= zkSilence {
			s.end()
		}
		return none, ctx.Err()
	}
}

// acquire waits for room in a semaphore.
func (s *zkSession) acquire(ctx context.Context, semaphore chan<- struct{}) error {
	if err := ctx.Err(); err != nil {
		return notApplied(err)
	}
	if s.ended.Err() == nil {
		select {
		case semaphore <- struct{}{}: // the usual case, which need not lock the contexts
			return nil
		default:
		}
	}
	select {
	case semaphore <- struct{}{}:
		return nil
	case <-ctx.Done():
		return notApplied(ctx.Err())
	case <-s.ended.Done():
		return notApplied(zk.ErrConnectionClosed)
	}
}

// zkError marks the errors that are definite. A closed connection or an expired session is not,
// because the server may have applied the request before.
func zkError(err error) error {
	switch {
	case errors.Is(err, zk.ErrNoAuth):
		return fmt.Errorf("%w: %w: an ACL denies permission; check --user and the key prefix", smr.ErrRefused, err)
	case errors.Is(err, zk.ErrAuthFailed), errors.Is(err, zk.ErrInvalidACL), errors.Is(err, zk.ErrBadArguments),
		errors.Is(err, zk.ErrInvalidPath), errors.Is(err, zk.ErrNoChildrenForEphemerals), errors.Is(err, zk.ErrShortBuffer):
		return refused(err)
	}
	switch err.Error() { // the library has no values for the codes of newer servers
	case "unknown error: -124":
		return fmt.Errorf("%w: the server requires authentication (error -124); check --user", smr.ErrRefused)
	case "unknown error: -125":
		return fmt.Errorf("%w: quota exceeded (error -125)", smr.ErrRefused)
	case "unknown error: -127":
		return fmt.Errorf("%w: the server throttled the request (error -127)", smr.ErrNotApplied)
	}
	return err
}

// zkOpenACL lets anyone delete the znodes of a run that was killed.
var zkOpenACL = zk.WorldACL(zk.PermAll)

func (s *zkSession) sync(ctx context.Context) error {
	_, err := zkSend(ctx, s, func(c *zk.Conn) (string, error) { return c.Sync("/") })
	return err
}

// create creates a znode.
func (s *zkSession) create(ctx context.Context, at string, data []byte) error {
	_, err := zkSend(ctx, s, func(c *zk.Conn) (string, error) { return c.Create(at, data, 0, zkOpenACL) })
	return err
}

// delete deletes a znode if it exists.
func (s *zkSession) delete(ctx context.Context, at string) error {
	_, err := zkSend(ctx, s, func(c *zk.Conn) (any, error) { return nil, c.Delete(at, -1) })
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}

func (s *zkSession) stat(ctx context.Context, at string) (*zk.Stat, error) {
	return zkSend(ctx, s, func(c *zk.Conn) (*zk.Stat, error) {
		exists, stat, err := c.Exists(at)
		if err == nil && !exists {
			err = zk.ErrNoNode
		}
		return stat, err
	})
}

func (s *zkSession) get(ctx context.Context, at string) ([]byte, *zk.Stat, error) {
	type node struct {
		data []byte
		stat *zk.Stat
	}
	n, err := zkSend(ctx, s, func(c *zk.Conn) (node, error) {
		data, stat, err := c.Get(at)
		return node{data, stat}, err
	})
	return n.data, n.stat, err
}

func (s *zkSession) children(ctx context.Context, at string) ([]string, error) {
	return zkSend(ctx, s, func(c *zk.Conn) ([]string, error) {
		names, _, err := c.Children(at)
		return names, err
	})
}
