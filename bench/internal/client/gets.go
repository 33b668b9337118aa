package client

import (
	"bytes"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// A client numbers its Gets separately from its writes. In a workload with Gets, Worker.sessions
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
func (w *Worker) openGet(i int, r request, intended, now smr.Time) {
	row := w.own + i
	s := &w.sessions[row]
	n, seq := row*w.Inflight+int(s.at), s.next
	s.next++
	if s.at++; int(s.at) == w.Inflight {
		s.at = 0
	}
	o := &w.slots[n]
	o.intended, o.first, o.last, o.to = intended, smr.Never, 0, 0
	o.state, o.measured, o.doublings, o.repeated = waiting, w.Measured.Has(intended), 0, false
	o.key, o.op, o.modifies = r.key, command.Get, r.modifies
	if w.Trace != nil {
		w.traceAssigned(intended, now, w.id(i), seq, true)
	}
	w.open++
	w.openGets++
	g := &w.groups[s.group]
	if g.open++; g.open == 1 {
		g.heard = now
	}
	if o.measured {
		w.ledger.Issued++
	}
	w.sessions[i].listed = false
	w.shareWindow(i)
	if !w.sendGet(row, n, seq, now) {
		w.enqueue(n)
	}
}

// shareWindow leaves the writes of session i the part of the window that its Gets do not occupy.
func (w *Worker) shareWindow(i int) {
	gets := &w.sessions[w.own+i]
	w.sessions[i].window = uint8(w.Inflight) - uint8(gets.next-gets.acked.Base)
	w.list(i)
}

// id returns the global number of the session in a row of Worker.sessions.
func (w *Worker) id(row int) uint32 {
	if row >= w.own {
		row -= w.own
	}
	return uint32(row*w.Workers + w.Worker)
}

// row returns the row of Worker.sessions for the session with a global number.
func (w *Worker) row(id uint32) int {
	if w.Workers == 1 { // A division is slow, even by 1.
		return int(id)
	}
	return int(id) / w.Workers
}

// sendGet is [Worker.send] for a Get.
func (w *Worker) sendGet(row, n int, seq uint64, now smr.Time) bool {
	to, o := w.groups[w.sessions[row].group].to, &w.slots[n]
	if to == 0 || !w.putGet(to, w.id(row), seq, o.key) {
		return false
	}
	if w.Trace != nil {
		w.traceGet(Sent, now, w.id(row), seq, to)
	}
	if o.first == smr.Never {
		o.first = now
		w.handed++
		w.called(n, w.id(row), seq)
	} else if o.measured {
		w.ledger.Retried++
	}
	o.last, o.to, o.state = now, to, sent
	o.attempted, o.outcome = to, pending
	return true
}

// putGet writes a Get to a replica's queue. It reports false if the queue has no room.
func (w *Worker) putGet(to uint16, session uint32, seq uint64, key uint32) bool {
	dst := w.hold(to).Reserve(command.Size(0))
	if dst == nil {
		return false
	}
	command.PutHead(dst, session, w.tagged(seq), w.Groups.LocalKey(key), command.Get, 0)
	w.touched[to-1] = true
	return true
}

// getOf returns the row of the session to which a response to a Get belongs, and the slot of that
// Get. The slot is nil if the Get is not in flight, and the row is too if the worker sends no Gets
// for that session.
func (w *Worker) getOf(a *command.Answer) (*session, *slot) {
	row := w.own + w.row(a.Session)
	if row >= len(w.sessions) {
		return nil, nil
	}
	s := &w.sessions[row]
	if a.Seq >= s.next || s.acked.Has(a.Seq) {
		return s, nil
	}
	return s, &w.slots[row*w.Inflight+int(a.Seq%uint64(w.Inflight))]
}

// value processes a Value response and reports whether it was the first one for its Get.
func (w *Worker) value(now smr.Time, a *command.Answer, value []byte) bool {
	from := uint16(a.From)
	if w.Trace != nil {
		w.traceGet(Answered, now, a.Session, a.Seq, from)
	}
	s, o := w.getOf(a)
	if o == nil {
		w.ledger.Superfluous++
		if s != nil {
			w.repeatedAnswer(now, &w.groups[s.group], from, trial{command.ID(a.Session, a.Seq), true})
		}
		return false
	}
	w.verify(now, a, o.key, value)
	g := &w.groups[s.group]
	g.sampleResponse(now, from, o)
	if r := &w.streak; !r.get || r.group != g || r.first != o.last || r.from != from || o.repeated || r.first != o.first || r.measured != o.measured {
		w.beginStreak(now, from, g, o)
		r.get = true
	}
	w.streak.add(o.intended)
	if w.History.wants(o.key) {
		w.History.Add(w.unique(Operation{
			Session: a.Session, Key: o.key, ID: command.ID(a.Session, a.Seq), Op: command.Get,
			Call: o.first, Return: now, Found: a.Result,
		}))
	}
	i := w.row(a.Session)
	if o.modifies {
		w.mixer.updatesOf(i).push(o.key)
	}
	before := w.passed(i)
	s.acked.Add(a.Seq)
	w.slid(i, before, now)
	o.state = free
	w.open--
	w.openGets--
	w.handed--
	g.open--
	w.shareWindow(i)
	if g.nearest != nil {
		w.tryOthers(now, g, a.Session, a.Seq, o)
	}
	return true
}

// verify checks that value is what the version in a names: the payload of that write, or the key's
// initial value. Whether it is the right version is a question for the linearizability check.
func (w *Worker) verify(now smr.Time, a *command.Answer, key uint32, value []byte) {
	w.verified++
	switch {
	case len(value) != w.Size:
	case a.Result == 0 && command.IsInitial(value, w.Groups.LocalKey(key)):
		return
	case a.Result != 0 && bytes.Equal(value, w.Payloads.At(w.uniqueID(a.Result), w.Size)):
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
func (w *Worker) refusedGet(now smr.Time, a *command.Answer) {
	from := uint16(a.From)
	if w.Trace != nil {
		w.traceGet(Refused, now, a.Session, a.Seq, from)
	}
	s, o := w.getOf(a)
	if o == nil {
		return
	}
	if o.attempted == from {
		o.outcome = rejected
	}
	g := &w.groups[s.group]
	if o.to != from && from == g.to {
		return
	}
	w.count(now)
	if o.to == from {
		o.state = refused
		w.enqueue((w.own+w.row(a.Session))*w.Inflight + int(a.Seq%uint64(w.Inflight)))
	}
	w.refusedBy(now, g, from, uint16(a.Node))
}
