//go:build amd64 || arm64

package disks

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/workload"
)

// listDiscarded compares the node's restored directory with old, which it had when it lost power at the given time.
// It returns all files of old that are not empty.
func (t *tracker) listDiscarded(old string, at time.Time) (files []lostFile) {
	listed := map[fileID]bool{}
	eachFile(old, func(path string, info fs.FileInfo) {
		if info.Size() == 0 || listed[idOf(info)] {
			return
		}
		listed[idOf(info)] = true
		file := lostFile{name: strings.TrimPrefix(path, old+"/")}
		file.discarded, file.err = discardedBytes(path, filepath.Join(t.dir, file.name))
		switch last := t.lastSync(info); {
		case t.neverSynced(path, info):
			file.lastSync = "never synced"
		case last.Equal(t.started):
			file.lastSync = "not synced since the node started"
		default:
			file.lastSync = "last synced " + workload.FormatDuration(at.Sub(last).Round(time.Millisecond)) + " earlier"
		}
		files = append(files, file)
	})
	return files
}

// discardedBytes returns how many bytes of a file are missing or different in the one that has replaced it, if any.
func discardedBytes(oldPath, newPath string) (int64, error) {
	old, err := openContents(oldPath)
	if err != nil {
		return 0, err
	}
	defer old.close()
	if info, err := os.Lstat(newPath); err != nil || !info.Mode().IsRegular() {
		return old.dataSize(), nil
	}
	restored, err := os.Open(newPath)
	if err != nil {
		return 0, err
	}
	defer restored.Close()
	return old.missingFrom(restored)
}
