package consistency

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// Operation is one command on a key. ID is the value that it writes, if it writes, and
// Found is the previous value that it returned. Return is negative if there was no
// response; the operation may then have taken effect at any time after Call, or never.
type Operation struct {
	Client       int
	Key          uint32
	Node         smr.NodeID // that answered, or was asked if none did; None if that is unknown
	ID           uint64
	Op           command.Op
	Stale        bool   // it is a read that may return any value that its key has had; [Stream] does not support it
	Expect       uint64 // of a compare-and-swap
	Call, Return int64  // ns
	Found        uint64
}

// Unreported is the Found of a response that does not name the previous value. The operation is then a
// write, or a compare-and-swap that failed although an earlier response had shown its expected value.
// [Stream] does not support it.
const Unreported = ^uint64(0)

// Mismatched reports whether the operation is a compare-and-swap that failed on an unknown value.
func (o *Operation) Mismatched() bool {
	return o.Op == command.CompareAndSwap && o.Found == Unreported && o.Return >= 0
}

// OnlyReads reports whether the operation is of a kind that never writes. The ID of such an
// operation is not a version, and the ID of a Get may equal that of a write.
func (o *Operation) OnlyReads() bool { return o.Op == command.Read || o.Op == command.Get }

// writes reports whether the operation wrote its ID to the key, according to its response.
func (o *Operation) writes() bool {
	return o.Op == command.Write || o.Op == command.CompareAndSwap && o.Found == o.Expect
}

// History is the clients' record of their operations on keys.
type History struct {
	Operations []Operation
	Part       bool // the history is a sample, so a value may come from an omitted operation

	// Unsearched is set by a check. It counts the keys whose failed compare-and-swaps could only be checked
	// one at a time.
	Unsearched int
}

// Linearizable reports whether the history is consistent with a single copy of each key,
// where each operation takes effect between its call and its return (Herlihy and Wing,
// "Linearizability", 1990). A sample of a linearizable history is also accepted.
//
// In general this check needs an exponential search. Here every value is written only once
// and every response includes the previous value, so the responses determine the order.
// Time and memory therefore depend only on the number of operations. That also holds for writes
// with an [Unreported] value. Only failed compare-and-swaps without a value need a search, which is bounded.
func (h *History) Linearizable() bool { return h.Plausible() && h.search() }

// Plausible is like [History.Linearizable] without the search, so it may miss a violation.
func (h *History) Plausible() bool {
	_, ok := h.order()
	return ok
}

// Bounds of all times. Their sum with any time is an int64.
const (
	always = -1 << 61
	never  = 1 << 61
)

// span is of a group of operations: the latest call and the earliest return.
type span struct{ call, end int64 }

var empty = span{always, never}

func (s *span) add(o span) { s.call, s.end = max(s.call, o.call), min(s.end, o.end) }

// append adds operations that take effect after all of s. It reports false if one of
// them had returned before one of s was called.
func (s *span) append(o span) bool {
	fits := o.end >= s.call
	s.add(o)
	return fits
}

// value is what a key held for a while: the ID of a command, or 0 in the beginning.
type value struct {
	key uint32
	id  uint64
}

// version is a value together with the operations that wrote or returned it.
type version struct {
	value
	written bool
	first   bool // the value before it is not known
	write   span // of the operation that wrote it
	reads   span // of those that found it and left it there
	next    int  // the version that replaced it, 0 = none
}

// versions are those of all keys. The one at 0 stands for none.
type versions struct {
	all []version
	at  map[value]int
}

func (v *versions) of(key uint32, id uint64) int {
	at := value{key, id}
	i, known := v.at[at]
	if !known {
		i = len(v.all)
		v.at[at] = i
		v.all = append(v.all, version{value: at, reads: empty})
		if id == 0 {
			v.all[i].written, v.all[i].first, v.all[i].write = true, true, span{always, always}
		}
	}
	return i
}

