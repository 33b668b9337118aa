package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// This file gives new commands to sessions. See "Runs" in the package documentation.

// maxRun is the most commands in a run, and the most that are written under one lock of a replica's box.
const maxRun = 64

// runBuffers holds the commands of the current run, so that a run needs no allocation.
type runBuffers struct {
	due      [maxRun]smr.Time
	requests [maxRun]request // only if they are dispatched
	outgoing [maxRun]outgoing
	routes   [maxRun]uint16 // of outgoing, as indexes in group.routes
	ended    [maxRun]ended
}

// runLimit returns how many new commands the next run of g may have.
func (g *group) runLimit() int { return min(g.ready.len(), maxRun) }

// list puts own session i among those with room, if it has room.
func (g *group) list(i int) {
	if s := &g.sessions[i]; s.hasRoom() {
		g.listWithRoom(s, i)
	}
}

// listWithRoom is [group.list] for a session that is known to have room.
func (g *group) listWithRoom(s *session, i int) {
	if !s.listed {
		s.listed = true
		g.ready.push(uint32(i))
	}
}

// issue creates and sends a run of commands, which are due at the given times. There may be at most
// [group.runLimit] of them. Consecutive commands for the same replica are sent together.
func (w *Worker) issue(g *group, due []smr.Time, now smr.Time) {
	run := w.openRun(g, due, now)
	if w.Trace != nil {
		w.traceAssigned(g, now, run)
	}
	routes := w.run.routes[:len(run)]
	for len(run) > 0 {
		to, n := g.enterRoutes(routes, now)
		if !w.send(g, to, run[:n], now) {
			w.sendSingly(g, to, run[:n], now)
		}
		run, routes = run[n:], routes[n:]
	}
}

// enterRoutes counts new commands in the given routes, as long as those send to the same replica. It returns that
// replica and the number of commands.
func (g *group) enterRoutes(routes []uint16, now smr.Time) (to uint16, n int) {
	first := &g.routes[routes[0]]
	if len(g.routes) == 1 {
		first.opened(len(routes), now)
		return first.to, len(routes)
	}
	for ; n < len(routes) && g.routes[routes[n]].to == first.to; n++ {
		g.routes[routes[n]].opened(1, now)
	}
	return first.to, n
}

// sendSingly sends those new commands of a run for which a replica has room. The others wait in their routes.
func (w *Worker) sendSingly(g *group, to uint16, run []outgoing, now smr.Time) {
	for k, c := range run {
		if w.send(g, to, run[k:k+1], now) {
			continue
		}
		row := w.row(c.session)
		if c.slot.op == command.Get {
			row += g.own
		}
		w.enqueue(g, g.sessions[row].slotOf(row, c.seq, w.Inflight))
	}
}

// openRun gives each command of a run to a client with room, and lists their routes in w.run. In a closed loop, a
// command is due when its client became free, but not before its time in due. Any delay in this worker
// therefore counts toward the response time.
func (w *Worker) openRun(g *group, due []smr.Time, now smr.Time) []outgoing {
	run := w.run.outgoing[:len(due)]
	recent := w.Recent && !w.selfPaced
	for k, intended := range due {
		i := int(g.ready.take(recent))
		client := &g.sessions[i]
		s := client // The session that numbers the command differs only for a Get.
		o := &g.slots[i*w.Inflight+int(s.at)]
		if w.Keys > 0 {
			s, o, intended = w.prepareKeyed(g, i, k, intended, now)
		}
		if w.selfPaced {
			intended = max(intended, s.opened, o.intended)
		}
		o.reset(intended)
		if w.Measured.Has(intended) {
			o.measured = true
			w.ledger.Issued++
		}
		c := &run[k]
		c.slot = o
		c.seq = s.next
		c.session = uint32(i*w.Workers + w.Worker)
		w.run.routes[k] = s.route
		s.advance(w.Inflight)
		client.listed = false
		if client.hasRoom() {
			g.listWithRoom(client, i)
		}
	}
	w.open += len(run)
	return run
}

// prepareKeyed chooses request k of a run for own session i in a workload with keys. It writes the request to the slot
// that it will take, and returns that slot, its row of group.sessions, and when the request is due.
func (w *Worker) prepareKeyed(g *group, i, k int, intended, now smr.Time) (s *session, o *slot, due smr.Time) {
	var r request
	switch {
	case w.agenda != nil:
		r = w.run.requests[k]
	case w.mixer != nil:
		r, intended = w.drawMixed(g, i, intended)
	case w.conflicts != nil:
		r.key = w.conflicts.Key(i) + 1
	default:
		r.key = uint32(w.keys.Next()) + 1
	}
	row, op := i, command.Write
	if r.get {
		row, op = g.own+i, command.Get
		g.sessions[i].window-- // See [Worker.shareWindow].
		w.openGets++
	}
	s = &g.sessions[row]
	o = &g.slots[row*w.Inflight+int(s.at)]
	o.key = r.key
	o.op = op
	o.modifies = r.modifies
	if w.values != nil {
		id := w.id(g, i)
		o.op = w.operation(command.ID(id, s.next))
		if w.SizeOf(command.ID(g.firstSession+id, s.next)) < command.ExpectSize && o.op == command.CompareAndSwap {
			o.op = command.Write // The payload has no room for the expected value.
		}
		o.expect = w.values[o.key-1]
		if w.writeGaps != nil {
			w.writeOpened(o.op, intended, now)
		}
	}
	return s, o, intended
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
