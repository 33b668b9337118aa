// Package atomicfile writes files atomically: readers see either the old or the complete
// new contents. Unlike google/renameio, it also supports Windows.
package atomicfile

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"syscall"

	"github.com/consbench/consbench/bench/support/fserr"
)

// Replace creates or replaces the file at path with the output of content, and returns once
// the file is durable. An existing file keeps its permissions. If writing fails, it also
// keeps its contents.
func Replace(path string, content func(io.Writer) error) (err error) {
	f, err := Create(path)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			f.Close()
			os.Remove(f.Name())
		}
	}()
	w := bufio.NewWriter(f)
	if err := content(w); err != nil {
		return err
	}
	if err := w.Flush(); err != nil {
		return err
	}
	return Commit(f, path)
}

// Commit makes a file from [Create] durable, closes it and renames it to path.
func Commit(f *os.File, path string) error {
	if err := cmp.Or(f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// Create creates a hidden temporary file next to path, which the caller renames to path. If path is an existing
// file, the new one gets its permissions.
func Create(path string) (*os.File, error) {
	for try := 0; ; try++ {
		name := "." + filepath.Base(path) + "." + strconv.FormatUint(uint64(rand.Uint32()), 36) + ".tmp"
		f, err := os.OpenFile(filepath.Join(filepath.Dir(path), name), os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o666)
		switch {
		case errors.Is(err, fs.ErrExist) && try < 100:
			continue
		case err != nil:
			return nil, fmt.Errorf("cannot write to directory %s: %w", filepath.Dir(path), fserr.Cause(err))
		}
		if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
			if err := f.Chmod(info.Mode().Perm()); err != nil {
				return nil, errors.Join(err, f.Close(), os.Remove(f.Name()))
			}
		}
		return f, nil
	}
}

// SyncDir makes the entries of a directory durable, if the platform supports that.
func SyncDir(dir string) error { return syncDir(runtime.GOOS, dir, (*os.File).Sync) }

func syncDir(goos, dir string, sync func(*os.File) error) error {
	if goos == "windows" { // It denies the sync of a handle that is not open for writing.
		return nil
	}
	d, err := os.Open(dir)
	if err != nil {
		return nil // The directory may be writable but not readable.
	}
	defer d.Close()
	err = sync(d)
	if err == nil || errors.Is(err, errors.ErrUnsupported) || errors.Is(err, syscall.EINVAL) {
		return nil
	}
	return fmt.Errorf("sync %s: %w", dir, fserr.Cause(err))
}

// WriteFile is like [Replace] for content that is already in memory.
func WriteFile(path string, data []byte) error {
	return Replace(path, func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	})
}
