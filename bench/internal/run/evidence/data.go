package evidence

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/consbench/consbench/bench/support/lists"
)

// KeepData moves the data directories of nodes that have ended into one new directory, which the run does not remove.
// It returns that directory, or "" if no node has stored anything. If path is empty, it chooses a name in the directory
// of --dir. Otherwise path must be on the same file system.
//
// The data stays out of the evidence folder, which users publish. It can be large, and its secrets cannot be masked.
func (r *Recorder) KeepData(dirs []string, path string) (_ string, err error) {
	if dirs = lists.Filter(dirs, hasEntries); len(dirs) == 0 {
		return "", nil
	}
	if path == "" {
		path, err = os.MkdirTemp(r.cfg.Dir, r.temporaryName("data"))
	} else {
		err = os.Mkdir(path, 0o700)
	}
	if err != nil {
		return "", fmt.Errorf("could not keep the data directories: %w", err)
	}
	for _, dir := range dirs {
		err = errors.Join(err, os.Rename(dir, filepath.Join(path, filepath.Base(dir))))
	}
	if err != nil {
		return path, fmt.Errorf("could not keep all data directories: %w", err)
	}
	return path, nil
}

func hasEntries(dir string) bool {
	entries, _ := os.ReadDir(dir) // A node that has never started may have no directory.
	return len(entries) > 0
}
