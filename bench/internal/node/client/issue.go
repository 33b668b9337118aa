package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// This file creates new commands when they are due.

// closedLoopRuns reports whether a closed loop may send at now. It also returns the start of the sending period
// if that is still ahead, and otherwise Never.
func (w *Worker) closedLoopRuns(now, until smr.Time) (runs bool, start smr.Time) {
	if now < w.next && w.next < until {
		return false, w.next
	}
	return w.next <= now && now < until, smr.Never
}

// issueClosedLoop fills the windows of the sessions of g, with at most one burst of commands.
func (w *Worker) issueClosedLoop(g *group, now, until smr.Time) (wake smr.Time) {
	if runs, start := w.closedLoopRuns(now, until); !runs {
		return start
	}
	if w.thinker != nil {
		return w.issueAfterPauses(g, now)
	}
	for n := 0; g.ready.len() > 0; n++ {
		if n == w.Burst {
			return now
		}
		i := int(g.ready.pop())
		if w.Keys == 0 {
			w.openCommand(g, i, w.next, now)
		} else {
			w.openKeyed(g, i, w.next, now)
		}
	}
	return smr.Never
}

// issueOpenLoop starts the arrivals that are due and have a free client, and records how late they are.
func (w *Worker) issueOpenLoop(now, until smr.Time) (wake smr.Time) {
	wake = w.issueArrivals(now, until)
	w.ledger.Lateness.RecordSince(now, w.issued)
	w.issued = w.issued[:0]
	return wake
}

// issueArrivals starts at most one burst of arrivals, and lists the measured ones in w.issued.
func (w *Worker) issueArrivals(now, until smr.Time) (wake smr.Time) {
	g := w.groups[0] // With several groups, each arrival is dispatched instead.
	for n := 0; w.next <= now && w.next < until; n++ {
		if n == w.Burst {
			return now
		}
		if !w.hasFreeClient() {
			w.blocked = true
			return smr.Never // an answer will come, or a retry
		}
		if w.blocked {
			w.blocked = false
			w.freeSince = now
		}
		if w.Measured.Has(w.next) {
			w.issued = append(w.issued, measure.Batch{Start: max(w.next, w.freeSince), N: 1})
		}
		switch {
		case w.agenda != nil:
			w.dispatch(w.next)
		case w.Keys == 0:
			w.openCommand(g, int(g.ready.take(w.Recent)), w.next, now)
		default:
			w.openKeyed(g, int(g.ready.take(w.Recent)), w.next, now)
		}
		w.next = w.arrivals.Next()
	}
	if w.next >= until {
		return smr.Never
	}
	return w.next
}

// hasFreeClient reports whether another arrival or dispatched request may start.
func (w *Worker) hasFreeClient() bool {
	if w.agenda != nil {
		return w.open+w.queued < w.limit
	}
	return w.groups[0].ready.len() > 0
}

// list puts own session i among those with room.
func (g *group) list(i int) {
	if s := &g.sessions[i]; !s.listed && s.hasRoom() {
		s.listed = true
		g.ready.push(uint32(i))
	}
}

// openCommand creates and sends the next command of session i. In a closed loop, the command is
// due when its client became free, but not before intended. Any delay in this worker
// therefore counts toward the response time.
func (w *Worker) openCommand(g *group, i int, intended, now smr.Time) {
	s := &g.sessions[i]
	s.listed = false
	n := i*w.Inflight + int(s.at)
	if w.selfPaced {
		intended = max(intended, s.opened, g.slots[n].intended)
	}
	seq := s.next
	s.advance(w.Inflight)
	measured := w.Measured.Has(intended)
	g.slots[n].reset(intended, measured)
	if w.Trace != nil {
		w.traceAssigned(g, intended, now, w.id(g, i), seq, false)
	}
	w.open++
	g.routes[s.route].opened(now)
	if measured {
		w.ledger.Issued++
	}
	g.list(i)
	if !w.send(g, i, n, seq, now) {
		w.enqueue(g, n)
	}
}

// openKeyed is [Worker.openCommand] for a workload with keys.
func (w *Worker) openKeyed(g *group, i int, intended, now smr.Time) {
	switch {
	case w.mixer != nil:
		w.openMixed(g, i, intended, now)
	case w.conflicts != nil:
		w.openRequest(g, i, request{key: w.conflicts.Key(i) + 1}, intended, now)
	default:
		w.openRequest(g, i, request{key: uint32(w.keys.Next()) + 1}, intended, now)
	}
}

// openRequest sends r as the next request of session i.
func (w *Worker) openRequest(g *group, i int, r request, intended, now smr.Time) {
	if r.get {
		w.openGet(g, i, r, intended, now)
		return
	}
	s := &g.sessions[i]
	o := &g.slots[i*w.Inflight+int(s.at)]
	o.key = r.key
	o.op = command.Write
	if w.values != nil {
		o.op = w.operation(command.ID(w.id(g, i), s.next))
		if w.SizeOf(command.ID(g.firstSession+w.id(g, i), s.next)) < command.ExpectSize && o.op == command.CompareAndSwap {
			o.op = command.Write // The payload has no room for the expected value.
		}
		o.expect = w.values[o.key-1]
		if w.writeGaps != nil {
			w.writeOpened(o.op, intended, now)
		}
	}
	w.openCommand(g, i, intended, now)
}

// operation is what the command id does with its key: in 8 commands 3 reads, 3 writes
// and 2 compare-and-swaps.
func (w *Worker) operation(id uint64) command.Op {
	return operations[id*0x9e3779b97f4a7c15>>61] // Fibonacci hashing
}

var operations = [8]command.Op{
	command.Read, command.Read, command.Read,
	command.CompareAndSwap, command.CompareAndSwap,
	command.Write, command.Write, command.Write,
}
