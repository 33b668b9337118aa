package tcp

import (
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// overflow is a queue of the bytes that a socket has not accepted yet. It retains lent bodies instead of
// copying them, because a sender whose socket is full would otherwise slow down further.
type overflow struct {
	pieces fifo.Queue[piece]
	size   int         // the total length of the pieces
	copies arena.Arena // the memory for bytes that are not lent
}

// piece is a run of queued bytes. It holds a reference to their block.
type piece struct {
	data  []byte
	block *arena.Block
}

// add appends data, which is in block. If block is nil, add copies the data.
func (q *overflow) add(data []byte, block *arena.Block) {
	if len(data) == 0 {
		return
	}
	q.size += len(data)
	if block != nil {
		block.Hold()
		q.pieces.Push(piece{data, block})
		return
	}
	at := q.copies.Take(len(data))
	copied := at.Block.Bytes[at.Offset : at.Offset+len(data)] // Its capacity lets the piece grow.
	copy(copied, data)
	if q.pieces.Len() > 0 && q.pieces.Back().block == at.Block {
		last := q.pieces.Back() // It ends where the copy begins, so one write covers both.
		last.data = last.data[:len(last.data)+len(data)]
		at.Block.Release()
		return
	}
	q.pieces.Push(piece{copied, at.Block})
}

// front appends the oldest bytes to parts, up to its capacity. They stay valid until they are removed.
func (q *overflow) front(parts [][]byte) [][]byte {
	count := min(q.pieces.Len(), cap(parts)-len(parts))
	for _, p := range q.pieces.Items()[:count] {
		parts = append(parts, p.data)
	}
	return parts
}

// remove drops the oldest n bytes.
func (q *overflow) remove(n int) {
	q.size -= n
	for n > 0 {
		first := q.pieces.Front()
		if n < len(first.data) {
			first.data = first.data[n:]
			return
		}
		n -= len(first.data)
		first.block.Release()
		*first = piece{}
		q.pieces.Drop(1)
	}
}
