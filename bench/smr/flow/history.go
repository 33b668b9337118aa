package flow

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// message describes a message in flight.
type message struct {
	seq         uint64
	sentAt      smr.Time
	size        int
	end         uint64   // Link.sent, including this message
	ackedBefore uint64   // Link.acked when the message was sent
	ackedAt     smr.Time // Link.ackedAt when the message was sent
}

// maxHistory bounds the memory that is used for a peer that never replies.
const maxHistory = 1 << 14

// history is a queue of the messages in flight, oldest first.
type history struct{ fifo.Queue[message] }

// push adds a message. If the queue is full, it replaces the newest one. That loses a
// round-trip sample but no bytes, because message.end is cumulative.
func (h *history) push(m message) {
	if h.Len() == maxHistory {
		*h.Back() = m
	} else {
		h.Push(m)
	}
}

// popThrough removes the messages up to number seq. It returns the last of them, or nil if
// there is none. The result is valid until the next push.
func (h *history) popThrough(seq uint64) (last *message) {
	for h.Len() > 0 && h.Front().seq <= seq {
		last = h.Front()
		h.Drop(1)
	}
	return last
}
