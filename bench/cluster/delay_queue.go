package cluster

import (
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// DelayQueue is a first-in, first-out queue that holds bytes until they are due.
type DelayQueue struct {
	data   []byte
	chunks []chunk
	read   int // bytes of data already delivered
	done   int // chunks already delivered
}

// chunk describes bytes that are delivered together.
type chunk struct {
	due  smr.Time // never earlier than that of the previous chunk
	size int
	to   replica.Answers
}

// Add queues a copy of data.
func (q *DelayQueue) Add(due smr.Time, data []byte, to replica.Answers) {
	q.data = append(q.data, data...)
	q.chunks = append(q.chunks, chunk{due, len(data), to})
}

// Size returns the number of queued bytes.
func (q *DelayQueue) Size() int { return len(q.data) - q.read }

// Pop removes the first chunk. Its data is valid until the next call of Add or Compact.
func (q *DelayQueue) Pop() (due smr.Time, data []byte, to replica.Answers) {
	c := q.chunks[q.done]
	q.read += c.size
	q.done++
	return c.due, q.data[q.read-c.size : q.read], c.to
}

// Deliver delivers the chunks that are due. It returns when the next one is due, or Never.
func (q *DelayQueue) Deliver(now smr.Time) (next smr.Time) {
	for q.done < len(q.chunks) && q.chunks[q.done].due <= now {
		_, data, to := q.Pop()
		to.Send(data)
	}
	q.Compact()
	if q.done == len(q.chunks) {
		return smr.Never
	}
	return q.chunks[q.done].due
}

// DeliverCommands is like Deliver for a queue of commands, which it appends to box. It leaves those that do not
// fit in the queue, so next may not be after now.
func (q *DelayQueue) DeliverCommands(now smr.Time, box *mailbox.Box) (next smr.Time) {
	const piece = 1 << 20 // A larger chunk might never fit, because other clients also fill the box.
	defer q.Compact()
	for q.done < len(q.chunks) {
		c := &q.chunks[q.done]
		if c.due > now {
			return c.due
		}
		data := q.data[q.read : q.read+c.size]
		n := FirstCommands(data, piece, piece)
		if !box.Append(data[:n], nil) {
			return c.due
		}
		q.read += n
		c.size -= n
		if c.size == 0 {
			q.done++
		}
	}
	return smr.Never
}

// Compact reuses the space of the removed chunks if that is most of the buffer.
func (q *DelayQueue) Compact() {
	if q.done > len(q.chunks)/2 {
		q.data = q.data[:copy(q.data, q.data[q.read:])]
		q.chunks = q.chunks[:copy(q.chunks, q.chunks[q.done:])]
		q.read, q.done = 0, 0
	}
}

// Clear drops all queued data.
func (q *DelayQueue) Clear() { q.data, q.chunks, q.read, q.done = q.data[:0], q.chunks[:0], 0, 0 }
