package wal

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// dumped returns the output of Dump for a directory.
func dumped(dir string) (string, error) {
	var out strings.Builder
	err := Dump(&out, dir, func(record []byte) string { return "called " + string(record[:4]) })
	return out.String(), err
}

// segmented writes n records of 1000 B to a log with small segments in dir.
func segmented(t *testing.T, dir string, n uint64) (*Disk, bells) {
	t.Helper()
	bell := make(bells, 1)
	d, err := Open(dir, Options{Segment: 16 << 10, Owner: "a test", Wake: bell})
	if err != nil {
		t.Fatal(err)
	}
	if _, _, _, err := contents(d); err != nil {
		t.Fatal(err)
	}
	for i := uint64(1); i <= n; i++ {
		d.Append(0, i, smr.SyncEntries, false, record(fmt.Sprintf("%04d%0996d", i, 0)))
		until(t, d, bell, i)
	}
	return d, bell
}

// TestDump checks that a dump lists every record in order and shows where the log ends.
func TestDump(t *testing.T) {
	dir := t.TempDir()
	d, _ := segmented(t, dir, 40)
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	out, err := dumped(dir)
	if err != nil {
		t.Fatal(err)
	}
	rest := out
	for i := range 40 {
		_, after, ok := strings.Cut(rest, fmt.Sprintf("  1000 B  crc ok  called %04d\n", i+1))
		if !ok {
			t.Fatalf("record %d is missing, or not in order, in\n%s", i+1, out)
		}
		rest = after
	}
	for want, times := range map[string]int{
		"  segment ": 4, ", 16384 B, log ": 4, "  end     the log continues in the next segment\n": 2, "  seal    the log was closed here\n": 1,
		"replay starts at 0000000000000001.seg and reads 41280 B of records, ending at offset ": 1, " of 0000000000000003.seg\n": 1, "TORN": 0, "BAD": 0,
	} {
		if n := strings.Count(out, want); n != times {
			t.Errorf("%d times %q, want %d, in\n%s", n, want, times, out)
		}
	}

	// After a bit flip, the dump names the damaged record and still lists the later ones.
	name := filepath.Join(dir, "0000000000000002.seg")
	data, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	const off = segmentHeader + 4*1032
	data[off+500] ^= 16
	if err := os.WriteFile(name, data, 0o644); err != nil {
		t.Fatal(err)
	}
	out, err = dumped(dir)
	var rot *RotError
	if !errors.As(err, &rot) || rot.File != name || rot.Offset != off || !strings.Contains(rot.Reason, "single bit") {
		t.Errorf("a flipped bit: %v; want corruption at offset %d of %s", err, off, name)
	}
	if !strings.Contains(out, fmt.Sprintf("%12d  BAD     checksum mismatch in a record\n", off)) || !strings.Contains(out, "called 0040\n") {
		t.Errorf("a flipped bit:\n%s", out)
	}

	// A missing segment is corruption too.
	if err := os.Remove(name); err != nil {
		t.Fatal(err)
	}
	if _, err := dumped(dir); !errors.As(err, &rot) || rot.File != name || rot.Reason != "the segment is missing" {
		t.Errorf("without segment 2: %v", err)
	}
}

