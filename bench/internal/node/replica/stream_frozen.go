package replica

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// undoBlock limits the size of one allocation for preserved values, unless a single value is larger.
const undoBlock = 64 << 10

// frozen is a stream that a log in memory keeps by reference. Copying the values of a key-value state
// for each snapshot would multiply a replica's memory and stop its event loop, so the stream omits
// their section. The snapshot shares them with the running state instead, and preserves a key's
// version and value before the first write to that key. It therefore grows no faster than the log.
type frozen struct {
	stream   []byte
	released bool // the log no longer needs it, so its memory may be reused

	values    *values  // nil unless the state is a key-value state
	versions  []uint64 // shared with State.Keys
	preserved keySet   // the keys that have a record in undo
	undo      [][]byte // blocks of entries: key u32, and the record of that key
}

// freeze takes a snapshot of s. It reuses the memory of a released snapshot if there is one.
func (s *State) freeze(meta []byte) *frozen {
	i := slices.IndexFunc(s.frozen, func(f *frozen) bool { return f.released })
	if i < 0 {
		i = len(s.frozen)
		s.frozen = append(s.frozen, s.newFrozen())
	}
	f := s.frozen[i]
	from := sectionKeys
	if f.values != nil {
		from = sectionSessions
		f.forget()
	}
	f.stream = s.appendStream(f.stream[:0], meta, from)
	f.released = false
	return f
}

func (s *State) newFrozen() *frozen {
	if s.values == nil {
		return new(frozen)
	}
	return &frozen{values: s.values, versions: s.Keys, preserved: newKeySet(len(s.Keys))}
}

// Size implements [wal.Held].
func (f *frozen) Size() int {
	if f.values == nil {
		return len(f.stream)
	}
	return len(f.stream) + f.values.bytes()
}

// preserve is called before key is overwritten.
func (f *frozen) preserve(key uint32, version uint64, value []byte) {
	if f.released || !f.preserved.add(key) {
		return
	}
	n := len(f.undo)
	size := 12 + len(value)
	if f.values.mixed != nil {
		size = 4 + mixedHeadSize + len(value)
	}
	if n == 0 || len(f.undo[n-1])+size > cap(f.undo[n-1]) {
		f.undo = slices.Grow(f.undo, 1)[:n+1] // This finds the blocks of an earlier snapshot.
		block := min(undoBlock, f.values.block)
		f.undo[n] = slices.Grow(f.undo[n][:0], min(max(block/size, 1), f.values.keys)*size)
		n++
	}
	f.undo[n-1] = f.values.appendRecord(binary.LittleEndian.AppendUint32(f.undo[n-1], key), version, value)
}

func (f *frozen) forget() {
	clear(f.preserved)
	f.undo = f.undo[:0]
}

// releaseExcept releases all snapshots but keep, which may be nil.
func (s *State) releaseExcept(keep *frozen) {
	for _, f := range s.frozen {
		f.released = f != keep
	}
}

// thaw makes s, which must not have been loaded, the state of snapshot f at index. It returns the
// metadata. f remains valid. s takes over the values of the state from which f was taken, so the
// replica that owned that state must have crashed.
func (s *State) thaw(index uint64, f *frozen) (meta []byte, err error) {
	if f.released {
		return nil, fmt.Errorf("%w: it was released before a later snapshot was durable", ErrImage)
	}
	d := s.newDecoder()
	if f.values != nil {
		f.revertValues()
		s.values = f.values
		s.Keys = f.versions
		s.frozen = nil
		d.loaded = uint32(len(f.versions))
	}
	s.frozen = append(s.frozen, f)
	err = d.readAll(index, f.stream)
	return d.meta, err
}

// revertValues undoes the writes since the snapshot was taken.
func (f *frozen) revertValues() {
	for _, block := range f.undo {
		for len(block) > 0 {
			key := binary.LittleEndian.Uint32(block)
			f.versions[key-1], block = f.values.loadRecord(block[4:], key)
		}
	}
	f.forget()
}
