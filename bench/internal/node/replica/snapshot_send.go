package replica

import (
	"cmp"
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
)

// firstChunk is the number of bytes that are sent before the receiver accepts a transfer.
const firstChunk = 1 << 10

// outgoing is the transfer of a snapshot to one peer. Its flow.Link decides how much is in flight,
// how large the chunks are, and which ranges are resent. Timers only send probes, whose replies
// reveal a lost chunk or acknowledgement.
type outgoing struct {
	peer     smr.NodeID
	wanted   bool // the core has asked for it since the last turn
	link     flow.Link
	maxChunk int // see Limits.Chunk

	requested smr.Time // until when the peer's own request for a snapshot is valid
	yieldsTo  *catchUp // nil unless the peer is a learner

	description          // id is 0 if no transfer is in progress
	bytes       []byte   // the snapshot from offset base on
	base        uint64   // the peer has acknowledged at least this many bytes
	end         uint64   // the length of the snapshot; math.MaxUint64 until encoder is done
	encoder     *encoder // produces the rest of the stream; nil once that is complete
	sent        uint64   // every byte before this offset has been sent at least once
	received    uint64   // the number of bytes that the peer has
	accepted    bool     // the peer has acknowledged a chunk of this transfer

	began     smr.Time // when the latest transfer began
	notBefore smr.Time // the earliest start of the transfer after one that the peer has refused
	progress  smr.Time // when the transfer began or received last grew
	lastSent  smr.Time // when the last chunk or probe was sent
	probeIn   smr.Time // the time from lastSent to the next probe
}

// stop ends the transfer.
func (o *outgoing) stop() {
	o.encoder.close()
	o.id = 0
	o.encoder = nil
	o.bytes = nil
}

// wanted records that the core has requested a snapshot for peer.
func (s *snapshotter) wanted(peer smr.NodeID) { s.outgoingTo(peer).wanted = true }

// requested records that a peer has asked for a snapshot; see [Group.lacksValues]. It repeats that
// after every heartbeat.
func (s *snapshotter) requested(peer smr.NodeID) {
	s.outgoingTo(peer).requested = s.g.host.now + 4*s.silence()
}

func (s *snapshotter) outgoingTo(peer smr.NodeID) *outgoing {
	for i := range s.out {
		if s.out[i].peer == peer {
			return &s.out[i]
		}
	}
	// The transfer aims for half of the core's queueing delay. Otherwise the core would see its
	// heartbeats wait in a queue, and would take their low rate for the capacity of the link.
	cfg := s.g.Core
	cfg.Heartbeat /= 2
	link := flow.NewLink(&cfg)
	link.Share(&cfg, peer)
	s.out = append(s.out, outgoing{peer: peer, link: link, maxChunk: s.g.Limits.Chunk})
	return &s.out[len(s.out)-1]
}

// send continues all transfers and returns when it must be called again.
func (g *Group) send(now smr.Time) smr.Time {
	s := &g.snapshot
	wake := s.wake(now)
	if g.catchUp != nil {
		g.catchUp.release()
	}
	for i := range s.out {
		o := &s.out[i]
		arrived := o.received == o.end
		idle := now >= s.idleAt(o)
		removed := g.isNonMember(o.peer)
		answered := arrived && o.id != 0
		if answered || removed || g.rd.Leader != g.id {
			o.requested = 0
		}
		wanted := o.wanted || now < o.requested
		o.wanted = false
		o.yieldsTo = nil
		if g.catchUp.covers(o.peer) {
			o.yieldsTo = g.catchUp
		}
		over := arrived || idle || removed
		switch {
		case o.id == 0 && !wanted:
			continue
		case !wanted && over:
			if !arrived {
				g.Core.Probes.Hit(probe.ReplicaSnapshotAbandoned)
			}
			o.stop() // The peer has caught up or was removed, or the core no longer leads.
			continue
		case o.id == 0 && now < o.notBefore:
			wake = min(wake, o.notBefore)
			continue
		case o.id == 0:
			s.begin(now, o)
		case arrived && idle:
			s.begin(now, o) // The previous snapshot was not enough.
		case o.encoder != nil && s.tooLong(o.encoder):
			s.begin(now, o)
		case arrived:
			wake = min(wake, s.idleAt(o))
			continue
		}
		if s.transmit(now, o) {
			wake = min(wake, now+stepInterval)
		}
		wake = min(wake, o.lastSent+o.probeIn)
	}
	if g.catchUp != nil {
		wake = min(wake, g.catchUp.probe())
	}
	return wake
}

