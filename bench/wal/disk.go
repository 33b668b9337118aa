package wal

import (
	"fmt"
	"math/rand/v2"

	"github.com/consbench/consbench/bench/smr"
)

// Disk is a [Log] stored in segment files, on a real or a simulated device.
type Disk struct {
	opts  Options
	store store  // the files; only recovery and faults bypass dev
	dev   device // executes the operations on store
	id    uint32 // the log's ID, stored in each of its files
	seed  uint64 // seeds the segment keys; changes with each recovery

	number uint64 // last Ready appended
	linear uint64 // the total size of all records ever appended
	next   place  // the position of the next frame
	key    uint64 // the key of the current segment
	wanted bool   // fill must be synced
	fill   *batch // the batch that collects new records
	fly    *batch // the batch that the device is writing
	flying bool   // the device owns fly, which must not change

	segments []extent   // existing segments from the checkpoint on, in ascending order
	ready    uint64     // the last segment that records may go to
	durable  mark       // the end of the synced records, or of the written ones under the policy Off
	base     baseline   // where recovery starts: latest, or in a shared log the one before it
	latest   baseline   // the latest durable checkpoint
	pending  []baseline // checkpoints that are not durable yet

	house    []op     // pending background operations
	settled  int      // how many of house are done
	creating bool     // house is creating a segment
	header   []byte   // the encoded header of the segment that is being created
	saved    uint64   // index of the newest durable snapshot
	old      []uint64 // earlier snapshots that recovery has found, to be removed

	stream       Stream // writes all snapshots
	restoreLarge func(index uint64, snapshot Large) error

	fault   impairment // the active faults, which dev has a copy of
	tear    *Fault     // the Torn fault, if it is active
	crashes Crashes    // how a simulated device crashes
	rotten  []uint64   // segments in which a bit was flipped
	lost    bool       // the Lose fault has removed the files; Recover reports and clears it
	closed  bool       // Close was called, so the log cannot be recovered
	err     error      // the first failure; nothing is appended until Recover clears it
	observe func(Sync) // called after each sync of records; may be nil
	stats   Stats      // the totals of all incarnations
}

type baseline struct {
	number  uint64 // its Ready
	segment uint64 // the segment that it starts
	linear  uint64 // Disk.linear before its first record
}

// extent tracks how much of a segment is written and synced.
type extent struct {
	segment uint64
	written int64 // the end of the completed writes
	synced  int64 // the end of the synced data; at most written
	entry   bool  // its directory entry is durable
}

// batch is a group of writes that is submitted to the device together.
type batch struct {
	buf     []byte // the encoded frames
	parts   []part // consecutive ranges that cover buf
	ops     []op   // the operations for parts, once the batch is submitted
	settled int    // how many of ops are done and processed
}

// part is a range of a batch that is written with one call.
type part struct {
	at             place
	from, to       int // in buf
	mark           mark
	records, bytes int
	closed         bool // it has a sync of its own
}

func newDisk(o Options, s store, dev device, id uint32) *Disk {
	o.Limits = o.Limits.withDefaults()
	d := &Disk{opts: o, store: s, dev: dev, id: id, seed: uint64(id), fill: new(batch), fly: new(batch)}
	d.stream.disk = d
	return d
}

// NewSimulated returns an empty log on a simulated device.
func NewSimulated(o Options, m Model) *Disk {
	if o.Segment == 0 {
		o.Segment = 1 << 20
	}
	s := newPageCache(o.Limits.ReadChunk)
	s.dictionary = m.Dictionary
	d := newDisk(o, s, newSimDevice(s, m), uint32(m.Seed))
	d.crashes = m.Crashes
	return d
}

// Open opens the log in dir and creates the directory if necessary. It returns an error if
// dir contains files but no log, or if another process is using it.
func Open(dir string, o Options) (*Disk, error) {
	if o.Segment == 0 {
		o.Segment = FileSegment
	}
	s, err := openDir(dir, o.Owner, max(o.Groups, 1))
	if err != nil {
		return nil, err
	}
	s.piece = int(min(pieceSize, o.Segment))
	d := newDisk(o, s, newLiveDevice(s, o.Wake), rand.Uint32())
	d.seed = rand.Uint64()
	return d, nil
}

// keyOf returns the key for a new segment. Its two highest bits are 0, so the last byte of a masked
// padding keeps two bits set, and a frame that loses this byte does not look like one with a flipped bit.
func (d *Disk) keyOf(segment uint64) uint64 {
	var p rand.PCG
	p.Seed(d.seed, segment)
	return p.Uint64() &^ (3 << 62)
}

// Append implements [Log].
func (d *Disk) Append(now smr.Time, number uint64, sync smr.SyncKind, isBaseline bool, records []smr.Record) {
	if number <= d.number {
		panic(fmt.Sprintf("wal: Ready %d appended after %d", number, d.number))
	}
	d.advance(now)
	if d.err != nil {
		return
	}
	flags := byte(0)
	if isBaseline {
		flags = flagBaseline
		if d.next.offset() != segmentHeader {
			d.roll()
		}
		d.pending = append(d.pending, baseline{number, d.next.segment(), d.linear})
	}
	for i, r := range records {
		if i == len(records)-1 {
			flags |= flagLast
		}
		d.record(flags, r, d.opts.Policy == Always)
		if isBaseline {
			flags = flagRest
		}
	}
	d.endReady(number)
	if sync != smr.SyncNone || d.opts.Policy == Off {
		d.wanted = true
		d.advance(now)
	}
}

