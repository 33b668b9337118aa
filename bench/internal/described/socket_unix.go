//go:build unix

package described

import (
	"errors"
	"net"
	"syscall"
)

// hasInput reports whether a read of a TCP connection would return at once. On an idle connection, that means that the
// server has closed it, or has sent something that answers no request.
func hasInput(conn net.Conn) bool {
	raw, err := conn.(syscall.Conn).SyscallConn()
	if err != nil {
		return true
	}
	var readErr error
	err = raw.Control(func(fd uintptr) { // The sockets of package net do not block.
		var first [1]byte
		_, _, readErr = syscall.Recvfrom(int(fd), first[:], syscall.MSG_PEEK)
	})
	return err != nil || !errors.Is(readErr, syscall.EAGAIN)
}