// silence returns how long a peer that is up may take to respond on a link without a queue.
func (s *snapshotter) silence() smr.Time { return max(s.g.Core.ElectionMin, 2*s.g.Core.Heartbeat) }

// idleAt returns when a transfer without further progress counts as idle. The upper bound prevents
// one delayed reply from holding back the next transfer.
func (s *snapshotter) idleAt(o *outgoing) smr.Time {
	return o.progress + min(max(2*o.link.RoundTrip(), s.silence()), 16*s.silence())
}

// begin starts a transfer of the current state.
func (s *snapshotter) begin(now smr.Time, o *outgoing) {
	s.g.Core.Probes.Hit(probe.ReplicaSnapshotSent)
	s.ids++
	o.stop()
	o.began = now
	o.base = 0
	o.received = 0
	o.accepted = false
	o.progress = now
	o.probeIn = s.g.Core.Heartbeat
	o.description = description{s.ids, s.g.state.applied()}
	o.encoder = s.g.state.newEncoder(s.g.Limits.StreamFinal)
	o.end = math.MaxUint64
	first := min(firstChunk, o.maxChunk, int(s.streamWindow()))
	s.produce(o, first)
	o.link.Reset(now)
	o.link.SlowStart()
	if o.link.RoundTrip() == 0 {
		// A probe measures the round trip without the time that it takes to send a chunk.
		s.sendChunk(now, o, 0, 0, o.link.Send(now, chunkHeader))
	}
	o.sent = o.chunkEnd(0, uint64(min(len(o.bytes), first)))
	s.sendChunk(now, o, 0, o.sent, o.link.Send(now, chunkHeader+int(o.sent)))
}

// transmit sends the missing ranges and then new data, as far as the window allows. It sends a
// probe if nothing has been sent for a while. It reports whether it has stopped early to keep the
// iteration short.
func (s *snapshotter) transmit(now smr.Time, o *outgoing) (more bool) {
	for gap, ok := o.link.NextRepair(now); ok && o.mayUseInterface(); gap, ok = o.link.NextRepair(now) {
		s.g.Core.Probes.Hit(probe.ReplicaSnapshotResent)
		end := o.chunkEnd(gap.Lo, gap.Hi+1)
		from := min(max(gap.Lo, o.base), end) // A report can be older than the peer's progress.
		s.sendChunk(now, o, from, end, o.link.Resend(now, chunkHeader+int(end-from), flow.Range{Lo: gap.Lo, Hi: end - 1}))
	}
	step := 0
	limit := o.received + s.streamWindow()
	if o.encoder != nil {
		step = o.encoder.step(s.stepSize())
	}
	for o.maySendUpTo(limit) && o.mayUseInterface() {
		if o.encoder != nil && o.sent == o.base+uint64(len(o.bytes)) {
			more = step <= 0
			if more {
				break
			}
			s.produce(o, o.chunk()-o.chunk()/8) // The last value may exceed this size.
			step -= o.chunk()
		}
		end := o.chunkEnd(o.sent, min(o.base+uint64(len(o.bytes)), limit))
		s.sendChunk(now, o, o.sent, end, o.link.Send(now, chunkHeader+int(end-o.sent)))
		o.sent = end
	}
	if o.sent == limit {
		s.g.Core.Probes.Hit(probe.ReplicaSnapshotWindowFull)
	}
	if now < o.lastSent+o.probeIn {
		return more
	}
	offset := o.sent
	if !o.accepted {
		offset = 0 // Only a chunk at offset 0 can start a transfer at the receiver.
	}
	s.sendChunk(now, o, offset, offset, o.link.Send(now, chunkHeader))
	o.probeIn = min(2*o.probeIn, s.silence())
	return more
}

// chunkEnd returns the end of the chunk that starts at from and must not extend beyond limit.
func (o *outgoing) chunkEnd(from, limit uint64) uint64 {
	return min(from+uint64(o.chunk()), limit)
}

// chunk returns the size that the data of a chunk should not exceed.
func (o *outgoing) chunk() int {
	if c := o.yieldsTo; c != nil && c.schedule != nil {
		return min(o.link.Chunk(), c.schedule.Chunk(), o.maxChunk)
	}
	return min(o.link.Chunk(), o.maxChunk)
}

