package replica

import (
	"fmt"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
)

// maxMissing bounds the gaps that a receiver tracks, and thereby the work for one chunk.
const maxMissing = 1024

// incoming is a snapshot that is being received. Its chunks may arrive in any order.
type incoming struct {
	from        smr.NodeID
	description              // id is 0 before the first transfer
	bytes       []byte       // the snapshot from offset base on
	extent      uint64       // the end of the last range that is known to have been sent
	gaps        []flow.Range // the missing bytes before extent, in ascending order
	received    uint64       // the number of bytes that have arrived
	echo        uint64       // the highest message number seen
	heard       smr.Time     // when the transfer began or received last grew

	decoder *decoder // nil once the stream has ended
	decoded uint64   // the number of bytes that were passed to decoder
	base    uint64   // the offset of bytes in the snapshot; at most decoded
	contact smr.Time // when the last chunk or probe arrived
}

// contiguous returns the offset of the first missing byte.
func (in *incoming) contiguous() uint64 {
	if len(in.gaps) > 0 {
		return in.gaps[0].Lo
	}
	return in.extent
}

// add stores the bytes of c that are still missing. It ignores a chunk that would create too
// many gaps. The sender learns of that like of any other loss.
func (in *incoming) add(c *chunk, maxGaps int) {
	in.echo = max(in.echo, c.seq)
	start, end := c.offset, c.offset+uint64(len(c.data))
	if end > in.extent {
		if n := len(in.gaps); n > 0 && in.gaps[n-1].Hi+1 == in.extent {
			in.gaps[n-1].Hi = end - 1
		} else if n < maxGaps {
			in.gaps = append(in.gaps, flow.Range{Lo: in.extent, Hi: end - 1})
		} else {
			return
		}
		in.extent = end
		if n := int(end - in.base); n > len(in.bytes) {
			in.bytes = slices.Grow(in.bytes, n-len(in.bytes))[:n]
		}
	}
	i := sort.Search(len(in.gaps), func(i int) bool { return in.gaps[i].Hi >= start })
	for start < end && i < len(in.gaps) && in.gaps[i].Lo < end {
		g := in.gaps[i]
		lo, hi := max(g.Lo, start), min(g.Hi, end-1)
		rest := make([]flow.Range, 0, 2)
		if g.Lo < lo {
			rest = append(rest, flow.Range{Lo: g.Lo, Hi: lo - 1})
		}
		if hi < g.Hi {
			rest = append(rest, flow.Range{Lo: hi + 1, Hi: g.Hi})
		}
		if len(in.gaps)-1+len(rest) > maxGaps {
			return
		}
		in.received += uint64(copy(in.bytes[lo-in.base:hi+1-in.base], c.data[lo-start:]))
		in.gaps = slices.Replace(in.gaps, i, i+1, rest...)
		i += len(rest)
	}
}

// chunk processes a snapshot chunk and reports whether it was well formed.
func (s *snapshotter) chunk(now smr.Time, from smr.NodeID, data []byte) (ok bool) {
	c, ok := decodeChunk(data)
	if !ok {
		return false
	}
	in := &s.in
	competes := from != in.from || c.id < in.id
	progressing := in.decoder != nil && now < in.heard+max(s.silence(), 2*s.pause)
	switch {
	case from == in.from && c.id == in.id:
		if c.description != in.description {
			return false
		}
	case c.offset != 0 || c.index <= s.g.state.applied():
		s.g.traceDrop(from, data, nil, "its snapshot is unknown to the recipient or outdated")
		s.acknowledge(now, from, chunkAck{id: c.id})
		return true
	case s.saving != 0:
		s.g.traceDrop(from, data, nil, "the previous snapshot is still being saved")
		s.blocking = true
		return true
	case competes && progressing:
		s.g.traceDrop(from, data, nil, "another snapshot is being received")
		return true // If competing senders or late chunks could restart the transfer, it might never finish.
	case s.g.host.mux != nil && !s.g.host.mux.admits(s.g, from, data):
		s.g.traceDrop(from, data, nil, "its snapshot must wait for the host to admit it")
		return true
	default:
		*in = incoming{from: from, description: c.description, heard: now}
		s.startReceiving(now)
	}
	end := c.offset + uint64(len(c.data))
	beyondWindow := end > in.decoded+s.streamWindow()
	beyondStream := in.decoder == nil && end > in.decoded
	if beyondStream {
		return false
	}
	if beyondWindow { // A late first chunk has restarted a transfer whose sender is far ahead.
		s.g.traceDrop(from, data, nil, "the recipient has lost the earlier chunks")
		s.acknowledge(now, from, chunkAck{id: c.id})
		return true
	}
	in.contact = now
	before := in.received
	in.add(&c, s.g.Limits.Gaps)
	if len(in.gaps) == s.g.Limits.Gaps {
		s.g.Core.Probes.Hit(probe.ReplicaSnapshotGapLimit)
	}
	if in.received > before {
		s.pause = max(s.pause, now-in.heard)
		in.heard = now
	}
	s.acknowledgeIncoming(now)
	return true
}

