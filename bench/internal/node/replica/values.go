package replica

import (
	"encoding/binary"
	"math/bits"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/support/crc32c"
)

// segmentBytes limits the size of one allocation for values, unless a single value is larger.
const segmentBytes = 1 << 20

// values holds the value of each key of a key-value workload. Keys are numbered from 1. Values are
// overwritten in place.
type values struct {
	keys, size int
	block      int      // see segmentBytes
	shift      int      // a segment holds 1<<shift values
	segments   [][]byte // allocated as the keys are loaded

	mixed *mixedValues // replaces segments if the values differ in size; size is then their mean
}

// newValues returns a store without memory for its values. See preload and extend.
func newValues(keys, size, block int, mixed MixedSizes) *values {
	v := &values{keys: keys, size: size, block: block, shift: max(0, bits.Len(uint(block/max(size, 1)))-1)}
	if mixed.Sizes != nil {
		v.mixed = &mixedValues{MixedSizes: mixed, byKey: make([][]byte, keys)}
	}
	return v
}

// blank returns a new store for the same keys and sizes.
func (v *values) blank() *values {
	var mixed MixedSizes
	if v.mixed != nil {
		mixed = v.mixed.MixedSizes
	}
	return newValues(v.keys, v.size, v.block, mixed)
}

// extend allocates memory for the keys up to last.
func (v *values) extend(last uint32) {
	for first := len(v.segments) << v.shift; first < int(last); first += 1 << v.shift {
		v.segments = append(v.segments, make([]byte, min(1<<v.shift, v.keys-first)*v.size))
	}
}

// preload gives every key its initial value.
func (v *values) preload() {
	if m := v.mixed; m != nil {
		for key := uint32(1); int(key) <= v.keys; key++ {
			command.PutInitial(m.resize(key, m.Sizes.Initial(m.Seed, m.group, key)), key)
		}
		return
	}
	v.extend(uint32(v.keys))
	for key := uint32(1); int(key) <= v.keys; key++ {
		command.PutInitial(v.get(key), key)
	}
}

func (v *values) get(key uint32) []byte {
	i := int(key - 1)
	if v.mixed != nil {
		return v.mixed.byKey[i]
	}
	return v.segments[i>>v.shift][i&(1<<v.shift-1)*v.size:][:v.size]
}

// setValue overwrites the value of key, whose version was previous.
func (s *State) setValue(key uint32, previous uint64, value []byte) {
	stored := s.values.get(key)
	for _, f := range s.frozen {
		f.preserve(key, previous, stored)
	}
	if m := s.values.mixed; m != nil {
		stored = m.resize(key, len(value))
	}
	copy(stored, value)
}

// bytes returns the size of all versions and values. It is an estimate if their sizes differ.
func (v *values) bytes() int { return v.keys * (8 + v.size) }

// ValuesSum returns a checksum of the version and the value of every key, or 0 if the workload is
// not a key-value workload. It reads the whole state, so it is meant for the end of a run.
func (s *State) ValuesSum() uint32 {
	if s.values == nil {
		return s.valuesSum
	}
	var sum uint32
	for _, segment := range s.values.segments {
		sum = crc32c.Update(sum, segment)
	}
	if m := s.values.mixed; m != nil {
		for _, value := range m.byKey {
			sum = crc32c.Update(sum+uint32(len(value)), value)
		}
	}
	versions := make([]byte, 0, 4<<10)
	for _, version := range s.Keys {
		versions = binary.LittleEndian.AppendUint64(versions, version)
		if len(versions) == cap(versions) {
			sum = crc32c.Update(sum, versions)
			versions = versions[:0]
		}
	}
	return crc32c.Update(sum, versions)
}

// keySet is a set of keys or record numbers, with one bit for each.
type keySet []uint64

func newKeySet(keys int) keySet { return make(keySet, keys/64+1) }

// add adds key and reports whether it was missing.
func (s keySet) add(key uint32) bool {
	missing := s[key/64]&(1<<(key%64)) == 0
	s[key/64] |= 1 << (key % 64)
	return missing
}

// remove removes key and reports whether it was present.
func (s keySet) remove(key uint32) bool {
	present := int(key/64) < len(s) && s[key/64]&(1<<(key%64)) != 0
	if present {
		s[key/64] &^= 1 << (key % 64)
	}
	return present
}

// next returns the lowest key in the set that is at least from, or 0 if there is none.
func (s keySet) next(from uint32) uint32 {
	mask := ^uint64(0) << (from % 64) // It hides the lower keys of the first word.
	for i := from / 64; int(i) < len(s); i++ {
		if w := s[i] & mask; w != 0 {
			return i*64 + uint32(bits.TrailingZeros64(w))
		}
		mask = ^uint64(0)
	}
	return 0
}
