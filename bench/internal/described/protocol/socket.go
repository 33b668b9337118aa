package protocol

import (
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"syscall"
	"time"
)

// ErrClosedWhileIdle says that a request was not sent, because the server has closed the connection since its last
// reply, or has sent something that answers no request. Its outcome would have been unknown.
var ErrClosedWhileIdle = errors.New("the server has closed an idle connection")

// Socket is a TCP connection on which one goroutine at a time sends a request and reads the reply. It needs no goroutine,
// timer or context of its own for a request.
type Socket struct {
	net.Conn
	raw     syscall.RawConn // nil if the connection is simulated
	records *recordStream   // nil unless Conn is a TLS connection
	wasIdle bool            // it has been in a pool, where nothing reads from it
	hasSent bool            // the current exchange has sent something, so it must not be repeated

	mu      sync.Mutex
	watched <-chan struct{} // closes when the context of the latest call ends
	unwatch func() bool     // nil before the first call

	// These belong to the current call of Send.
	unsent   []byte
	hasBegun bool
	isClosed bool
	onReady  func(fd uintptr) bool // is [Socket.sendOnce], which would otherwise be allocated for each request
	restSent chan error            // nil unless a goroutine sends the rest of a large request
}

// NewSocket wraps a new TCP connection.
func NewSocket(conn net.Conn) *Socket {
	s := new(Socket)
	s.Conn, s.raw = withDescriptor(conn)
	s.onReady = s.sendOnce
	return s
}

// longAgo is a deadline that interrupts all reads and writes.
var longAgo = time.Unix(1, 0)

// begin makes reads and writes fail when the call ends. Consecutive calls with the same context share one registration.
func (s *Socket) begin(c *Call) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.hasSent = false
	s.SetDeadline(c.Deadline)
	if done := c.Context.Done(); done != s.watched {
		s.watch(c.Context)
	}
	if c.Context.Err() != nil { // Its interruption may have come before the new deadline.
		s.SetDeadline(longAgo)
	}
}

// watch replaces the context whose end interrupts the socket. The caller holds the lock.
func (s *Socket) watch(ctx context.Context) {
	if s.unwatch != nil {
		s.unwatch()
	}
	s.watched = ctx.Done()
	s.unwatch = context.AfterFunc(ctx, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.watched == ctx.Done() {
			s.SetDeadline(longAgo)
		}
	})
}

// Close closes the connection, and stops watching its last context.
func (s *Socket) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.unwatch != nil {
		s.unwatch()
	}
	if s.records != nil {
		s.records.isClosing.Store(true)
	}
	return s.Conn.Close()
}

// Send writes a request, and waits until the reply begins to arrive. The request must stay unchanged until the
// next one.
//
// A read right after a write would find nothing yet, and waste a system call. Send spends that call before the write
// instead, to find out whether the server has closed the connection.
func (s *Socket) Send(request []byte) error {
	err := s.send(request)
	if errors.Is(err, ErrClosedWhileIdle) && s.hasSent {
		return io.ErrUnexpectedEOF
	}
	s.hasSent = true
	return err
}

func (s *Socket) send(request []byte) error {
	if s.records != nil {
		return s.sendEncrypted(request)
	}
	if s.raw == nil {
		_, err := s.Write(request)
		return err
	}
	s.unsent, s.hasBegun = request, false
	err := s.raw.Read(s.onReady)
	rest := s.unsent
	s.unsent = nil
	if s.isClosed {
		return ErrClosedWhileIdle
	}
	if err == nil && len(rest) > 0 {
		s.sendInBackground(rest)
	}
	return err
}

// sendInBackground writes the rest of a large request, because the server may reply before it has read everything.
func (s *Socket) sendInBackground(rest []byte) {
	sent := make(chan error, 1)
	s.restSent = sent
	go func() {
		_, err := s.Write(rest)
		sent <- err
	}()
}

// sendOnce is called at once, and again when the socket has input. It reports whether the wait for input is over.
func (s *Socket) sendOnce(fd uintptr) (done bool) {
	if s.hasBegun {
		return true
	}
	s.hasBegun = true
	isReadable := canRead(fd)
	if s.isClosed = isReadable && s.wasIdle; s.isClosed {
		return true
	}
	s.unsent = s.unsent[writeSome(fd, s.unsent):]
	return isReadable || len(s.unsent) > 0
}

// hasSentAll is called after a reply. It reports whether the whole request was written, as the next one requires.
func (s *Socket) hasSentAll() bool {
	s.wasIdle = true
	sent := s.restSent
	if sent == nil {
		return true
	}
	s.restSent = nil
	const grace = 50 * time.Millisecond // The reply can overtake the goroutine that has written the last byte.
	select {
	case err := <-sent:
		return err == nil
	case <-time.After(grace):
		return false
	}
}

// UnexpectedInput returns the error of a request that was not sent, because input had arrived before it. Only an idle
// connection is replaced, because a server may treat each new one like that.
func (s *Socket) UnexpectedInput() error {
	if s.wasIdle {
		return ErrClosedWhileIdle
	}
	return NotSent(errors.New("the server has sent a message that answers no request"))
}

// Recycle returns a buffer for the next request. It drops a large one, which each of a thousand idle connections would
// otherwise keep.
func Recycle(buffer []byte) []byte {
	const largest = 256 << 10
	if cap(buffer) > largest {
		return nil
	}
	return buffer[:0]
}
