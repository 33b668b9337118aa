package wal

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
)

// Recover implements [Log].
func (d *Disk) Recover(restore func(index uint64, meta, image []byte) error, replay func(record []byte) error) (Recovery, error) {
	rec := Recovery{Lost: d.lost}
	if d.closed {
		return rec, ErrClosed
	}
	last := d.store.now()
	lap := func(spent *smr.Time) {
		now := d.store.now()
		*spent += now - last
		last = now
	}
	r, snapshots, scratch, err := survey(d.store)
	if err != nil {
		return rec, d.broken(err)
	}
	for _, n := range scratch {
		if err := d.store.remove(fileID{scratchFile, n}); err != nil {
			return rec, d.broken(err)
		}
	}
	if len(r.segments) > 0 {
		d.id = r.id
	}
	if n := len(snapshots); n > 0 {
		rec.Snapshot = snapshots[n-1]
		if err := d.restore(rec.Snapshot, restore); err != nil {
			return rec, err
		}
	}
	lap(&rec.Spent.Scan)
	e := end{cut: at(1, 0)}
	linear := uint64(0)
	r.shared = d.opts.Groups > 1
	d.latest = baseline{segment: 1}
	if len(r.segments) > 0 {
		e, err = r.walk(func(f frame) error {
			if f.flags&flagBaseline != 0 {
				d.latest = baseline{segment: r.segment, linear: linear}
			}
			linear += uint64(f.size)
			rec.Records++
			return replay(f.payload)
		})
	}
	rec.Bytes = e.read
	rec.Torn = e.torn
	lap(&rec.Spent.Replay)
	rec.Spent.Wait = r.waited
	rec.Spent.Replay -= r.waited
	if err != nil {
		return rec, d.broken(err)
	}
	if err := d.begin(&r, e, snapshots); err != nil {
		return rec, d.broken(fmt.Errorf("wal: %w", err))
	}
	lap(&rec.Spent.Sync)
	return rec, nil
}

// restore passes the snapshot at index to whole or, if it was streamed, to d.restoreLarge.
func (d *Disk) restore(index uint64, whole func(index uint64, meta, image []byte) error) error {
	s, err := openSnapshot(d.store, index)
	switch {
	case err != nil:
		return d.broken(err)
	case s.id != d.id:
		return d.broken(s.rot(32, fmt.Sprintf("the snapshot belongs to log %08x, but this is log %08x", s.id, d.id)))
	case s.streamed && d.restoreLarge == nil:
		return d.broken(ErrLarge)
	case s.streamed:
		if err := d.restoreLarge(index, Large{Read: s.read}); err != nil {
			return d.broken(err)
		}
		return nil
	}
	meta, image, err := s.load()
	if err != nil {
		return d.broken(err)
	}
	return whole(index, meta, image)
}

// broken records err as the log's failure and returns it.
func (d *Disk) broken(err error) error {
	d.err = err
	return err
}

// begin prepares the log for appending after its recovered end.
func (d *Disk) begin(r *reader, e end, snapshots []uint64) error {
	d.number = 0
	d.linear = e.read
	d.next = e.cut
	d.wanted = false
	d.flying = false
	d.fill.buf = d.fill.buf[:0]
	d.fill.parts = d.fill.parts[:0]
	d.segments = d.segments[:0]
	d.pending = d.pending[:0]
	d.house = d.house[:0]
	d.old = d.old[:0]
	d.creating = false
	d.saved = 0
	d.err = nil
	d.lost = false
	d.rotten = nil
	d.seed++
	d.stream = Stream{disk: d}
	if n := len(snapshots); n > 0 {
		d.saved = snapshots[n-1]
		d.old = append(d.old, snapshots[:n-1]...)
	}
	segment := e.cut.segment()
	if len(r.segments) == 0 {
		f := fileID{segmentFile, segment}
		if err := d.store.record(allocation{}); err != nil { // A crash may leave the new file short.
			return err
		}
		if err := d.store.create(f, d.opts.Segment); err != nil {
			return err
		}
		d.key = d.keyOf(segment)
		if err := d.store.write(f, 0, appendSegmentHeader(nil, d.id, d.key, segment)); err != nil {
			return err
		}
		if err := d.store.sync(f); err != nil {
			return err
		}
		d.segments = append(d.segments, extent{segment: segment, written: segmentHeader, synced: segmentHeader, entry: true})
		d.next = at(segment, segmentHeader)
		d.base = baseline{segment: segment}
	} else {
		d.base = baseline{segment: r.segments[e.base]}
	}
	later := len(snapshots) > 0 || len(r.segments) <= 1
	for _, n := range r.detached {
		d.segments = append(d.segments, extent{segment: n, entry: true}) // to be removed
	}
	for i, n := range r.segments {
		f := fileID{segmentFile, n}
		switch {
		case n < d.base.segment:
			d.segments = append(d.segments, extent{segment: n, entry: true}) // to be removed
			continue
		case n > segment:
			later = true
			continue
		}
		x := extent{segment: n, written: e.cut.offset(), synced: e.cut.offset(), entry: true}
		if n == segment {
			d.key = r.heads[i].key // Leftover frames after the cut may have this key too, so erase them.
			if err := d.store.zero(f, e.cut.offset(), d.opts.Segment); err != nil {
				return err
			}
		} else {
			x = r.ended[n-d.base.segment]
		}
		if n >= r.known.segment() && d.opts.Policy != Off { // A killed process may have left the data in the page cache.
			if err := d.store.sync(f); err != nil {
				return err
			}
		}
		d.segments = append(d.segments, x)
	}
	if err := d.removeAfter(segment, r.segments); err != nil {
		return err
	}
	if later { // A file was created or removed, or a killed process may have left a directory entry unsynced.
		if err := d.store.syncDir(); err != nil {
			return err
		}
	}
	d.ready = segment
	d.durable = mark{end: d.next, linear: d.linear}
	return d.store.record(d.allocation(segment))
}

// removeAfter removes the segments that follow last. A crash must not leave a gap, which would look like
// a lost segment. It therefore starts at the end, and first makes any previous removal durable.
func (d *Disk) removeAfter(last uint64, segments []uint64) error {
	for i := len(segments) - 1; i >= 0 && segments[i] > last; i-- {
		if err := d.store.syncDir(); err != nil {
			return err
		}
		if err := d.store.remove(fileID{segmentFile, segments[i]}); err != nil {
			return err
		}
	}
	return nil
}

// allocation returns what can be promised about the lengths of the segments, once recovery has
// allocated and synced the current one. Under the policy Off, new segments are used without a
// sync, so a power failure can leave them with any length.
func (d *Disk) allocation(current uint64) allocation {
	switch a := d.store.allocation(); {
	case d.opts.Policy == Off:
		return allocation{}
	case a.size == d.opts.Segment && a.covers(current):
		return a
	}
	return allocation{current, d.opts.Segment}
}
