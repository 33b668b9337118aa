package replica

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/support/crc32c"
)

// A key-value state is saved and sent as a stream, which is written while the replica keeps
// applying entries. The stream lists every key once, in order, and then repeats the keys that were
// overwritten after they were listed, until none is left. It ends with the sessions and the index
// of that moment. The snapshot is thus as recent as the end of the stream, however long the stream
// took, and the log entries of that time are not needed. All integers are little endian:
//
//	header:  "CBS2" | sessions u32 | keys u32 | value size u32
//	run:     first key u32 | count u32 | per key: version u64, value     (any number of runs)
//	end:     0 u32 | length of the metadata u32 | metadata | table | checksum of the stream u32
const (
	streamMagic  = "CBS2"
	streamHeader = 16
	runHeader    = 8
)

const (
	// finalBytes is how many bytes of keys may be encoded at once to end a stream that does not
	// converge, because some keys are overwritten faster than they are sent.
	finalBytes = 1 << 20
	// maxStep limits the bytes of keys that one event-loop iteration adds to a stream.
	maxStep = 8 << 20
)

// encoder writes the stream of a state that may change between calls.
type encoder struct {
	state  *State
	values *values

	pending keySet // the keys whose current value is not in the stream
	count   int    // the number of pending keys
	before  int    // count when the current pass over the keys began
	added   int    // the keys that have become pending since step was last called
	cursor  uint32 // the next key of the current pass

	length uint64 // the bytes written so far
	sum    uint32 // their checksum
}

// newEncoder starts a stream of s. The caller must end it with finish or close.
func (s *State) newEncoder() *encoder {
	v := s.values
	e := &encoder{state: s, values: v, pending: newKeySet(v.keys), count: v.keys, before: v.keys, cursor: 1}
	for i := range e.pending {
		e.pending[i] = ^uint64(0)
	}
	e.pending[len(e.pending)-1] >>= 63 - v.keys%64
	e.pending.remove(0)
	v.encoders = append(v.encoders, e)
	return e
}

// close stops tracking writes. It does nothing if e is nil.
func (e *encoder) close() {
	if e != nil {
		e.values.encoders = slices.DeleteFunc(e.values.encoders, func(o *encoder) bool { return o == e })
	}
}

// changed is called when key is overwritten.
func (e *encoder) changed(key uint32) {
	if e.pending.add(key) {
		e.count++
		e.added++
	}
}

// step returns how many bytes an iteration should add to the stream. It is more than the writes
// since the previous call have made pending, so that the stream ends.
func (e *encoder) step(least int) int {
	added := e.added
	e.added = 0
	return min(least+2*added*e.values.record(), maxStep)
}

// complete reports whether the stream holds the current value of every key.
func (e *encoder) complete() bool { return e.count == 0 }

// appendKeys appends about n bytes of the stream to dst.
func (e *encoder) appendKeys(dst []byte, n int) []byte {
	le, v, start := binary.LittleEndian, e.values, len(dst)
	if e.length == 0 {
		dst = e.state.appendStreamHeader(dst)
	}
	for e.count > 0 && len(dst)-start < n {
		first := e.pending.next(e.cursor)
		if first == 0 {
			if e.count >= e.before && e.count*v.record() <= finalBytes {
				n += e.count * (runHeader + v.record())
			}
			e.cursor, e.before = 1, e.count
			continue
		}
		run := len(dst)
		dst = le.AppendUint64(dst, uint64(first))
		for e.cursor = first; (e.cursor == first || len(dst)-start < n) && e.pending.remove(e.cursor); e.cursor++ {
			dst = append(le.AppendUint64(dst, e.state.Keys[e.cursor-1]), v.get(e.cursor)...)
		}
		le.PutUint32(dst[run+4:], e.cursor-first)
		e.count -= int(e.cursor - first)
	}
	e.length, e.sum = e.length+uint64(len(dst)-start), crc32c.Update(e.sum, dst[start:])
	return dst
}

// finish appends the end of a complete stream, which is then a snapshot of the current state.
func (e *encoder) finish(dst, meta []byte) []byte {
	le, start := binary.LittleEndian, len(dst)
	dst = le.AppendUint32(le.AppendUint32(dst, 0), uint32(len(meta)))
	dst = e.state.appendTable(append(dst, meta...))
	e.close()
	return le.AppendUint32(dst, crc32c.Update(e.sum, dst[start:]))
}

func (s *State) appendStreamHeader(dst []byte) []byte {
	dst = append(dst, streamMagic...)
	for _, n := range [...]int{len(s.Sessions), s.values.keys, s.values.size} {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(n))
	}
	return dst
}

// tableSize returns the size of what appendTable appends, without any overflow.
func (s *State) tableSize() int {
	return 5*8 + 24*len(s.Sessions) + 8*len(s.results) + s.partialSize()
}

