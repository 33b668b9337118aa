package tcpmodel

import "github.com/consbench/consbench/bench/smr"

// ackDelay is how long an acknowledgement waits for data that could carry it (TCP_DELACK_MIN).
const ackDelay = 40 * millisecond

// quickAcks is the number of segments that are acknowledged singly when the sender's window is probably small:
// at the start, after an idle time and after a loss (TCP_MAX_QUICKACKS).
const quickAcks = 16

// receiver reassembles the incoming stream and decides when to acknowledge it.
type receiver struct {
	next   int64    // all bytes before this one have arrived
	early  spans    // bytes that arrived out of order
	recent [3]int64 // the starts of the latest segments that arrived out of order, newest first

	reported  int64    // the value of next in the last acknowledgement
	echo      smr.Time // see Packet.echo
	duplicate bool     // see Packet.duplicate
	ackAt     smr.Time // when the next acknowledgement is due

	lastData    smr.Time // when data last arrived
	quick       int      // how many of quickAcks remain
	interactive bool     // the application tends to reply in time to carry the acknowledgement
}

func (r *receiver) receive(now smr.Time, p *Packet) {
	data := p.data
	if data.len() == 0 {
		return
	}
	if data.start <= r.reported {
		r.echo = max(r.echo, p.sent)
	}
	if r.next == 0 || now-r.lastData > minTimeout || data.start != r.next {
		r.quick = quickAcks
	}
	// Linux does not wait for a reply that is unlikely, unless a bulk transfer will bring a second segment.
	bulk := data.len() == MSS && r.quick == 0
	r.quick = max(r.quick-1, 0)
	r.lastData = now
	due := now
	switch {
	case data.end <= r.next:
		r.duplicate = true
	case data.start > r.next:
		r.duplicate = data.end <= r.early.around(data.start).end
		r.early = r.early.with(data)
		r.recent = [...]int64{data.start, r.recent[0], r.recent[1]}
	case len(r.early) > 0:
		r.next = max(data.end, r.early.around(data.end).end)
		r.early = r.early.from(r.next)
	default:
		r.next = data.end
		if r.next-r.reported <= MSS && (r.interactive || bulk) {
			due = afterTicks(now, ackDelay)
		}
	}
	r.ackAt = min(r.ackAt, due)
}

// packet returns an outgoing packet with the given data, which acknowledges all that has arrived.
func (r *receiver) packet(now smr.Time, data span) Packet {
	p := Packet{data: data, ack: r.next, duplicate: r.duplicate, sent: now, echo: r.echo}
	if len(r.early) > 0 {
		for i, at := range r.recent {
			p.sacks[i] = r.early.around(at)
		}
	}
	if data.len() > 0 && r.next > 0 && now-r.lastData < ackDelay {
		r.interactive = true
	}
	r.reported, r.duplicate, r.ackAt = r.next, false, smr.Never
	return p
}
