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

// saveFailure adds the failure to the summary, and saves its case and its evidence. A replayed case is already saved.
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
	return nil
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
