package wal

import (
	"slices"

	"github.com/consbench/consbench/bench/smr/arena"
)

// recordHeader is the per-record overhead that Memory counts, for the length field that a
// log on disk would need.
const recordHeader = 4

// position is an offset in the log, counted from the first byte ever appended.
type position = uint64

// kept is a stored record. Its head is a copy. Its body is either a copy or a reference to
// the core's arena block.
type kept struct {
	start      position
	head, body placed
}

// placed are bytes in a block that the log holds. The zero value is empty.
type placed struct {
	arena.Place
	size int
}

func (p *placed) view() []byte {
	if p.size == 0 {
		return nil
	}
	return p.Bytes(p.size)
}

func (k *kept) end() position { return k.start + uint64(recordHeader+k.head.size+k.body.size) }

// holds lists the blocks that contain the records, in order. Consecutive records in one
// block share one reference, which makes releasing many records cheap.
type holds []held

type held struct {
	*arena.Block
	start, end position // of the records in it
	pinned     bool     // the block is pinned instead of held
}

func (h *held) release() {
	if h.pinned {
		h.Unpin()
	} else {
		h.Release()
	}
}

// add holds b for a record.
func (h *holds) add(b *arena.Block, start, end position) {
	if !h.extend(b, end) {
		b.Hold()
		*h = append(*h, held{b, start, end, false})
	}
}

// pin is like add, but only pins b.
func (h *holds) pin(b *arena.Block, start, end position) {
	if !h.extend(b, end) {
		b.Pin()
		*h = append(*h, held{b, start, end, true})
	}
}

// extend adds a record to the last block, and reports false if that is not b.
func (h holds) extend(b *arena.Block, end position) bool {
	n := len(h)
	if n == 0 || h[n-1].Block != b {
		return false
	}
	h[n-1].end = end
	return true
}

// drop releases the records that end at or before base.
func (h *holds) drop(base position) {
	n := 0
	for n < len(*h) && (*h)[n].end <= base {
		(*h)[n].release()
		n++
	}
	*h = slices.Delete(*h, 0, n)
}

// cut releases the records that start at or after end.
func (h *holds) cut(end position) {
	n := len(*h)
	for n > 0 && (*h)[n-1].start >= end {
		n--
		(*h)[n].release()
	}
	*h = slices.Delete(*h, n, len(*h))
}

// pageSize is the number of records in a page. It is small because every idle group has one page.
const pageSize = 8

// queue stores the records in reusable pages.
type queue struct {
	// Each page has pageSize records. With a pointer to an array, the check for nil would read the page, and so
	// every append to one of many groups would wait for a cache miss.
	pages       [][]kept
	first, next int // the records are those in between
}

func (q *queue) at(i int) *kept { return &q.pages[i/pageSize][i%pageSize] }

func (q *queue) len() int { return q.next - q.first }

// add makes room for a record behind the last one.
func (q *queue) add() *kept {
	if q.next/pageSize == len(q.pages) {
		more := make([][pageSize]kept, min(len(q.pages)+1, 64)) // A busy log allocates several at once.
		for i := range more {
			q.pages = append(q.pages, more[i][:])
		}
	}
	q.next++
	return q.at(q.next - 1)
}

// drop removes the records that end at or before base.
func (q *queue) drop(base position) {
	n := 0 // the number of pages that hold only such records
	for (n+1)*pageSize <= q.next && q.pages[n][pageSize-1].end() <= base {
		n++
	}
	if n > 0 {
		// Three reversals rotate the emptied pages to the end, where they are reused.
		slices.Reverse(q.pages[:n])
		slices.Reverse(q.pages[n:])
		slices.Reverse(q.pages)
		q.first = max(q.first-pageSize*n, 0)
		q.next -= pageSize * n
	}
	for q.first < q.next && q.at(q.first).end() <= base {
		q.first++
	}
}

// clearUnused makes the queue forget the blocks of removed records.
func (q *queue) clearUnused() {
	for p, page := range q.pages {
		clear(page[:min(max(q.first-pageSize*p, 0), pageSize)])
		clear(page[min(max(q.next-pageSize*p, 0), pageSize):])
	}
}
