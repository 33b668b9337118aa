package tcp

import "golang.org/x/sys/unix"

func read(fd int, b []byte) (int, error)         { return unix.Read(fd, b) }
func writev(fd int, parts [][]byte) (int, error) { return unix.Writev(fd, parts) }
func poll(fds []unix.PollFd) (int, error)        { return unix.Poll(fds, 0) }

func useReno(uintptr) {}
