package netsim

import (
	"math/rand/v2"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/netsim/internal/tcpmodel"
)

// The sizes that netsim/tcp uses.
const (
	frameHeaderSize = 20
	greetingSize    = 64       // about the size of a greeting; it only matters that it fits into one packet
	overflowSize    = 32 << 20 // the bytes that may wait for room in a socket
)

// synTimeout is the time after which a SYN is sent again (RFC 6298).
const synTimeout = smr.Time(time.Second)

// phase is the progress of an end towards a usable connection.
type phase uint8

const (
	disconnected phase = iota
	dialing            // it waits for the answer to a SYN
	greeting           // it waits for the peer's greeting
	connected
)

// The events of a tcpEnd.
const (
	deadlineEvent = iota
	writeEvent
)

// tcpEnd is one node's end of its successive connections to one peer. It models what netsim/tcp does with a
// socket: it connects, writes frames, reads them and gives up a dead connection.
type tcpEnd struct {
	net               *Virtual
	port              *tcpPort // nil while the node is down
	peer              smr.NodeID
	other             *tcpEnd
	out               *packetLine
	timer, writeTimer *Timer

	dials         bool
	everConnected bool
	latest        uint64   // the number of the last connection that this end has dialed or accepted
	pause         smr.Time // the longest wait before the next attempt
	jitter        *rand.Rand

	phase    phase
	retryAt  smr.Time // when to dial, to repeat the SYN or to send a keepalive, depending on the phase
	giveUpAt smr.Time // when the handshake fails, or an idle connection counts as dead

	connection     uint64           // the number of the current connection, or 0
	socket         *tcpmodel.Socket // nil before the phase greeting
	knowsRoundTrip bool             // false if the links may have been set up after the connection

	queued, written int64                   // the length of the outgoing stream, and the part that the socket has
	writes          fifo.Queue[streamWrite] // the rest
	inbound         fifo.Queue[streamFrame] // frames that the peer has sent and that have not arrived completely

	reported bool // PeerChanges last reported that the peer is up
	broke    bool // a connection has ended since the last PeerChanges

	stats     TCPStats
	counted   smr.Time  // the time up to which stats is complete
	limit     *smr.Time // the element of stats.Limited that has applied since then, or nil
	stalledAt smr.Time  // when the connection counts as stalled, unless acknowledgements arrive
}

// streamWrite says when the outgoing stream reaches the socket, up to the position end.
type streamWrite struct {
	at  smr.Time
	end int64
}

// streamFrame is a frame that arrives when the stream has arrived up to the position end.
type streamFrame struct {
	from *virtualPort
	mail Mail
	end  int64
}

// hasRoom reports whether the queues at both ends can take a frame of the given size.
func (e *tcpEnd) hasRoom(size int) bool {
	if dst := e.other.port; dst != nil && dst.pending+size+frameCost > e.net.MailBound {
		return false
	}
	waiting := e.queued - e.written + e.socket.Unacknowledged()
	return waiting <= TCPBuffer || waiting+int64(frameHeaderSize+size) <= TCPBuffer+overflowSize
}

// write passes size bytes to the socket at the given time. That is a separate event even if the time is now, so
// the frames of one iteration of the event loop share packets.
func (e *tcpEnd) write(at smr.Time, size int) {
	e.queued += int64(size)
	e.writes.Push(streamWrite{at, e.queued})
	e.writeTimer.Set(e.writes.Front().at)
}

// flush performs the writes that are due.
func (e *tcpEnd) flush(now smr.Time) {
	before := e.written
	for e.writes.Len() > 0 && e.writes.Front().at <= now {
		e.written = e.writes.Pop().end
	}
	if e.writes.Len() > 0 {
		e.writeTimer.Set(e.writes.Front().at)
	}
	if !e.knowsRoundTrip {
		e.knowsRoundTrip = true
		e.socket.SetRoundTrip(e.roundTrip())
	}
	e.socket.Write(now, e.written-before)
}

// roundTrip returns the time that a handshake would measure.
func (e *tcpEnd) roundTrip() smr.Time {
	return e.out.line.link.Delay.Base + e.other.out.line.link.Delay.Base
}

func (e *tcpEnd) send(p *packet) {
	fate := e.out.send(p)
	if fate.Copies > 0 && e.port != nil {
		fate.Copies = 1 // Stats counts duplicated frames, and TCP delivers none.
		e.port.stats.Count(&fate)
	}
}

// receive processes a packet from the peer.
func (e *tcpEnd) receive(now smr.Time, p *packet) {
	greets := p.kind == packetSegment && p.connection > e.latest
	if greets && e.port != nil {
		e.reset(now)
		e.openSocket(now, p.connection)
		e.write(now, greetingSize)
		e.establish(now)
	}
	current := p.connection == e.connection
	switch {
	case p.kind == packetReset:
		if current {
			e.disconnect(now)
		}
	case p.kind == packetSyn && e.port != nil:
		e.send(&packet{kind: packetSynAck, connection: p.connection})
	case !current:
		e.send(&packet{kind: packetReset, connection: p.connection})
	case p.kind == packetSynAck:
		if e.phase == dialing {
			e.openSocket(now, p.connection)
			e.write(now, greetingSize)
			e.phase, e.retryAt, e.giveUpAt = greeting, smr.Never, now+smr.Time(TCPDialTimeout)
		}
	case p.kind == packetKeepalive:
		e.socket.Acknowledge(now)
	default:
		e.socket.Receive(now, &p.segment)
		e.read(now)
	}
	if current && e.phase == connected {
		e.heard(now)
	}
	e.update(now)
}

