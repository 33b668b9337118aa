package replica

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/crc32c"
	"github.com/consbench/consbench/bench/wal"
)

// ErrImage is wrapped by the errors for a snapshot that cannot be decoded.
var ErrImage = errors.New("replica: invalid snapshot")

const (
	maxMeta     = 64 << 10 // the limit on the bytes of a core's metadata
	maxOverflow = 1 << 30  // the limit on the bytes of commands in the overflow
)

// streamUnit is a kind of element of a stream.
type streamUnit uint8

const (
	unitHeader streamUnit = iota
	unitRun
	unitRecord
	unitMixedHead  // the version and the size of a value, if the sizes differ
	unitMixedValue // that value, unless it is empty
	unitEnd        // the metadata and the counters
	unitOverflow
	unitSum
	unitNone // the stream has ended
)

// decoder builds a state from a stream that arrives in parts of any size.
type decoder struct {
	state  *State
	layout layout
	meta   []byte

	required int  // the number of records that the runs must cover
	endSize  int  // the size of unitEnd without the metadata
	legacy   bool // the stream has version 2

	unit    streamUnit // the element that comes next
	size    int        // its size
	partial []byte     // its first bytes, if it spans several parts
	next    uint32     // the next record of the current run
	left    int        // the remaining records of the current run
	loaded  uint32     // all records up to this one have been loaded
	sum     uint32     // the checksum of the elements so far
}

// newDecoder returns a decoder that fills s, which must not have been loaded.
func (s *State) newDecoder() *decoder {
	l := s.layout()
	return &decoder{state: s, layout: l, required: l.records(), endSize: countersSize, size: streamHeader}
}

// done reports whether the stream has ended and its checksum is correct.
func (d *decoder) done() bool { return d.unit == unitNone }

// write decodes the next part of the stream.
func (d *decoder) write(part []byte) error {
	for len(part) > 0 {
		if d.done() {
			return fmt.Errorf("%w: %d bytes follow its end", ErrImage, len(part))
		}
		n := min(d.size-len(d.partial), len(part))
		if d.unit == unitRecord && n == d.size {
			n *= min(len(part)/d.size, d.left) // Whole records are decoded together.
		}
		element := part[:n]
		part = part[n:]
		if n < d.size {
			d.partial = append(d.partial, element...)
			if len(d.partial) < d.size {
				break
			}
			element = d.partial
			d.partial = d.partial[:0]
		}
		if err := d.decode(element); err != nil {
			return err
		}
		d.sum = crc32c.Update(d.sum, element)
	}
	return nil
}

// decode processes one whole element, or several records.
func (d *decoder) decode(b []byte) error {
	le := binary.LittleEndian
	s := d.state
	switch d.unit {
	case unitHeader:
		magic := streamMagic
		d.legacy = string(b[:4]) == legacyStreamMagic
		if d.legacy {
			magic = legacyStreamMagic
			d.required = len(s.Keys)
			d.endSize = s.legacyTableSize()
		}
		if string(b) != string(s.appendStreamHeader(nil, magic)) {
			return fmt.Errorf("%w: it is not a state of %d sessions and %d values of %d bytes", ErrImage, len(s.Sessions), len(s.Keys), s.valueSize())
		}
		d.unit, d.size = unitRun, runHeader
	case unitRun:
		return d.beginRun(le.Uint32(b), le.Uint32(b[4:]))
	case unitRecord:
		sec, i := d.layout.locate(d.next)
		n := len(b) / d.size
		s.loadRecords(b, sec, i, i+n)
		d.advance(n)
	case unitMixedHead:
		return d.beginMixedRecord(word(b, 0), le.Uint32(b[8:]))
	case unitMixedValue:
		copy(s.values.get(d.next), b)
		d.unit, d.size = unitMixedHead, mixedHeadSize
		d.advance(1)
	case unitEnd:
		return d.end(b)
	case unitOverflow:
		d.unit, d.size = unitSum, 4
		return s.loadOverflow(b)
	case unitSum:
		if le.Uint32(b) != d.sum {
			return fmt.Errorf("%w: checksum does not match", ErrImage)
		}
		d.unit = unitNone
	}
	return nil
}

// advance moves past n records of the current run.
func (d *decoder) advance(n int) {
	d.next += uint32(n)
	d.left -= n
	d.loaded = max(d.loaded, d.next-1)
	if d.left == 0 {
		d.unit, d.size = unitRun, runHeader
	}
}

// beginMixedRecord processes what precedes the value of the next key.
func (d *decoder) beginMixedRecord(version uint64, size uint32) error {
	m := d.state.values.mixed
	if size > uint32(m.Sizes.Largest()) {
		return fmt.Errorf("%w: key %d has a value of %d bytes", ErrImage, d.next, size)
	}
	d.state.Keys[d.next-1] = version
	m.resize(d.next, int(size))
	if size == 0 {
		d.advance(1)
	} else {
		d.unit, d.size = unitMixedValue, int(size)
	}
	return nil
}

