//go:build unix

package protocol

import (
	"io"
	"net"
	"os"
	"sync"
	"syscall"
)

// withDescriptor returns the connection to use instead of conn, and the access to its descriptor. That is nil if it has
// none. The sockets of package net do not block.
func withDescriptor(conn net.Conn) (net.Conn, syscall.RawConn) {
	tcp, ok := conn.(syscall.Conn)
	if !ok {
		return conn, nil
	}
	raw, err := tcp.SyscallConn()
	if err != nil {
		return conn, nil
	}
	direct := &directConn{Conn: conn, raw: raw}
	direct.onReady = direct.readOnce
	return direct, raw
}

// directConn is a TCP connection that reads with [receive].
type directConn struct {
	net.Conn
	raw     syscall.RawConn
	onReady func(fd uintptr) bool // is [directConn.readOnce], which would otherwise be allocated for each read

	mu     sync.Mutex // guards the state of the current read
	buffer []byte
	n      int
	err    error
}

func (c *directConn) Read(data []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(data) == 0 {
		return 0, nil
	}
	c.buffer = data
	err := c.raw.Read(c.onReady)
	c.buffer = nil
	switch {
	case err != nil: // The deadline has passed, or the connection is closed.
		return 0, err
	case c.err != nil:
		cause := os.NewSyscallError("read", c.err)
		return 0, &net.OpError{Op: "read", Net: "tcp", Source: c.LocalAddr(), Addr: c.RemoteAddr(), Err: cause}
	case c.n == 0:
		return 0, io.EOF
	}
	return c.n, nil
}

// readOnce is called at once, and again whenever the socket has input. It reports whether the read is over.
func (c *directConn) readOnce(fd uintptr) (done bool) {
	c.n, c.err = receive(fd, c.buffer)
	return c.err != syscall.EAGAIN
}

// canRead reports whether a read of a socket would return at once, with data, the end of the stream or an error.
func canRead(fd uintptr) bool {
	var first [1]byte
	_, err := peek(fd, first[:])
	return err != syscall.EAGAIN
}

// writeSome writes what a socket takes at once, and returns the number of bytes. A later write repeats any error.
func writeSome(fd uintptr, data []byte) int {
	n, _ := send(fd, data)
	return max(n, 0)
}
