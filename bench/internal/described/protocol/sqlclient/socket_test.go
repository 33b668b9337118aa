//go:build unix

package sqlclient

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"testing"

	"github.com/consbench/consbench/bench/internal/described/protocol"
)

var errDriver = errors.New("invalid connection")

// echoDriver writes a statement in two parts, and expects it back. Like a real driver, it replaces the socket's errors.
type echoDriver struct {
	*Socket
	in *bufio.Reader
}

func (echoDriver) Prepare(string) error { return nil }
func (echoDriver) IsClosed() bool       { return false }

func (d echoDriver) Execute(statement string, _ [][]byte) (Result, error) {
	io.WriteString(d, statement[:1])
	io.WriteString(d, statement[1:])
	reply := make([]byte, len(statement))
	if _, err := io.ReadFull(d.in, reply); err != nil {
		return Result{}, errDriver
	}
	return Result{Rows: [][][]byte{{reply}}, Matched: true}, nil
}

func TestOnlyAnUnsentStatementMayBeRepeated(t *testing.T) {
	const text = "UPDATE"
	for _, c := range []struct {
		name       string
		surplus    string // follows the first reply in the same packet
		closesIdle bool
		want       error
		received   string // after the first statement
	}{
		{name: "closed while idle", closesIdle: true, want: protocol.ErrClosedWhileIdle},
		{name: "input in the driver's buffer", surplus: "FATAL!", want: protocol.ErrClosedWhileIdle},
		{name: "closed instead of a reply", want: errDriver, received: text},
	} {
		listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
		if err != nil {
			t.Fatal(err)
		}
		defer listener.Close()
		received := make(chan string, 1)
		go func() {
			defer close(received)
			conn, err := listener.AcceptTCP()
			if err != nil {
				return
			}
			defer conn.Close()
			io.CopyN(io.Discard, conn, int64(len(text)))
			io.WriteString(conn, text+c.surplus)
			if c.closesIdle {
				conn.CloseWrite()
			}
			rest, _ := io.ReadAll(io.LimitReader(conn, int64(len(text))))
			received <- string(rest)
		}()
		conn := openEcho(t, listener.Addr().String())
		call, statement := &protocol.Call{Context: t.Context()}, &Statement{Text: text}
		if reusable, err := conn.Exchange(call, statement); !reusable || string(call.Reply.Body) != text {
			t.Fatalf("got the reply %q and the error %v", call.Reply.Body, err)
		}
		if c.closesIdle {
			conn.Socket.Read(make([]byte, 1)) // The end of the connection has then arrived.
		}
		_, err = conn.Exchange(call, statement)
		conn.Close()
		if got := <-received; err != c.want || got != c.received {
			t.Errorf("%s: got the error %v and sent %q, want %v and %q", c.name, err, got, c.want, c.received)
		}
	}
}

// openEcho returns a connection with an [echoDriver].
func openEcho(t *testing.T, address string) *protocol.Conn {
	tcp, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	connect := func(_ context.Context, s *protocol.Socket, _ *protocol.Login) (protocol.Session, error) {
		socket := NewSocket(s)
		return &Session{Conn: echoDriver{socket, bufio.NewReader(socket)}, Socket: socket}, nil
	}
	conn, err := (&protocol.Protocol{Connect: connect}).Open(t.Context(), protocol.NewSocket(tcp), nil)
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

func TestBindingReusesMemoryAndGivesNoNull(t *testing.T) {
	verbatim := func(value string) string { return value }
	statement := &Statement{parameters: []protocol.Part{{Operand: 0, Encode: verbatim}, {Operand: 1, Encode: verbatim}}}
	values := statement.bind(nil, protocol.Operands{Key: "long"})
	if values[1] == nil {
		t.Error("an empty value is bound as NULL")
	}
	allocations := testing.AllocsPerRun(10, func() { values = statement.bind(values, protocol.Operands{Key: "k", Value: "v"}) })
	if allocations > 0 || string(values[0]) != "k" || string(values[1]) != "v" {
		t.Errorf("got %q with %v allocations", values, allocations)
	}
}
