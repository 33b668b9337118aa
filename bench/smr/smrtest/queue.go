package smrtest

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/minheap"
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

// queue holds events, ordered by time and then by when they were pushed.
type queue struct {
	heap minheap.Heap[smr.Time, *event]
	free fifo.Queue[*event] // reused with their buffers, because [Allocs] also counts the allocations of the world
	seq  uint64
}

// push adds a copy of e and of its message.
func (q *queue) push(at smr.Time, e event) {
	if q.free.Len() == 0 {
		q.free.Push(new(event))
	}
	queued := q.free.Pop()
	e.buf = append(queued.buf[:0], e.buf...)
	*queued = e
	q.seq++
	q.heap.Push(minheap.Item[smr.Time, *event]{Key: at, Tie: q.seq, Value: queued})
}

// next returns the time of the first event, or Never if there is none.
func (q *queue) next() smr.Time {
	if len(q.heap) == 0 {
		return smr.Never
	}
	return q.heap[0].Key
}

// poison overwrites a buffer after a core has returned, to detect a core that retained it.
func poison(buf []byte) {
	for i := range buf {
		buf[i] = 0xdb
	}
}
