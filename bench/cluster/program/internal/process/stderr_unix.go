//go:build unix

package process

import "syscall"

// readNow reads from a descriptor in non-blocking mode.
func readNow(fd uintptr, buffer []byte) (int, error) { return syscall.Read(int(fd), buffer) }
