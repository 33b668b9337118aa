package store

import (
	"errors"
	"os"
	"runtime"
	"syscall"
	"time"
)

// retryWhileShared repeats an operation on a file for up to five seconds while another user of the store is in its
// way. Windows neither removes a file that is being read, nor opens a file while one of its links is being removed.
func retryWhileShared(operation func() error) error {
	const sharingViolation = syscall.Errno(32) // ERROR_SHARING_VIOLATION
	for attempt := 0; ; attempt++ {
		err := operation()
		if runtime.GOOS != "windows" || !errors.Is(err, sharingViolation) || attempt == 500 {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// removeFile is [os.Remove] for a file that others may be reading.
func removeFile(path string) error {
	return retryWhileShared(func() error { return os.Remove(path) })
}