// acknowledgeIncoming reports the progress of the incoming transfer to its sender.
func (s *snapshotter) acknowledgeIncoming(now smr.Time) {
	in := &s.in
	received := s.in.decoded
	if s.arrived != nil {
		received-- // The sender would start another transfer while this one is being saved.
	}
	gaps := min(len(in.gaps), flow.MaxGaps, (s.g.Core.MaxFrame-ackHeader)/gapSize)
	s.acknowledge(now, in.from, chunkAck{in.id, received, in.echo, in.gaps[:gaps]})
}

func (s *snapshotter) acknowledge(now smr.Time, to smr.NodeID, a chunkAck) {
	s.head = a.append(s.head[:0])
	s.frame(now, to, channelAck, nil)
}

// startReceiving prepares for the stream of a transfer that has just begun.
func (s *snapshotter) startReceiving(now smr.Time) {
	s.writing.close()
	s.writing = nil
	s.began = now
	s.in.decoder = s.g.state.newReplacement()
	s.since = now
	s.in.bytes = make([]byte, 0, s.streamBuffer())
	if s.file != nil {
		s.file.Begin(now)
	}
}

// stopReceiving forgets the incoming stream. If its sender continues, it is told to start again.
func (s *snapshotter) stopReceiving(now smr.Time) {
	s.in = incoming{}
	if s.file != nil {
		s.file.Discard(now)
	}
}

// continueReceiving decodes the next part of the incoming stream and writes it to the log, so
// that little remains to be done when the stream ends.
func (s *snapshotter) continueReceiving(now smr.Time) {
	in := &s.in
	caughtUp := s.g.state.applied() >= in.index
	senderGone := now > in.contact+16*s.silence()+2*s.pause
	if caughtUp || senderGone {
		s.stopReceiving(now)
		return
	}
	n := min(in.contiguous()-in.decoded, 2*uint64(s.g.Limits.MailPerTurn))
	if s.fileFull() {
		return
	}
	s.since = now
	if n == 0 {
		return
	}
	part := in.bytes[in.decoded-in.base:][:n]
	d := in.decoder
	err := d.write(part)
	if err == nil && d.done() && d.state.applied() < in.index {
		err = fmt.Errorf("%w: it began at index %d and ends at index %d", ErrImage, in.index, d.state.applied())
	}
	if err != nil {
		s.g.Failed(s.g.id, err)
		s.stopReceiving(now)
		return
	}
	if s.file != nil {
		s.file.Write(now, part)
		s.g.pollLog(now)
	}
	in.decoded += n
	if done := in.decoded - in.base; 2*done >= uint64(len(in.bytes)) {
		in.bytes = append(in.bytes[:0], in.bytes[done:]...)
		in.base = in.decoded
	}
	if !d.done() {
		s.acknowledgeIncoming(now)
		return
	}
	in.decoder = nil
	in.bytes = nil
	s.meta = append(s.meta[:0], d.meta...)
	s.arrived = d.state
	s.save(now, d.state)
}
