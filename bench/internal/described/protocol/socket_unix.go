//go:build unix

package protocol

import (
	"net"
	"syscall"
)

// rawConnOf returns the access to the descriptor of a connection, or nil if it has none. The sockets of package net do
// not block.
func rawConnOf(conn net.Conn) syscall.RawConn {
	tcp, ok := conn.(syscall.Conn)
	if !ok {
		return nil
	}
	raw, _ := tcp.SyscallConn() // After an error, it is nil.
	return raw
}

// canRead reports whether a read of a socket would return at once, with data, the end of the stream or an error.
func canRead(fd uintptr) bool {
	var first [1]byte
	_, _, err := syscall.Recvfrom(int(fd), first[:], syscall.MSG_PEEK)
	return err != syscall.EAGAIN
}

// writeSome writes what a socket takes at once, and returns the number of bytes. A later write repeats any error.
func writeSome(fd uintptr, data []byte) int {
	n, _ := syscall.Write(int(fd), data)
	return max(n, 0)
}