// appendTable appends the part of a key-value state that does not belong to a key: the index, the
// digest, the counters, the sessions and their results.
func (s *State) appendTable(dst []byte) []byte {
	dst = appendWords(dst, s.Index, s.Digest, s.Commands, s.Duplicates, s.Gets)
	return s.appendPartial(s.appendResults(s.appendSessions(dst)))
}

func (s *State) restoreTable(table []byte) {
	s.Index, s.Digest, s.Commands, s.Duplicates, s.Gets = word(table, 0), word(table, 1), word(table, 2), word(table, 3), word(table, 4)
	s.restorePartial(s.restoreResults(s.restoreSessions(table[5*8:])))
}

// streamUnit is a kind of element of a stream.
type streamUnit uint8

const (
	unitHeader streamUnit = iota
	unitRun
	unitKey
	unitEnd      // the metadata and the table
	unitOverflow // the end of the table, if commands are beyond the windows of their sessions
	unitSum
	unitNone // the stream has ended
)

// decoder builds a state from a stream that arrives in parts of any size.
type decoder struct {
	state *State
	meta  []byte

	unit    streamUnit // the element that comes next
	size    int        // its size
	partial []byte     // its first bytes, if it spans several parts
	key     uint32     // the next key of the current run
	last    uint32     // the last key of the current run
	loaded  uint32     // all keys up to this one have a value
	sum     uint32     // the checksum of the elements so far
}

// newDecoder returns a decoder that fills s, which must not have been loaded.
func (s *State) newDecoder() *decoder { return &decoder{state: s, size: streamHeader} }

// done reports whether the stream has ended and its checksum is correct.
func (d *decoder) done() bool { return d.unit == unitNone }

// write decodes the next part of the stream.
func (d *decoder) write(part []byte) error {
	for len(part) > 0 {
		if d.done() {
			return fmt.Errorf("%w: %d bytes follow its end", ErrImage, len(part))
		}
		n := min(d.size-len(d.partial), len(part))
		element := part[:n]
		if part = part[n:]; n < d.size {
			if d.partial = append(d.partial, element...); len(d.partial) < d.size {
				break
			}
			element, d.partial = d.partial, d.partial[:0]
		}
		if err := d.decode(element); err != nil {
			return err
		}
		d.sum = crc32c.Update(d.sum, element)
	}
	return nil
}

// decode processes one whole element.
func (d *decoder) decode(b []byte) error {
	le, s, v := binary.LittleEndian, d.state, d.state.values
	switch d.unit {
	case unitHeader:
		if string(b) != string(s.appendStreamHeader(nil)) {
			return fmt.Errorf("%w: it is not a state of %d sessions and %d values of %d bytes", ErrImage, len(s.Sessions), v.keys, v.size)
		}
		d.unit, d.size = unitRun, runHeader
	case unitRun:
		switch first, count := le.Uint32(b), le.Uint32(b[4:]); {
		case first == 0 && int(d.loaded) == v.keys && count <= maxMeta:
			d.unit, d.size = unitEnd, int(count)+s.tableSize()
		case first == 0 || first > d.loaded+1 || count == 0 || uint64(first-1)+uint64(count) > uint64(v.keys):
			return fmt.Errorf("%w: a run of %d keys from key %d follows the first %d of %d keys", ErrImage, count, first, d.loaded, v.keys)
		default:
			d.unit, d.size, d.key, d.last = unitKey, v.record(), first, first+count-1
		}
	case unitKey:
		v.extend(d.key)
		s.Keys[d.key-1] = le.Uint64(b)
		copy(v.get(d.key), b[8:])
		d.loaded = max(d.loaded, d.key)
		if d.key++; d.key > d.last {
			d.unit, d.size = unitRun, runHeader
		}
	case unitEnd:
		meta := len(b) - s.tableSize()
		d.meta = slices.Clone(b[:meta])
		s.restoreTable(b[meta:])
		overflow, err := s.overflowSize(b)
		if err != nil {
			return err
		}
		if d.unit, d.size = unitSum, 4; overflow > 0 {
			d.unit, d.size = unitOverflow, overflow
		}
	case unitOverflow:
		if err := s.checkOverflow(b); err != nil {
			return err
		}
		s.partial.restoreOverflow(b)
		d.unit, d.size = unitSum, 4
	case unitSum:
		if le.Uint32(b) != d.sum {
			return fmt.Errorf("%w: checksum does not match", ErrImage)
		}
		d.unit = unitNone
	}
	return nil
}

// check returns an error unless the stream was a whole snapshot at index.
func (d *decoder) check(index uint64) error {
	if !d.done() {
		return fmt.Errorf("%w: it is incomplete", ErrImage)
	}
	return checkIndex(d.state.Index, index)
}