// beginRun processes the header of a run, or the one that announces the end.
func (d *decoder) beginRun(first, count uint32) error {
	if first == 0 && int(d.loaded) == d.required && count <= maxMeta {
		d.unit, d.size = unitEnd, int(count)+d.endSize
		return nil
	}
	exists := first != 0 && int(first) <= d.required
	leavesGap := first > d.loaded+1
	if exists && !leavesGap && count != 0 {
		if sec, i := d.layout.locate(first); uint64(count) <= uint64(d.layout.count(sec)-i) {
			d.unit = unitRecord
			d.size = d.layout.size[sec]
			if d.state.hasMixedRecords(sec) {
				d.unit, d.size = unitMixedHead, mixedHeadSize
			}
			d.next = first
			d.left = int(count)
			return nil
		}
	}
	return fmt.Errorf("%w: a run of %d records from record %d follows the first %d of %d records", ErrImage, count, first, d.loaded, d.required)
}

// end processes the metadata and the counters.
func (d *decoder) end(b []byte) error {
	s := d.state
	meta := len(b) - d.endSize
	d.meta = slices.Clone(b[:meta])
	b = b[meta:]
	s.Index = word(b, 0)
	s.Digest = word(b, 1)
	s.Commands = word(b, 2)
	s.Duplicates = word(b, 3)
	s.Gets = word(b, 4)
	var overflow uint64
	if d.legacy {
		overflow = s.loadLegacyTail(s.loadRecords(b[5*8:], sectionSessions, 0, len(s.Sessions)))
	} else {
		s.Executed = word(b, 5)
		overflow = word(b, 6)
	}
	switch {
	case overflow == 0:
		d.unit, d.size = unitSum, 4
	case s.partial == nil || overflow > maxOverflow/outcomeSize:
		return fmt.Errorf("%w: %d commands are beyond the windows of their sessions", ErrImage, overflow)
	default:
		d.unit, d.size = unitOverflow, int(overflow)*outcomeSize
	}
	return nil
}

// loadOverflow fills the empty overflow. The commands must belong to the sessions of s and be in
// ascending order.
func (s *State) loadOverflow(b []byte) error {
	for previous := uint64(0); len(b) > 0; b = b[outcomeSize:] {
		id := word(b, 0)
		p := s.partial
		c := command.Named(id)
		if id <= previous || uint64(c.Session) >= uint64(len(s.Sessions)) {
			return fmt.Errorf("%w: command %#x is out of order or belongs to no session", ErrImage, id)
		}
		p.overflow[c.Session] = append(p.overflow[c.Session], outcome{c.Seq, word(b, 1)})
		p.overflowed++
		previous = id
	}
	return nil
}

// readAll decodes a whole snapshot at index.
func (d *decoder) readAll(index uint64, stream []byte) error {
	if err := d.write(stream); err != nil {
		return err
	}
	return d.check(index)
}

// check returns an error unless the stream was a whole snapshot at index.
func (d *decoder) check(index uint64) error {
	if !d.done() {
		return fmt.Errorf("%w: it is incomplete", ErrImage)
	}
	return checkIndex(d.state.Index, index)
}

func checkIndex(contained, labelled uint64) error {
	if contained != labelled {
		return fmt.Errorf("%w: it contains index %d, but is labelled as index %d", ErrImage, contained, labelled)
	}
	return nil
}

// load fills s, which must not have been loaded, from the log's snapshot. It returns the metadata.
func (s *State) load(index uint64, snapshot wal.Large) (meta []byte, err error) {
	if f, ok := snapshot.Held.(*frozen); ok {
		return s.thaw(index, f)
	}
	d := s.newDecoder()
	if err := snapshot.Read(d.write); err != nil {
		return nil, err
	}
	return d.meta, d.check(index)
}

// Restore replaces the state by a snapshot of one at index, with as many sessions and
// keys. After an error the state is as it was.
func (s *State) Restore(index uint64, image []byte) (err error) {
	restored := s.blank()
	if s.values == nil && isLegacyImage(image) {
		err = restored.loadLegacyImage(index, image)
	} else {
		err = restored.newDecoder().readAll(index, image)
	}
	if err == nil {
		*s = *restored
	}
	return err
}

// ReadSummary decodes the summary of a state at index. The result can be compared with other
// states, but it cannot serve reads.
func (o *Options) ReadSummary(index uint64, summary []byte) (*State, error) {
	s := o.stateWithoutValues()
	n := len(summary) - 16
	if !o.KeyValue || n < 0 {
		return s, s.Restore(index, summary)
	}
	err := s.Restore(index, summary[:n])
	s.Gets = word(summary[n:], 0)
	s.valuesSum = uint32(word(summary[n:], 1))
	return s, err
}
