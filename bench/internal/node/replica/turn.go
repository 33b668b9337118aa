package replica

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/wal"
	"github.com/consbench/consbench/netsim"
)

// The channels of the network that a replica uses.
const (
	channelCore  = 0 // frames of the protocol
	channelChunk = 1 // a piece of a snapshot
	channelAck   = 2 // how much of a snapshot has come

	channelSignal = 3 // small messages that only membership changes need; see signal.go
	channelBundle = 4 // messages of several groups; see [bundleHeader]

	channelLiveness = 6 // the heartbeat of a whole host; see [liveness]
	channelSleep    = 7 // a [sleepMessage]

	channelForward = 8 // commands that a follower forwards; see [forwardHeader]
	channelReply   = 9 // their responses; see [replyHeader]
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
	now := g.host.now
	ok := true
	switch m.Channel {
	case channelCore:
		if g.asleep() {
			g.sleep.refresh()
		}
		if g.lacksValues() {
			g.traceDrop(m.From, m.Data, m.Body, "the recipient is a spare that still lacks the initial values")
			g.askForValues(m.From)
		} else {
			ok = g.step(now, m) == nil
			if g.syncs != nil {
				g.logSeparately(now)
			}
		}
	case channelChunk:
		ok = g.snapshot.chunk(now, m.From, m.Data)
	case channelAck:
		ok = g.snapshot.ack(now, m.From, m.Data)
	case channelSleep:
		ok = g.sleep != nil && g.sleep.step(m.From, m.Data)
	case channelSignal:
		ok = g.signalled(m.From, m.Data)
	case channelForward:
		ok = g.forwarder != nil && g.forwarder.receive(m.From, m.Data)
	case channelReply:
		ok = g.forwarder != nil && g.forwarder.replied(m.From, m.Data)
	default:
		ok = false
	}
	if !ok {
		g.counters.Malformed++
		if m.Channel != channelCore { // A core reports its own reason.
			g.traceDrop(m.From, m.Data, m.Body, "the host found it malformed or out of range")
		}
	}
}

// step passes a message to the core, and offers it the memory of a lent body.
func (g *Group) step(now smr.Time, m *netsim.Mail) error {
	if g.offer == nil || m.Place.Block == nil {
		return smr.Step(g.core, now, m.From, m.Data, m.Body)
	}
	g.host.offer.Begin(m.Place, len(m.Body))
	defer g.host.offer.End()
	return smr.Step(g.core, now, m.From, m.Data, m.Body)
}

// pollLog tells the core which records have become durable. It reports whether there were any.
func (g *Group) pollLog(now smr.Time) bool {
	var p wal.Progress
	if memory, ok := g.log.(*wal.Memory); ok {
		memory.PollInto(now, &p)
	} else {
		p = g.log.Poll(now)
	}
	d := &g.durable // Copying the fields is faster than copying the struct.
	d.Snapshot = p.Snapshot
	d.Next = p.Next
	if p.Err != nil {
		g.host.err = p.Err
	}
	if p.Number <= d.Number {
		return false
	}
	d.Number = p.Number
	g.core.Persisted(now, p.Number)
	return true
}

// advance is the group's work in an iteration, between its input and the flush of its messages. It
// reports false, and has no output, if the log has already failed.
func (g *Group) advance() bool {
	more := g.reader != nil && g.reader.take()
	now := g.host.now
	g.pollLog(now)
	if g.host.Stopped() {
		return false
	}
	if g.asleep() {
		g.sleep.refresh()
	}
	applied, led := g.state.applied(), g.rd.Leader == g.id
	g.stalled = false
	g.handled = g.admin.received
	g.snapshot.durable(now, g.durable.Snapshot)
	if g.slow != nil && g.slow.applyUntil(now) {
		g.core.Applied(g.state.applied())
	}
	if g.admin.pending {
		g.membership.operated = true
		g.administer()
	}
	g.propose(now)
	timersRun := now >= g.deadline && !g.timersWait()
	if timersRun {
		g.core.Tick(now)
	}
	g.drain(now)
	if g.pipeline != nil {
		g.pipeline.record(now)
	}
	if g.sleep != nil {
		g.sleep.review(now, timersRun)
	}
	g.snapshot.compact(now)
	if g.admin.reconfigurer != nil {
		g.reviewMembers()
	}
	g.wake = min(g.send(now), g.durable.Next)
	if now < g.deadline || !g.timersWait() {
		g.wake = min(g.wake, g.deadline)
	}
	if g.waiter != nil {
		g.wake = min(g.wake, g.waiter.deadline)
	}
	if g.forwarder != nil {
		g.wake = min(g.wake, g.forwarder.advance(now))
	}
	elected := !led && g.rd.Leader == g.id
	hasRoomAgain := g.stalled && (elected || g.state.applied() > applied) // for the queued commands
	if more || hasRoomAgain || (g.reader != nil && g.reader.resumes()) {
		g.wake = now
	}
	return true
}

// respond ends an iteration. It answers the clients, publishes the status, and returns when the
// group needs the next iteration.
func (g *Group) respond(now smr.Time) (wake smr.Time) {
	if g.membership.deposed {
		g.redirectQueued()
	}
	more := g.reader != nil && g.reader.serve()
	g.flushAnswers()
	if g.forwarder != nil {
		g.forwarder.reply()
	}
	g.publish()
	switch {
	case more:
		return now
	case g.slow != nil:
		return min(g.wake, g.slow.wake(now))
	}
	return g.wake
}
