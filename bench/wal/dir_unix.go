//go:build unix

package wal

import (
	"os"

	"golang.org/x/sys/unix"
)

// canLockTemporary reports whether a locked file can be renamed and removed, as [MakeTemporary] requires.
const canLockTemporary = true

// lockFile keeps other processes out for as long as f is open.
func lockFile(f *os.File) error { return unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB) }

// syncDirectory makes the names in a directory durable.
func syncDirectory(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}
