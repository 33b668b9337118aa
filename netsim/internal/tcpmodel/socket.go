// Package tcpmodel models one end of an established TCP connection on Linux with CUBIC and TCP_NODELAY.
// It decides when bytes are sent and when they can be read. It counts bytes and does not hold them.
//
// The model has selective and delayed acknowledgements (RFC 2018, RFC 5681), slow start with HyStart, CUBIC
// (RFC 9438), the decay of an idle window (RFC 2861), RACK and tail loss probes (RFC 8985), proportional rate
// reduction (RFC 6937), timeouts with backoff (RFC 6298), the reversal of needless reductions (RFC 3522,
// RFC 3708) and the send buffer. Where Linux differs from an RFC, the model follows Linux. Every constant comes
// from one of the two, and none was fitted to a measurement.
//
// It leaves out the receive window, segmentation offloads, pacing, ECN and the kernel's CPU time.
// All arithmetic uses integers, so the results are the same on every platform.
package tcpmodel

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

const (
	// Headers is the size of the IPv4 and TCP headers of a packet, with the timestamp option.
	Headers = 52
	// MSS is the most data that fits into one Ethernet packet.
	MSS = 1500 - Headers
	// SendBuffer is the most data that may be unacknowledged. It is the default maximum of tcp_wmem.
	SendBuffer = 4 << 20

	millisecond = smr.Time(time.Millisecond)
)

// Packet is a TCP segment, an acknowledgement or both. The zero value acknowledges nothing.
type Packet struct {
	Resent bool // it is a retransmission

	data      span
	ack       int64    // all bytes before this one have arrived
	sacks     [3]span  // later bytes that have arrived; three blocks fit beside the timestamp option
	duplicate bool     // the packet answers data that had already arrived (D-SACK)
	sent      smr.Time // the timestamp
	echo      smr.Time // the timestamp of the packet that made ack advance
}

// Size returns the size of the IP packet.
func (p *Packet) Size() int { return Headers + int(p.data.len()) }

// Socket is one end of a connection. Its owner calls Expire at the time that Deadline returns, which any call
// can change.
type Socket struct {
	output func(Packet)
	in     receiver
	rtt    roundTrip
	window window

	// Positions in the outgoing stream: acked <= sent <= written.
	acked, sent, written int64
	segments             fifo.Queue[segment] // they cover the bytes from acked to sent
	lastSent             smr.Time            // when data was last sent
	serial               uint64              // the number of that transmission

	scoreboard
	recovery
	timers
}

// NewSocket returns a socket whose handshake has measured the round-trip time rtt. It passes its packets to
// output, which must not call the socket.
func NewSocket(now, rtt smr.Time, output func(Packet)) *Socket {
	s := &Socket{output: output, window: newWindow(), lastSent: now, timers: stoppedTimers}
	s.in.ackAt = smr.Never
	s.SetRoundTrip(rtt)
	return s
}

// SetRoundTrip replaces all that the socket knows about the round-trip time with a single measurement.
func (s *Socket) SetRoundTrip(rtt smr.Time) {
	s.rtt = roundTrip{smoothed: rtt, deviation: rtt / 2, least: rtt}
}

// Write appends n bytes to the outgoing stream. Those that do not fit into the send buffer wait for room.
func (s *Socket) Write(now smr.Time, n int64) {
	if s.acked == s.written {
		s.window.restart(now-s.lastSent, s.rtt.timeout())
	}
	s.written += n
	s.transmit(now)
}

// Receive processes a packet from the other end.
func (s *Socket) Receive(now smr.Time, p *Packet) {
	s.in.receive(now, p)
	s.acknowledge(now, p)
	s.transmit(now)
	if s.in.ackAt <= now {
		s.Acknowledge(now)
	}
}

// Acknowledge sends a packet without data.
func (s *Socket) Acknowledge(now smr.Time) { s.output(s.in.packet(now, span{})) }

// Received returns the number of bytes that have arrived in order.
func (s *Socket) Received() int64 { return s.in.next }

// Unacknowledged returns the number of bytes that were written and have not been acknowledged.
func (s *Socket) Unacknowledged() int64 { return s.written - s.acked }

// WaitingSince returns since when data has been in flight without an advance of the acknowledgements, or Never.
func (s *Socket) WaitingSince() smr.Time { return s.waitingSince }

// WindowFull reports whether data waits for the congestion window.
func (s *Socket) WindowFull() bool { return s.sendable() > 0 }

// BufferFull reports whether data waits because the whole send buffer is in flight.
func (s *Socket) BufferFull() bool { return s.sendable() == 0 && s.sent < s.written }

// inFlight returns the number of segments that are believed to be in the network.
func (s *Socket) inFlight() int { return s.segments.Len() - s.sacked - s.lost }

// sendable returns the number of bytes in the send buffer that have never been sent.
func (s *Socket) sendable() int64 { return min(s.written, s.acked+SendBuffer) - s.sent }

// transmit sends as much as the window allows, beginning with the lost segments.
func (s *Socket) transmit(now smr.Time) {
	for s.lost > 0 && s.inFlight() < s.window.size {
		s.repair(now)
	}
	before := s.sent
	for s.sendable() > 0 && s.inFlight() < s.window.size {
		s.sendNew(now)
	}
	if s.sent > before {
		s.scheduleProbe(now)
	}
	if s.sent > before || s.sendable() > 0 {
		s.window.noteUse(s.inFlight(), s.segments.Len(), span{s.acked, s.sent})
	}
}

// sendNew sends the next segment for the first time.
func (s *Socket) sendNew(now smr.Time) {
	if s.inFlight() == 0 {
		s.window.skipIdle(now, now-s.lastSent)
	}
	if s.segments.Len() == 0 {
		s.waitingSince = now
		s.restartTimeout(now)
	}
	end := s.sent + min(s.sendable(), MSS)
	s.segments.Push(segment{span: span{s.sent, end}})
	s.sent = end
	s.send(now, s.segments.Back())
}

// resend sends a segment again.
func (s *Socket) resend(now smr.Time, g *segment) {
	g.resent = true
	s.send(now, g)
}

func (s *Socket) send(now smr.Time, g *segment) {
	s.serial++
	s.sentInRecovery++
	s.lastSent = now
	g.sentAt, g.serial = now, s.serial
	s.history.Push(transmission{g.start, g.serial})
	p := s.in.packet(now, g.span)
	p.Resent = g.resent
	s.output(p)
}
