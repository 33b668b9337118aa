package smrtest

import (
	"container/heap"
	"math/bits"

	"github.com/consbench/consbench/bench/smr"
)

type eventKind uint8

const (
	evDeliver   eventKind = iota // a message arrives
	evTick                       // a deadline passes
	evDurable                    // records up to number become durable
	evPersisted                  // the core is notified of that
	evTurn                       // the output of earlier inputs is processed
	evSnapshot                   // a local snapshot becomes durable
	evTransfer                   // a peer's snapshot arrives
	evInstalled                  // a peer's snapshot becomes durable
	evCall                       // fn: clients and faults
)

// event is something that happens to the replica at position to. The incarnation field
// prevents events from before a crash from reaching the restarted replica.
type event struct {
	kind        eventKind
	from, to    int16
	incarnation uint32
	number      uint64
	buf         []byte
	lent        int // the number of bytes at the end of buf that are passed as a separate body
	snap        *snapshot
	fn          func()
}

// timed is an event in the queue.
type timed struct {
	event
	at  smr.Time
	seq uint64
}

// eventHeap implements [heap.Interface].
type eventHeap []*timed

func (h eventHeap) Len() int      { return len(h) }
func (h eventHeap) Swap(i, j int) { h[i], h[j] = h[j], h[i] }
func (h *eventHeap) Push(t any)   { *h = append(*h, t.(*timed)) }
func (h *eventHeap) Pop() any     { return removeLast(h) }

func (h eventHeap) Less(i, j int) bool {
	return h[i].at < h[j].at || h[i].at == h[j].at && h[i].seq < h[j].seq
}

// removeLast removes the last element of a list and returns it.
func removeLast[S ~[]T, T any](list *S) T {
	last := (*list)[len(*list)-1]
	*list = (*list)[:len(*list)-1]
	return last
}

// queue is a heap of events, ordered by time and then by when they were pushed.
type queue struct {
	heap eventHeap
	free []*timed // reused, because [Allocs] also counts the allocations of the world
	seq  uint64
}

func (q *queue) push(at smr.Time, e event) {
	if len(q.free) == 0 {
		q.free = append(q.free, new(timed))
	}
	q.seq++
	t := removeLast(&q.free)
	*t = timed{e, at, q.seq}
	heap.Push(&q.heap, t)
}

func (q *queue) next() smr.Time {
	if len(q.heap) == 0 {
		return smr.Never
	}
	return q.heap[0].at
}

func (q *queue) pop() event {
	t := heap.Pop(&q.heap).(*timed)
	q.free = append(q.free, t)
	return t.event
}

// buffers recycles message buffers in power-of-two size classes.
type buffers struct{ free [32][][]byte }

// sizeClass returns the binary logarithm of the capacity of a buffer for n bytes.
func sizeClass(n int) int { return bits.Len(uint(max(n, 64) - 1)) }

func (b *buffers) get(n int) []byte {
	class := sizeClass(n)
	if len(b.free[class]) > 0 {
		return removeLast(&b.free[class])[:n]
	}
	return make([]byte, n, 1<<class)
}

func (b *buffers) put(buf []byte) {
	class := sizeClass(cap(buf))
	b.free[class] = append(b.free[class], buf)
}

// poison overwrites a buffer after a core has returned, to detect a core that retained it.
func poison(buf []byte) {
	for i := range buf {
		buf[i] = 0xdb
	}
}
