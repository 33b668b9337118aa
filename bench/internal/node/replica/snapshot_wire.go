package replica

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/watch"
)

const (
	chunkHeader = 32 // the encoded size of a chunk without its data
	ackHeader   = 24 // the encoded size of a chunkAck without its gaps
	gapSize     = 16 // the encoded size of one gap
)

// chunk is a part of a snapshot's stream. A chunk without data is a probe: it tells the receiver that
// everything before offset has been sent. The encoding is little endian:
//
//	0      8        16       24      32
//	+------+--------+--------+-------+---- - -
//	| id   | index  | offset | seq   | data
//	+------+--------+--------+-------+---- - -
type chunk struct {
	description
	offset uint64
	seq    uint64 // the message number from flow.Link
	data   []byte
}

// description is the part of the header that is the same in all chunks of a transfer.
type description struct {
	id    uint64 // identifies the transfer at the sender; never 0
	index uint64 // the last applied entry when the stream began; it may end at a later one
}

func (c *chunk) appendHeader(dst []byte) []byte {
	return appendWords(dst, c.id, c.index, c.offset, c.seq)
}

// decodeChunk reports false if b is not a well-formed chunk. The result refers to b.
func decodeChunk(b []byte) (c chunk, ok bool) {
	if len(b) < chunkHeader {
		return c, false
	}
	c = chunk{description{word(b, 0), word(b, 1)}, word(b, 2), word(b, 3), b[chunkHeader:]}
	return c, c.id != 0 && c.index != 0 && c.seq != 0 && c.offset <= math.MaxInt64
}

// chunkAck is the reply to a chunk. It is encoded as 64-bit little-endian values: id, received,
// echo, and the first and last offset of each gap.
type chunkAck struct {
	id       uint64
	received uint64       // the number of bytes that were decoded
	echo     uint64       // the highest message number seen, or 0 if the receiver does not know the transfer
	gaps     []flow.Range // the first missing ranges, in ascending order
}

func (a *chunkAck) append(dst []byte) []byte {
	dst = appendWords(dst, a.id, a.received, a.echo)
	for _, g := range a.gaps {
		dst = appendWords(dst, g.Lo, g.Hi)
	}
	return dst
}

// decode reports false if b is not a well-formed acknowledgement. It reuses a.gaps.
func (a *chunkAck) decode(b []byte) (ok bool) {
	if len(b) < ackHeader || len(b) > ackHeader+flow.MaxGaps*gapSize || (len(b)-ackHeader)%gapSize != 0 {
		return false
	}
	*a = chunkAck{word(b, 0), word(b, 1), word(b, 2), a.gaps[:0]}
	for b = b[ackHeader:]; len(b) > 0; b = b[gapSize:] {
		g := flow.Range{Lo: word(b, 0), Hi: word(b, 1)}
		outOfOrder := len(a.gaps) > 0 && g.Lo <= a.gaps[len(a.gaps)-1].Hi
		if g.Lo > g.Hi || outOfOrder {
			return false
		}
		a.gaps = append(a.gaps, g)
	}
	return true
}

// frame sends s.head followed by body.
func (s *snapshotter) frame(now smr.Time, to smr.NodeID, channel uint8, body []byte) {
	s.g.counters.Sent(smr.CatchUp, len(s.head)+len(body))
	s.g.tracePiece(watch.PieceSent, to, channel, s.head, body)
	s.g.host.send(now, s.g, channel, &smr.Frame{To: to, Head: s.head, Body: body})
}
