//go:build !race

package protocol

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// These calls never block, so they bypass the Go scheduler. It would otherwise wake its monitor thread for them, and
// that thread would hand the processor to another one during a long write.

func receive(fd uintptr, data []byte) (int, error) {
	return transfer(unix.SYS_RECVFROM, fd, data, 0)
}

func peek(fd uintptr, data []byte) (int, error) {
	return transfer(unix.SYS_RECVFROM, fd, data, unix.MSG_PEEK)
}

func send(fd uintptr, data []byte) (int, error) {
	return transfer(unix.SYS_SENDTO, fd, data, unix.MSG_NOSIGNAL)
}

// transfer calls recvfrom or sendto without an address.
func transfer(call, fd uintptr, data []byte, flags int) (int, error) {
	start := unsafe.Pointer(unsafe.SliceData(data))
	n, _, errno := unix.RawSyscall6(call, fd, uintptr(start), uintptr(len(data)), uintptr(flags), 0, 0)
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}