// read delivers the frames that have arrived completely.
func (e *tcpEnd) read(now smr.Time) {
	v, received := e.net, e.socket.Received()
	if e.phase == greeting && received >= greetingSize {
		e.establish(now)
	}
	for e.inbound.Len() > 0 && e.inbound.Front().end <= received {
		f, at := e.inbound.Pop(), now
		if v.Receive != nil {
			at = v.Receive(now, e.port.id, f.mail.Size())
		}
		*v.launch(at) = virtualFrame{from: f.from, to: e.port.virtualPort, mail: f.mail, received: true}
	}
}

// Fire implements Handler.
func (e *tcpEnd) Fire(now smr.Time, event uint64) {
	retryAt, giveUpAt := e.deadlines()
	switch {
	case event == writeEvent:
		e.flush(now)
	case giveUpAt <= now:
		if e.phase == connected {
			e.stats.Abandoned++
		}
		e.reset(now)
	case retryAt > now:
		e.socket.Expire(now)
	case e.phase == disconnected:
		e.dial(now)
	case e.phase == dialing:
		e.retryAt = now + synTimeout
		e.send(&packet{kind: packetSyn, connection: e.connection})
	default:
		e.retryAt = now + smr.Time(TCPKeepalive)
		e.send(&packet{kind: packetKeepalive, connection: e.connection})
	}
	e.update(now)
}

// deadlines returns the values of retryAt and giveUpAt that apply now. A connection with data in flight sends no
// keepalives, and only acknowledgements keep it alive.
func (e *tcpEnd) deadlines() (retryAt, giveUpAt smr.Time) {
	if e.phase == connected && e.socket.WaitingSince() != smr.Never {
		return smr.Never, min(e.giveUpAt, e.socket.WaitingSince()+smr.Time(TCPDeadAfter))
	}
	return e.retryAt, e.giveUpAt
}

// update sets the timer and the statistics after any change.
func (e *tcpEnd) update(now smr.Time) {
	retryAt, giveUpAt := e.deadlines()
	next := min(retryAt, giveUpAt)
	if e.socket != nil {
		next = min(next, e.socket.Deadline())
	}
	e.timer.Set(next)
	e.count(now)
}

// count brings the statistics up to now.
func (e *tcpEnd) count(now smr.Time) {
	if e.limit != nil {
		*e.limit += max(min(now, e.stalledAt)-e.counted, 0)
	}
	e.counted, e.limit, e.stats.Up = now, nil, false
	if e.phase != connected {
		return
	}
	e.stalledAt = min(now, e.socket.WaitingSince()) + smr.Time(TCPStalledAfter)
	e.stats.Up = now < e.stalledAt
	if e.socket.WindowFull() {
		e.limit = &e.stats.Limited[TCPCongestion]
	} else if e.socket.BufferFull() {
		e.limit = &e.stats.Limited[TCPSendBuffer]
	}
}

func (e *tcpEnd) dial(now smr.Time) {
	e.latest++
	e.connection = e.latest
	e.phase, e.retryAt, e.giveUpAt = dialing, now, now+smr.Time(TCPDialTimeout)
	e.update(now)
}

// connectAtOnce connects both ends without a handshake.
func (e *tcpEnd) connectAtOnce() {
	now := e.net.sim.Now()
	connection := max(e.latest, e.other.latest) + 1
	for _, end := range [...]*tcpEnd{e, e.other} {
		end.disconnect(now)
		end.openSocket(now, connection)
		end.establish(now)
		end.update(now)
	}
}

func (e *tcpEnd) openSocket(now smr.Time, connection uint64) {
	e.connection, e.latest = connection, connection
	e.queued, e.written, e.knowsRoundTrip = 0, 0, false
	e.socket = tcpmodel.NewSocket(now, e.roundTrip(), func(segment tcpmodel.Packet) {
		if segment.Size() > tcpmodel.Headers {
			e.stats.Segments++
		}
		if segment.Resent {
			e.stats.Retransmitted++
		}
		e.send(&packet{connection: connection, segment: segment})
	})
}

func (e *tcpEnd) establish(now smr.Time) {
	e.phase, e.everConnected, e.pause = connected, true, smr.Time(TCPRedialMin)
	e.heard(now)
	e.port.notify()
}

// heard notes that the peer is alive.
func (e *tcpEnd) heard(now smr.Time) {
	e.retryAt, e.giveUpAt = now+smr.Time(TCPKeepalive), now+smr.Time(TCPDeadAfter)
}

// reset ends the connection and tells the peer, with one packet that may be lost.
func (e *tcpEnd) reset(now smr.Time) {
	if e.socket != nil {
		e.send(&packet{kind: packetReset, connection: e.connection})
	}
	e.disconnect(now)
}

// disconnect ends the connection or the attempt to make one, and loses the frames that have not arrived.
func (e *tcpEnd) disconnect(now smr.Time) {
	for e.inbound.Len() > 0 {
		f := e.inbound.Pop()
		e.net.ports.Get(e.other.peer).discard(&f.mail, DropDown)
	}
	e.writes.Clear()
	e.writeTimer.Stop()
	if e.phase == connected && e.port != nil {
		e.broke = true
		e.port.notify()
	}
	e.phase, e.connection, e.socket = disconnected, 0, nil
	e.retryAt, e.giveUpAt = smr.Never, smr.Never
	if e.dials && e.port != nil {
		e.retryAt = now + e.pause/2 + smr.Time(e.jitter.Int64N(int64(e.pause/2)+1))
		e.pause = min(2*e.pause, smr.Time(TCPRedialMax))
	}
	e.update(now)
}
