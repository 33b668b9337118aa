//go:build !js

// Package counterexample shrinks a failing case of consbench check, and saves it with the files that
// explain it: a page that replays it, the history of its clients, and the stderr of its nodes.
package counterexample

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/swarm"
	"github.com/consbench/consbench/bench/play/page"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/textfile"
)

// Saver saves the files of a failing case. They are named after its protocol and seed.
type Saver struct {
	Runner   swarm.Runner
	Protocol smr.Protocol
	Case     *swarm.Case

	ShrinkFor time.Duration // the time limit for shrinking; if it is 0, neither the case nor its page is saved
	Path      string        // replaces the default path of the shrunk case, unless it is empty

	Replay     string                   // the command that repeats Case
	ReplayFile func(path string) string // returns the command that repeats a saved case
	WriteFile  func(path string, content func(io.Writer) error) error
}

// Saved describes what [Saver.Save] has written.
type Saved struct {
	Case   *swarm.Case   // the shrunk case if it was saved, and otherwise the original
	Replay string        // the command that repeats Case
	Shrunk *swarm.Shrunk // nil unless the shrunk case was saved

	// The paths of the files. Each is empty if its file was not written.
	Path   string
	Page   string
	Stderr []string

	Warnings []error // one for each file that could not be written
}

// Save shrinks the case and writes its files. A file that cannot be written causes only a warning, so that
// the violation is still reported.
func (s *Saver) Save(ctx context.Context) (*Saved, error) {
	saved := &Saved{Case: s.Case, Replay: s.Replay}
	if s.ShrinkFor > 0 {
		if err := s.saveShrunk(ctx, saved); err != nil {
			return nil, err
		}
	}
	if s.Protocol.Command != "" { // A page shows logs, which a program hides.
		s.saveStderr(ctx, saved)
	} else if s.ShrinkFor > 0 {
		s.savePage(ctx, saved)
	}
	return saved, nil
}

// SaveHistory writes a page that shows the non-linearizable history of an outcome, and returns its path.
// The path is empty if the outcome has no such history.
func (s *Saver) SaveHistory(out *swarm.Outcome) (string, error) {
	if out.Misfit == nil {
		return "", nil
	}
	path := s.pathOf(s.Case, "html")
	if err := s.WriteFile(path, out.Misfit.Draw); err != nil {
		return "", fmt.Errorf("cannot write the history page %s: %w", path, err)
	}
	return path, nil
}

func (s *Saver) pathOf(c *swarm.Case, suffix string) string {
	return fmt.Sprintf("%s-%d.%s", s.Protocol.Name, c.Seed, suffix)
}

func (s *Saver) saveShrunk(ctx context.Context, saved *Saved) error {
	shrunk, err := s.Runner.Shrink(ctx, s.Protocol, s.Case, s.ShrinkFor)
	if err != nil || shrunk == nil {
		return err
	}
	path := cmp.Or(s.Path, s.pathOf(s.Case, "json"))
	err = s.WriteFile(path, func(w io.Writer) error {
		_, err := w.Write(shrunk.Case.JSON())
		return err
	})
	if err != nil {
		saved.Warnings = append(saved.Warnings, fmt.Errorf("--save: %w", err))
		return nil
	}
	*saved = Saved{Case: shrunk.Case, Replay: s.ReplayFile(path), Shrunk: shrunk, Path: path}
	return nil
}

// savePage writes the page next to the saved case, unless that went to a device such as /dev/null.
func (s *Saver) savePage(ctx context.Context, saved *Saved) {
	if info, err := os.Stat(saved.Path); err == nil && !info.Mode().IsRegular() {
		return
	}
	casePath := cmp.Or(saved.Path, s.pathOf(s.Case, "json"))
	path := strings.TrimSuffix(casePath, ".json") + ".play.html"
	made, err := Page(ctx, s.Protocol, saved.Case, saved.Replay)
	if err == nil {
		err = s.WriteFile(path, func(w io.Writer) error { return page.Write(w, made) })
	}
	if err != nil {
		saved.Warnings = append(saved.Warnings, fmt.Errorf("cannot write the replay page %s: %w", path, err))
		return
	}
	saved.Page = path
}

func (s *Saver) saveStderr(ctx context.Context, saved *Saved) {
	save := func(suffix string, content func(io.Writer) error) (string, error) {
		path := s.pathOf(saved.Case, suffix)
		return path, s.WriteFile(path, content)
	}
	var err error
	saved.Stderr, err = swarm.SaveStderr(ctx, s.Protocol, saved.Case, save)
	if err != nil {
		saved.Warnings = append(saved.Warnings, err)
	}
}

// maxCaseFile is the size limit of a saved case, in bytes.
const maxCaseFile = 16 << 20

// Read reads a saved case, and finds its protocol.
func Read(path string, protocols []smr.Protocol) (*smr.Protocol, *swarm.Case, error) {
	data, err := textfile.Read(path, maxCaseFile, "a saved case")
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	c, err := swarm.Parse(data)
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", path, err)
	}
	p := config.Find(protocols, c.Protocol)
	if p == nil && c.Protocol == smr.ExecName {
		return nil, nil, fmt.Errorf("%s is a case of your own node; run it with check --exec COMMAND --replay", path)
	} else if p == nil {
		return nil, nil, fmt.Errorf("%s: unknown protocol %q", path, c.Protocol)
	}
	return p, c, nil
}