// endReady notes that all records of a Ready have been appended.
func (d *Disk) endReady(number uint64) {
	d.number = number
	if n := len(d.fill.parts); d.opts.Policy == Always && n > 0 {
		d.fill.parts[n-1].mark.number = number
	}
}

// flush requests a sync of everything that has been appended.
func (d *Disk) flush(now smr.Time) {
	d.wanted = len(d.fill.parts) > 0
	d.advance(now)
}

// record appends r to the current batch. If alone is set, no later record shares its sync.
func (d *Disk) record(flags byte, r smr.Record, alone bool) {
	size := int64(frameSize(len(r.Head) + len(r.Body)))
	if off := d.next.offset(); off != segmentHeader && off+size+int64(frameSize(0)) > d.opts.Segment {
		d.roll()
	}
	d.frame(kindRecord, flags, r.Head, r.Body)
	d.linear += uint64(size)
	d.stats.Records++
	d.stats.Bytes += uint64(size)
	p := &d.fill.parts[len(d.fill.parts)-1]
	p.records++
	p.bytes += int(size)
	if alone {
		p.mark = mark{d.number, d.next, d.linear}
		p.closed = true
	}
}

// largeBatch is the size in bytes above which the buffer of a batch doubles. Growing by a quarter, as append
// does, would leave four times the size of a checkpoint as garbage.
const largeBatch = 2 << 20

// frame appends a frame to the current batch.
func (d *Disk) frame(kind, flags byte, head, body []byte) {
	f := d.fill
	n := len(f.parts) - 1
	if n < 0 || f.parts[n].closed || f.parts[n].at.segment() != d.next.segment() {
		f.parts = append(f.parts, part{at: d.next, from: len(f.buf)})
		n++
	}
	known := d.durable.end
	if d.opts.Policy == Off {
		known = 0
	}
	if len(f.buf) > largeBatch && cap(f.buf)-len(f.buf) < frameSize(len(head)+len(body)) {
		f.buf = append(make([]byte, 0, 2*cap(f.buf)), f.buf...)
	}
	f.buf = appendFrame(f.buf, d.id, d.key, d.next, kind, flags, known, head, body)
	d.next += place(len(f.buf) - max(f.parts[n].to, f.parts[n].from))
	f.parts[n].to = len(f.buf)
}

// roll ends the segment.
func (d *Disk) roll() {
	d.frame(kindEnd, 0, nil, nil)
	d.fill.parts[len(d.fill.parts)-1].mark = mark{d.number, d.next, d.linear}
	d.next = at(d.next.segment()+1, segmentHeader)
	d.key = d.keyOf(d.next.segment())
}

// advance processes completed operations and submits pending ones. It does nothing after a crash.
func (d *Disk) advance(now smr.Time) {
	for again := true; again && d.err == nil && d.next != 0; {
		again = d.settleLog(now)
		again = d.settleHouse(now) || again
		if d.err == nil {
			again = d.kick(now) || again
			again = d.keepHouse(now) || again
			again = d.stream.advance(now) || again
		}
	}
	if d.err != nil && d.next != 0 && d.dev.virtual() {
		d.settleLog(now) // A sync may still complete after another lane has failed, and its data survives a crash.
	}
}

// kick submits the current batch if the device is idle.
func (d *Disk) kick(now smr.Time) bool {
	f := d.fill
	if d.flying || !d.wanted || len(f.parts) == 0 {
		return false
	}
	last := &f.parts[len(f.parts)-1]
	if last.at.segment() > d.ready { // Its segment has not been created yet.
		return false
	}
	last.mark = mark{d.number, d.next, d.linear}
	f.ops = f.ops[:0]
	f.settled = 0
	for i := range f.parts {
		p := &f.parts[i]
		file := fileID{segmentFile, p.at.segment()}
		write := op{kind: opWrite, file: file, off: p.at.offset(), data: f.buf[p.from:p.to:p.to]}
		if d.opts.Policy == Off {
			write.mark = p.mark
			f.ops = append(f.ops, write)
			continue
		}
		f.ops = append(f.ops, write, op{kind: opSync, file: file, mark: p.mark, records: p.records, bytes: p.bytes})
	}
	d.fill, d.fly = d.fly, d.fill
	d.flying = true
	d.wanted = false
	d.fill.buf = d.fill.buf[:0]
	d.fill.parts = d.fill.parts[:0]
	d.dev.submit(now, laneLog, f.ops)
	return true
}