// replace records that o overwrote the value found. It reports false if another operation
// has already overwritten that value.
func (v *versions) replace(o *Operation, found uint64, end int64) bool {
	before, after := v.of(o.Key, found), v.of(o.Key, o.ID)
	if v.all[before].next != 0 || v.all[after].written {
		return false
	}
	v.all[before].next = after
	v.all[after].written, v.all[after].write = true, span{o.Call, end}
	return true
}

// order returns the values of each key in an order that is consistent with the history. It
// reports false if there is no such order.
func (h *History) order() (order []value, ok bool) {
	n := len(h.Operations)
	v := versions{all: make([]version, 1, n+2), at: make(map[value]int, n+1)}
	open := map[value]*Operation{}
	for i := range h.Operations {
		o := &h.Operations[i]
		switch {
		case o.Return < 0:
			if !o.OnlyReads() {
				open[value{o.Key, o.ID}] = o
			}
		case o.Mismatched():
		case o.Stale:
			v.all[v.of(o.Key, o.Found)].reads.add(span{always, o.Return})
		case o.Found == Unreported:
			w := v.of(o.Key, o.ID)
			v.all[w].written, v.all[w].first, v.all[w].write = true, true, span{o.Call, o.Return}
		case o.writes():
			if !v.replace(o, o.Found, o.Return) {
				return nil, false
			}
		default:
			v.all[v.of(o.Key, o.Found)].reads.add(span{o.Call, o.Return})
		}
	}
	// An operation without a response took effect if another operation returned its value.
	// The remaining ones can be ignored. The loop also visits the versions that it adds.
	for i := 1; i < len(v.all); i++ {
		if v.all[i].written {
			continue
		}
		switch o := open[v.all[i].value]; {
		case o == nil && h.Part:
			v.all[i].written, v.all[i].first, v.all[i].write = true, true, empty
		case o == nil:
			return nil, false // nobody wrote it
		case o.Op == command.Write:
			v.all[i].written, v.all[i].first, v.all[i].write = true, true, span{o.Call, never}
		case !v.replace(o, o.Expect, never):
			return nil, false
		}
	}
	if !h.mismatchesFit(&v) {
		return nil, false
	}
	return v.sort()
}

// sort puts the versions of each key one after another.
//
// From a first version on the chain of those that replaced each other is fixed, and
// nothing comes between them. Chain a must precede chain b if one of a had returned before
// one of b was called: a.end < b.call. Unless b must precede a as well, which no order
// satisfies, b.end >= a.call, so that a.call+a.end < b.call+b.end: sorted by that sum the
// chains are in order if there is one (compare Gibbons and Korach, "Testing shared
// memories", 1997). What was sorted is then checked like what the answers gave.
func (v *versions) sort() (order []value, ok bool) {
	type chain struct {
		span
		first int
	}
	var chains []chain
	reached := 1
	for i := range v.all {
		if !v.all[i].first {
			continue
		}
		c := chain{empty, i}
		for j := i; j != 0; j = v.all[j].next {
			if !c.append(v.all[j].write) || !c.append(v.all[j].reads) {
				return nil, false
			}
			reached++
		}
		chains = append(chains, c)
	}
	if reached < len(v.all) {
		return nil, false // Some versions overwrote each other in a cycle.
	}
	slices.SortFunc(chains, func(a, b chain) int {
		return cmp.Or(cmp.Compare(v.all[a.first].key, v.all[b.first].key), cmp.Compare(a.call+a.end, b.call+b.end))
	})
	order = make([]value, 0, len(v.all)-1)
	before := empty
	for i, c := range chains {
		if i > 0 && v.all[c.first].key != v.all[chains[i-1].first].key {
			before = empty
		}
		if !before.append(c.span) {
			return nil, false
		}
		for j := c.first; j != 0; j = v.all[j].next {
			order = append(order, v.all[j].value)
		}
	}
	return order, true
}
