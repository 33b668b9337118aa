package live

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/atomicfile"
	"github.com/consbench/consbench/bench/support/fallback"
)

// saveFailure adds the failure to the summary, and saves its case, its evidence and the data of its nodes. A replayed
// case is already saved.
func (s *session) saveFailure() error {
	a := s.failure
	f := &result.LiveFailure{Seed: a.c.Seed, Outcome: a.outcome, Reason: a.reason}
	s.summary.Failure = f
	path := cmp.Or(s.Path, fmt.Sprintf("%s-%d.json", a.c.Protocol, a.c.Seed))
	var unsaved error
	if s.Replay == nil {
		unsaved = fallback.Save(atomicfile.Replace(path, a.c.Write), path, a.c.Write)
	}
	f.Case = path
	if e, ok := errors.AsType[*fallback.Error](unsaved); ok {
		f.Case, unsaved = e.Path, fmt.Errorf("cannot write the case: %w", e)
	}
	if _, err := os.Stat(a.evidence); errors.Is(err, fs.ErrNotExist) {
		return unsaved
	}
	var err error
	if f.Evidence, err = saveEvidence(a, strings.TrimSuffix(path, ".json")+"-evidence"); err != nil {
		unsaved = errors.Join(unsaved, fmt.Errorf("cannot save the evidence: %w", err))
	}
	if f.Data, err = s.keepData(a); err != nil {
		unsaved = errors.Join(unsaved, fmt.Errorf("cannot keep the data directories: %w", err))
	}
	return unsaved
}

// saveEvidence copies the evidence of an attempt to a new folder, or else to package fallback, and returns its path.
// The copy gets the case too, because a later search may replace the case's own file with another of the same seed.
func saveEvidence(a *attempt, name string) (string, error) {
	addCase := func(folder string) error { return atomicfile.Replace(filepath.Join(folder, "case.json"), a.c.Write) }
	folder, err := newFolder(name)
	if err == nil {
		err = cmp.Or(os.CopyFS(folder, os.DirFS(a.evidence)), addCase(folder))
	}
	if err == nil {
		return folder, nil
	}
	folder, lost := fallback.CopyDir(a.evidence, name)
	if lost != nil {
		return "", err
	}
	return folder, addCase(folder)
}

// keepData moves the data of an attempt out of the temporary directory of the search. It returns "" if there is none.
func (s *session) keepData(a *attempt) (string, error) {
	if _, err := os.Stat(a.data); errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	kept := s.dir + ".data" // That name is unique, and on the same file system.
	if err := os.Rename(a.data, kept); err != nil {
		return "", err
	}
	return kept, nil
}

// newFolder creates a directory. It adds a number to a name that is taken, because a failure in real time may never
// recur, so earlier evidence must stay.
func newFolder(name string) (string, error) {
	path := name
	for n := 2; ; n++ {
		if err := os.Mkdir(path, 0o777); !errors.Is(err, fs.ErrExist) {
			return path, err
		}
		path = fmt.Sprintf("%s-%d", name, n)
	}
}
