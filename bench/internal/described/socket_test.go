//go:build unix

package described

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/internal/described/protocol"
	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// wireProtocols has a description and the reply to a write for each protocol whose requests consbench writes itself.
var wireProtocols = map[string]struct{ description, reply string }{
	"http":  {minimal, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok"},
	"redis": {`{start: s, write: {redis: "SET {key} {value}"}, read: {redis: "GET {key}"}}`, "+OK\r\n"},
}

// smallWrite fits into one packet, so that a server gets it with one read.
var smallWrite = Operands{Key: "1", Value: "2a"}

// idleSocket returns the socket of the only idle connection for writes.
func idleSocket(s *Server) *protocol.Socket { return s.write.pool.idle[0].Socket }

func TestClosedIdleConnectionIsNotUsed(t *testing.T) {
	for name, p := range wireProtocols {
		address, accepted := serveConnections(t, func(conn net.Conn) {
			conn.Read(make([]byte, 1000))
			io.WriteString(conn, p.reply)
		})
		_, s := mustServer(t, p.description, at(address), 1)
		for i := range int32(3) {
			if a := s.Do(t.Context(), command.Write, smallWrite); a.Outcome != Done || accepted.Load() != i+1 {
				t.Fatalf("%s: write %d got outcome %d on connection %d: %s", name, i+1, a.Outcome, accepted.Load(), a.Text())
			}
			idleSocket(s).Read(make([]byte, 1)) // The end of the connection has then arrived.
		}
	}
}

// The first round trip of a request may have had an effect, so a connection that ends after it is no idle one.
func TestSecondRoundTripIsNotRepeated(t *testing.T) {
	p := wireProtocols["redis"]
	address, _ := serveConnections(t, func(conn net.Conn) {
		conn.Read(make([]byte, 1000))
		io.WriteString(conn, p.reply)
	})
	_, s := mustServer(t, p.description, at(address), 1)
	s.Do(t.Context(), command.Write, smallWrite)
	socket := idleSocket(s)
	socket.Read(make([]byte, 1)) // The end of the connection has then arrived.
	if err := socket.Send([]byte("PING\r\n")); err == nil || errors.Is(err, protocol.ErrClosedWhileIdle) {
		t.Errorf("a further round trip of the same exchange gives %v", err)
	}
}

func TestUnansweredRequestEnds(t *testing.T) {
	for name, p := range wireProtocols {
		running, stop := context.WithCancel(t.Context())
		defer stop()
		address, _ := serveConnections(t, func(conn net.Conn) {
			request := make([]byte, 1000)
			conn.Read(request)
			io.WriteString(conn, p.reply)
			conn.Read(request)
			io.WriteString(conn, p.reply[:len(p.reply)-1])
			if strings.Contains(string(request), "stop") {
				stop()
			}
			conn.Read(request)
		})
		_, s := mustServer(t, p.description, at(address), 1)
		var caller Caller
		for _, c := range []struct {
			key   string
			limit time.Duration
			want  error
		}{{"wait", 20 * time.Millisecond, context.DeadlineExceeded}, {"stop", time.Hour, context.Canceled}} {
			earlier, endEarlier := context.WithCancel(t.Context())
			s.Do(earlier, command.Write, smallWrite)
			endEarlier() // This must not affect the next request on the connection.
			a := caller.Do(running, time.Now().Add(c.limit), s, command.Write, Operands{Key: c.key})
			if errors.Is(a.err, protocol.ErrNotSent) && c.limit < time.Hour { // A busy machine has used up the time.
				s.Disconnect()
			} else if a.Outcome != Unknown || a.err != c.want || s.write.pool.opened.Load() != 0 {
				t.Errorf("%s: got outcome %d and %q, want an unknown one and %v", name, a.Outcome, a.Text(), c.want)
			}
		}
	}
}

func TestRequestLargerThanTheSocketBuffers(t *testing.T) {
	large := Operands{Key: "1", Value: strings.Repeat("v", 16<<20)}
	address, _ := serveConnections(t, func(conn net.Conn) {
		in := bufio.NewReader(conn)
		for {
			if start, _ := in.Peek(len("PUT /2")); string(start) == "PUT /2" {
				io.WriteString(conn, "HTTP/1.1 413 Too Large\r\nContent-Length: 0\r\n\r\n")
				<-t.Context().Done() // It neither reads the rest nor closes the connection.
			}
			if !readRequest(in) {
				return
			}
			io.WriteString(conn, wireProtocols["http"].reply)
		}
	})
	_, s := mustServer(t, minimal+"refused: 413", at(address), 1)
	if a := s.Do(t.Context(), command.Write, large); a.Outcome != Done {
		t.Errorf("got outcome %d: %s", a.Outcome, a.Text())
	}
	large.Key = "2"
	if a := s.Do(t.Context(), command.Write, large); a.Outcome != Refused || s.write.pool.opened.Load() != 0 {
		t.Errorf("an early reply gave outcome %d, and left %d connections: %s", a.Outcome, s.write.pool.opened.Load(), a.Text())
	}
}

// repeatableWrite returns a function that sends a write to a server which gives each request the same reply.
func repeatableWrite(t testing.TB, description, reply string) func() {
	address, _ := serveConnections(t, func(conn net.Conn) {
		request, reply := make([]byte, 1000), []byte(reply)
		for _, err := conn.Read(request); err == nil; _, err = conn.Read(request) {
			conn.Write(reply)
		}
	})
	_, s := mustServer(t, description, at(address), 1)
	var caller Caller
	ctx := t.Context()
	return func() {
		if a := caller.Do(ctx, time.Now().Add(time.Hour), s, command.Write, smallWrite); a.Outcome != Done {
			t.Fatal(a.Text())
		}
	}
}

func TestWriteDoesNotAllocate(t *testing.T) {
	for name, p := range wireProtocols {
		if allocations := testing.AllocsPerRun(200, repeatableWrite(t, p.description, p.reply)); allocations > 0 {
			t.Errorf("%s: a write allocates %v times", name, allocations)
		}
	}
}

func BenchmarkWrite(b *testing.B) {
	for name, p := range wireProtocols {
		b.Run(name, func(b *testing.B) {
			write := repeatableWrite(b, p.description, p.reply)
			for b.Loop() {
				write()
			}
		})
	}
}
