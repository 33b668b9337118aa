package tcp

import (
	"net"
	"sync"
	"syscall"
)

// conn is one connection to a peer, from its handshake to its end.
type conn struct {
	port   *port
	peer   *peer
	sock   *net.TCPConn
	stream net.Conn      // over the socket, or the socket itself
	call   uint64        // a later one has a higher number
	over   chan struct{} // closed when the connection is dead
	once   sync.Once

	// raw keeps the socket open while it calls a function, which therefore must not kill the
	// connection. It is nil where only stream can be used, which blocks.
	raw syscall.RawConn
	fd  uintptr // only to be polled: after kill it may be that of another file

	in  reader
	out writer
}

// newConn makes the connection's state; start makes it run.
func newConn(p *port, q *peer, sock *net.TCPConn, stream net.Conn) (*conn, error) {
	c := &conn{port: p, peer: q, sock: sock, stream: stream, over: make(chan struct{})}
	if nonblocking && stream == net.Conn(sock) {
		var err error
		if c.raw, err = sock.SyscallConn(); err != nil {
			return nil, err
		}
		if err = c.raw.Control(func(fd uintptr) { c.fd = fd }); err != nil {
			return nil, err
		}
	}
	p.mu.Lock()
	c.call = p.socks[sock]
	p.mu.Unlock()
	c.in.init(c)
	c.out.init(c)
	return c, nil
}

func (c *conn) start() {
	c.port.wg.Go(c.out.run)
	c.port.wg.Go(c.in.run)
}

// kill ends the connection: nothing of it is sent or received any more. Frames that
// the port has been given stay.
func (c *conn) kill() {
	c.once.Do(func() {
		c.port.detach(c)
		c.out.stop()
		c.in.stop()
		reset(c.sock)
		close(c.over)
	})
}
