//go:build amd64 || arm64

package disks

import (
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// copyTree copies a directory to a path that does not exist yet. It keeps modes, modification times, links and holes.
func copyTree(from, to string) error { return copyEntry(from, to, map[uint64]string{}) }

// copyEntry copies a file of any type. copies has the path of the copy of each inode so far.
func copyEntry(from, to string, copies map[uint64]string) error {
	info, err := os.Lstat(from)
	if err != nil {
		return err
	}
	stat := info.Sys().(*syscall.Stat_t)
	if first := copies[stat.Ino]; first != "" && info.Mode().IsRegular() {
		return os.Link(first, to)
	}
	copies[stat.Ino] = to
	switch info.Mode().Type() {
	case fs.ModeSymlink:
		target, err := os.Readlink(from)
		if err != nil {
			return err
		}
		return os.Symlink(target, to)
	case fs.ModeDir:
		err = copyChildren(from, to, copies)
	case 0:
		err = copyData(from, to, info.Size())
	default: // a socket or a named pipe
		err = os.NewSyscallError("mknod", unix.Mknod(to, stat.Mode, 0))
	}
	if err != nil {
		return err
	}
	return errors.Join(os.Chmod(to, info.Mode()), os.Chtimes(to, time.Time{}, info.ModTime()))
}

func copyChildren(from, to string, copies map[uint64]string) error {
	entries, err := os.ReadDir(from)
	if err != nil {
		return err
	}
	if err := os.Mkdir(to, 0o700); err != nil {
		return err
	}
	for _, entry := range entries {
		if err := copyEntry(filepath.Join(from, entry.Name()), filepath.Join(to, entry.Name()), copies); err != nil {
			return err
		}
	}
	return nil
}

// copyData copies a regular file. It skips holes, because the node is stopped meanwhile, and etcd preallocates 128 MB.
func copyData(from, to string, size int64) (err error) {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, target.Close()) }()
	for end := int64(0); end < size; {
		start, err := source.Seek(end, unix.SEEK_DATA)
		if errors.Is(err, unix.ENXIO) { // The rest is a hole.
			break
		}
		if err == nil {
			end, err = source.Seek(start, unix.SEEK_HOLE)
		}
		if err == nil {
			_, err = io.Copy(io.NewOffsetWriter(target, start), io.NewSectionReader(source, start, end-start))
		}
		if err != nil {
			return err
		}
	}
	return target.Truncate(size)
}