// settleLog processes completed log writes and reports whether the device has become idle.
func (d *Disk) settleLog(now smr.Time) bool {
	if !d.flying {
		return false
	}
	done, err := d.dev.poll(now, laneLog)
	f := d.fly
	for ; f.settled < done; f.settled++ {
		o := &f.ops[f.settled]
		d.note(o)
		if o.kind == opSync && d.observe != nil {
			d.observe(Sync{o.took, o.records, o.bytes})
		}
		if o.mark.end != 0 {
			d.durable = o.mark
			d.rebase()
		}
	}
	d.fail(err)
	d.flying = f.settled < len(f.ops)
	return !d.flying
}

// note updates the extents after a completed operation.
func (d *Disk) note(o *op) {
	switch o.kind {
	case opWrite:
		if e := d.extent(o.file); e != nil {
			e.written = max(e.written, o.off+int64(len(o.data)))
		}
	case opSync:
		d.stats.Syncs++
		if e := d.extent(o.file); e != nil {
			e.synced = e.written
		}
	case opSyncDir:
		d.stats.Syncs++
		for i := range d.segments {
			d.segments[i].entry = true
		}
	}
}

func (d *Disk) extent(f fileID) *extent {
	if f.kind == segmentFile {
		for i := len(d.segments) - 1; i >= 0; i-- {
			if d.segments[i].segment == f.n {
				return &d.segments[i]
			}
		}
	}
	return nil
}

// rebase advances to the latest durable checkpoint.
func (d *Disk) rebase() {
	n := 0
	for n < len(d.pending) && d.pending[n].number <= d.durable.number {
		d.base = d.latest
		d.latest = d.pending[n]
		if d.opts.Groups <= 1 {
			d.base = d.latest
		}
		n++
	}
	d.pending = append(d.pending[:0], d.pending[n:]...)
}

func (d *Disk) fail(err error) {
	if err != nil && d.err == nil {
		d.err = err
	}
}

// keepHouse starts background work: it creates segments and removes obsolete files.
func (d *Disk) keepHouse(now smr.Time) bool {
	if len(d.house) > 0 {
		return false
	}
	segment := d.next.segment()
	off := d.next.offset()
	first := 0
	for first < len(d.segments) && d.segments[first].segment < d.base.segment {
		first++
	}
	// The next segment is created early, so that appends need not wait for it.
	nextDue := d.ready == segment && off > d.opts.Segment/8
	switch {
	case d.ready < segment || nextDue:
		d.create(fileID{segmentFile, d.ready + 1})
	case first > 0:
		for _, e := range d.segments[:first] {
			d.house = append(d.house, op{kind: opRemove, file: fileID{segmentFile, e.segment}})
		}
		d.segments = append(d.segments[:0], d.segments[first:]...)
	case len(d.old) > 0:
		for _, index := range d.old {
			d.house = append(d.house, op{kind: opRemove, file: fileID{snapshotFile, index}})
		}
		d.old = d.old[:0]
	default:
		return false
	}
	d.settled = 0
	d.dev.submit(now, laneHouse, d.house)
	return true
}

func (d *Disk) create(f fileID) {
	d.creating = true
	d.segments = append(d.segments, extent{segment: f.n})
	d.header = appendSegmentHeader(d.header[:0], d.id, d.keyOf(f.n), f.n)
	d.house = append(d.house, op{kind: opCreate, file: f, off: d.opts.Segment}, op{kind: opWrite, file: f, data: d.header})
	if d.opts.Policy != Off {
		d.house = append(d.house, op{kind: opSync, file: f}, op{kind: opSyncDir})
	}
}

// settleHouse is like settleLog, for background work.
func (d *Disk) settleHouse(now smr.Time) bool {
	if len(d.house) == 0 {
		return false
	}
	done, err := d.dev.poll(now, laneHouse)
	for ; d.settled < done; d.settled++ {
		d.note(&d.house[d.settled])
	}
	d.fail(err)
	if d.settled < len(d.house) {
		return false
	}
	d.house = d.house[:0]
	if d.creating {
		d.creating = false
		d.ready++
	}
	return true
}

// Poll implements [Log].
func (d *Disk) Poll(now smr.Time) Progress {
	d.advance(now)
	p := Progress{Number: d.durable.number, Snapshot: d.saved, Next: d.dev.next(), Err: d.err}
	if d.opts.Policy == Off {
		p.Number = d.number
	}
	if d.err != nil {
		p.Next = smr.Never
	}
	return p
}

// Durable implements [Log]. With the Torn fault, more data may survive a crash.
func (d *Disk) Durable(now smr.Time) uint64 {
	d.advance(now)
	if d.opts.Policy == Off || d.lost {
		return 0
	}
	end := d.durable.linear
	if len(d.pending) > 0 {
		end = min(end, d.pending[0].linear) // A checkpoint counts only when all of it is durable.
	}
	return end - d.base.linear
}

// Observe implements [Log].
func (d *Disk) Observe(f func(Sync)) { d.observe = f }

// Stats implements [Log].
func (d *Disk) Stats() Stats { return d.stats }

// Close implements [Log].
func (d *Disk) Close() error {
	if d.closed {
		return nil
	}
	d.closed = true
	d.seal()
	d.dev.halt()
	d.dev.close()
	if d.err == nil {
		d.err = ErrClosed
	}
	return d.store.close()
}
