package replica

import (
	"cmp"
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/internal/node/agenda"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/netsim/mailbox"
)

// mux is the part of a host that divides its input and its time among several groups.
type mux struct {
	*Host
	limits Limits
	probes *probe.Set
	parts  Parts           // of the host, not of one group
	board  *Board          // the host's board, which shows total
	agenda *agenda.Agenda  // when each group must run next, by index
	wake   func(index int) // agenda.Wake
	ran    []*Group        // scratch; the groups of this iteration

	prefetcher prefetcher
	sharing    Sharing // the same for all groups

	queues []commandQueue // the commands that each group has not taken yet, by index
	queued int            // the bytes in all queues, including each group's last Swap

	bundles  [][]byte // the unsent messages, by the ID of their recipient
	maxFrame int      // the size limit of a bundle
	beat     smr.Time // when idle leaders send their next heartbeats

	pacing
	memory memoryBudgets

	receiving []*Group           // those that were admitted to receive a snapshot
	deferred  fifo.Queue[*Group] // those that wait for that

	evictor *evictor // nil unless the node is handing over its groups

	total tally // the sum of Group.counted over all groups
}

func newMux(h *Host, o *Options, p Parts, b *Board) *mux {
	n := o.Groups.OnLoop(o.Loop)
	m := &mux{
		Host: h, parts: p, board: b, agenda: agenda.New(n), queues: make([]commandQueue, n),
		bundles: make([][]byte, len(o.Core.Peers)+1), maxFrame: min(o.Core.MaxFrame, o.Limits.Bundle),
		limits: o.Limits, sharing: o.Sharing, probes: o.Core.Probes,
		pacing: newPacing(&o.Core, n, o.Groups.FreeLinks), memory: newMemoryBudgets(o),
	}
	m.wake = m.agenda.Wake
	return m
}

// attach connects a new group to the mux, before its recovery.
func (m *mux) attach(g *Group) {
	m.queues[g.index].total = &m.queued
	g.board = new(Board)
	if len(m.queues) > 1 {
		g.Commands = &m.queues[g.index]
	}
	g.Failed = func(id smr.NodeID, problem error) {
		m.parts.Failed(id, fmt.Errorf("group %d: %w", g.Number+1, problem))
	}
	if g.Number != g.Followed {
		g.Pieces = nil
	}
	g.Core.Memory = &arena.Pool{BlockLimit: g.Core.Inflight} // Its blocks grow only with its own load.
	m.share(g)
	m.agenda.Wake(g.index)
}

// record adds to a counter during the measured period.
func (m *mux) record(now smr.Time, id measure.CounterID, n int) {
	if m.parts.Measured.Has(now) {
		m.parts.Recorded.Counters[id] += uint64(n)
	}
}

// turn is the part of an iteration that follows the delivery of messages.
func (m *mux) turn() (wake smr.Time) {
	blocked := false
	if len(m.Groups) > 1 {
		blocked = m.sortCommands()
	} else {
		m.wake(0) // It reads the host's commands and polls the log itself.
	}
	m.advanceLog()
	if m.now >= m.beat {
		m.beat = m.now + m.heartbeat
	}
	m.resumeWaiting()
	m.runGroups()
	m.pauseForUnsent()
	m.admitDeferred()
	wake = m.advanceLog()
	if m.err != nil {
		return smr.Never
	}
	m.sendBundles()
	m.devices.Port.Flush(m.now)
	for _, g := range m.ran {
		m.agenda.Set(g.index, m.align(g, g.respond(m.now)))
	}
	m.publish()
	if blocked && m.queued < m.limits.Queued {
		return m.now
	}
	return min(wake, m.agenda.Next(m.now), m.resumeAt())
}

func (m *mux) advanceLog() smr.Time {
	next, err := m.devices.Log.Advance(m.now, m.wake)
	m.err = cmp.Or(m.err, err)
	return next
}

// runGroups advances the groups that have work, in the order in which they got it. It stops after about an
// eighth of a heartbeat interval, so that a few expensive groups do not hold back the output of the others.
func (m *mux) runGroups() {
	m.ran = m.ran[:0]
	until := m.parts.Clock() + m.heartbeat/8
	for n := m.agenda.Expire(m.now); n > 0 && m.err == nil; n-- {
		g := m.Groups[m.agenda.Pop()]
		if n > 1 {
			m.prefetcher.load(m.agenda.Peek())
		}
		if m.evictor != nil {
			m.evictor.visit(g)
		}
		g.advance()
		m.noteRefusals(g)
		m.ran = append(m.ran, g)
		late := len(m.ran)%mailPerClockRead == 0 && m.parts.Clock() > until
		if late || len(m.ran) == m.limits.GroupsPerTurn {
			m.probes.Hit(probe.GroupsTurnLimit)
			break
		}
	}
}

// align delays the timer of an idle leader toward the host's common beat, so that the heartbeats of all
// groups soon travel together. One delay is at most a quarter of the heartbeat interval, and of its distance
// from the election timeout. Followers keep their exact timers, because equal timeouts would split votes.
func (m *mux) align(g *Group, wake smr.Time) smr.Time {
	idleLeader := g.status.Role == smr.Leader && g.status.Commit == g.status.Last
	awaitsTimer := wake == g.deadline && wake > m.now
	if !idleLeader || !awaitsTimer {
		return wake
	}
	beat := m.beat
	step := max(min(m.heartbeat, g.Core.ElectionMin-m.heartbeat)/4, 1)
	if wake > beat {
		beat += m.heartbeat
	}
	if wake >= beat {
		return wake
	}
	return min(beat-(beat-wake-1)/step*step, g.commandDeadline(m.now))
}

// commandDeadline returns the earliest end of a batch wait or of an apply latency, or Never. Commands wait for these
// timers, so they must not be delayed together with a heartbeat that is due before them.
func (g *Group) commandDeadline(now smr.Time) smr.Time {
	deadline := smr.Never
	if g.waiter != nil {
		deadline = g.waiter.deadline
	}
	if g.slow != nil {
		deadline = min(deadline, g.slow.wake(now))
	}
	return deadline
}

// commandQueue holds the commands of one group.
type commandQueue struct {
	in, out []byte
	total   *int // mux.queued

	arrivals mailbox.Arrivals // of in
	arrived  smr.Time         // the mean arrival of out
}

// Swap implements [Commands].
func (q *commandQueue) Swap() []byte {
	*q.total -= len(q.out)
	q.in, q.out = q.out[:0], q.in
	q.arrived = q.arrivals.Mean()
	q.arrivals = mailbox.Arrivals{}
	return q.out
}

// Arrived implements [timedCommands].
func (q *commandQueue) Arrived() smr.Time { return q.arrived }

// sortCommands moves the host's commands to the queues of their groups. It reports whether those are full.
func (m *mux) sortCommands() (blocked bool) {
	for m.queued < m.limits.Queued {
		data := m.parts.Commands.Swap()
		if len(data) == 0 {
			return false
		}
		m.queued += len(data)
		arrived := arrivalOf(m.parts.Commands, m.now)
		for len(data) > 0 {
			index, commands, rest := command.CutGroup(data, command.Len)
			m.queues[index].in = m.sharing.AppendCommands(m.queues[index].in, commands)
			m.queues[index].arrivals.Add(arrived, len(commands))
			data = rest
			m.agenda.Wake(index)
		}
	}
	m.probes.Hit(probe.GroupsQueueFull)
	return true
}
