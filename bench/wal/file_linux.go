package wal

import (
	"errors"
	"os"

	"golang.org/x/sys/unix"
)

// SyncData makes a file's data durable with fdatasync. It does not retry a failed sync.
func SyncData(f *os.File) error {
	return failed("fdatasync", f, uninterrupted(func() error { return unix.Fdatasync(int(f.Fd())) }))
}

// allocated is the number of bytes per fallocate call. It is small because on some file
// systems an interrupted call makes no progress, and a profiler sends a signal every 10 ms.
const allocated = 4 << 20

// allocate preallocates size bytes, so that later syncs need not wait for block allocation.
// Without fallocate, it only sets the file's length.
func allocate(f *os.File, size int64) error {
	for at := int64(0); at < size; at += allocated {
		err := uninterrupted(func() error { return unix.Fallocate(int(f.Fd()), 0, at, min(allocated, size-at)) })
		if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOSYS) {
			return extend(f, size)
		}
		if err != nil {
			return failed("fallocate", f, err)
		}
	}
	return nil
}

// erase makes the bytes of f from one offset up to another read as zeros, without changing the
// file's length.
func erase(f *os.File, from, to int64) error {
	if from >= to {
		return nil
	}
	err := uninterrupted(func() error {
		return unix.Fallocate(int(f.Fd()), unix.FALLOC_FL_PUNCH_HOLE|unix.FALLOC_FL_KEEP_SIZE, from, to-from)
	})
	if errors.Is(err, unix.EOPNOTSUPP) || errors.Is(err, unix.ENOSYS) {
		return writeZeros(f, from, to)
	}
	return failed("fallocate", f, err)
}

// uninterrupted retries a system call that was interrupted by a signal.
func uninterrupted(call func() error) error {
	for {
		if err := call(); err != unix.EINTR {
			return err
		}
	}
}

// failed wraps the error of a system call on f. It returns nil if err is nil.
func failed(call string, f *os.File, err error) error {
	if err == nil {
		return nil
	}
	return &os.PathError{Op: call, Path: f.Name(), Err: err}
}

// dataEnd returns how many of the first size bytes of f may contain data. The rest is a
// hole or consists of blocks that the file system knows to be zero.
func dataEnd(f *os.File, size int64) int64 {
	fd := int(f.Fd())
	end := int64(0)
	for end < size {
		data, err := unix.Seek(fd, end, unix.SEEK_DATA)
		if err == unix.ENXIO {
			break
		}
		if err != nil {
			return size
		}
		end, err = unix.Seek(fd, data, unix.SEEK_HOLE)
		if err != nil {
			return size
		}
	}
	return min(end, size)
}

// dropCache evicts the synced pages of f from the page cache.
func dropCache(f *os.File) { _ = unix.Fadvise(int(f.Fd()), 0, 0, unix.FADV_DONTNEED) }