// TestDumpOfATornLog checks that an incomplete tail that was never synced is not an error.
func TestDumpOfATornLog(t *testing.T) {
	dir := t.TempDir()
	d, _ := segmented(t, dir, 10)
	end := d.next.offset()
	torn := appendFrame(nil, d.id, d.key, d.next, kindRecord, flagLast, d.durable.end, []byte(strings.Repeat("torn", 100)), nil)
	d.Crash(0)
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(filepath.Join(dir, "0000000000000001.seg"), os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt(torn[:100], end); err != nil {
		t.Fatal(err)
	}
	out, err := dumped(dir)
	want := fmt.Sprintf("TORN TAIL  432 B after offset %d of 0000000000000001.seg are incomplete and were never synced; recovery discards them\n", end)
	if err != nil || !strings.HasSuffix(out, want) || !strings.Contains(out, "called 0010\n") {
		t.Errorf("%v\n%s\nwant %s", err, out, want)
	}
}

// TestDumpOfALogInUse checks that a dump neither mistakes concurrent writes for corruption nor
// disturbs them.
func TestDumpOfALogInUse(t *testing.T) {
	dir := t.TempDir()
	d, bell := segmented(t, dir, 1)
	const records = 300 // Without a limit, the log would outgrow the dumps where opening a file is slow.
	var writer sync.WaitGroup
	var written atomic.Bool
	writer.Go(func() {
		defer written.Store(true)
		for n := uint64(2); n <= records; n++ {
			d.Append(0, n, smr.SyncEntries, false, record(fmt.Sprintf("%04d%0996d", n, 0)))
			for d.Poll(0).Number+3 < n {
				<-bell
			}
		}
	})
	for !written.Load() {
		if out, err := dumped(dir); err != nil || !strings.Contains(out, "called 0001\n") {
			t.Errorf("%v\n%s", err, out)
			break
		}
	}
	writer.Wait()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if out, err := dumped(dir); err != nil || !strings.Contains(out, fmt.Sprintf("called %04d\n", records)) {
		t.Errorf("afterwards: %v, want %d records in\n%s", err, records, out)
	}
}

// TestDumpListing covers a directory listing that races with new files, and so contains a segment but
// not its predecessor. The dump must list the directory again before it reports corruption.
func TestDumpListing(t *testing.T) {
	dir := t.TempDir()
	d, bell := segmented(t, dir, 1)
	for n := uint64(2); n <= 60; n++ {
		d.Append(0, n, smr.SyncEntries, false, record(fmt.Sprintf("%04d%0996d", n, 0)))
		for d.Poll(0).Number < n {
			<-bell
		}
	}
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	for lists := range 3 {
		s := &shortLists{dirStore: dirStore{dir: dir, open: map[fileID]*os.File{}, reading: true}, short: lists}
		var out strings.Builder
		if err := (&dumper{w: &out, store: s}).dump(); (err != nil) != (lists == 2) {
			t.Errorf("%d short listings: %v", lists, err)
		}
		s.close()
	}
}

// shortLists leaves the second segment out of the first listings.
type shortLists struct {
	dirStore
	short int
}

func (s *shortLists) list() ([]fileID, error) {
	all, err := s.dirStore.list()
	if s.short--; s.short >= 0 {
		all = slices.DeleteFunc(all, func(f fileID) bool { return f == fileID{segmentFile, 2} })
	}
	return all, err
}

// TestDumpOfAGrowingLog checks that records that appear between two reads of the end of a log are not
// corruption for a dump. They are for recovery, because it has no concurrent writer.
func TestDumpOfAGrowingLog(t *testing.T) {
	w := write(t, 20, 20, 1<<20, func(int) int { return 300 })
	f := fileID{segmentFile, 1}
	s := &grown{newMemStore(), w.files[f]}
	s.files[f] = fileOf(slices.Concat(w.files[f][:w.ends[9].offset()], make([]byte, 4096)))
	var out strings.Builder
	d := &dumper{w: &out, store: s}
	r, _, _, err := d.survey()
	if err != nil {
		t.Fatal(err)
	}
	if e, err := d.walk(&r); err != nil || e.cut != w.ends[9] {
		t.Errorf("the log ends at %x, want %x: %v", e.cut, w.ends[9], err)
	}
	var rot *RotError
	if err := recoverAny(newDisk(Options{Segment: 1 << 20}, s, newSimDevice(s, Model{}), 7)); !errors.As(err, &rot) {
		t.Errorf("a recovery that first read less than there is: %v", err)
	}
}

// grown is a store whose file is longer when it is read again.
type grown struct {
	*memStore
	later []byte
}

func (s *grown) load(_ fileID, from int64) ([]byte, error) { return s.later[from:], nil }
