package netsim

import (
	"cmp"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/netsim/internal/tcpmodel"
)

// packetKind is the purpose of a packet.
type packetKind uint8

const (
	packetSegment packetKind = iota // data or an acknowledgement
	packetSyn
	packetSynAck
	packetKeepalive
	packetReset
)

// packet is an IP packet of a simulated TCP connection.
type packet struct {
	kind       packetKind
	connection uint64          // see tcpEnd.connection
	segment    tcpmodel.Packet // only for packetSegment

	sent, due smr.Time // when its transmission ends, and when it arrives
}

// packetLine carries the packets of one directed link. Only the next arrival is an event of the Sim, which keeps
// thousands of packets in flight out of its heap.
type packetLine struct {
	sim    *Sim
	line   *Line
	to     *tcpEnd
	flight fifo.Queue[packet] // in the order of arrival
	timer  *Timer
}

func newPacketLine(sim *Sim, line *Line, to *tcpEnd) *packetLine {
	l := &packetLine{sim: sim, line: line, to: to}
	l.timer = NewTimer(sim, l, 0)
	l.set(line.link)
	return l
}

// set changes the link. A new bandwidth also applies to the packets that wait for it.
func (l *packetLine) set(link Link) {
	now := l.sim.Now()
	for i := range l.flight.Len() {
		p := l.flight.At(i)
		sent := rescale(now, p.sent, l.line.link.Bandwidth, link.Bandwidth)
		p.due += sent - p.sent
		p.sent = sent
	}
	link.Queue = cmp.Or(link.Queue, link.RouterQueue())
	l.line.change(now, link)
	l.schedule()
}

// send puts p on the link, and returns what happens to it.
func (l *packetLine) send(p *packet) Fate {
	now := l.sim.Now()
	fate := l.line.Send(now, p.segment.Size())
	for _, due := range fate.Due[:fate.Copies] {
		p.sent, p.due = max(now, l.line.free), due
		l.flight.Push(*p)
		all := l.flight.Items()
		for i := len(all) - 1; i > 0 && all[i-1].due > due; i-- {
			all[i-1], all[i] = all[i], all[i-1]
		}
	}
	l.schedule()
	return fate
}

func (l *packetLine) schedule() {
	if l.flight.Len() > 0 {
		l.timer.Set(l.flight.Front().due)
	}
}

// Fire delivers the packets that are due.
func (l *packetLine) Fire(now smr.Time, _ uint64) {
	for l.flight.Len() > 0 && l.flight.Front().due <= now {
		if !l.line.link.Cut {
			l.to.receive(now, l.flight.Front()) // Replies use the opposite line, so the pointer stays valid.
		}
		l.flight.Drop(1)
	}
	l.schedule()
}
