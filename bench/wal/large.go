package wal

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Held is a snapshot that a log in memory keeps by reference. Its owner must keep
// it unchanged until a later snapshot is durable.
type Held interface {
	// Size returns the number of bytes of state that the snapshot represents.
	Size() int
}

// Large is a snapshot that was saved with [LargeLog.SaveLarge]. Exactly one field is set.
type Large struct {
	// Held is the value that a log in memory was given.
	Held Held
	// Read passes the bytes that were written to a [Stream] to f, in order and in parts. It
	// returns a [*RotError] if they are damaged, and otherwise the first error from f.
	Read func(f func(part []byte) error) error
}

// image is the content of a Stream, in parts.
type image [][]byte

func (m image) Size() (n int) {
	for _, part := range m {
		n += len(part)
	}
	return n
}

// large returns held in the form in which it was saved.
func large(held Held) Large {
	m, streamed := held.(image)
	if !streamed {
		return Large{Held: held}
	}
	return Large{Read: func(f func([]byte) error) (err error) {
		for i := 0; i < len(m) && err == nil; i++ {
			err = f(m[i])
		}
		return err
	}}
}

const (
	// streamBuffer is the number of bytes that a Stream accepts while the device is busy.
	streamBuffer = 4 << 20
	// streamSync is the number of bytes after which a Stream syncs its file. Without these syncs
	// the last one would take seconds, and would delay the syncs of the log.
	streamSync = 16 << 20
)

// streamFile is the file of a Stream. No other snapshot uses it, because none has index 0.
var streamFile = fileID{scratchFile, 0}

// Stream writes a snapshot to a [Disk] in parts. The snapshot's index need not be known
// until [LargeLog.SaveLarge] completes it. A Stream has its own queue on the device, so neither commits
// nor new segments wait for it.
type Stream struct {
	disk     *Disk   // nil in a shared log, which only collects parts until SaveLarge
	parts    image   // what was written since Begin, if disk is nil
	partSize int     // the limit for each of parts, in bytes
	audited  *digest // of what was written since Begin; nil without [Audit]

	fill, fly []byte // the bytes that wait for the device, and those that it is writing
	length    int64  // the bytes passed to Write
	sum       uint32 // their checksum
	offset    int64  // the position of fill in the file
	unsynced  int    // the bytes submitted since the last sync

	create, remove bool // the file must be created or removed first
	exists         bool // the file exists once the submitted operations are done

	head       snapshotHead // of a complete snapshot that waits for the device; otherwise its index is 0
	header     []byte       // the encoded header that the device is writing
	completing uint64       // the index of the snapshot that ops make durable, or 0

	ops     []op // the submitted operations; empty while the lane is idle
	settled int  // how many of ops are done and processed
}

// Stream implements [LargeLog].
func (d *Disk) Stream() *Stream { return &d.stream }

// Begin starts a snapshot and discards an unfinished one. It may also discard a complete snapshot
// that is not durable yet.
func (s *Stream) Begin(now smr.Time) { s.restart(now, true) }

// Discard is like Begin, but it starts no snapshot.
func (s *Stream) Discard(now smr.Time) { s.restart(now, false) }

func (s *Stream) restart(now smr.Time, create bool) {
	s.parts = nil
	if s.audited != nil {
		*s.audited = digest{}
	}
	if s.disk != nil {
		s.reset(create)
		s.disk.advance(now)
	}
}

func (s *Stream) reset(create bool) {
	s.fill = s.fill[:0]
	s.length = 0
	s.sum = 0
	s.offset = snapshotHeader
	s.unsynced = 0
	s.create = create
	s.remove = s.exists && !create
	s.head = snapshotHead{}
}

// Room returns how many more bytes should be written for now. When it is 0, the device is busy,
// and Poll reports progress as it does for records.
func (s *Stream) Room() int {
	if s.disk == nil {
		return streamBuffer
	}
	return max(0, s.disk.opts.Limits.StreamBuffer-len(s.fill))
}

// Write appends a copy of part to the snapshot. It may exceed Room.
func (s *Stream) Write(now smr.Time, part []byte) {
	if s.audited != nil {
		s.audited.write(part)
	}
	if s.disk == nil {
		s.parts = slices.AppendSeq(s.parts, slices.Chunk(slices.Clone(part), s.partSize))
		return
	}
	s.add(part)
	s.disk.advance(now)
}

