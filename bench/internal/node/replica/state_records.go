package replica

import (
	"encoding/binary"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
)

// A section is an array in a [State]. Snapshots treat the state as numbered records,
// so that they can track and send the changes of every array in the same way.
type section uint8

const (
	sectionKeys      section = iota // version u64, and the value in a key-value state
	sectionSessions                 // base u64, bits u64, effects u64
	sectionResults                  // result u64; only with keys
	sectionHistories                // history u64; only with a partial order
	sections
)

const sessionSize = 24

// layout numbers the records of all sections consecutively, from 1.
type layout struct {
	first [sections + 1]uint32 // the number of each section's first record; the last element ends them
	size  [sections]int        // the bytes in one record; see also [State.hasMixedRecords]
}

func (s *State) layout() layout {
	l := layout{size: [sections]int{8 + s.valueSize(), sessionSize, 8, 8}}
	l.first[0] = 1
	for i, n := range [sections]int{len(s.Keys), len(s.Sessions), len(s.results), len(s.histories())} {
		l.first[i+1] = l.first[i] + uint32(n)
	}
	return l
}

// records returns the number of records in all sections.
func (l *layout) records() int { return int(l.first[sections] - 1) }

func (l *layout) count(sec section) int { return int(l.first[sec+1] - l.first[sec]) }

func (l *layout) bytes(sec section) int { return l.count(sec) * l.size[sec] }

// locate returns the section of an existing record, and its position in that section.
func (l *layout) locate(record uint32) (sec section, i int) {
	for record >= l.first[sec+1] {
		sec++
	}
	return sec, int(record - l.first[sec])
}

func (s *State) valueSize() int {
	if s.values == nil {
		return 0
	}
	return s.values.size
}

func (s *State) histories() []history {
	if s.partial == nil {
		return nil
	}
	return s.partial.all
}

// changed must be called for every change of a record while a stream of s is being written. i is the
// position of the record in its section.
func (s *State) changed(sec section, i int) {
	if len(s.encoders) > 0 { // This test is inlined, and the loop would slow down its callers.
		s.tellEncoders(sec, i)
	}
}

//go:noinline
func (s *State) tellEncoders(sec section, i int) {
	for _, e := range s.encoders {
		e.changed(sec, i)
	}
}

// appendRecords appends the records of a section from position from up to, but excluding, position to.
func (s *State) appendRecords(dst []byte, sec section, from, to int) []byte {
	switch {
	case sec == sectionSessions:
		return appendSessions(dst, s.Sessions[from:to])
	case sec == sectionResults:
		return appendWords(dst, s.results[from:to]...)
	case sec == sectionHistories:
		return appendWords(dst, s.histories()[from:to]...)
	case s.values == nil:
		return appendWords(dst, s.Keys[from:to]...)
	}
	for i := from; i < to; i++ {
		dst = s.values.appendRecord(dst, s.Keys[i], s.values.get(uint32(i+1)))
	}
	return dst
}

// appendRecord appends the record of a key.
func (v *values) appendRecord(dst []byte, version uint64, value []byte) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, version)
	if v.mixed != nil {
		dst = binary.LittleEndian.AppendUint32(dst, uint32(len(value)))
	}
	return append(dst, value...)
}

// loadRecord stores the value in the record at the start of b. It returns the version, and the rest of b.
func (v *values) loadRecord(b []byte, key uint32) (version uint64, rest []byte) {
	if v.mixed == nil {
		return word(b, 0), b[8+copy(v.get(key), b[8:]):]
	}
	value := v.mixed.resize(key, int(binary.LittleEndian.Uint32(b[8:])))
	return word(b, 0), b[mixedHeadSize+copy(value, b[mixedHeadSize:]):]
}

func appendSessions(dst []byte, sessions []Session) []byte {
	le := binary.LittleEndian
	start := len(dst)
	dst = slices.Grow(dst, sessionSize*len(sessions))[:start+sessionSize*len(sessions)]
	for i := range sessions {
		record := dst[start+sessionSize*i:][:sessionSize]
		le.PutUint64(record, sessions[i].Seen.Base)
		le.PutUint64(record[8:], sessions[i].Seen.Bits)
		le.PutUint64(record[16:], sessions[i].Effects)
	}
	return dst
}

// loadRecords reads what appendRecords wrote, and returns the rest of b.
func (s *State) loadRecords(b []byte, sec section, from, to int) []byte {
	switch {
	case sec == sectionSessions:
		return loadSessions(b, s.Sessions[from:to])
	case sec == sectionResults:
		return loadWords(b, s.results[from:to])
	case sec == sectionHistories:
		return loadWords(b, s.histories()[from:to])
	case s.values == nil:
		return loadWords(b, s.Keys[from:to])
	}
	s.values.extend(uint32(to))
	for i := from; i < to; i++ {
		s.Keys[i], b = s.values.loadRecord(b, uint32(i+1))
	}
	return b
}

func loadSessions(b []byte, sessions []Session) []byte {
	for i := range sessions {
		sessions[i] = Session{command.Seen{Base: word(b, 0), Bits: word(b, 1)}, word(b, 2)}
		b = b[sessionSize:]
	}
	return b
}

func word(b []byte, i int) uint64 { return binary.LittleEndian.Uint64(b[8*i:]) }

func appendWords[W ~uint64](dst []byte, words ...W) []byte {
	start := len(dst)
	dst = slices.Grow(dst, 8*len(words))[:start+8*len(words)]
	le := binary.LittleEndian
	b := dst[start:]
	for ; len(words) > 4 && len(b) > 32; words, b = words[4:], b[32:] { // This loop has no bounds checks.
		le.PutUint64(b, uint64(words[0]))
		le.PutUint64(b[8:], uint64(words[1]))
		le.PutUint64(b[16:], uint64(words[2]))
		le.PutUint64(b[24:], uint64(words[3]))
	}
	for i, w := range words {
		le.PutUint64(b[8*i:], uint64(w))
	}
	return dst
}

// loadWords fills words from b, and returns the rest of b.
func loadWords[W ~uint64](b []byte, words []W) []byte {
	for i := range words {
		words[i] = W(word(b, i))
	}
	return b[8*len(words):]
}
