package systems

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// zkFakeConn is the server's end of a connection.
type zkFakeConn struct {
	net.Conn
	t *testing.T
}

// zkFakeClient returns a client that allows two outstanding requests, and the connections it opens.
func zkFakeClient(t *testing.T) (*zkClient, <-chan zkFakeConn) {
	conns := make(chan zkFakeConn, 100)
	c := newZKClient(zkOptions{outstanding: 2, connect: func(context.Context, string, string) (net.Conn, error) {
		client, server := net.Pipe()
		conns <- zkFakeConn{server, t}
		return client, nil
	}}, []string{"fake:1"})
	t.Cleanup(func() {
		c.close()
		time.Sleep(5 * time.Second) // lets the library's goroutines end
	})
	return c, conns
}

func (c zkFakeConn) receive() []byte {
	var size uint32
	if err := binary.Read(c, binary.BigEndian, &size); err != nil {
		c.t.Fatal(err)
	}
	packet := make([]byte, size)
	if _, err := io.ReadFull(c, packet); err != nil {
		c.t.Fatal(err)
	}
	return packet
}

func (c zkFakeConn) send(packet []byte) {
	if _, err := c.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(packet))), packet...)); err != nil {
		c.t.Fatal(err)
	}
}

// respond acknowledges a request whose result is an empty path.
func (c zkFakeConn) respond(request []byte) { c.send(append(request[:4:4], make([]byte, 16)...)) }

// expect receives a request and checks that it is for the given path.
func (c zkFakeConn) expect(path string) []byte {
	c.t.Helper()
	request := c.receive()
	if !bytes.Contains(request, []byte(path)) {
		c.t.Fatalf("the server received %q, want a request for %s", request, path)
	}
	return request
}

// grant accepts a new session.
func (c zkFakeConn) grant() {
	if request := c.receive(); binary.BigEndian.Uint64(request[4:]) != 0 || binary.BigEndian.Uint64(request[16:]) != 0 {
		c.t.Fatalf("the client resumed an old session: %x", request)
	}
	response := binary.BigEndian.AppendUint32(make([]byte, 4), 4000)
	c.send(append(binary.BigEndian.AppendUint64(response, 3<<56|1), 0, 0, 0, 0))
	c.respond(c.expect("/"))
}

// zkTryCreate creates a znode in the background, with a timeout of 100 ms.
func zkTryCreate(c *zkClient, path string) <-chan error {
	done := make(chan error, 1)
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), 100*time.Millisecond)
		defer cancel()
		s, err := c.session(ctx)
		if err == nil {
			err = s.create(ctx, path, nil)
		}
		done <- err
	}()
	synctest.Wait()
	return done
}

func TestZKAbandonedRequestIsNotSent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, conns := zkFakeClient(t)
		server := <-conns
		server.grant()
		// The server does not read, so the first request blocks the connection, the second waits in the
		// library, and the third waits for a slot.
		writing, queued, waiting := zkTryCreate(c, "/writing"), zkTryCreate(c, "/queued"), zkTryCreate(c, "/waiting")
		if err := <-writing; err == nil || errors.Is(err, smr.ErrNotApplied) {
			t.Errorf("a request that was being sent returned %v", err)
		}
		<-queued
		if err := <-waiting; !errors.Is(err, smr.ErrNotApplied) {
			t.Errorf("a request that was never sent returned %v", err)
		}
		server.respond(server.expect("/writing"))
		next := zkTryCreate(c, "/next")
		server.respond(server.expect("/next"))
		if err := <-next; err != nil {
			t.Error(err)
		}
	})
}

func TestZKOutstandingRequestsAreBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, conns := zkFakeClient(t)
		server := <-conns
		server.grant()
		for range 2 {
			done := zkTryCreate(c, "/unanswered")
			server.expect("/unanswered")
			<-done
		}
		if err := <-zkTryCreate(c, "/excess"); !errors.Is(err, smr.ErrNotApplied) {
			t.Errorf("a request beyond the limit returned %v", err)
		}
	})
}

func TestZKReconnectsWithoutSleeping(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, conns := zkFakeClient(t)
		server := <-conns
		server.grant()
		synctest.Wait()
		began := time.Now()
		for range 4 { // a server closes its connections during an election
			server.Close()
			server = <-conns
		}
		done := zkTryCreate(c, "/after")
		server.grant()
		server.respond(server.expect("/after"))
		if err := <-done; err != nil || time.Since(began) > 4*zkRedial {
			t.Errorf("the request returned %v after %v", err, time.Since(began))
		}
	})
}
