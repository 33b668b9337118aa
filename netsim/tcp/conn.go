package tcp

import (
	"net"
	"sync"
	"syscall"
)

// conn is one established connection to a peer.
type conn struct {
	port   *port
	peer   *peer
	sock   *net.TCPConn
	stream net.Conn      // the TLS connection, or sock itself without TLS
	seq    uint64        // sequence number; a newer connection has a higher one
	over   chan struct{} // closed when the connection is dead
	once   sync.Once

	// raw gives non-blocking access to the socket. It keeps the socket open during a
	// callback, so a callback must not kill the connection. raw is nil if only the blocking
	// stream can be used.
	raw syscall.RawConn
	fd  uintptr // only for polling, because after kill it may refer to another file

	in  reader
	out writer

	// Only port.watch uses these fields once the connection is attached.
	state  stateReader
	health health
}

// newConn creates the state of a connection. start launches its goroutines.
func newConn(p *port, q *peer, sock *net.TCPConn, stream net.Conn) (*conn, error) {
	c := &conn{port: p, peer: q, sock: sock, stream: stream, over: make(chan struct{})}
	raw, err := sock.SyscallConn()
	if err != nil {
		return nil, err
	}
	c.state.init(raw)
	c.detectFailure()
	if nonblocking && stream == net.Conn(sock) {
		c.raw = raw
		if err = c.raw.Control(func(fd uintptr) { c.fd = fd }); err != nil {
			return nil, err
		}
	}
	p.mu.Lock()
	c.seq = p.socks[sock]
	p.mu.Unlock()
	c.in.init(c)
	c.out.init(c)
	return c, nil
}

func (c *conn) start() {
	c.port.wg.Go(c.out.run)
	c.port.wg.Go(c.in.run)
}

// kill closes the connection, so that nothing more is sent or received. Frames that were
// already passed to the port remain readable.
func (c *conn) kill() {
	c.once.Do(func() {
		c.port.detach(c)
		c.out.stop()
		c.in.stop()
		reset(c.sock)
		close(c.over)
	})
}