// maySendUpTo reports whether there is new data before limit, and the peer and the link are ready for it.
func (o *outgoing) maySendUpTo(limit uint64) bool {
	return o.accepted && o.sent < min(o.end, limit) && o.link.Open()
}

// mayUseInterface reports whether the other traffic of the replica leaves room for a chunk.
func (o *outgoing) mayUseInterface() bool { return o.yieldsTo == nil || o.yieldsTo.open() }

func (s *snapshotter) sendChunk(now smr.Time, o *outgoing, from, to, seq uint64) {
	c := chunk{description: o.description, offset: from, seq: seq}
	s.head = c.appendHeader(s.head[:0])
	var data []byte
	if from < to {
		data = o.bytes[from-o.base : to-o.base]
	}
	s.frame(now, o.peer, channelChunk, data)
	o.lastSent = now
	if c := o.yieldsTo; c != nil && c.schedule != nil {
		c.schedule.Send(now, chunkHeader+len(data))
	}
}

// ack processes an acknowledgement and reports whether it was well formed.
func (s *snapshotter) ack(now smr.Time, from smr.NodeID, data []byte) (ok bool) {
	a := &s.lastAck
	if !a.decode(data) {
		return false
	}
	for i := range s.out {
		o := &s.out[i]
		if o.peer != from || o.id != a.id || o.id == 0 {
			continue
		}
		missesUnsent := len(a.gaps) > 0 && a.gaps[len(a.gaps)-1].Hi >= o.sent
		startedAgain := a.echo > o.link.Echo() && a.received < o.received
		switch {
		case a.received > o.sent || missesUnsent:
			return false
		case a.echo == 0 || startedAgain:
			s.g.Core.Probes.Hit(probe.ReplicaSnapshotRefused)
			// The receiver has crashed, turned to another sender or caught up. In the last case, it
			// refuses every transfer until the core has noticed. In the others, a late first chunk can
			// make it start this transfer again, although the bytes that it acknowledged are gone.
			o.stop()
			o.notBefore = o.began + s.g.Core.Heartbeat
		case o.link.Acked(now, a.echo):
			outdated := o.index < s.g.state.applied()
			late := now-o.progress > 8*max(o.link.RoundTrip(), s.silence())
			if !o.accepted && outdated && late {
				// The peer was down. It would need a second snapshot after this outdated one.
				o.stop()
				break
			}
			o.link.Report(a.gaps)
			if a.received > o.received || !o.accepted {
				o.progress = now
				s.g.snapshotAcked(from)
			}
			a.received = max(a.received, o.received) // The bytes before that may be gone.
			o.received = a.received
			o.accepted = true
			o.probeIn = s.g.Core.Heartbeat
		}
	}
	return true
}

// streamWindow returns how far the sender of a stream may be ahead of the receiver's decoder.
func (s *snapshotter) streamWindow() uint64 {
	return uint64(cmp.Or(s.g.Limits.StreamWindow, max(s.g.Core.Inflight, 64<<10)))
}

// streamBuffer returns the capacity of the buffer at either end of a transfer. It is allocated at
// once, because growing it would copy megabytes into fresh memory within one iteration.
func (s *snapshotter) streamBuffer() int {
	return min(2*int(s.streamWindow())+2*s.g.Core.MaxFrame, int(s.size))
}

// produce encodes about n more bytes for o, and ends the stream if that is possible.
func (s *snapshotter) produce(o *outgoing, n int) {
	if o.accepted && cap(o.bytes) < s.streamBuffer() {
		o.bytes = append(make([]byte, 0, s.streamBuffer()), o.bytes...)
	}
	if done := o.received - o.base; 2*done >= uint64(len(o.bytes)) {
		o.bytes = append(o.bytes[:0], o.bytes[done:]...)
		o.base = o.received
	}
	o.bytes = o.encoder.appendRuns(o.bytes, n)
	if o.encoder.complete() {
		s.g.reachedOutOfOrder()
		s.g.atSnapshot()
		o.bytes = o.encoder.finish(o.bytes, s.g.core.Meta(s.g.state.applied(), nil))
		o.encoder = nil
		o.end = o.base + uint64(len(o.bytes))
	}
}
