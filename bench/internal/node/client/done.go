package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// This file processes the responses that end commands. Those to Gets are in gets.go.

// ended is a command in a run of responses.
type ended struct {
	slot *slot
	base uint64 // the oldest open command of its session before the response
}

// done processes the run of responses at the start of data, and returns the other responses. The first one must end a
// command. If the outcome of that command cannot be determined, it is abandoned. done reports whether any command was
// acknowledged for the first time.
func (w *Worker) done(g *group, now smr.Time, data []byte) (rest []byte, acknowledged bool) {
	replica, session, seq, _, known := command.ReadDone(data)
	from := uint16(replica)
	limit := min(len(data), maxRun*command.AnswerSize)
	if !known || w.writeGaps != nil { // See [Worker.countAlone].
		limit = command.AnswerSize
	}
	run := w.endRun(g, now, data[:limit])
	rest = data[max(len(run), 1)*command.AnswerSize:]
	if w.Trace != nil {
		w.traceResponses(g, now, data[:len(data)-len(rest)])
	}
	if len(run) == 0 {
		w.unexpected(g, now, from, session, seq)
		return rest, false
	}
	rt := &g.routes[g.sessions[w.row(session)].route]
	if known {
		for k := 0; k < len(run); {
			k += w.acknowledge(g, now, rt, from, run[k:], data[k*command.AnswerSize:])
		}
	} else {
		w.abandon(g, now, run[0].slot, session, seq)
	}
	if w.Keys > 0 || w.ledger.BySize != nil {
		w.recordOutcomes(g, now, run, data)
	}
	for k := range run {
		o := run[k].slot
		o.state = free
		o.intended = now
	}
	w.open -= len(run)
	w.handed -= len(run)
	rt.open -= len(run)
	return rest, known
}

// endRun removes the commands of a run of responses from the windows of their sessions, and returns them. The run
// consists of the responses at the start of data that have the same status and replica, and are for open commands of the
// same route. It may be empty.
func (w *Worker) endRun(g *group, now smr.Time, data []byte) []ended {
	origin := command.Origin(data)
	var route uint16
	k := 0
	for ; len(data) >= command.AnswerSize && command.Origin(data) == origin; data = data[command.AnswerSize:] {
		_, session, seq, _, _ := command.ReadDone(data)
		row := w.row(session)
		if row >= g.own {
			break
		}
		s := &g.sessions[row]
		if !s.isOpen(seq) || (k > 0 && s.route != route) {
			break
		}
		route = s.route
		c := &w.run.ended[k]
		k++
		c.base = s.acked.Base
		c.slot = &g.slots[s.slotOf(row, seq, w.Inflight)]
		wasFull := !s.hasRoom()
		s.acked.Add(seq)
		if s.hasRoom() {
			if wasFull {
				s.opened = now
			}
			g.listWithRoom(s, row)
		}
	}
	return w.run.ended[:k]
}

// unexpected processes a response to a command that is not open.
func (w *Worker) unexpected(g *group, now smr.Time, from uint16, session uint32, seq uint64) {
	row := w.row(session)
	if row >= g.own {
		w.foreign = append(w.foreign, session)
		return
	}
	w.ledger.Superfluous++ // A retried command is answered as often as it was sent.
	w.repeatedAnswer(g, now, &g.routes[g.sessions[row].route], from, trial{id: command.ID(session, seq)})
}

// acknowledge records the acknowledgements at the start of a run that belong to one streak, and returns their number.
// Their encoding is at the start of data.
func (w *Worker) acknowledge(g *group, now smr.Time, rt *route, from uint16, run []ended, data []byte) int {
	first := run[0].slot
	r := &w.streak
	rt.sampleResponses(now, from, first, 1)
	// Trials start with a streak, so a route that may send them begins one for each intended time.
	mayTry := rt.nearest != nil
	if (mayTry && r.last.Start != first.intended) || !r.continues(rt, from, first) {
		w.beginStreak(g, now, from, rt, first)
		if mayTry {
			_, session, seq, _, _ := command.ReadDone(data)
			w.tryOthers(g, now, rt, session, seq, first)
		}
	}
	r.add(first.intended)
	if len(run) == 1 || r.route == nil {
		return 1
	}
	n := 1
	for ; n < len(run); n++ {
		o := run[n].slot
		if !r.admits(o) || o.to != first.to || (mayTry && o.intended != first.intended) {
			break
		}
		r.add(o.intended)
	}
	rt.sampleResponses(now, from, first, n-1) // The first response may have moved the route.
	return n
}

// abandon records that the outcome of the command in o is unknown.
func (w *Worker) abandon(g *group, now smr.Time, o *slot, session uint32, seq uint64) {
	if o.measured {
		w.ledger.Unknown++
		w.ledger.giveUp(w.countsAsRead(o.op), now, o.intended, o.first)
		w.kinds.giveUp(false, now, o.intended, o.first)
		g.stats.giveUp(now, o.intended)
	}
	w.recordFailure(o, now)
	if w.writeGaps != nil {
		w.writeEnded(o.op, now, false)
	}
	if w.History != nil {
		w.History.addOpen(g.unanswered(o, session, seq))
	}
}

// recordOutcomes records what depends on the keys and the sizes of a run. Its responses are at the start of data.
func (w *Worker) recordOutcomes(g *group, now smr.Time, run []ended, data []byte) {
	for k, c := range run {
		_, session, seq, result, known := command.ReadDone(data[k*command.AnswerSize:])
		o := c.slot
		id := command.ID(session, seq)
		if known && w.values != nil {
			w.values[o.key-1] = o.op.Do(result, o.expect, id)
			if w.writeGaps != nil {
				w.writeEnded(o.op, now, true)
				w.countAlone(g, now, o.op)
			}
		}
		if known && o.key != 0 && w.History.wants(o.key) {
			w.History.Add(g.unique(Operation{
				Session: session, Key: o.key, ID: id, Op: o.op, Expect: o.expect,
				Call: o.first, Return: now, Found: result,
			}))
		}
		if w.ledger.BySize != nil {
			w.recordBySize(command.ID(g.firstSession+session, seq), o, now, known)
		}
		if w.mixer != nil {
			w.written(g, w.row(session), c.base, now)
		}
	}
}
