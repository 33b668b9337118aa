package sqlclient

import (
	"errors"
	"net"
	"sync"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

// Socket is the connection that a driver gets. It fails when the server has sent more than [protocol.MaxReply] bytes
// since the last write.
//
// It also holds the first request of an exchange until the driver reads, and then passes it to [protocol.Socket.Send].
// That finds out whether the server has closed the connection, and needs no further system call for it.
type Socket struct {
	net.Conn
	sender *protocol.Socket // the same as Conn

	mu        sync.Mutex // pgx uses the connection in another goroutine during a slow write, and after an error
	received  int
	isHolding bool // writes go to held
	held      []byte
	isUnsent  bool // the driver has written a request of which the server has got nothing
}

// NewSocket wraps a socket for a driver.
func NewSocket(s *protocol.Socket) *Socket { return &Socket{Conn: s, sender: s} }

// hold begins an exchange.
func (s *Socket) hold() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isHolding = true
}

// release ends an exchange, and reports whether its first request has not been sent, and never will be. Either the server
// had closed the connection, or the driver has taken earlier input from its own buffer for the reply.
func (s *Socket) release() (isUnsent bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.isHolding = false
	return s.isUnsent
}

func (s *Socket) Write(data []byte) (int, error) {
	s.mu.Lock()
	isHolding := s.isHolding
	if isHolding {
		s.held, s.isUnsent = append(s.held, data...), true
	}
	s.received = 0
	s.mu.Unlock()
	if isHolding {
		return len(data), nil
	}
	return s.Conn.Write(data)
}

func (s *Socket) Read(data []byte) (int, error) {
	if err := s.sendHeld(); err != nil {
		return 0, err
	}
	n, err := s.Conn.Read(data)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.received += n; s.received > protocol.MaxReply {
		return 0, protocol.ErrLongReply
	}
	return n, err
}

// sendHeld sends the request if one is being held. Later writes of the exchange are sent at once.
func (s *Socket) sendHeld() error {
	s.mu.Lock()
	request, isHolding := s.held, s.isHolding
	if isHolding {
		s.held, s.isHolding, s.isUnsent = protocol.Recycle(request), false, false
	}
	s.mu.Unlock()
	if !isHolding {
		return nil
	}
	err := s.sender.Send(request)
	if errors.Is(err, protocol.ErrClosedWhileIdle) { // The drivers replace this error.
		s.mu.Lock()
		s.isUnsent = true
		s.mu.Unlock()
	}
	return err
}
