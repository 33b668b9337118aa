package wal

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
)

// The name of a temporary directory starts with temporaryPrefix. The directory holds a file
// named temporaryName, which the owning process keeps locked.
const (
	temporaryPrefix = "consbench-"
	temporaryName   = "temporary"
)

// MakeTemporary creates a directory in parent, or in the system's temporary directory if
// parent is empty. The directory's name starts with "consbench-" followed by name. The
// caller must call remove when it is done. If the process is killed first, the next call
// with the same parent removes the directory, except on Windows.
func MakeTemporary(parent, name string) (dir string, remove func() error, err error) {
	if parent == "" {
		parent = os.TempDir()
	}
	if canLockTemporary {
		removeAbandoned(parent)
	}
	dir, err = os.MkdirTemp(parent, temporaryPrefix+name)
	if err != nil {
		return "", nil, err
	}
	if !canLockTemporary {
		return dir, func() error { return os.RemoveAll(dir) }, nil
	}
	// Lock the file before giving it its final name, so that no other process considers the
	// directory abandoned.
	lock, err := os.CreateTemp(dir, temporaryName)
	if err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	remove = func() error { return errors.Join(os.RemoveAll(dir), lock.Close()) }
	err = errors.Join(lockFile(lock), os.Rename(lock.Name(), filepath.Join(dir, temporaryName)))
	if err != nil {
		return "", nil, errors.Join(err, remove())
	}
	return dir, remove, nil
}

// removeAbandoned removes the temporary directories of processes that have died. What cannot be
// removed, such as those of other users, stays.
func removeAbandoned(parent string) {
	entries, _ := os.ReadDir(parent)
	for _, e := range entries {
		dir := filepath.Join(parent, e.Name())
		path := filepath.Join(dir, temporaryName)
		if !e.IsDir() || !strings.HasPrefix(e.Name(), temporaryPrefix) {
			continue
		}
		if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		lock, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			continue
		}
		if lockFile(lock) == nil {
			_ = os.RemoveAll(dir)
		}
		lock.Close()
	}
}
