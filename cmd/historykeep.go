//go:build !js

package cmd

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/export"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/support/textfile"
)

// keep copies files into the store.
func (h *history) keep(in *invocation) error {
	if len(in.args) == 0 {
		return errors.New("history add: needs a result file; create one with consbench run -o result.json")
	}
	s, err := store.Create(h.where())
	if err != nil {
		return failed(err)
	}
	var errs []error
	for _, name := range in.args {
		data, err := readAll(name, h.stdin)
		if err == nil {
			err = addTo(s, data, h.stdout)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", name, err))
		}
	}
	return failed(errors.Join(errs...))
}

// readAll reads a file, or standard input if its name is -.
func readAll(name string, stdin io.Reader) ([]byte, error) {
	if name == "-" {
		return textfile.ReadAll(stdin, export.MaxFile, "a result file")
	}
	return textfile.Read(name, export.MaxFile, "a result file")
}

// addTo adds a result to a store and says under which name.
func addTo(s *store.Store, data []byte, w io.Writer) error {
	e, known, err := s.Add(data)
	if err != nil {
		return err
	}
	there := ""
	if known {
		there = " (already stored)"
	}
	_, err = fmt.Fprintln(w, doc.Clean(fmt.Sprintf("stored as %s in %s%s", e.Short(), filepath.Join(s.Dir(), filepath.FromSlash(e.Path)), there)))
	return err
}

// remove moves results out of the store.
func (h *history) remove(in *invocation) error {
	s, found, err := h.find("rm", in.args, 1, 1<<30)
	if err != nil {
		return err
	}
	var errs []error
	for _, e := range found {
		to, err := s.Remove(e)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		fmt.Fprintln(h.stdout, doc.Clean(fmt.Sprintf("moved %s to %s", s.Where(e), filepath.Join(s.Dir(), filepath.FromSlash(to)))))
	}
	return failed(errors.Join(errs...))
}
