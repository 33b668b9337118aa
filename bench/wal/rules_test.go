package wal

import (
	"errors"
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

// TestSnapshotsReplaceOneAnother checks that a newer snapshot removes the older one, and that saving
// the same index again removes nothing.
func TestSnapshotsReplaceOneAnother(t *testing.T) {
	s := &order{memStore: newMemStore(), t: t}
	d := openOn(t, s, Batch, Model{})
	for i, index := range []uint64{1, 1, 2} {
		d.Save(0, index, nil, []byte("image"))
		d.Poll(0)
		if _, there := s.files[fileID{snapshotFile, index}]; !there || s.gone != i/2 {
			t.Errorf("snapshot %d is there: %v; %d were removed", index, there, s.gone)
		}
	}
}

// TestFailedLogTakesNothing checks that nothing becomes durable or is counted after a failed write.
func TestFailedLogTakesNothing(t *testing.T) {
	for kind, want := range map[FaultKind]error{Full: ErrFull, Fail: ErrSync} {
		d := openOn(t, &order{memStore: newMemStore(), t: t}, Batch, Model{})
		d.Append(0, 1, smr.SyncEntries, false, record("one"))
		d.Impair(0, Fault{Kind: kind})
		d.Append(0, 2, smr.SyncEntries, false, record("two"))
		before := d.Stats()
		d.Repair(0, kind)
		d.Append(0, 3, smr.SyncEntries, false, record("three"))
		d.Save(0, 1, nil, nil)
		if p := d.Poll(0); !errors.Is(p.Err, want) || p.Number != 1 || p.Next != smr.Never || d.Stats() != before {
			t.Errorf("%v: %+v, %+v, before %+v", kind, p, d.Stats(), before)
		}
	}
}

// TestUnsyncedLogClaimsNothing checks that no frame marks earlier ones as durable when syncing is off.
// Otherwise, their loss in a power failure would be reported as corruption.
func TestUnsyncedLogClaimsNothing(t *testing.T) {
	s := &order{memStore: newMemStore(), t: t}
	d := openOn(t, s, Off, Model{})
	for number := range uint64(3) {
		d.Append(0, number+1, smr.SyncEntries, false, record("some"))
		d.Poll(0)
	}
	data := span{id: d.id, key: d.key, segment: 1, data: s.files[fileID{segmentFile, 1}].all()}
	n := 0
	for off := int64(segmentHeader); data.header(off); n++ {
		f := data.peek(off)
		if f.durable != 0 {
			t.Errorf("the frame at %d says that the log is durable up to %d", off, f.durable)
		}
		off += f.size
	}
	if n != 3 {
		t.Errorf("%d frames", n)
	}
}

// TestPartialCheckpointIsIgnored checks that recovery ignores a checkpoint whose last record is not
// durable, even at the start of the log, and that Durable predicts this.
func TestPartialCheckpointIsIgnored(t *testing.T) {
	three := append(append(record("a"), record("b")...), record("c")...)
	for _, first := range []bool{true, false} {
		halves := 0
		for after := smr.Time(1); after < 100; after += 4 {
			d := openOn(t, &order{memStore: newMemStore(), t: t}, Always, Model{Sync: 10})
			const begin = 1000
			if !first {
				d.Append(0, 1, smr.SyncEntries, false, record("before"))
			}
			before := d.Durable(begin)
			d.Append(begin, 2, smr.SyncEntries, true, three)
			for now := smr.Time(0); now < after; now++ {
				d.Poll(begin + now)
			}
			durable, whole := d.Durable(begin+after), d.Poll(begin+after).Number == 2
			if d.durable.linear > d.base.linear+durable {
				halves++
			}
			d.Crash(begin + after)
			rec, err := d.Recover(func(uint64, []byte, []byte) error { return nil }, func([]byte) error { return nil })
			if err != nil || rec.Bytes != durable || !whole && durable != before || whole && rec.Records != 3 {
				t.Errorf("crashed after %d: %d B were durable, before the baseline %d; recovered %+v: %v", after, durable, before, rec, err)
			}
		}
		if halves == 0 {
			t.Error("no baseline was durable in part")
		}
	}
}

// TestLostLogHoldsNothing checks that Durable returns 0 immediately after a Lose fault.
func TestLostLogHoldsNothing(t *testing.T) {
	d := openOn(t, &order{memStore: newMemStore(), t: t}, Batch, Model{})
	d.Append(0, 1, smr.SyncEntries, false, record("one"))
	if d.Poll(0); d.Durable(0) == 0 {
		t.Fatal("nothing is durable")
	}
	if err := d.Impair(0, Fault{Kind: Lose}); err != nil || d.Durable(0) != 0 {
		t.Errorf("%d B durable: %v", d.Durable(0), err)
	}
}

// TestSnapshotOfAnotherLog checks that a snapshot from another log is reported as corruption.
func TestSnapshotOfAnotherLog(t *testing.T) {
	s := &order{memStore: newMemStore(), t: t}
	d := openOn(t, s, Batch, Model{})
	f := fileID{snapshotFile, 1}
	s.files[f] = fileOf(appendSnapshot(nil, d.id+1, 1, nil, []byte("image")))
	var rot *RotError
	if err := recoverAny(newDisk(d.opts, s, newSimDevice(s, Model{}), 9)); !errors.As(err, &rot) || rot.File != s.name(f) {
		t.Error(err)
	}
}

// TestTornCheckpointBeforeALaterRecord checks that a checkpoint of several segments counts only if all
// of it survives. A later record that survives a torn crash does not prove this if it marks only a
// part of the checkpoint as durable.
func TestTornCheckpointBeforeALaterRecord(t *testing.T) {
	s := &order{memStore: newMemStore(), t: t}
	d := openOn(t, s, Batch, Model{Sync: 10})
	d.opts.Segment = 16 << 10
	now := smr.Time(0)
	pass := func(done func() bool) {
		for end := now + 1000; !done(); now++ {
			if now == end {
				t.Fatal("the log made no progress")
			}
			d.Poll(now)
		}
	}
	d.Append(now, 1, smr.SyncEntries, false, record("before"))
	pass(func() bool { return d.Poll(now).Number == 1 })
	var long []smr.Record
	for range 4 {
		long = append(long, smr.Record{Body: make([]byte, 9000)})
	}
	d.Append(now, 2, smr.SyncEntries, true, long) // in segments 2 to 5
	pass(func() bool { return d.durable.end.segment() == 3 })
	d.Append(now, 3, smr.SyncEntries, false, []smr.Record{{Body: make([]byte, 9000)}})
	if d.next.segment() != 6 {
		t.Fatalf("the record after the checkpoint is in segment %d", d.next.segment())
	}
	clear(s.files[fileID{segmentFile, 5}].all()[segmentHeader:]) // not synced
	s.files[fileID{segmentFile, 6}] = fileOf(appendSegmentHeader(nil, d.id, d.key, 6))
	for _, p := range d.fill.parts {
		if p.at.segment() == 6 {
			s.write(fileID{segmentFile, 6}, p.at.offset(), d.fill.buf[p.from:p.to])
		}
	}
	if h, err := readHead(s, 6); err != nil || h.durable.segment() != 3 {
		t.Fatalf("%+v: %v", h, err)
	}
	n := 0
	_, err := newDisk(d.opts, s, newSimDevice(s, Model{}), 9).Recover(nil, func(r []byte) error { n += len(r); return nil })
	if err != nil || n != len("before") {
		t.Errorf("recovered %d B: %v", n, err)
	}
}

// TestNewLogNeedsAnEmptyDirectory checks that a new log starts only in an empty directory, or in one
// that holds just an unwritten first segment. Any other file shows that data was lost.
func TestNewLogNeedsAnEmptyDirectory(t *testing.T) {
	snapshot, first := fileID{snapshotFile, 1}, fileID{segmentFile, 1}
	image := appendSnapshot(nil, 7, 1, nil, nil)
	for what, c := range map[string]struct {
		files map[fileID][]byte
		ok    bool
	}{
		"nothing":                      {nil, true},
		"an empty segment":             {map[fileID][]byte{first: make([]byte, 4096)}, true},
		"a segment without header":     {map[fileID][]byte{first: append(make([]byte, 4095), 1)}, false},
		"an empty segment, not first":  {map[fileID][]byte{{segmentFile, 2}: make([]byte, 4096)}, false},
		"two empty segments":           {map[fileID][]byte{first: nil, {segmentFile, 2}: nil}, false},
		"a snapshot":                   {map[fileID][]byte{snapshot: image}, false},
		"a snapshot, an empty segment": {map[fileID][]byte{snapshot: image, first: nil}, false},
	} {
		s := newMemStore()
		for f, data := range c.files {
			s.files[f] = fileOf(data)
		}
		var rot *RotError
		if err := recoverAny(newDisk(Options{Segment: 1 << 20}, s, newSimDevice(s, Model{}), 7)); errors.As(err, &rot) == c.ok || c.ok && err != nil {
			t.Errorf("%s: %v", what, err)
		}
	}
}
