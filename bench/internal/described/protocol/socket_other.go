//go:build !unix

package protocol

import (
	"net"
	"syscall"
)

// Described servers run only on Unix, so no socket needs its descriptor here.

func withDescriptor(conn net.Conn) (net.Conn, syscall.RawConn) { return conn, nil }

func canRead(uintptr) bool          { return false }
func writeSome(uintptr, []byte) int { return 0 }
