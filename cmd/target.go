//go:build !js

package cmd

import (
	"bufio"
	"bytes"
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
	"github.com/consbench/consbench/bench/support/fallback"
	"github.com/consbench/consbench/bench/support/fserr"
)

// target is an output file. A regular file is replaced atomically. What cannot be written goes to package fallback.
type target struct {
	path   string
	direct bool   // a device or pipe, which is written in place
	flag   string // the flag that names the file, if it comes from [openOutput]
	isKept bool   // [target.save] has written the output, here or in the fallback
}

// targetAt returns the target of a path without checking that it is writable. flag may be empty.
func targetAt(flag, path string) *target {
	if real, err := filepath.EvalSymlinks(path); err == nil {
		path = real // replace the file, not the link to it
	}
	info, err := os.Stat(path)
	return &target{path: path, flag: flag, direct: err == nil && !info.Mode().IsRegular()}
}

// openTarget checks that path is writable without changing anything, so that a bad path is
// reported before a long run and not after it.
func openTarget(path string) (*target, error) { return openTargetLike(path, "") }

// openTargetLike is like openTarget. example is a file name to suggest if path is a directory.
func openTargetLike(path, example string) (*target, error) {
	t := targetAt("", path)
	path = t.path
	info, err := os.Stat(path)
	switch {
	case err == nil && info.IsDir() && example != "":
		return nil, fmt.Errorf("%s is a directory: give a file name, such as %s", path, filepath.Join(path, example))
	case err == nil && info.IsDir():
		return nil, fmt.Errorf("%s is a directory: give a file name", path)
	case t.direct:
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
	return t, failedFlag(flag, t.checkPage())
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
	return err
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

// writeFile is [target.save] for a path.
func writeFile(path string, content func(io.Writer) error) error {
	return targetAt("", path).save(content)
}

// save replaces the target with the output of content, or else keeps that output in the fallback.
func (t *target) save(content func(io.Writer) error) error {
	var output bytes.Buffer
	if err := content(&output); err != nil {
		return err
	}
	content = contentOf(output.Bytes())
	err := t.checkPage() // The file may have appeared since it was opened.
	if err == nil {
		err = t.replace(content)
	}
	err = fallback.Save(t.explain(err), t.path, content)
	e, isElsewhere := errors.AsType[*fallback.Error](err)
	t.isKept = err == nil || isElsewhere && e.Lost == nil
	return err
}

// replace replaces the target with the output of content. It has no fallback.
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

// explain makes an error name the target instead of its hidden temporary file. err may be nil.
func (t *target) explain(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		e.Path = t.path
	}
	return err
}

// stream is like [target.save] for an output that a run produces while it lasts. The run gets no write errors.
func (t *target) stream(run func(io.Writer)) error {
	var file *os.File
	var err error
	if t.direct {
		file, err = os.OpenFile(t.path, os.O_WRONLY, 0)
	} else {
		file, err = atomicfile.Create(t.path)
	}
	if err != nil {
		return streamTo(fallback.NewStream(t.path, failingWriter{err}, ""), run, func() error { return err })
	}
	defer file.Close()
	if t.direct {
		return streamTo(fallback.NewStream(t.path, file, ""), run, file.Close)
	}
	defer os.Remove(file.Name())
	commit := func() error { return atomicfile.Commit(file, t.path) }
	return t.explain(streamTo(fallback.NewStream(t.path, file, file.Name()), run, commit))
}

// streamTo calls run with a buffer for s, and finishes s.
func streamTo(s *fallback.Stream, run func(io.Writer), commit func() error) error {
	buffer := bufio.NewWriter(s)
	run(buffer)
	_ = buffer.Flush() // A stream reports its errors at the end.
	return s.Finish(commit)
}

// failingWriter stands for a file that could not be opened.
type failingWriter struct{ err error }

func (w failingWriter) Write([]byte) (int, error) { return 0, w.err }

// deliver writes content to a target of a flag, or to stdout if that is nil.
func deliver(t *target, stdout io.Writer, content func(io.Writer) error) error {
	if t == nil {
		return wrote(content(stdout))
	}
	return failedFlag(t.flag, t.save(content))
}

// contentOf returns a function that writes data, for [target.replace].
func contentOf(data []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(data)
		return err
	}
}
