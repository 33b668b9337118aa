package tcp

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// These calls never block, so they are raw system calls that bypass the Go scheduler.
// Otherwise the scheduler would hand the processor to another thread during any write that
// takes longer than 20 us.

func read(fd int, b []byte) (int, error) {
	return outcome(unix.RawSyscall(unix.SYS_READ, uintptr(fd), uintptr(unsafe.Pointer(unsafe.SliceData(b))), uintptr(len(b))))
}

func writev(fd int, parts [][]byte) (int, error) {
	var vector [maxParts]unix.Iovec
	for i, part := range parts {
		vector[i].Base = unsafe.SliceData(part)
		vector[i].SetLen(len(part))
	}
	return outcome(unix.RawSyscall(unix.SYS_WRITEV, uintptr(fd), uintptr(unsafe.Pointer(&vector)), uintptr(len(parts))))
}

func poll(fds []unix.PollFd) (int, error) {
	var atOnce unix.Timespec
	return outcome(unix.RawSyscall6(unix.SYS_PPOLL, uintptr(unsafe.Pointer(unsafe.SliceData(fds))), uintptr(len(fds)), uintptr(unsafe.Pointer(&atOnce)), 0, 0, 0))
}

func outcome(n, _ uintptr, errno unix.Errno) (int, error) {
	if errno != 0 {
		return 0, errno
	}
	return int(n), nil
}

// useReno ignores a failure, after which the socket works with the default algorithm.
func useReno(fd uintptr) {
	_ = unix.SetsockoptString(int(fd), unix.IPPROTO_TCP, unix.TCP_CONGESTION, "reno")
}
