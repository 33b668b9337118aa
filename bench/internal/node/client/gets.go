package client

import (
	"bytes"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// A client numbers its Gets separately from its writes. In a workload with Gets, group.sessions
// therefore has a second half: the Gets of own session i are in row own+i, which has its own slots.
// The two rows share the client's window of Inflight requests, and each of them occupies the span
// from its oldest unanswered request to its newest.

// WrongValues describes the responses to Gets whose bytes were not those of the version that they
// named.
type WrongValues struct {
	Count uint64

	// The first such response.
	At      smr.Time
	Replica smr.NodeID
	Key     uint32
	Version uint64
}

// openGet creates and sends a Get of session i.
func (w *Worker) openGet(g *group, i int, r request, intended, now smr.Time) {
	row := g.own + i
	s := &g.sessions[row]
	n := row*w.Inflight + int(s.at)
	seq := s.next
	s.advance(w.Inflight)
	o := &g.slots[n]
	o.reset(intended, w.Measured.Has(intended))
	o.key = r.key
	o.op = command.Get
	o.modifies = r.modifies
	if w.Trace != nil {
		w.traceAssigned(g, intended, now, w.id(g, i), seq, true)
	}
	w.open++
	w.openGets++
	g.routes[s.route].opened(now)
	if o.measured {
		w.ledger.Issued++
	}
	g.sessions[i].listed = false
	w.shareWindow(g, i)
	if !w.sendGet(g, row, n, seq, now) {
		w.enqueue(g, n)
	}
}

// shareWindow leaves the writes of session i the part of the window that its Gets do not occupy.
func (w *Worker) shareWindow(g *group, i int) {
	gets := &g.sessions[g.own+i]
	g.sessions[i].window = uint8(w.Inflight) - uint8(gets.next-gets.acked.Base)
	g.list(i)
}

// id returns the global number of the session in a row of group.sessions.
func (w *Worker) id(g *group, row int) uint32 {
	if row >= g.own {
		row -= g.own
	}
	return uint32(row*w.Workers + w.Worker)
}

// row returns the row of group.sessions for the session with a global number.
func (w *Worker) row(id uint32) int {
	if w.Workers == 1 { // A division is slow, even by 1.
		return int(id)
	}
	return int(id) / w.Workers
}

// sendGet is [Worker.send] for a Get.
func (w *Worker) sendGet(g *group, row, n int, seq uint64, now smr.Time) bool {
	to := g.routes[g.sessions[row].route].to
	o := &g.slots[n]
	if to == 0 || !w.putGet(g, to, w.id(g, row), seq, o.key) {
		return false
	}
	if w.Trace != nil {
		w.traceGet(g, Sent, now, w.id(g, row), seq, to)
	}
	if o.first == smr.Never {
		o.first = now
		w.handed++
		w.called(g, n, w.id(g, row), seq)
	} else if o.measured {
		w.ledger.Retried++
	}
	o.sentTo(to, now)
	return true
}

// putGet writes a Get to a replica's queue. It reports false if the queue has no room.
func (w *Worker) putGet(g *group, to uint16, session uint32, seq uint64, key uint32) bool {
	dst := w.hold(g, to).Reserve(command.Size(0))
	if dst == nil {
		return false
	}
	command.PutHead(dst, session, g.tagged(seq), w.Groups.LocalKey(key), command.Get, 0)
	g.touched[to-1] = true
	return true
}

// getOf returns the row of the session to which a response to a Get belongs, and the slot of that
// Get. The slot is nil if the Get is not in flight, and the row is too if the worker sends no Gets
// for that session.
func (w *Worker) getOf(g *group, a *command.Answer) (*session, *slot) {
	row := g.own + w.row(a.Session)
	if row >= len(g.sessions) {
		return nil, nil
	}
	s := &g.sessions[row]
	if a.Seq >= s.next || s.acked.Has(a.Seq) {
		return s, nil
	}
	return s, &g.slots[row*w.Inflight+int(a.Seq%uint64(w.Inflight))]
}

// value processes a Value response and reports whether it was the first one for its Get.
func (w *Worker) value(g *group, now smr.Time, a *command.Answer, value []byte) bool {
	from := uint16(a.From)
	if w.Trace != nil {
		w.traceGet(g, Answered, now, a.Session, a.Seq, from)
	}
	s, o := w.getOf(g, a)
	if o == nil {
		w.ledger.Superfluous++
		if s != nil {
			w.repeatedAnswer(g, now, &g.routes[s.route], from, trial{command.ID(a.Session, a.Seq), true})
		}
		return false
	}
	w.verify(g, now, a, o.key, value)
	rt := &g.routes[s.route]
	rt.sampleResponse(now, from, o)
	if !w.streak.get || !w.streak.continues(rt, from, o) {
		w.beginStreak(g, now, from, rt, o)
		w.streak.get = true
	}
	w.streak.add(o.intended)
	if w.History.wants(o.key) {
		w.History.Add(g.unique(Operation{
			Session: a.Session, Key: o.key, ID: command.ID(a.Session, a.Seq), Op: command.Get,
			Call: o.first, Return: now, Found: a.Result,
		}))
	}
	i := w.row(a.Session)
	if o.modifies {
		w.mixer.updatesOf(i).push(o.key)
	}
	before := w.passed(g, i)
	s.acked.Add(a.Seq)
	w.slid(g, i, before, now)
	o.state = free
	w.open--
	w.openGets--
	w.handed--
	rt.open--
	w.shareWindow(g, i)
	if rt.nearest != nil {
		w.tryOthers(g, now, rt, a.Session, a.Seq, o)
	}
	return true
}

// verify checks that value is what the version in a names: the payload of that write, or the key's
// initial value. Whether it is the right version is a question for the linearizability check.
func (w *Worker) verify(g *group, now smr.Time, a *command.Answer, key uint32, value []byte) {
	w.verified++
	if a.Result == 0 {
		local := w.Groups.LocalKey(key)
		if len(value) == w.InitialSize(g.number, local) && command.IsInitial(value, local) {
			return
		}
	} else if id := g.uniqueID(a.Result); bytes.Equal(value, w.Payloads.At(id, w.SizeOf(id))) {
		return
	}
	if w.wrong.Count == 0 {
		w.wrong = WrongValues{At: now, Replica: smr.NodeID(a.From), Key: key, Version: a.Result}
	}
	w.wrong.Count++
}

// proof returns a time at which the responses in r show the cluster to have worked, for
// Progress.Served, or 0 if they show nothing.
func (w *Worker) proof(r *streak) smr.Time {
	switch {
	case !r.get || !w.ReadMode.OutsideLog():
		return r.first
	case w.Mix.HasWrites(): // Replicas can serve reads while they cannot commit writes.
		return 0
	case w.ReadMode == smr.ReadLease: // The lease may date from an election timeout ago.
		return r.first - w.RetryAfter
	}
	return r.first
}

// refusedGet processes a Refused response. A refusal of a probe or of an earlier attempt causes no retry.
func (w *Worker) refusedGet(g *group, now smr.Time, a *command.Answer) {
	from := uint16(a.From)
	if w.Trace != nil {
		w.traceGet(g, Refused, now, a.Session, a.Seq, from)
	}
	s, o := w.getOf(g, a)
	if o == nil {
		return
	}
	if o.attempted == from {
		o.outcome = rejected
	}
	rt := &g.routes[s.route]
	if o.to != from && from == rt.to {
		return
	}
	w.count(g, now)
	if o.to == from {
		o.state = refused
		w.enqueue(g, (g.own+w.row(a.Session))*w.Inflight+int(a.Seq%uint64(w.Inflight)))
	}
	w.refusedBy(g, now, rt, from, uint16(a.Node))
}
