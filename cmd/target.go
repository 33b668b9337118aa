//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fserr"
)

// target is an output file. A regular file is replaced atomically.
type target struct {
	path   string
	direct bool // a device or pipe, which is written in place
}

// openTarget checks that path is writable without changing anything, so that a bad path is
// reported before a long run and not after it.
func openTarget(path string) (*target, error) { return openTargetLike(path, "") }

// openTargetLike is like openTarget. example is a file name to suggest if path is a directory.
func openTargetLike(path, example string) (*target, error) {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real // replace the file, not the link to it
	}
	t := &target{path: path}
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir() && example != "":
		return nil, fmt.Errorf("%s is a directory: give a file name, such as %s", path, filepath.Join(path, example))
	case err == nil && info.IsDir():
		return nil, fmt.Errorf("%s is a directory: give a file name", path)
	case err == nil && !info.Mode().IsRegular():
		t.direct = true
		return t, nil
	case err != nil && !errors.Is(err, fs.ErrNotExist):
		return nil, fserr.Cause(err)
	}
	f, err := atomicfile.Create(path)
	if err != nil {
		return nil, err
	}
	f.Close()
	return t, os.Remove(f.Name())
}

// checkTargets checks that every output file on the command line is writable.
func (in *invocation) checkTargets() error {
	for _, a := range in.Written() {
		if _, err := openTargetLike(a.Value, in.Settings.Find(a.Name).Example); err != nil {
			return failed(fmt.Errorf("--%s: %w", a.Name, err))
		}
	}
	return nil
}

// hasContent reports whether replacing the target would overwrite data.
func (t *target) hasContent() bool {
	info, err := os.Stat(t.path)
	return err == nil && !t.direct && info.Size() > 0
}

// writeFile replaces the file at path with the output of content.
func writeFile(path string, content func(io.Writer) error) error {
	t, err := openTarget(path)
	if err != nil {
		return err
	}
	return t.replace(content)
}

// replace replaces the target with the output of content.
func (t *target) replace(content func(io.Writer) error) error {
	if t.direct {
		f, err := os.OpenFile(t.path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		return errors.Join(content(f), f.Close())
	}
	return atomicfile.Replace(t.path, content)
}

// deliver writes data to t, which flag named, or to stdout if t is nil.
func deliver(t *target, flag string, stdout io.Writer, data []byte) error {
	if t == nil {
		return printText(stdout, string(data))
	}
	if err := t.replace(contentOf(data)); err != nil {
		return failed(fmt.Errorf("--%s: %w", flag, err))
	}
	return nil
}

// contentOf returns a function that writes data, for [target.replace].
func contentOf(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}
