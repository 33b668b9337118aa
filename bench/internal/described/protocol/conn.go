package protocol

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"
)

// Conn is a session together with its socket. It applies the time limit of each call.
type Conn struct {
	Socket  *Socket
	session Session
}

// Open begins a session on a socket. If that fails, it closes the socket.
func (p *Protocol) Open(ctx context.Context, s *Socket, login *Login) (*Conn, error) {
	c := &Call{Context: ctx}
	s.begin(c)
	session, err := p.Connect(ctx, s, login)
	if err != nil {
		s.Close()
		return nil, s.explain(c, err)
	}
	return &Conn{s, session}, nil
}

// Exchange is [Session.Exchange]. If the server has closed the connection since its last reply, it sends nothing and
// returns [ErrClosedWhileIdle].
func (conn *Conn) Exchange(c *Call, m Message) (reusable bool, err error) {
	conn.Socket.begin(c)
	if reusable, err = conn.session.Exchange(c, m); err != nil {
		return false, conn.Socket.explain(c, err)
	}
	return reusable && conn.Socket.hasSentAll(), nil
}

// Prepare prepares a message if the session is a [Preparer].
func (conn *Conn) Prepare(ctx context.Context, m Message) (reusable bool) {
	conn.Socket.begin(&Call{Context: ctx})
	conn.Socket.wasIdle = true
	session, prepares := conn.session.(Preparer)
	return !prepares || session.Prepare(m)
}

// Close ends the session. The deadline of its last call may have passed long ago, so it sets a new one.
func (conn *Conn) Close() error {
	conn.Socket.begin(&Call{Context: context.Background(), Deadline: time.Now().Add(time.Second)})
	return conn.session.Close()
}

// explain returns the error to report for a call that has failed with err.
func (s *Socket) explain(c *Call, err error) error {
	_, isReply := errors.AsType[*ServerError](err)
	switch {
	case isReply, errors.Is(err, ErrClosedWhileIdle), errors.Is(err, ErrNotSent):
		return err
	case s.records != nil && !s.wasIdle && RejectsCertificate(err):
		// In TLS 1.3, the client's handshake ends before the server checks the client's certificate. A server that then
		// rejects it has not read the request.
		return fmt.Errorf("%w: %w: %w", ErrNotSent, ErrHandshake, err)
	}
	return cmp.Or(c.Ended(), err) // The libraries describe an interruption in different ways.
}
