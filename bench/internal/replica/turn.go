package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/netsim"
)

// The channels of the network that a replica uses.
const (
	channelCore  = 0 // frames of the protocol
	channelChunk = 1 // a piece of a snapshot
	channelAck   = 2 // how much of a snapshot has come

	channelSignal = 3 // small messages that only membership changes need; see signal.go
)

// deliver processes an inbound message.
func (g *Group) deliver(m *netsim.Mail) {
	g.admin.received += uint64(m.Size())
	if g.reader != nil {
		g.refreshLeaseClock()
	}
	if m.Channel != channelCore {
		g.tracePiece(watch.PieceReceived, m.From, m.Channel, m.Data, nil)
	}
	now, ok := g.host.now, true
	switch m.Channel {
	case channelCore:
		if g.lacksValues() {
			g.askForValues(m.From)
		} else {
			ok = smr.Step(g.core, now, m.From, m.Data, m.Body) == nil
		}
	case channelChunk:
		ok = g.snapshot.chunk(now, m.From, m.Data)
	case channelAck:
		ok = g.snapshot.ack(now, m.From, m.Data)
	case channelSignal:
		ok = g.signalled(m.From, m.Data)
	default:
		ok = false
	}
	if !ok {
		g.counters.Malformed++
	}
}

// peerChanged tells the core that the connection to a peer has opened or closed.
func (g *Group) peerChanged(id smr.NodeID, up bool) { g.core.Peer(g.host.now, id, up) }

// persisted tells the core that the records of its Ready outputs up to number are durable.
func (g *Group) persisted(now smr.Time, number uint64) { g.core.Persisted(now, number) }

// takeReads requests a read index for new reads. It reports whether more commands may be queued.
func (g *Group) takeReads() (more bool) { return g.reader != nil && g.reader.take() }

// advance is the group's work in an iteration, between its input and the flush of its messages.
func (g *Group) advance(now smr.Time) {
	applied := g.state.applied()
	g.stalled = false
	g.snapshot.durable(now, g.host.durable.Snapshot)
	if g.slow != nil && g.slow.applyUntil(now) {
		g.core.Applied(g.state.applied())
	}
	if g.admin.pending {
		g.membership.operated = true
		g.administer()
	}
	g.propose(now)
	if now >= g.deadline {
		g.core.Tick(now)
	}
	g.drain(now)
	g.snapshot.compact(now)
	if g.admin.reconfigurer != nil {
		g.reviewMembers()
	}
	g.wake = min(g.send(now), g.deadline)
	if g.stalled && g.state.applied() > applied { // There is room again for queued commands.
		g.wake = now
	}
}

// respond ends an iteration. It answers the clients, publishes the status, and returns when the
// group needs the next iteration.
func (g *Group) respond(now smr.Time) (wake smr.Time) {
	if g.membership.deposed {
		g.redirectQueued()
	}
	more := g.reader != nil && g.reader.serve()
	g.flushAnswers()
	g.publish()
	switch {
	case more:
		return now
	case g.slow != nil:
		return min(g.wake, g.slow.wake(now))
	}
	return g.wake
}
