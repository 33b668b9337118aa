package machine

import (
	"cmp"
	"os"
	"path/filepath"
)

// CheckSpace returns a [MemoryError] with the given fix if fewer than need bytes are free on the
// file system of dir, which need not exist yet. An empty dir means the temporary directory.
func CheckSpace(dir string, need int64, fix string) error {
	dir = cmp.Or(dir, os.TempDir())
	for at := filepath.Clean(dir); need > 0; at = filepath.Dir(at) {
		free, known := freeSpace(at)
		if known && free < need {
			return &MemoryError{Need: need, Have: free, Limit: "the free space in " + dir, Fix: fix, Disk: true}
		}
		if known || at == filepath.Dir(at) {
			break
		}
	}
	return nil
}
