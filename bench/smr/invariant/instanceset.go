package invariant

import "github.com/consbench/consbench/bench/smr"

// instanceSet is a set of instances. Instance i is bit i%64 of word i/64. The zero value is empty.
type instanceSet []uint64

// end returns an instance that is greater than every member.
func (s instanceSet) end() smr.Instance { return smr.Instance(64 * len(s)) }

func (s instanceSet) has(id smr.Instance) bool {
	return id < s.end() && s[id/64]&(1<<(id%64)) != 0
}

func (s *instanceSet) add(id smr.Instance) {
	for id >= s.end() {
		*s = append(*s, 0)
	}
	(*s)[id/64] |= 1 << (id % 64)
}

// remove removes id, which must be a member.
func (s instanceSet) remove(id smr.Instance) { s[id/64] &^= 1 << (id % 64) }

func (s instanceSet) equal(other instanceSet) bool {
	for id := range max(s.end(), other.end()) {
		if s.has(id) != other.has(id) {
			return false
		}
	}
	return true
}
