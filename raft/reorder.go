package raft

import (
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/window"
)

// reorderBuffer holds entries from the current leader that arrived before their predecessors,
// so that the leader has to resend only what was lost. The entries are not part of the log:
// they are not written to disk, acknowledged or considered in elections.
type reorderBuffer struct {
	entries []earlyEntry // in ascending order of index, without duplicates
	bytes   int          // their encoded size
}

// earlyEntry is an entry with the term of its predecessor, for the consistency check.
type earlyEntry struct {
	window.Encoded
	prevTerm uint64
}

// add takes over the memory of those entries of an append that it keeps. It drops the entries
// that would make the buffer larger than limit bytes.
func (b *reorderBuffer) add(prevTerm uint64, entries []window.Encoded, limit int) {
	for i := range entries {
		e := &entries[i]
		size := window.EncodedSize(len(e.Data))
		at := sort.Search(len(b.entries), func(j int) bool { return b.entries[j].Index >= e.Index })
		duplicate := at < len(b.entries) && b.entries[at].Index == e.Index
		if !duplicate && b.bytes+size <= limit {
			b.entries = slices.Insert(b.entries, at, earlyEntry{*e, prevTerm})
			b.bytes += size
			e.Place = arena.Place{}
		}
		prevTerm = e.Ballot
	}
}

// drop removes the first n entries, and releases those that the log has not taken over.
func (b *reorderBuffer) drop(n int) {
	for i := range b.entries[:n] {
		e := &b.entries[i]
		b.bytes -= window.EncodedSize(len(e.Data))
		if e.Place.Block != nil {
			e.Place.Block.Release()
		}
	}
	b.entries = slices.Delete(b.entries, 0, n)
}

// clear removes all entries.
func (b *reorderBuffer) clear() { b.drop(len(b.entries)) }

// gaps appends to dst the first flow.MaxGaps ranges in (matched, sent] that the buffer lacks.
func (b *reorderBuffer) gaps(dst []flow.Range, matched, sent uint64) []flow.Range {
	next := matched + 1
	rest := b.entries
	for len(rest) > 0 && len(dst) < flow.MaxGaps {
		first := rest[0].Index
		if first > next {
			dst = append(dst, flow.Range{Lo: next, Hi: first - 1})
		}
		run := sort.Search(len(rest), func(i int) bool { return rest[i].Index != first+uint64(i) })
		next = max(next, first+uint64(run))
		rest = rest[run:]
	}
	if next <= sent && len(dst) < flow.MaxGaps {
		dst = append(dst, flow.Range{Lo: next, Hi: sent})
	}
	return dst
}

// storeEarly moves the buffered entries that now follow the matched part of the log into the
// log. Each passes the consistency check, as if its append had arrived only now. It reports
// whether it stored any.
func (c *core) storeEarly() (stored bool) {
	a := &c.acks
	b := &c.early
	n := 0
	for ; n < len(b.entries) && b.entries[n].Index <= a.matched+1; n++ {
		e := &b.entries[n]
		if e.Index <= a.matched || a.matched < c.log.base() || c.log.term(a.matched) != e.prevTerm {
			continue
		}
		if c.storeEntry(&e.Encoded) {
			a.matched = e.Index
			stored = true
		}
	}
	b.drop(n)
	return stored
}
