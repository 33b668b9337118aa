package wal

import (
	"math/rand/v2"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Impair implements [Log].
func (d *Disk) Impair(now smr.Time, f Fault) error {
	d.advance(now)
	switch f.Kind {
	case Stall:
		d.fault.stalled = true
	case Slow:
		d.fault.slow = f.Extra
	case Full:
		d.fault.full = true
	case Fail:
		d.fault.failing = true
	case Corrupt:
		return d.corrupt(f.Seed)
	case Lose:
		d.dev.halt()
		d.lost = true
		d.fail(ErrLost)
		return d.store.wipe()
	case Torn:
		d.tear = &f
	}
	d.dev.impair(now, d.fault)
	d.advance(now)
	return nil
}

// Repair implements [Log].
func (d *Disk) Repair(now smr.Time, kind FaultKind) {
	d.advance(now)
	switch kind {
	case Stall:
		d.fault.stalled = false
	case Slow:
		d.fault.slow = 0
	case Full:
		d.fault.full = false
	case Fail:
		d.fault.failing = false
	case Torn:
		d.tear = nil
	}
	d.dev.impair(now, d.fault)
	d.advance(now)
}

// corrupt flips one bit of durable data. It flips at most one bit per segment, because two
// flipped bits in the most recently synced data would look like a torn tail (see verdict).
func (d *Disk) corrupt(seed uint64) error {
	sound := func(e extent) bool {
		return e.segment >= d.base.segment && e.entry && !slices.Contains(d.rotten, e.segment)
	}
	total := int64(0)
	for _, e := range d.segments {
		if sound(e) {
			total += max(0, e.synced-segmentHeader)
		}
	}
	switch {
	case total == 0 && len(d.rotten) > 0:
		return ErrRotten
	case total == 0 || d.lost:
		return ErrNothing
	}
	rng := rand.New(rand.NewPCG(seed, 0xb17))
	n := rng.Int64N(total)
	bit := uint8(rng.UintN(8))
	for _, e := range d.segments {
		if !sound(e) {
			continue
		}
		if size := max(0, e.synced-segmentHeader); n >= size {
			n -= size
			continue
		}
		f := fileID{segmentFile, e.segment}
		off := segmentHeader + n
		d.rotten = append(d.rotten, e.segment)
		return d.store.flip(f, off, bit)
	}
	panic("wal: the byte to corrupt is beyond the durable data")
}

// Crash implements [Log]. A simulated device decides by itself what survives. On real files, Crash
// erases unsynced data and evicts the rest from the page cache. There, a sync that has completed but
// has not been observed yet counts as not done.
func (d *Disk) Crash(now smr.Time) {
	if d.dev.virtual() {
		d.advance(now)
	}
	d.dev.halt()
	if files, simulated := d.store.(*pageCache); simulated {
		d.crashSimulated(now, files)
	} else if !d.lost {
		d.fail(d.erase())
		d.store.evict()
	}
	d.next = 0 // This prevents appending and sealing until Recover.
}

func (d *Disk) crashSimulated(now smr.Time, files *pageCache) {
	kinds := d.crashes
	seed := d.seed
	if d.tear != nil && d.opts.Policy != Off {
		kinds.Torn = 1
		seed ^= d.tear.Seed
	}
	d.crashFiles(files, kinds, rand.New(rand.NewPCG(seed, uint64(now))))
}

// seal prepares a clean shutdown. It syncs all records and then writes a frame that marks
// them as durable.
func (d *Disk) seal() {
	writable := d.err == nil && !d.fault.stalled && d.next != 0
	if !writable || d.dev.virtual() {
		return
	}
	busy := func() bool { return d.flying || len(d.house) > 0 || d.stream.saving() }
	wait := func() bool {
		d.wanted = d.wanted || len(d.fill.parts) > 0
		for d.err == nil && (d.wanted || busy()) {
			d.advance(0)
			if d.err == nil && busy() {
				d.dev.wait()
			}
		}
		return d.err == nil
	}
	if wait() && d.opts.Policy != Off {
		d.frame(kindSeal, 0, nil, nil)
		wait()
	}
}
