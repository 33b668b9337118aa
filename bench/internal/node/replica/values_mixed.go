package replica

import (
	"math/bits"

	"github.com/consbench/consbench/bench/workload"
)

// MixedSizes describes the values of a key-value state whose writes differ in size.
type MixedSizes struct {
	Sizes workload.Sizes // nil if all values have the same size
	Seed  uint64         // that of the clients, which verify the initial values
	group int
}

// meanValueSize returns the mean size of a value in bytes.
func (o *Options) meanValueSize() int { return int(o.Mixed.Sizes.MeanOr(o.ValueSize)) }

// mixedValues stores values of different sizes. Each is in a buffer whose capacity is the next power of two, so the
// memory follows the mean size instead of the largest. Buffers are reused, and one is allocated only when more
// values need its capacity than ever before.
type mixedValues struct {
	MixedSizes
	byKey [][]byte     // the value of key k is at k-1
	spare [32][][]byte // unused buffers, by the logarithm of their capacity
}

// capacityShift returns the logarithm of the capacity of a buffer for size bytes.
func capacityShift(size int) int { return bits.Len(uint(max(size, 8) - 1)) }

// resize changes the size of a key's value, and returns the value for the caller to fill.
func (m *mixedValues) resize(key uint32, size int) []byte {
	value := m.byKey[key-1]
	if shift := capacityShift(size); cap(value) != 1<<shift {
		m.release(value)
		value = m.take(shift)
	}
	m.byKey[key-1] = value[:size]
	return value[:size]
}

func (m *mixedValues) release(buffer []byte) {
	if buffer != nil {
		shift := capacityShift(cap(buffer))
		m.spare[shift] = append(m.spare[shift], buffer)
	}
}

func (m *mixedValues) take(shift int) []byte {
	spare := m.spare[shift]
	if len(spare) == 0 {
		return make([]byte, 1<<shift)
	}
	m.spare[shift] = spare[:len(spare)-1]
	return spare[len(spare)-1]
}

// mixedHeadSize is the size of what precedes such a value in a snapshot: version u64, size u32.
const mixedHeadSize = 12

// hasMixedRecords reports whether the records of a section differ in size. The layout then has their mean size.
func (s *State) hasMixedRecords(sec section) bool {
	return sec == sectionKeys && s.values != nil && s.values.mixed != nil
}

// recordSize returns the size in bytes of the record of a key in a snapshot.
func (m *mixedValues) recordSize(key uint32) int { return mixedHeadSize + len(m.byKey[key-1]) }
