//go:build unix && (!linux || race)

package protocol

import "syscall"

// The race detector needs these calls on Linux too. They tell it that a test's server has acted before its reply is read.

func receive(fd uintptr, data []byte) (int, error) { return syscall.Read(int(fd), data) }
func send(fd uintptr, data []byte) (int, error)    { return syscall.Write(int(fd), data) }

func peek(fd uintptr, data []byte) (int, error) {
	n, _, err := syscall.Recvfrom(int(fd), data, syscall.MSG_PEEK)
	return n, err
}
