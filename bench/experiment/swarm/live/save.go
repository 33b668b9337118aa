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
)

// saveFailure adds the failure to the summary, and saves its case, its evidence and the data of its nodes. A replayed
// case is already saved.
func (s *session) saveFailure() error {
	a := s.failure
	f := &result.LiveFailure{Seed: a.c.Seed, Outcome: a.outcome, Reason: a.reason}
	s.summary.Failure = f
	path := cmp.Or(s.Path, fmt.Sprintf("%s-%d.json", a.c.Protocol, a.c.Seed))
	if s.Replay == nil {
		if err := atomicfile.Replace(path, a.c.Write); err != nil {
			return fmt.Errorf("cannot save the case: %w", err)
		}
	}
	f.Case = path
	if _, err := os.Stat(a.evidence); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	folder, err := newFolder(strings.TrimSuffix(path, ".json") + "-evidence")
	if err == nil {
		err = os.CopyFS(folder, os.DirFS(a.evidence))
	}
	if err == nil { // A later search may replace the file at path with another case of the same seed.
		err = atomicfile.Replace(filepath.Join(folder, "case.json"), a.c.Write)
	}
	if err != nil {
		return fmt.Errorf("cannot save the evidence: %w", err)
	}
	f.Evidence = folder
	if f.Data, err = s.keepData(a); err != nil {
		return fmt.Errorf("cannot keep the data directories: %w", err)
	}
	return nil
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
