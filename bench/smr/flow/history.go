package flow

import "github.com/consbench/consbench/bench/smr"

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

// history is a queue of the messages in flight, oldest first. It is a ring that grows on demand.
type history struct {
	ring    []message // its length is zero or a power of two
	head, n int
}

func (h *history) at(i int) *message { return &h.ring[(h.head+i)&(len(h.ring)-1)] }

// push adds a message. If the queue is full, it replaces the newest one. That loses a
// round-trip sample but no bytes, because message.end is cumulative.
func (h *history) push(m message) {
	switch {
	case h.n == maxHistory:
		h.n--
	case h.n == len(h.ring):
		grown := make([]message, max(16, 2*h.n))
		for i := range h.n {
			grown[i] = *h.at(i)
		}
		h.ring, h.head = grown, 0
	}
	*h.at(h.n) = m
	h.n++
}

// oldest returns the first message, or nil if there is none.
func (h *history) oldest() *message {
	if h.n == 0 {
		return nil
	}
	return h.at(0)
}

// popThrough removes the messages up to number seq. It returns the last of them, or nil if
// there is none. The result is valid until the next push.
func (h *history) popThrough(seq uint64) (last *message) {
	for h.n > 0 && h.at(0).seq <= seq {
		last = h.at(0)
		h.head, h.n = (h.head+1)&(len(h.ring)-1), h.n-1
	}
	return last
}

func (h *history) clear() { h.n = 0 }
