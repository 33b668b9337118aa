package control

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/consbench/consbench/bench/support/async"
	"github.com/consbench/consbench/bench/support/rejectlog"
	"github.com/consbench/consbench/bench/support/sockerr"
)

// Protocol is the version of everything that the processes of a run send to each other. Increase it when
// the format or the meaning of a message first changes after a release. It tells apart builds that have no version information.
const Protocol = 13

// withProtocol returns a program's version as the handshake carries it. The number is part of the text,
// so that a server that knows no protocol numbers also refuses the run.
func withProtocol(version string) string {
	return fmt.Sprintf("%s with control protocol %d", version, Protocol)
}

// Hello is the first message that a run sends to a [Server].
type Hello struct {
	Version string // of the program; it must be equal at both ends, as must [Protocol], which [Dial] adds
	Purpose string // the kind of server that the run needs
	Run     string // names the run in the server's log
}

// Welcome is a server's response to a run that it accepts.
type Welcome struct {
	Advertise string // the name or address at which other replicas reach it; if empty, the one that the run dialed
	Port      int    // the port that it listens on
	Machine   string // a description of its machine
}

const (
	helloLimit      = 5 * time.Second // the timeout of the handshake, including TLS
	maxHello        = 4 << 10         // bytes
	maxConns        = 256             // concurrent connections, including the run's
	maxConnsPerAddr = 64              // concurrent connections from one address
	freeLimit       = 5 * time.Second // how long a new run waits for the previous one to end
)

// keepAlive ends a connection to a machine that has been unreachable for more than a minute.
var keepAlive = net.KeepAliveConfig{Enable: true, Idle: 15 * time.Second, Interval: 15 * time.Second, Count: 4}

// Server accepts connections from runs, and serves one run at a time.
type Server struct {
	Version string
	Purpose string
	Welcome Welcome
	TLS     *tls.Config // if nil, clients are not authenticated
	// Session serves a run. The connection is closed when it returns.
	Session func(Hello, io.ReadWriteCloser)
	// Refused is called with the reason for each rejected connection. It may be nil.
	Refused func(from net.Addr, why error)

	busy    chan struct{} // has an element while a run is served
	current atomic.Value  // the name of the current run
}

// Serve accepts connections until ctx is done, and then disconnects the current run.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	s.busy = make(chan struct{}, 1)
	var conns sync.WaitGroup
	defer conns.Wait()
	limit := rejectlog.Limit{All: maxConns, Each: maxConnsPerAddr}
	l = limit.Listener(l, s.refused)
	defer context.AfterFunc(ctx, func() { l.Close() })()
	for {
		c, err := l.Accept()
		switch {
		case ctx.Err() != nil:
			if err == nil {
				c.Close()
			}
			return nil
		case errors.Is(err, net.ErrClosed):
			return err
		case err != nil: // probably temporary, such as too many open files
			s.refused(nil, err)
			async.Sleep(ctx, 100*time.Millisecond)
			continue
		}
		conns.Go(func() { s.serveConn(ctx, c) })
	}
}

func (s *Server) refused(from net.Addr, why error) {
	if s.Refused != nil {
		s.Refused(from, why)
	}
}

// serveConn handles one connection.
func (s *Server) serveConn(ctx context.Context, c net.Conn) {
	defer c.Close()
	defer context.AfterFunc(ctx, func() { c.Close() })()
	stream, h, id, err := s.handshake(ctx, c)
	if err == nil {
		if err = s.reserve(ctx, h); err != nil {
			_ = c.SetDeadline(time.Now().Add(helloLimit)) // allow time to send the reason
		}
	}
	if err != nil {
		if id != 0 {
			_ = Write(stream, Answer(id, nil, err))
		}
		s.refused(c.RemoteAddr(), err)
		return
	}
	defer func() { <-s.busy }()
	err = Write(stream, Message{id, Done, Encode(s.Welcome)})
	if err == nil {
		err = c.SetDeadline(time.Time{})
	}
	if err == nil {
		s.Session(h, stream)
	}
}

// handshake performs the TLS handshake, and reads and validates the Hello. id is the ID of that
// message, or 0 if none was received.
func (s *Server) handshake(ctx context.Context, c net.Conn) (stream net.Conn, h Hello, id uint32, err error) {
	stream = c
	if err = c.SetDeadline(time.Now().Add(helloLimit)); err != nil {
		return
	}
	if s.TLS != nil {
		secured := tls.Server(c, s.TLS)
		stream = secured
		if err = secured.HandshakeContext(ctx); err != nil {
			return
		}
	}
	m, err := readUpTo(stream, nil, maxHello)
	if err != nil {
		return stream, h, 0, err
	}
	if m.Kind != hello || m.ID == 0 {
		return stream, h, 0, fmt.Errorf("%w: the first message is not a handshake", ErrMessage)
	}
	switch err = json.Unmarshal(m.Body, &h); {
	case err != nil:
	case h.Version != withProtocol(s.Version):
		err = fmt.Errorf("the run uses consbench %s, but this server uses %s; both must be the same build",
			h.Version, withProtocol(s.Version))
	case h.Purpose != s.Purpose:
		err = fmt.Errorf("the run needs a %s server, but this is a %s server; check the addresses in --cluster and --load", h.Purpose, s.Purpose)
	}
	return stream, h, m.ID, err
}

// reserve claims the server for a run. It waits up to freeLimit for the previous run to end.
func (s *Server) reserve(ctx context.Context, h Hello) error {
	select {
	case s.busy <- struct{}{}:
		s.current.Store(h.Run)
		return nil
	case <-time.After(freeLimit):
	case <-ctx.Done():
	}
	return fmt.Errorf("busy with another run: %v", s.current.Load())
}

// Dial connects to a server. It uses TLS unless secure is nil. secure must name the server.
func Dial(ctx context.Context, addr string, secure *tls.Config, h Hello, onMessage func(Kind, []byte) error) (*Conn, Welcome, error) {
	var w Welcome
	d := net.Dialer{Timeout: helloLimit, KeepAliveConfig: keepAlive}
	stream, err := d.DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, w, err
	}
	if secure != nil {
		stream = tls.Client(stream, secure)
	}
	if err := stream.SetDeadline(time.Now().Add(helloLimit + freeLimit)); err != nil {
		stream.Close()
		return nil, w, err
	}
	c := NewConn(stream, onMessage)
	h.Version = withProtocol(h.Version)
	body, err := c.Call(hello, Encode(h))
	if err == nil {
		err = json.Unmarshal(body, &w)
	}
	if err == nil {
		err = stream.SetDeadline(time.Time{})
	}
	if err != nil {
		c.Close()
		return nil, w, explain(err, secure != nil)
	}
	return c, w, nil
}

// errHangUp is the error of a connection that the other end closed.
var errHangUp = errors.New("the other end closed the connection")

// explain adds the likely cause to the error of a failed handshake.
func explain(err error, secured bool) error {
	hungUp := errors.Is(err, errHangUp) || errors.Is(err, ErrMessage) || sockerr.Is(err, syscall.ECONNRESET) || errors.As(err, new(tls.RecordHeaderError))
	switch {
	case hungUp && secured:
		return fmt.Errorf("%w; this connection used TLS, so check that the server was started with --certs", err)
	case hungUp:
		return fmt.Errorf("%w; the server may require TLS, so try --certs", err)
	}
	return err
}
