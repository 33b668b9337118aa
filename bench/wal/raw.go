package wal

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/consbench/consbench/bench/support/monotonic"
)

// ReadCold measures how fast the log in dir can be read from a cold page cache, which
// bounds the speed of a recovery. It reads the written part of one segment after another,
// and stops once it has read at least limit bytes. The log must not be open.
func ReadCold(dir string, limit int64) (bytes int64, took time.Duration, err error) {
	if err := Check(dir); err != nil {
		return 0, 0, err
	}
	names, err := filepath.Glob(filepath.Join(dir, "*.seg"))
	if err != nil {
		return 0, 0, fmt.Errorf("wal: %w", err)
	}
	buf := make([]byte, pieceSize)
	for _, name := range names {
		if bytes >= limit {
			break
		}
		n, t, err := readCold(name, buf)
		if err != nil {
			return 0, 0, fmt.Errorf("wal: %w", err)
		}
		bytes += n
		took += t
	}
	return bytes, took, nil
}

func readCold(name string, buf []byte) (bytes int64, took time.Duration, err error) {
	f, err := os.Open(name)
	if err != nil {
		return 0, 0, err
	}
	defer f.Close()
	if err := f.Sync(); err != nil { // Only synced pages can be evicted.
		return 0, 0, err
	}
	dropCache(f)
	info, err := f.Stat()
	if err != nil {
		return 0, 0, err
	}
	began := monotonic.Now()
	end := dataEnd(f, info.Size())
	for bytes < end {
		n, err := f.ReadAt(buf[:min(end-bytes, int64(len(buf)))], bytes)
		if err != nil {
			return 0, 0, err
		}
		bytes += int64(n)
	}
	return bytes, monotonic.Now() - began, nil
}
