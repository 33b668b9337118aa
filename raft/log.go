package raft

import (
	"fmt"
	"sort"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// mark is the extra data that Raft stores with each entry.
type mark struct {
	end uint64 // total encoded size of all entries up to and including this one
}

// raftLog is the in-memory log. It holds the entries after the base index, without gaps.
// All indexes are inclusive:
//
//	applied <= delivered <= commit <= last
//	durable <= submitted <= last
//
// At a leader whose disk is slower than those of a quorum, commit may exceed durable.
type raftLog struct {
	w        *window.Window[mark] // the entries in (base, last]; their terms never decrease
	baseTerm uint64               // term of the entry at the base, the index just before the first entry
	baseEnd  uint64               // mark.end of that entry
	lastEnd  uint64               // mark.end of the last entry, or baseEnd if the log is empty

	submitted uint64 // returned in Ready.Records
	durable   uint64 // confirmed by Persisted, without gaps
	commit    uint64 // known to be committed; it never decreases after Start
	delivered uint64 // returned in Ready.Committed
	applied   uint64 // confirmed by Applied, or covered by a snapshot

	overwritten uint64 // last Ready that logged an entry which was later truncated; used only for a probe
}

func newLog(capacity int, base, baseTerm uint64) raftLog {
	return raftLog{
		w: window.New[mark](capacity, base), baseTerm: baseTerm,
		submitted: base, durable: base, commit: base, delivered: base, applied: base,
	}
}

func (l *raftLog) base() uint64 { return l.w.First() - 1 }
func (l *raftLog) last() uint64 { return l.w.Last() }

// term returns the term of entry i, which must be the base or a later entry of the log.
func (l *raftLog) term(i uint64) uint64 {
	if i == l.base() {
		return l.baseTerm
	}
	s := l.w.At(i)
	if s == nil {
		panic(fmt.Sprintf("raft: no entry %d in [%d, %d]", i, l.w.First(), l.last()))
	}
	return s.Ballot
}

// end returns mark.end of entry i; indexes before the base count as the base.
func (l *raftLog) end(i uint64) uint64 {
	switch {
	case i == l.last():
		return l.lastEnd
	case i <= l.base():
		return l.baseEnd
	}
	return l.w.At(i).X.end
}

// bytes returns the encoded size of the entries in (lo, hi].
func (l *raftLog) bytes(lo, hi uint64) int { return int(l.end(hi) - l.end(lo)) }

// lastTerm returns the term of the last entry.
func (l *raftLog) lastTerm() uint64 { return l.term(l.last()) }

// upToDate reports whether a log ending in (index, term) is at least as up to date
// as this one (5.4.1).
func (l *raftLog) upToDate(index, term uint64) bool {
	t := l.lastTerm()
	return term > t || (term == t && index >= l.last())
}

// firstLacked returns the first index that this log lacks of one ending in (index, term), or 0 if that is
// unknown. If two logs end in the same term, one is a prefix of the other (5.3).
func (l *raftLog) firstLacked(index, term uint64) uint64 {
	if l.last() > 0 && l.lastTerm() != term {
		return 0
	}
	return min(l.last(), index) + 1
}

// append adds e after the last entry. It returns false if the log is full.
func (l *raftLog) append(tag smr.Tag, e *window.Encoded) bool {
	e.Index = l.last() + 1
	s := l.w.Keep(tag, e)
	if s == nil {
		return false
	}
	l.lastEnd += uint64(window.EncodedSize(len(e.Data)))
	s.X.end = l.lastEnd
	return true
}

// truncate removes entry i and all later ones, because they conflict with the leader's log.
// If a write of the removed entries is still in flight, its completion does not make their
// replacements durable, because those do not carry its Ready number.
func (l *raftLog) truncate(i uint64) {
	if i <= l.commit {
		panic(fmt.Sprintf("raft: truncating committed entry %d, commit %d", i, l.commit))
	}
	if i <= l.submitted {
		l.overwritten = max(l.overwritten, l.w.At(l.submitted).Number)
	}
	l.lastEnd = l.end(min(i-1, l.last()))
	l.w.Truncate(i)
	l.submitted = min(l.submitted, i-1)
	l.durable = min(l.durable, i-1)
}

// confirm advances durable over the entries that the Readys up to number have logged.
func (l *raftLog) confirm(number uint64) {
	for i := l.durable + 1; i <= l.submitted; i++ {
		if s := l.w.At(i); s.Number == 0 || s.Number > number {
			break
		}
		l.durable = i
	}
}

// stamp records that the Ready with the given number logs the entries in [lo, next).
func (l *raftLog) stamp(lo, next, number uint64) {
	for i := max(lo, l.submitted+1); i < next; i++ {
		l.w.At(i).Number = number
	}
	l.submitted = max(l.submitted, next-1)
}

// release frees the entries up to i, which must be applied and durable.
func (l *raftLog) release(i uint64) {
	l.baseTerm = l.term(i)
	l.baseEnd = l.end(i)
	l.w.Release(i)
}

// reset empties the log and makes (index, term) its base, after a snapshot has replaced it.
func (l *raftLog) reset(index, term uint64) {
	l.baseEnd = l.lastEnd
	l.w.Truncate(l.w.First())
	l.w.Release(index)
	l.baseTerm = term
	l.submitted = index
	l.durable = index
	l.commit = index
	l.delivered = index
	l.applied = index
}

// firstFrom returns the lowest index in [base, last+1] whose term is at least t. Terms
// never decrease along the log, so it uses binary search.
func (l *raftLog) firstFrom(t uint64) uint64 {
	base := l.base()
	return base + uint64(sort.Search(int(l.last()+1-base), func(i int) bool { return l.term(base+uint64(i)) >= t }))
}

// halfFull reports whether uncommitted entries occupy half of the log's slots. The other
// half is reserved for the no-ops of future leaders. A leader without room for its no-op
// can commit nothing, and therefore cannot free any space.
func (l *raftLog) halfFull() bool {
	return l.last()-l.commit >= (l.w.Limit()-l.base())/2
}

// room returns the free space in the log, in bytes and in slots.
func (l *raftLog) room() (bytes int, slots uint64) {
	return l.w.Capacity() - l.w.Bytes(), l.w.Limit() - l.last()
}

// lastWhere returns the highest index in (base, top] for which holds returns true, or base if there is
// none. Those indexes must be consecutive and start at base+1. The search takes time in the logarithm
// of their number.
func lastWhere(base, top uint64, holds func(index uint64) bool) uint64 {
	// The step is the distance covered so far, so the usual results, base and base+1, need the fewest calls.
	step := uint64(1)
	for start := base; base+step <= top && holds(base+step); step = base - start {
		base += step
	}
	for step /= 2; step > 0; step /= 2 {
		if base+step <= top && holds(base+step) {
			base += step
		}
	}
	return base
}