func (s *Stream) add(part []byte) {
	s.fill = append(s.fill, part...)
	s.length += int64(len(part))
	s.sum = crc32c.Update(s.sum, part)
}

// Save implements [Log]. It passes the whole snapshot through the Stream.
func (d *Disk) Save(now smr.Time, index uint64, meta, image []byte) {
	d.advance(now)
	d.stream.reset(true)
	d.stream.add(meta)
	d.stream.add(image)
	d.stream.complete(now, snapshotHead{index: index, meta: uint64(len(meta))})
}

// SaveLarge implements [LargeLog].
func (d *Disk) SaveLarge(now smr.Time, index uint64, _ Held) {
	d.advance(now)
	d.stream.complete(now, snapshotHead{streamed: true, index: index})
}

// complete fills in the rest of the header h, and starts to make the snapshot durable.
func (s *Stream) complete(now smr.Time, h snapshotHead) {
	d := s.disk
	if d.err != nil {
		return
	}
	h.image = uint64(s.length) - h.meta
	h.id = d.id
	h.sum = s.sum
	s.head = h
	d.stats.Snapshots++
	d.stats.SnapshotBytes += uint64(snapshotHeader + s.length)
	d.advance(now)
}

// saving reports whether a complete snapshot is not durable yet.
func (s *Stream) saving() bool { return s.head.index != 0 || s.completing != 0 }

// RestoreLarge implements [LargeLog].
func (d *Disk) RestoreLarge(f func(index uint64, snapshot Large) error) { d.restoreLarge = f }

// advance processes completed operations and submits pending ones. It reports whether it has
// submitted any.
func (s *Stream) advance(now smr.Time) bool {
	d := s.disk
	if len(s.ops) > 0 && !s.settle(now) {
		return false
	}
	if s.completing != 0 {
		// Freeing the blocks of the previous snapshot takes long, so it happens on this queue too.
		if d.saved != 0 && d.saved != s.completing {
			s.ops = append(s.ops, op{kind: opRemove, file: fileID{snapshotFile, d.saved}})
		}
		d.saved = s.completing
		s.completing = 0
	}
	s.plan()
	if len(s.ops) == 0 {
		return false
	}
	s.settled = 0
	d.dev.submit(now, laneStream, s.ops)
	return true
}

// settle reports whether all submitted operations are done.
func (s *Stream) settle(now smr.Time) bool {
	d := s.disk
	done, err := d.dev.poll(now, laneStream)
	for ; s.settled < done; s.settled++ {
		if s.ops[s.settled].syncs() {
			d.stats.Syncs++
		}
	}
	d.fail(err)
	if s.settled < len(s.ops) {
		return false
	}
	s.ops = s.ops[:0]
	return true
}

// plan adds the pending work to ops.
func (s *Stream) plan() {
	switch {
	case s.create:
		s.ops = append(s.ops, op{kind: opCreate, file: streamFile})
		s.exists = true
	case s.remove:
		s.ops = append(s.ops, op{kind: opRemove, file: streamFile})
		s.exists = false
	}
	s.create, s.remove = false, false
	if len(s.fill) > 0 {
		s.fill, s.fly = s.fly[:0], s.fill
		s.ops = append(s.ops, op{kind: opWrite, file: streamFile, off: s.offset, data: s.fly})
		s.offset += int64(len(s.fly))
		s.unsynced += len(s.fly)
	}
	// A durable snapshot leads to a checkpoint, which needs a new segment. If snapshots did not wait
	// for the segments that the log already lacks, its unwritten records could grow without limit.
	if d := s.disk; s.head.index != 0 && d.ready >= d.next.segment() {
		s.completing = s.head.index
		s.header = s.head.append(s.header[:0])
		s.head = snapshotHead{}
		s.ops = append(s.ops, op{kind: opWrite, file: streamFile, data: s.header})
	}
	syncs := s.disk.opts.Policy != Off
	syncDue := s.completing != 0 || s.unsynced >= s.disk.opts.Limits.StreamSync
	if syncs && syncDue {
		s.ops = append(s.ops, op{kind: opSync, file: streamFile})
		s.unsynced = 0
	}
	if s.completing != 0 {
		s.ops = append(s.ops, op{kind: opRename, file: streamFile, to: fileID{snapshotFile, s.completing}})
		s.exists = false
		if syncs {
			s.ops = append(s.ops, op{kind: opSyncDir})
		}
	}
}
