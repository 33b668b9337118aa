package control

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"
)

// AnswerLimit bounds the wait for a response, and for the end of a silence (see [Patience]). It is
// generous, because a recovery can take a long time, and because TCP may need almost two minutes
// to resume after an outage of one.
const AnswerLimit = 2 * time.Minute

// ErrClosed is wrapped by the errors of a connection that this end has closed.
var ErrClosed = errors.New("the connection is closed")

// Conn is the run's end of a connection to a [Host]. Its methods can be called from any goroutine.
type Conn struct {
	stream    io.ReadWriteCloser
	onMessage func(Kind, []byte) error

	watched  watchedReader // reads stream
	patience atomic.Pointer[Patience]

	writing sync.Mutex // serializes writes, so that requests are sent in the order of their IDs
	last    uint32

	mu      sync.Mutex
	pending map[uint32]chan Message

	open   context.Context // ends with the connection, and its cause says why
	cancel context.CancelCauseFunc
}

// NewConn returns a connection over stream. The reading goroutine calls onMessage for every message
// that is not a response. The body is valid only during the call. An error from onMessage ends the
// connection.
func NewConn(stream io.ReadWriteCloser, onMessage func(Kind, []byte) error) *Conn {
	c := &Conn{stream: stream, onMessage: onMessage, pending: make(map[uint32]chan Message)}
	c.open, c.cancel = context.WithCancelCause(context.Background())
	c.watched.r = stream
	go func() { c.end(receive(&c.watched, c.dispatch)) }()
	go c.watchHost()
	return c
}

// Local serves h in this process and returns a connection to it.
func Local(h *Host, onMessage func(Kind, []byte) error) *Conn {
	ours, theirs := net.Pipe()
	go h.Serve(theirs)
	return NewConn(ours, onMessage)
}

// dispatch passes a notification to onMessage, and a response to the request that waits for it.
func (c *Conn) dispatch(m Message) error {
	if m.ID == 0 {
		return c.onMessage(m.Kind, m.Body)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	asked := c.pending[m.ID]
	if asked == nil {
		return fmt.Errorf("%w: the response matches no pending request", ErrMessage)
	}
	delete(c.pending, m.ID)
	asked <- m // it has room for one response
	return nil
}

// end closes the connection. Only the reason of the first call is kept.
func (c *Conn) end(why error) {
	if silence := c.watched.silence(); silence >= SilenceLimit && !errors.Is(why, ErrFrozen) && !errors.Is(why, ErrClosed) {
		why = fmt.Errorf("%w (%v)", frozenError(silence), why) // for example, TCP gave up first
	} else if why == io.EOF {
		why = errHangUp
	}
	if c.Err() == nil {
		c.cancel(why) // first, because closing a TLS connection can block
		c.stream.Close()
	}
}

// Close ends the connection, which makes the host stop its process.
func (c *Conn) Close() { c.end(ErrClosed) }

// Err returns the reason why the connection ended, or nil if it is still open.
func (c *Conn) Err() error { return context.Cause(c.open) }

// Pending is a request that was sent and may still be waiting for its response.
type Pending struct {
	conn   *Conn
	answer chan Message
}

// Ask sends a request without waiting for the response. Requests on one connection arrive in order.
func (c *Conn) Ask(kind Kind, body []byte) Pending {
	p := Pending{conn: c, answer: make(chan Message, 1)}
	c.writing.Lock()
	defer c.writing.Unlock()
	if c.last++; c.last == 0 { // ID 0 is reserved for messages without a response
		c.last++
	}
	c.mu.Lock()
	c.pending[c.last] = p.answer
	c.mu.Unlock()
	if err := Write(c.stream, Message{c.last, kind, body}); err != nil {
		c.end(err)
	}
	return p
}

// Answered reports whether Wait would return at once.
func (p Pending) Answered() bool { return len(p.answer) > 0 || p.conn.Err() != nil }

// Wait returns the body of the response, or the error of the request or the connection.
func (p Pending) Wait() ([]byte, error) { return p.WaitLonger(0) }

// WaitLonger is like Wait, for a request that may take extra time beyond AnswerLimit.
func (p Pending) WaitLonger(extra time.Duration) ([]byte, error) {
	select {
	case m := <-p.answer:
		return reply(m)
	case <-p.conn.open.Done():
	case <-time.After(AnswerLimit + extra):
		p.conn.end(fmt.Errorf("no response within %v", (AnswerLimit + extra).Round(time.Second)))
	}
	select {
	case m := <-p.answer: // the response arrived just before the connection ended
		return reply(m)
	default:
		return nil, p.conn.Err()
	}
}

func reply(m Message) ([]byte, error) {
	if m.Kind == Failed {
		return nil, errors.New(string(m.Body))
	}
	return m.Body, nil
}

// Call sends a request and waits for its response.
func (c *Conn) Call(kind Kind, body []byte) ([]byte, error) { return c.Ask(kind, body).Wait() }

// At asks the host to execute a request at the given time on its clock, and no earlier. The timing of
// a fault then does not depend on network delays.
func (c *Conn) At(instant int64, kind Kind, body []byte) Pending {
	b := binary.LittleEndian.AppendUint64(nil, uint64(instant))
	b = append(b, byte(kind))
	return c.Ask(At, append(b, body...))
}

// Exit waits for the response to [Kill] or [End]. By then the process has exited, and all its messages
// have been delivered.
func (p Pending) Exit() (e Exit, err error) {
	body, err := p.Wait()
	if err == nil {
		err = json.Unmarshal(body, &e)
	}
	return e, err
}

// Offset is how far a host's clock is ahead of this machine's, with the error of that estimate.
type Offset struct {
	Ahead int64 // nanoseconds
	Error int64 // an upper bound: half of the shortest round trip
}

// clockSamples is how many times Offset reads the host's clock. The shortest of that many round trips
// includes almost no queueing delay.
const clockSamples = 32

// Offset estimates the offset of the host's clock from the sample with the shortest round trip.
func (c *Conn) Offset() (best Offset, err error) {
	for i := range clockSamples {
		asked := Now()
		body, err := c.Call(Clock, nil)
		if err != nil {
			return best, err
		}
		received := Now()
		if len(body) != 8 {
			return best, fmt.Errorf("%w: the clock response has %d bytes instead of 8", ErrMessage, len(body))
		}
		if half := (received - asked + 1) / 2; i == 0 || half < best.Error {
			best = Offset{int64(binary.LittleEndian.Uint64(body)) - asked - half, half}
		}
	}
	return best, nil
}
