package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// The channels of the network that a replica uses.
const (
	channelCore  = 0 // frames of the protocol
	channelChunk = 1 // a piece of a snapshot
	channelAck   = 2 // how much of a snapshot has come

	channelSignal = 3 // small messages that only membership changes need; see signal.go
)

// mailPerTurn limits the bytes of inbound messages processed in one iteration. A replica
// that has fallen behind can have megabytes queued. It must send acknowledgements as it
// goes, or its peers' send windows close and it never catches up.
const mailPerTurn = 512 << 10

// receive processes inbound messages and reports whether more may be queued.
func (r *Replica) receive() (more bool) {
	r.Port.PeerChanges(r.peer)
	r.Port.Poll(r.now)
	for bytes := 0; bytes < mailPerTurn; {
		m, ok := r.Port.Next()
		if !ok {
			return false
		}
		bytes += m.Size()
		r.admin.received += uint64(m.Size())
		if r.reader != nil {
			r.refreshLeaseClock()
		}
		now := r.now
		if m.Channel != channelCore {
			r.tracePiece(watch.PieceReceived, m.From, m.Channel, m.Data, nil)
		}
		switch m.Channel {
		case channelCore:
			if r.lacksValues() {
				r.askForValues(m.From)
			} else if smr.Step(r.core, now, m.From, m.Data, m.Body) != nil {
				r.counters.Malformed++
			}
		case channelChunk:
			ok = r.snapshot.chunk(now, m.From, m.Data)
		case channelAck:
			ok = r.snapshot.ack(now, m.From, m.Data)
		case channelSignal:
			ok = r.signalled(m.From, m.Data)
		default:
			ok = false
		}
		if !ok {
			r.counters.Malformed++
		}
	}
	return true
}
