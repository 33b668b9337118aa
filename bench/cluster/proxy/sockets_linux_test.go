package proxy

import (
	"net"
	"os"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// connectToSelf returns an accepted connection that this process has opened as n2.
func connectToSelf(t testing.TB) (net.Conn, *Callers) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	keep := func(conn net.Conn, err error) net.Conn {
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { conn.Close() })
		return conn
	}
	keep(net.Dial("tcp", listener.Addr().String()))
	c := NewCallers(3, false, nil)
	c.SetProcess(2, os.Getpid())
	return keep(listener.Accept()), c
}

func TestCallerIsIdentified(t *testing.T) {
	conn, c := connectToSelf(t)
	searched := c.searchSocket(ports{conn.RemoteAddr().(*net.TCPAddr).Port, conn.LocalAddr().(*net.TCPAddr).Port})
	if caller, owner := c.caller(endsOf(conn)), c.pids.owners(false)[searched]; caller != 2 || owner != 2 {
		t.Errorf("the caller is %v, and %v by the table of sockets; want n2", caller, owner)
	}
}

func TestUnknownCallerNeedsEqualLinks(t *testing.T) {
	conn, _ := connectToSelf(t)
	for _, linksDiffer := range []bool{false, true} {
		var err error
		c := NewCallers(3, linksDiffer, func(reason error) { err = reason })
		for range 11 {
			if id, admit := c.Identify(conn); id != smr.None || admit == linksDiffer {
				t.Fatalf("linksDiffer=%v: the caller is %v, admit=%v", linksDiffer, id, admit)
			}
		}
		if failed := err != nil; failed != linksDiffer {
			t.Errorf("linksDiffer=%v: got the error %v", linksDiffer, err)
		}
	}
}

// A health check that only opens a connection has closed it before the proxy can look for its owner.
func TestHealthChecksAreNotUnknownCallers(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for message, unidentified := range map[string]uint64{"": 0, "vote": 1} {
		caller, err := net.Dial("tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		_, writeErr := caller.Write([]byte(message))
		caller.Close()
		conn, err := listener.Accept()
		if err != nil || writeErr != nil {
			t.Fatal(err, writeErr)
		}
		c := NewCallers(3, true, nil)
		if _, admit := c.Identify(conn); admit || c.Unidentified() != unidentified {
			t.Errorf("after the message %q: admit=%v, and %d callers are unknown", message, admit, c.Unidentified())
		}
		conn.Close()
	}
}

// BenchmarkCaller measures what the proxy spends on identifying the caller of a new connection.
func BenchmarkCaller(b *testing.B) {
	conn, c := connectToSelf(b)
	for b.Loop() {
		c.caller(endsOf(conn))
	}
}
