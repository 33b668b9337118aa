package epaxos

import (
	"cmp"
	"math/bits"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// keyTable finds the instances that conflict with an entry. For each key, it knows the highest instance
// of each owner that writes the key, and the highest that reads it. It is exact, and it stays small
// because it forgets the keys that have only sealed instances.
//
// Every replica looks up every command, so the cost is in cache misses. Most keys have a single
// instance that is not sealed, which fits in the slot. Only the others have a row.
type keyTable struct {
	n     int
	slots []keySlot // a hash table with linear probing; the length is a power of two
	used  int       // the number of slots that are not empty
	rows  vector    // each row has n columns for the writes of each owner, followed by n for the reads

	// Scratch space.
	found     []*keySlot // the slot of each access
	live      []keySlot
	spareRows vector
	touched   uint32 // keeps the compiler from removing the loads that fill the cache
}

// keySlot holds the instances that access one key.
type keySlot struct {
	key    uint32
	kind   slotKind
	column uint16 // of a single instance, as in a row
	value  uint64 // the number of a single instance, or the offset of the row
}

type slotKind uint8

const (
	emptySlot slotKind = iota
	singleSlot
	rowSlot
)

// prefault gives an empty table the size that it usually reaches under load, and touches its pages.
func (t *keyTable) prefault() {
	const typicalKeys = 1 << 14
	t.slots = make([]keySlot, 4*typicalKeys)
	t.live = make([]keySlot, typicalKeys)
	clear(t.slots)
	clear(t.live)
}

func (t *keyTable) row(s *keySlot) (writes, reads vector) {
	r := t.rows[s.value:]
	return r[:t.n], r[t.n : 2*t.n]
}

// owner returns the owner of the instance in a single slot.
func (t *keyTable) owner(s *keySlot) int {
	if int(s.column) >= t.n {
		return int(s.column) - t.n
	}
	return int(s.column)
}

// home returns the position at which the search for a key starts.
func (t *keyTable) home(key uint32) int {
	return int(uint64(key) * 0x9e3779b97f4a7c15 >> bits.LeadingZeros64(uint64(len(t.slots)-1)))
}

// slot returns the slot that has key, or the empty one where it belongs.
func (t *keyTable) slot(key uint32) *keySlot {
	for i := t.home(key); ; i++ {
		if s := &t.slots[i&(len(t.slots)-1)]; s.kind == emptySlot || s.key == key {
			return s
		}
	}
}

// makeRoom ensures that there is room for more keys. It removes the keys that sealed covers.
func (t *keyTable) makeRoom(more int, sealed vector) {
	if 2*(t.used+more) <= len(t.slots) {
		return
	}
	live, rows := t.live[:0], t.spareRows[:0]
	for i := range t.slots {
		switch s := &t.slots[i]; {
		case s.kind == rowSlot:
			if writes, reads := t.row(s); !sealed.covers(writes) || !sealed.covers(reads) {
				live = append(live, keySlot{key: s.key, kind: rowSlot, value: uint64(len(rows))})
				rows = append(append(rows, writes...), reads...)
			}
		case s.value > sealed[t.owner(s)]: // The value of an empty slot is 0.
			live = append(live, *s)
		}
	}
	t.live = live
	t.used = len(live)
	t.rows, t.spareRows = rows, t.rows
	if size := 1 << bits.Len(uint(4*(t.used+more))); size > len(t.slots) {
		t.slots = make([]keySlot, size)
	} else {
		clear(t.slots)
	}
	for _, s := range live {
		*t.slot(s.key) = s
	}
}

// conflicts adds the instances that conflict with the accesses to deps, which may be nil. It may omit
// sealed instances.
func (t *keyTable) conflicts(accesses []smr.Access, sealed, deps vector) {
	t.makeRoom(len(accesses), sealed)
	// No branch depends on these loads, so their cache misses overlap.
	touched := t.touched
	for _, a := range accesses {
		touched += t.slots[t.home(a.Key)].key
	}
	t.touched = touched
	t.found = t.found[:0]
	for _, a := range accesses {
		s := t.slot(a.Key)
		switch {
		case s.kind == emptySlot:
			s.key = a.Key
			s.kind = singleSlot
			t.used++
		case deps == nil:
		case s.kind == rowSlot:
			writes, reads := t.row(s)
			deps.raise(writes)
			if a.Write {
				deps.raise(reads)
			}
		case a.Write || int(s.column) < t.n:
			owner := t.owner(s)
			deps[owner] = max(deps[owner], s.value)
		}
		t.found = append(t.found, s)
	}
}

// add is like conflicts, and then records that the instance makes the accesses.
func (t *keyTable) add(in *instance, accesses []smr.Access, sealed, deps vector) {
	t.conflicts(accesses, sealed, deps)
	for i, a := range accesses {
		s, column := t.found[i], in.owner
		if !a.Write {
			column += t.n
		}
		switch {
		case s.kind == rowSlot:
			t.rows[int(s.value)+column] = max(t.rows[int(s.value)+column], in.seq)
		case s.value <= sealed[t.owner(s)]:
			s.column = uint16(column)
			s.value = in.seq
		case int(s.column) == column:
			s.value = max(s.value, in.seq)
		default:
			offset := len(t.rows)
			t.rows = append(t.rows, make(vector, 2*t.n)...)
			t.rows[offset+int(s.column)], t.rows[offset+column] = s.value, in.seq
			*s = keySlot{key: a.Key, kind: rowSlot, value: uint64(offset)}
		}
	}
}

// accessesOf returns the accesses of the entry of an instance. It reuses the memory of dst.
func (c *replica) accessesOf(dst []smr.Access, in *instance) []smr.Access {
	if c.cfg.Accesses == nil {
		return append(dst[:0], smr.Access{Write: true})
	}
	return c.cfg.Accesses(dst[:0], in.data())
}

// index adds the entry of an instance to the key table, so that the conflicting entries that this
// replica pre-accepts later depend on it. It adds the earlier conflicts to deps, which may be nil.
func (c *replica) index(in *instance, deps vector) {
	if !in.indexed && in.hasEntry() {
		in.indexed = true
		c.accesses = c.accessesOf(c.accesses, in)
		c.keys.add(in, c.accesses, c.marks.sealed, deps)
	}
}

// sortAccesses sorts by key. Among the accesses to one key, the writes come first.
func sortAccesses(accesses []smr.Access) {
	order := func(a smr.Access) uint64 {
		if a.Write {
			return uint64(a.Key) << 1
		}
		return uint64(a.Key)<<1 | 1
	}
	slices.SortFunc(accesses, func(a, b smr.Access) int { return cmp.Compare(order(a), order(b)) })
}

// overlap reports whether an access in others conflicts with one in the result of sortAccesses.
func overlap(sorted, others []smr.Access) bool {
	for _, b := range others {
		i, ok := slices.BinarySearchFunc(sorted, b.Key, func(a smr.Access, key uint32) int { return cmp.Compare(a.Key, key) })
		if ok && sorted[i].Conflicts(b) {
			return true
		}
	}
	return false
}
