package replica

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// Every snapshot is a stream, which can be written while the replica keeps applying entries. The
// stream lists every record (see [layout]) once, in order, and then repeats the records that changed
// after they were listed, until none is left. It ends with the index and the counters of that moment.
// The snapshot is thus as recent as the end of the stream, however long the stream took, and the log
// entries of that time are not needed. All integers are little endian:
//
//	header:   "CBS3" | sessions u32 | keys u32 | value size u32
//	run:      first record u32 | count u32 | records of one section    (any number of runs)
//	end:      0 u32 | length of the core's metadata u32 | metadata | counters | overflow | checksum u32
//	counters: index | digest | commands | duplicates | gets | executed | commands in the overflow  (u64 each)
//	overflow: per command: ID u64, result u64                          (only with a partial order)
//
// If the values differ in size, the header has their mean size, and each record of a key states its own.
// The checksum covers the whole stream. stream_legacy.go reads the formats of earlier releases.
const (
	streamMagic  = "CBS3"
	streamHeader = 16
	runHeader    = 8
	countersSize = 7 * 8
	outcomeSize  = 16
)

const (
	// finalBytes is how many bytes of values may be encoded at once to end a stream that does not
	// converge, because some records change faster than they are sent.
	finalBytes = 1 << 20
	// maxStep limits the bytes that one event-loop iteration adds to a stream.
	maxStep = 8 << 20
)

// encoder writes the stream of a state that may change between calls.
type encoder struct {
	state  *State
	layout layout
	final  int // see finalBytes

	pending keySet // the records whose current contents are not in the stream
	count   int    // the number of pending records
	keys    int    // how many of them are keys
	before  int    // count when the current pass over the records began
	added   int    // the bytes that have become pending since step was last called
	cursor  uint32 // the next record of the current pass

	length uint64 // the bytes written so far
	sum    uint32 // their checksum
}

// newEncoder starts a stream of s. The caller must end it with finish or close.
func (s *State) newEncoder(final int) *encoder {
	l := s.layout()
	n := l.records()
	e := &encoder{state: s, layout: l, final: final, pending: newKeySet(n), count: n, keys: len(s.Keys), before: n, cursor: 1}
	for i := range e.pending {
		e.pending[i] = ^uint64(0)
	}
	e.pending[len(e.pending)-1] >>= 63 - n%64
	e.pending.remove(0)
	s.encoders = append(s.encoders, e)
	return e
}

// close stops tracking changes. It does nothing if e is nil.
func (e *encoder) close() {
	if e != nil {
		e.state.encoders = slices.DeleteFunc(e.state.encoders, func(o *encoder) bool { return o == e })
	}
}

// changed makes a record pending; see [State.changed].
func (e *encoder) changed(sec section, i int) {
	if !e.pending.add(e.layout.first[sec] + uint32(i)) {
		return
	}
	e.count++
	e.added += runHeader + e.layout.size[sec]
	if sec == sectionKeys {
		e.keys++
	}
}

// step returns how many bytes an iteration should add to the stream. It is more than the changes
// since the previous call have made pending, so that the stream ends.
func (e *encoder) step(least int) int {
	added := e.added
	e.added = 0
	return min(least+2*added, maxStep)
}

// complete reports whether the stream holds the current contents of every record.
func (e *encoder) complete() bool { return e.count == 0 }

// appendRuns appends about n bytes of the stream to dst.
func (e *encoder) appendRuns(dst []byte, n int) []byte {
	l := &e.layout
	start := len(dst)
	if e.length == 0 {
		dst = e.state.appendStreamHeader(dst, streamMagic)
	}
	for e.count > 0 && len(dst)-start < n {
		first := e.pending.next(e.cursor)
		if first == 0 {
			if e.count >= e.before && e.keys*e.state.valueSize() <= e.final {
				n = math.MaxInt
			}
			e.cursor = 1
			e.before = e.count
			continue
		}
		sec, i := l.locate(first)
		count := 0
		room := n - (len(dst) - start)
		most := min(l.count(sec)-i, (room-1)/l.size[sec]+1)
		if e.state.hasMixedRecords(sec) {
			most = e.mixedRunLength(first, room)
		}
		e.cursor = first
		for count < most && e.pending.remove(e.cursor) {
			e.cursor++
			count++
		}
		dst = e.state.appendRecords(appendRunHeader(dst, first, count), sec, i, i+count)
		e.count -= count
		if sec == sectionKeys {
			e.keys -= count
		}
	}
	e.length += uint64(len(dst) - start)
	e.sum = crc32c.Update(e.sum, dst[start:])
	return dst
}

