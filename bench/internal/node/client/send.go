package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim/mailbox"
)

// makeQueues gives the routes from first on their queues of unsent commands. Each route has its own,
// so that a full replica does not block the others.
func (w *Worker) makeQueues(g *group, first int) {
	rows := make([]int, len(g.routes))
	for i := range g.sessions {
		rows[g.sessions[i].route]++
	}
	for i := first; i < len(g.routes); i++ {
		g.routes[i].unsent = newRing(rows[i] * w.Inflight)
	}
}

// enqueue puts slot n among those to be sent, once.
func (w *Worker) enqueue(g *group, n int) {
	if o := &g.slots[n]; !o.queued {
		w.routeOf(g, n).unsent.push(uint32(n))
		o.queued = true
	}
}

// send hands the command in slot n, number seq of own session i, to its route's replica. It
// reports false if none is known or has no room.
func (w *Worker) send(g *group, i, n int, seq uint64, now smr.Time) bool {
	rt := &g.routes[g.sessions[i].route]
	if rt.to == 0 {
		return false
	}
	o := &g.slots[n]
	id := uint32(i*w.Workers + w.Worker)
	size := w.SizeOf(command.ID(g.firstSession+id, seq))
	dst := w.hold(g, rt.to).Reserve(command.Size(size))
	if dst == nil {
		return false
	}
	// This repeats a part of [Worker.putCopy], because a shared function would be too large to be inlined.
	command.PutHead(dst, id, g.tagged(seq), w.Groups.LocalKey(o.key), o.op, size)
	copy(dst[command.HeaderSize:], w.Payloads.At(command.ID(g.firstSession+id, seq), size))
	if o.op == command.CompareAndSwap {
		command.PutExpect(dst, o.expect)
	}
	g.touched[rt.to-1] = true
	if w.Trace != nil {
		w.trace(g, Sent, now, id, seq, rt.to)
	}
	if o.first == smr.Never {
		o.first = now
		w.handed++
		if o.key != 0 {
			w.called(g, n, id, seq)
		}
	} else if o.measured {
		w.ledger.Retried++
	}
	o.sentTo(rt.to, now)
	return true
}

// putCopy writes another copy of the command or Get in o to a replica's queue, and changes nothing
// else. It reports false if the queue has no room.
func (w *Worker) putCopy(g *group, to uint16, session uint32, seq uint64, o *slot) bool {
	if o.op == command.Get {
		return w.putGet(g, to, session, seq, o.key)
	}
	size := w.SizeOf(command.ID(g.firstSession+session, seq))
	dst := w.hold(g, to).Reserve(command.Size(size))
	if dst == nil {
		return false
	}
	command.PutHead(dst, session, g.tagged(seq), w.Groups.LocalKey(o.key), o.op, size)
	copy(dst[command.HeaderSize:], w.Payloads.At(command.ID(g.firstSession+session, seq), size))
	if o.op == command.CompareAndSwap {
		command.PutExpect(dst, o.expect)
	}
	g.touched[to-1] = true
	return true
}

// maxHold is how many commands are written under one lock of a replica's box.
const maxHold = 64

// hold locks the box of a replica, if it is not locked already.
func (w *Worker) hold(g *group, to uint16) *mailbox.Box {
	if w.held != to || w.batch == maxHold {
		w.release(g)
		g.replicas[to-1].Box.Begin()
		w.held = to
	}
	w.batch++
	return g.replicas[to-1].Box
}

// release unlocks what hold has locked.
func (w *Worker) release(g *group) {
	if w.held != 0 {
		g.replicas[w.held-1].Box.Commit()
	}
	w.held = 0
	w.batch = 0
}

// seq is the number of the command in slot n of session s: the one in the
// session's window that belongs there.
func (w *Worker) seq(s *session, n int) uint64 {
	k := uint64(w.Inflight)
	base := s.acked.Base
	return base + (uint64(n%w.Inflight)+k-base%k)%k
}

// sendSlot is [Worker.send] for the command or Get in slot n.
func (w *Worker) sendSlot(g *group, n int, now smr.Time) bool {
	row := n / w.Inflight
	seq := w.seq(&g.sessions[row], n)
	if g.slots[n].op == command.Get {
		return w.sendGet(g, row, n, seq, now)
	}
	return w.send(g, row, n, seq, now)
}

// resend sends the commands in a route's queue, as long as its replica has room for them.
func (w *Worker) resend(g *group, unsent *ring, now smr.Time) {
	for range unsent.len() {
		n := int(unsent.peek())
		o := &g.slots[n]
		if o.state == waiting || o.state == refused {
			if !w.sendSlot(g, n, now) {
				return
			}
		}
		o.queued = false
		unsent.pop()
	}
}

// requeueIf queues for resending each sent or deferred command for which selected returns true.
func (w *Worker) requeueIf(g *group, selected func(n int, o *slot) bool) {
	for i := range g.sessions {
		if s := &g.sessions[i]; s.acked.Base == s.next {
			continue // Most sessions of an open loop have no open command.
		}
		for n := i * w.Inflight; n < (i+1)*w.Inflight; n++ {
			if o := &g.slots[n]; (o.state == sent || o.state == deferred) && selected(n, o) {
				o.state = waiting
				w.enqueue(g, n)
			}
		}
	}
}
