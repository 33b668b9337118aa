package wal

import (
	"os"

	"golang.org/x/sys/windows"
)

// lockFile keeps other processes out for as long as f is open. It locks one byte far beyond the end of the file,
// because Windows also keeps others from reading a locked range.
func lockFile(f *os.File) error {
	const flags = windows.LOCKFILE_EXCLUSIVE_LOCK | windows.LOCKFILE_FAIL_IMMEDIATELY
	return windows.LockFileEx(windows.Handle(f.Fd()), flags, 0, 1, 0, &windows.Overlapped{OffsetHigh: 1})
}
