package wal

import (
	"math/rand/v2"
)

// erase emulates a power failure on real files, whose page cache a process cannot discard. It removes
// everything that the log has not seen to be synced. That gives a restart the right amount of work, but
// unlike a [pageCache], it cannot reveal a missing sync.
func (d *Disk) erase() error {
	if d.flying {
		for _, o := range d.fly.ops[d.fly.settled:] {
			if o.kind == opWrite {
				d.note(&o)
			}
		}
	}
	var unsynced int64
	for _, e := range d.segments {
		if e.entry { // its name is durable
			unsynced += e.written - e.synced
		}
	}
	keep := tear{rest: 0}
	if d.tear != nil && d.opts.Policy != Off {
		keep = newTear(d.tear.Seed^uint64(d.durable.end), unsynced)
	}
	files, err := d.store.list()
	if err != nil {
		return err
	}
	for _, f := range files {
		e := d.extent(f)
		segmentSurvives := e != nil && (e.entry || keep.name())
		switch {
		case segmentSurvives:
			var before []byte
			before, err = d.before(*e)
			if err == nil {
				err = keep.apply(d.store, f, *e, before)
			}
			if d.opts.Groups > 1 && e.written > e.synced {
				keep = tear{} // Epochs rely on the fact that a segment is synced before the next one is written.
			}
		case f.kind == snapshotFile && d.opts.Policy != Off && f.n <= d.saved, f.kind == segmentFile && f.n < d.base.segment:
		default:
			err = d.store.remove(f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// before returns the previous contents of the unsynced part of a segment. Segment files are
// reused, so it takes the bytes at the same offset in the oldest segment, if there is one.
func (d *Disk) before(e extent) ([]byte, error) {
	was := make([]byte, e.written-e.synced)
	old := fileID{segmentFile, d.segments[0].segment}
	if len(was) == 0 || old.n == e.segment {
		return was, nil
	}
	data, err := d.store.load(old, e.synced)
	copy(was, data)
	return was, err
}

// tear decides which unsynced bytes survive a power failure: either a prefix, or a random
// set of sectors. The kernel and the device may write cached pages in any order, and a
// directory entry before or after the file's data.
type tear struct {
	rest int64      // bytes that still stay, in the order of the log
	some *rand.Rand // nil: the first bytes; else it says which sectors stay
	odds uint       // that a sector stays, in 8
}

func newTear(seed uint64, unsynced int64) tear {
	rng := rand.New(rand.NewPCG(seed, 0x7ea8))
	if rng.IntN(2) == 0 {
		return tear{rest: rng.Int64N(unsynced + 1)}
	}
	return tear{some: rng, odds: 1 + rng.UintN(7)}
}

// name reports whether an unsynced directory entry survives.
func (t *tear) name() bool { return t.some != nil && t.some.UintN(2) == 0 }

// apply reverts the parts of a segment that do not survive. before holds the previous
// contents of the file from e.synced on.
func (t *tear) apply(st store, f fileID, e extent, before []byte) error {
	from := e.synced
	if t.some == nil {
		n := min(t.rest, e.written-from)
		t.rest -= n
		from += n
	}
	gone := false
	for from < e.written {
		to := e.written
		if t.some != nil {
			to = min(from&^(sector-1)+sector, to)
		}
		if t.some == nil || t.some.UintN(8) >= t.odds {
			if err := st.write(f, from, before[from-e.synced:to-e.synced]); err != nil {
				return err
			}
			gone = true
		}
		from = to
	}
	if !gone {
		return nil
	}
	return st.sync(f)
}