// mixedRunLength returns how many consecutive pending keys, starting at first, fill room bytes.
func (e *encoder) mixedRunLength(first uint32, room int) (count int) {
	v := e.state.values
	for key := first; room > 0 && int(key) <= v.keys && e.pending.next(key) == key; key++ {
		room -= v.mixed.recordSize(key)
		count++
	}
	return count
}

// finish appends the end of a complete stream, which is then a snapshot of the current state.
func (e *encoder) finish(dst, meta []byte) []byte {
	e.close()
	return e.state.appendStreamEnd(dst, meta, e.sum)
}

// appendStream appends a whole stream in one step, without the sections before from. It needs no
// encoder, because the state cannot change in the meantime.
func (s *State) appendStream(dst, meta []byte, from section) []byte {
	l := s.layout()
	start := len(dst)
	dst = s.appendStreamHeader(slices.Grow(dst, s.streamSize(from)+len(meta)), streamMagic)
	for sec := from; sec < sections; sec++ {
		if n := l.count(sec); n > 0 {
			dst = s.appendRecords(appendRunHeader(dst, l.first[sec], n), sec, 0, n)
		}
	}
	return s.appendStreamEnd(dst, meta, crc32c.Checksum(dst[start:]))
}

// streamSize returns about how many bytes appendStream appends, without metadata and overflow.
func (s *State) streamSize(from section) int {
	l := s.layout()
	size := streamHeader + runHeader + countersSize + 4
	for sec := from; sec < sections; sec++ {
		size += runHeader + l.bytes(sec)
	}
	return size
}

func (s *State) appendStreamHeader(dst []byte, magic string) []byte {
	dst = append(dst, magic...)
	for _, n := range [...]int{len(s.Sessions), len(s.Keys), s.valueSize()} {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(n))
	}
	return dst
}

func appendRunHeader(dst []byte, first uint32, count int) []byte {
	le := binary.LittleEndian
	return le.AppendUint32(le.AppendUint32(dst, first), uint32(count))
}

// appendStreamEnd ends a stream whose checksum so far is sum.
func (s *State) appendStreamEnd(dst, meta []byte, sum uint32) []byte {
	start := len(dst)
	dst = append(appendRunHeader(dst, 0, len(meta)), meta...)
	dst = appendWords(dst, s.Index, s.Digest, s.Commands, s.Duplicates, s.Gets, s.Executed)
	dst = s.partial.appendOverflow(dst)
	return binary.LittleEndian.AppendUint32(dst, crc32c.Update(sum, dst[start:]))
}

// appendOverflow appends the number of commands in the overflow, and those commands. p may be nil.
func (p *partial) appendOverflow(dst []byte) []byte {
	if p == nil {
		return appendWords(dst, uint64(0))
	}
	dst = appendWords(dst, uint64(p.overflowed))
	for session, all := range p.overflow {
		for _, o := range all {
			dst = appendWords(dst, command.ID(uint32(session), o.seq), o.result)
		}
	}
	return dst
}

// AppendImage appends a snapshot without metadata in one step. [State.Restore] reads it.
func (s *State) AppendImage(dst []byte) []byte { return s.appendStream(dst, nil, sectionKeys) }

// AppendSummary appends what the checks at the end of a run need. It is a snapshot in which
// the values of a key-value state are replaced by their checksum.
func (s *State) AppendSummary(dst []byte) []byte {
	withoutValues := *s
	withoutValues.values = nil
	dst = withoutValues.AppendImage(dst)
	if s.values != nil {
		dst = appendWords(dst, s.Gets, uint64(s.ValuesSum()))
	}
	return dst
}
