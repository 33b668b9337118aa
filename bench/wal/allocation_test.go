package wal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// cutCopy copies a log directory and truncates one file of the copy.
func cutCopy(t *testing.T, dir string, f fileID, length int64) string {
	t.Helper()
	cut := t.TempDir()
	must(t, os.CopyFS(cut, os.DirFS(dir)))
	must(t, os.Truncate(filepath.Join(cut, fileName(f)), length))
	return cut
}

// expectRot checks that the dump and recovery agree on whether a log is corrupt. It returns the
// recovered records.
func expectRot(t *testing.T, what, dir string, want bool) []string {
	t.Helper()
	var out strings.Builder
	dumpErr := Dump(&out, dir, nil)
	d, err := Open(dir, Options{Segment: 16 << 10, Wake: make(bells, 1)})
	must(t, err)
	defer d.Close()
	_, _, records, err := contents(d)
	for _, err := range []error{dumpErr, err} {
		if rot := (*RotError)(nil); errors.As(err, &rot) != want || !want && err != nil {
			t.Errorf("%s: %v; corrupt should be %v", what, err, want)
		}
	}
	if want && strings.Contains(out.String(), "TORN TAIL") {
		t.Errorf("%s: the dump calls it a torn tail", what)
	}
	return records
}

// recordEnd is where the nth record of a segment written by segmented ends.
func recordEnd(n int) int64 { return int64(segmentHeader + n*frameSize(1000)) }

func TestTruncatedSegmentIsCorrupt(t *testing.T) {
	for records, used := range map[uint64]uint64{5: 1, 40: 3} {
		dir := t.TempDir()
		d, _ := segmented(t, dir, records)
		must(t, d.Close())
		for _, length := range []int64{0, 10, segmentHeader, 100, recordEnd(2), recordEnd(2) + 8, 4096, 16<<10 - 1} {
			for n := uint64(1); n <= used+1; n++ {
				// The segment after those in use was only prepared, and a crash can leave it short.
				what := fmt.Sprintf("segment %d of %d cut to %d bytes", n, used, length)
				got := expectRot(t, what, cutCopy(t, dir, fileID{segmentFile, n}, length), n <= used)
				if n > used && len(got) != int(records) {
					t.Errorf("%s: %d records, want %d", what, len(got), records)
				}
			}
		}
	}
}

// TestTruncatedWithoutRecordedLength covers the logs of older releases, in both formats.
func TestTruncatedWithoutRecordedLength(t *testing.T) {
	dir := t.TempDir()
	d, _ := segmented(t, dir, 40)
	must(t, d.Close())
	must(t, os.WriteFile(filepath.Join(dir, markerName), []byte(markerMagic+"a test\n"), 0o644))
	for _, length := range []int64{100, recordEnd(2) + 8, 4096, 5000} {
		for n := uint64(1); n <= 3; n++ {
			expectRot(t, fmt.Sprintf("segment %d cut to %d bytes", n, length), cutCopy(t, dir, fileID{segmentFile, n}, length), true)
		}
	}
	expectRot(t, "an earlier segment cut between records", cutCopy(t, dir, fileID{segmentFile, 2}, recordEnd(2)), true)
	expectRot(t, "a crash during recovery", cutCopy(t, dir, fileID{segmentFile, 3}, recordEnd(2)), false)

	first := filepath.Join("..", "..", "cmd", "consbench", "testdata", "stored", "log")
	for _, length := range []int64{10, 40, 301, 530, 563} {
		expectRot(t, fmt.Sprintf("format 1 cut to %d bytes", length), cutCopy(t, first, fileID{segmentFile, 1}, length), true)
	}
}

func TestTruncatedSnapshotIsCorrupt(t *testing.T) {
	dir := t.TempDir()
	d, _ := segmented(t, dir, 1)
	d.Save(0, 1, []byte("meta"), []byte("image"))
	must(t, d.Close())
	for _, length := range []int64{0, 20, snapshotHeader, snapshotHeader + 8} {
		expectRot(t, fmt.Sprintf("%d bytes", length), cutCopy(t, dir, fileID{snapshotFile, 1}, length), true)
	}
}

// TestShortFilesThatACrashCanLeave lists the states that must not count as corruption.
func TestShortFilesThatACrashCanLeave(t *testing.T) {
	first := fileID{segmentFile, 1}
	written := func(o Options, size int) string {
		dir, bell := t.TempDir(), make(bells, 1)
		o.Wake = bell
		d, err := Open(dir, o)
		must(t, err)
		must(t, recoverAny(d))
		d.Append(0, 1, smr.SyncEntries, false, record(strings.Repeat("x", size)))
		must(t, d.Close())
		return dir
	}
	for _, length := range []int64{16 << 10, 20 << 10} {
		expectRot(t, "a record that grew its segment", cutCopy(t, written(Options{Segment: 16 << 10}, 30_000), first, length), false)
	}
	expectRot(t, "the policy Off", cutCopy(t, written(Options{Segment: 16 << 10, Policy: Off}, 1000), first, 100), false)

	small := written(Options{Segment: 4 << 10}, 1000)
	for range 2 {
		expectRot(t, "a log with smaller segments", small, false)
	}

	for _, content := range [][]byte{nil, make([]byte, 4096), appendSegmentHeader(nil, 1, 1, 1)} {
		dir := t.TempDir()
		s, err := openDir(dir, "a test", 1)
		must(t, errors.Join(err, os.WriteFile(filepath.Join(dir, fileName(first)), content, 0o644)))
		must(t, s.close())
		expectRot(t, "a crash while the first segment was created", dir, false)
	}
}

// TestEraseKeepsTheLength checks both ways in which recovery erases a torn tail. If either
// shortened the file, a crash during recovery would look like corruption.
func TestEraseKeepsTheLength(t *testing.T) {
	for _, zero := range []func(*os.File, int64, int64) error{erase, writeZeros} {
		f, err := os.Create(filepath.Join(t.TempDir(), "f"))
		must(t, err)
		_, err = f.WriteString(strings.Repeat("x", 10_000))
		must(t, errors.Join(err, zero(f, 100, 10_000), f.Close()))
		got, err := os.ReadFile(f.Name())
		if err != nil || string(got) != strings.Repeat("x", 100)+string(make([]byte, 9900)) {
			t.Errorf("%d bytes, or the wrong ones: %v", len(got), err)
		}
	}
}
