package epaxos

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr/arena"
)

// maxCopied is the size up to which an entry is copied to share a packet with entries that are not
// next to it in memory.
const maxCopied = 2 << 10

// packet builds the head and the body of one message or record after the other.
type packet struct {
	items []byte
	place arena.Place // of the body; zero if the body is at the end of copies
	body  int         // the size of the body

	heads, copies []byte // the memory of the finished packets
}

func (p *packet) size() int { return len(p.items) + p.body }

// follows reports whether the entry of an instance directly follows the body in memory.
func (p *packet) follows(in *instance) bool {
	return p.place.Block == in.place.Block && p.place.Offset+p.body == in.place.Offset
}

// takes reports whether the entry of an instance can be added to the body.
func (p *packet) takes(in *instance) bool {
	cheapToCopy := in.size() <= maxCopied && (p.place.Block == nil || p.body <= maxCopied)
	return p.body == 0 || p.follows(in) || cheapToCopy
}

// addEntry adds an entry that the packet takes.
func (p *packet) addEntry(in *instance) {
	switch {
	case p.body == 0:
		p.place = in.place
	case !p.follows(in):
		if p.place.Block != nil {
			p.copies = append(p.copies, p.place.Bytes(p.body)...)
			p.place = arena.Place{}
		}
		p.copies = append(p.copies, in.place.Bytes(in.size())...)
	}
	p.body += in.size()
}

// finish returns the packet and starts the next one. h is nil for a record. The results stay valid
// until a packet is built after the next call of rewind.
func (p *packet) finish(n int, h *header) (head, body []byte, place arena.Place) {
	start := len(p.heads)
	p.heads = binary.AppendUvarint(p.heads, uint64(n))
	if h != nil {
		p.heads = h.append(p.heads)
	}
	p.heads = append(binary.AppendUvarint(p.heads, uint64(len(p.items))), p.items...)
	head = p.heads[start:len(p.heads):len(p.heads)]
	place = p.place
	if place.Block != nil {
		body = place.Bytes(p.body)
	} else if p.body > 0 {
		body = p.copies[len(p.copies)-p.body : len(p.copies) : len(p.copies)]
	}
	p.items = p.items[:0]
	p.place = arena.Place{}
	p.body = 0
	return head, body, place
}

// rewind lets the next packets reuse the memory of the finished ones.
func (p *packet) rewind() { p.heads, p.copies = p.heads[:0], p.copies[:0] }
