//go:build linux || darwin

package tcp

import (
	"io"
	"os"

	"golang.org/x/sys/unix"
)

// nonblocking reports whether non-blocking socket reads and writes are implemented for this
// system.
const nonblocking = true

// readNow reads the available data without blocking, and returns 0 if there is none. b must
// not be empty.
func readNow(fd uintptr, b []byte) (int, error) {
	for {
		switch n, err := read(int(fd), b); {
		case err == unix.EINTR:
		case err == unix.EAGAIN:
			return 0, nil
		case err != nil:
			return 0, os.NewSyscallError("read", err)
		case n == 0:
			return 0, io.EOF
		default:
			return n, nil
		}
	}
}

// writeNow writes as much of parts as the socket accepts without blocking, possibly
// nothing. There must be at most maxParts parts.
func writeNow(fd uintptr, parts ...[]byte) (int, error) {
	for {
		switch n, err := writev(int(fd), parts); err {
		case unix.EINTR:
		case unix.EAGAIN:
			return 0, nil
		case nil:
			return n, nil
		default:
			return 0, os.NewSyscallError("writev", err)
		}
	}
}

// pollSet is the reusable memory of Fetch: the connections, and their sockets in the same
// order.
type pollSet struct {
	conns []*conn
	fds   []unix.PollFd
}

// Fetch implements netsim.Fetcher. It costs one system call if no socket is ready.
func (p *port) Fetch() {
	s := &p.polled
	s.conns, s.fds = s.conns[:0], s.fds[:0]
	for _, q := range p.peers.All() {
		c := q.conn.Load()
		if c == nil || c.raw == nil {
			continue
		}
		fd := unix.PollFd{Fd: int32(c.fd), Events: unix.POLLIN}
		if c.out.busy.Load() {
			fd.Events |= unix.POLLOUT
		}
		s.conns, s.fds = append(s.conns, c), append(s.fds, fd)
	}
	if len(s.fds) == 0 {
		return
	}
	_, _ = poll(s.fds) // an error leaves no events set, and the connections' goroutines do the work
	for i, fd := range s.fds {
		if fd.Revents&unix.POLLOUT != 0 {
			s.conns[i].out.drainNow()
		}
		// Frames that were read long before their turn would have left the processor's cache by then.
		if fd.Revents&^unix.POLLOUT != 0 && !p.hasUnread() {
			s.conns[i].in.fetch()
		}
	}
}
