package netsim

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// queue is a priority queue of slot numbers, ordered by time and then by insertion. It is a
// 4-ary heap of 16-byte keys without pointers, so a node's children share a cache line and
// moving keys needs no write barriers.
type queue struct {
	keys []key
	seq  uint64

	// unsorted is set unless the keys are in order. A sorted slice is a valid heap, and a short one is
	// faster to maintain.
	unsorted bool
}

// maxSorted is the length up to which a queue stays sorted. It is sorted again at half of that length.
const maxSorted = 64

// key is an element of a queue. rank holds a sequence number in its high bits and a slot
// number in its low bits. Sequence numbers are unique, so they alone order the ranks.
type key struct {
	at   smr.Time
	rank uint64
}

const (
	slotBits = 24
	maxSlots = 1 << slotBits
	maxSeq   = 1<<(64-slotBits) - 1
)

func (k key) slot() uint32 { return uint32(k.rank & (maxSlots - 1)) }

func before(a, b key) bool { return a.at < b.at || a.at == b.at && a.rank < b.rank }

func (q *queue) push(at smr.Time, slot uint32) {
	if slot >= maxSlots || q.seq == maxSeq {
		panic("netsim: too many events for the event queue")
	}
	k := key{at, q.seq<<slotBits | uint64(slot)}
	q.seq++
	q.keys = append(q.keys, k)
	i := len(q.keys) - 1
	q.unsorted = q.unsorted || i >= maxSorted
	if !q.unsorted {
		i = 0
		for before(q.keys[i], k) { // The last key is k itself.
			i++
		}
		copy(q.keys[i+1:], q.keys[i:])
		q.keys[i] = k
		return
	}
	for i > 0 {
		parent := (i - 1) / 4
		if before(q.keys[parent], k) {
			break
		}
		q.keys[i] = q.keys[parent]
		i = parent
	}
	q.keys[i] = k
}

// restore reorders the keys after their times were changed. A sorted slice is a valid heap.
func (q *queue) restore() {
	slices.SortFunc(q.keys, func(a, b key) int { return cmp.Or(cmp.Compare(a.at, b.at), cmp.Compare(a.rank, b.rank)) })
}

// matching returns the keys whose slots match, in the order in which they were pushed. The
// caller may change their times, and must then call restore.
func (q *queue) matching(match func(slot uint32) bool) (keys []*key) {
	for i := range q.keys {
		if match(q.keys[i].slot()) {
			keys = append(keys, &q.keys[i])
		}
	}
	slices.SortFunc(keys, func(a, b *key) int { return cmp.Compare(a.rank, b.rank) })
	return keys
}

// pop removes the first key. The queue must not be empty.
func (q *queue) pop() key {
	if q.unsorted && len(q.keys) <= maxSorted/2 {
		q.restore()
		q.unsorted = false
	}
	top := q.keys[0]
	if !q.unsorted {
		q.keys = q.keys[:copy(q.keys, q.keys[1:])]
		return top
	}
	n := len(q.keys) - 1
	k := q.keys[n]
	q.keys = q.keys[:n]
	keys := q.keys
	i := 0
	for {
		child := 4*i + 1
		if child >= n {
			break
		}
		least := keys[child]
		for j := child + 1; j < min(4*i+5, n); j++ {
			if before(keys[j], least) {
				least, child = keys[j], j
			}
		}
		if before(k, least) {
			break
		}
		keys[i] = least
		i = child
	}
	keys[i] = k
	return top
}
