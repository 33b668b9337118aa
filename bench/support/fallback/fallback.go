// Package fallback keeps an output that cannot be written to its destination, for example on a full disk, because it may
// be impossible to repeat the run. All such outputs of a process go to one folder in the temporary directory.
package fallback

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/consbench/consbench/bench/support/fserr"
)

// Error says why an output did not reach its destination, and where it is instead.
type Error struct {
	Cause error
	Path  string // empty if the output is lost
	Lost  error  // why the fallback has failed too, or nil
}

func (e *Error) Error() string {
	if e.Lost != nil {
		return fmt.Sprintf("%v\nIt could not be saved in %s either: %v", e.Cause, os.TempDir(), fserr.Cause(e.Lost))
	}
	return fmt.Sprintf("%v\nIt was saved in %s instead", e.Cause, e.Path)
}

func (e *Error) Unwrap() error { return e.Cause }

// Save keeps an output that cause has prevented from being written, and returns an [*Error]. The file gets the last
// element of name. Save does nothing and returns nil if cause is nil.
func Save(cause error, name string, content func(io.Writer) error) error {
	if cause == nil {
		return nil
	}
	path, err := Write(name, content)
	return &Error{Cause: cause, Path: path, Lost: err}
}

// Write writes a new file in the folder, and returns its path. It leaves no partial file behind.
func Write(name string, content func(io.Writer) error) (path string, _ error) {
	file, err := create(name)
	if err != nil {
		return "", err
	}
	if err := finish(file, content(file)); err != nil {
		return "", err
	}
	return file.Name(), nil
}

// CopyDir copies a directory into the folder, and returns the path of the copy. The copy is empty if from does not exist.
func CopyDir(from, name string) (path string, _ error) {
	path, err := reserve(name, func(path string) error { return os.Mkdir(path, 0o777) })
	if err != nil {
		return "", err
	}
	if info, err := os.Stat(from); err != nil || !info.IsDir() {
		return path, nil
	}
	return path, os.CopyFS(path, os.DirFS(from))
}

func create(name string) (file *os.File, _ error) {
	_, err := reserve(name, func(path string) (err error) {
		file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
		return err
	})
	return file, err
}

// finish closes a file from [create], and removes it if that or an earlier write has failed.
func finish(file *os.File, unwritten error) error {
	err := unwritten
	if err == nil {
		err = file.Sync()
	}
	if unclosed := file.Close(); err == nil {
		err = unclosed
	}
	if err != nil {
		Remove(file.Name())
	}
	return err
}

// Remove removes a file that [Write] has returned, and the folder if it has no other.
func Remove(path string) {
	_ = os.Remove(path)
	_ = os.Remove(filepath.Dir(path)) // This fails unless the folder is empty.
}

// folder is created when it is first needed. Only its owner can read it.
var folder struct {
	sync.Mutex
	path string
}

// reserve calls create with paths in the folder until one is not taken. They differ by a number before the extension.
func reserve(name string, create func(path string) error) (string, error) {
	folder.Lock()
	defer folder.Unlock()
	if _, err := os.Stat(folder.path); err != nil {
		if folder.path, err = os.MkdirTemp("", "consbench-result-"); err != nil {
			return "", err
		}
	}
	first := filepath.Join(folder.path, filepath.Base(name))
	extension := filepath.Ext(first)
	path := first
	for n := 2; ; n++ {
		if err := create(path); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
		path = fmt.Sprintf("%s-%d%s", strings.TrimSuffix(first, extension), n, extension)
	}
}
