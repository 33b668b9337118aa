//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/live"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fserr"
)

// target is an output file. A regular file is replaced atomically.
type target struct {
	path   string
	direct bool   // a device or pipe, which is written in place
	flag   string // the flag that names the file, if it comes from [openOutput]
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

// openOutput is like openTargetLike for the value of a flag. It returns nil if path is empty or stands for
// standard output.
func openOutput(flag, path, example string) (*target, error) {
	if path == "" || path == "-" {
		return nil, nil
	}
	t, err := openTargetLike(path, example)
	if err != nil {
		return nil, failedFlag(flag, err)
	}
	t.flag = flag
	return t, t.checkPage()
}

// protectedFormats has, by flag, the only kind of file that the flag may replace, and how such a file starts.
var protectedFormats = map[string]struct {
	name   string
	starts []string
}{
	"html": {"an HTML page", []string{"<!doctype html", "<html"}},
	"svg":  {"an SVG file", []string{"<svg"}},
	"live": {"an earlier file of --live", []string{live.LineStart}},
}

// checkPage keeps --html, --svg and --live from replacing a file of another format, so that a mistyped name cannot
// destroy data.
func (t *target) checkPage() error {
	format, protected := protectedFormats[t.flag]
	if !protected || !t.hasContent() {
		return nil
	}
	text, err := headOf(t.path)
	startsWith := func(start string) bool { return strings.HasPrefix(strings.ToLower(text), start) }
	if text != "" && !slices.ContainsFunc(format.starts, startsWith) {
		err = fmt.Errorf("%s exists and is not %s; choose another name or remove the file", t.path, format.name)
	}
	return failedFlag(t.flag, err)
}

// headOf returns the first few bytes of a file, without surrounding white space.
func headOf(path string) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", fserr.Cause(err)
	}
	defer f.Close()
	head, err := io.ReadAll(io.LimitReader(f, 64))
	return strings.TrimSpace(string(head)), fserr.Cause(err)
}

// checkTargets checks that every output file on the command line is writable.
func (in *invocation) checkTargets() error {
	for _, a := range in.Written() {
		if _, err := openTargetLike(a.Value, in.Settings.Find(a.Name).Example); err != nil {
			return failedFlag(a.Name, err)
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

// deliver writes content to a target from [openOutput], or to stdout if that is nil.
func deliver(t *target, stdout io.Writer, content func(io.Writer) error) error {
	if t == nil {
		return wrote(content(stdout))
	}
	if err := t.checkPage(); err != nil { // the file may have appeared since it was opened
		return err
	}
	return failedFlag(t.flag, t.replace(content))
}

// contentOf returns a function that writes data, for [target.replace].
func contentOf(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}
