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

// getOf returns the row of the session to which a response to a Get belongs, and the number of that Get's slot.
// The number is noSlot if the Get is not in flight, and the row is nil if the worker sends no Gets for that session.
func (w *Worker) getOf(g *group, a *command.Answer) (s *session, n int) {
	row := g.own + w.row(a.Session)
	if row >= len(g.sessions) {
		return nil, noSlot
	}
	s = &g.sessions[row]
	if !s.isOpen(a.Seq) {
		return s, noSlot
	}
	return s, s.slotOf(row, a.Seq, w.Inflight)
}

// value processes a Value response and reports whether it was the first one for its Get.
func (w *Worker) value(g *group, now smr.Time, a *command.Answer, value []byte) bool {
	from := uint16(a.From)
	if w.Trace != nil {
		w.traceGet(g, Answered, now, a.Session, a.Seq, from)
	}
	s, n := w.getOf(g, a)
	if n == noSlot {
		w.ledger.Superfluous++
		if s != nil {
			w.repeatedAnswer(g, now, &g.routes[s.route], from, trial{command.ID(a.Session, a.Seq), true})
		}
		return false
	}
	o := &g.slots[n]
	w.verify(g, now, a, o.key, value)
	rt := &g.routes[s.route]
	rt.sampleResponses(now, from, o, 1)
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
	s, n := w.getOf(g, a)
	if n == noSlot {
		return
	}
	o := &g.slots[n]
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
		w.enqueue(g, n)
	}
	w.refusedBy(g, now, rt, from, uint16(a.Node))
}
