package replica

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// propose drains the queued commands and proposes them in batches, each limited by Batch,
// BatchBytes, the core's flow control and [contention].
func (g *Group) propose(now smr.Time) {
	for {
		if len(g.inbound) == 0 {
			g.inbound = g.Commands.Swap()
			if len(g.inbound) == 0 {
				g.wait.active = false // Any commands that waited were retries of applied ones.
				return
			}
			if g.offer != nil {
				g.offer.queued = 0
			}
			g.taken = g.Clock() // Some commands may have arrived after the iteration began.
			if g.waiter != nil {
				g.taken = g.waiter.taken
			}
			g.inbound = g.admit(g.inbound)
			if len(g.inbound) == 0 {
				continue
			}
			if g.contention != nil {
				g.contention.arrange(now, g.inbound)
			}
		}
		backlogged := g.slow != nil && g.slow.full(now)
		if backlogged || g.gets*g.ValueSize >= g.Limits.ValuesInFlight {
			g.stall(now, measure.ApplyWait)
			return
		}
		if g.syncs != nil && g.awaitsSync() {
			g.stalled = true
			g.wait.active = false // The time counts as that of the disk.
			return
		}
		limit := g.BatchBytes
		if g.pacer != nil {
			limit = min(limit, g.pacer.Room())
			if limit == 0 {
				g.stall(now, measure.LinkWait)
				g.contention.congested(now)
				return
			}
		}
		if m := g.host.mux; m != nil {
			limit = min(limit, m.roomFor(g))
			if limit == 0 {
				g.stall(now, g.waitInMux())
				return
			}
		}
		// A new leader may have inherited a backlog that its clients have also resent.
		waitedForLink := g.host.mux != nil && g.taken < now
		if (g.retries.competes || waitedForLink) && g.skipApplied() {
			continue
		}
		if g.contention != nil {
			limit = min(limit, g.contention.room(len(g.inbound)))
		}
		n, commands, gets := g.batch(limit)
		// Commit latency runs from when the commands left the mailbox, also if the
		// core had no room for them then.
		tag := g.tags.add(g.stagesOfInbound(now), commands)
		var err error
		if g.offer != nil {
			err = g.offer.propose(g.core, now, tag, g.inbound, n)
		} else {
			err = g.core.Propose(now, tag, g.inbound[:n])
		}
		switch {
		case err == nil:
			if g.wait.active {
				g.endWait(now)
			}
			if g.slow != nil {
				g.slow.admit(now, g.inbound[:n])
			}
			g.inbound = g.inbound[n:]
			g.gets += gets
			if m := g.host.mux; m != nil {
				m.noteProposal(g, n)
			}
			if g.CPU != nil {
				g.CPU.Proposed(commands, n)
			}
			if g.syncs != nil {
				g.logProposal(now, tag)
			}
		case errors.Is(err, smr.ErrFull):
			g.tags.undo()
			g.stall(now, measure.WindowWait)
			g.Core.Probes.Hit(probe.ReplicaStalled)
			return
		case errors.Is(err, smr.ErrNotLeader):
			g.tags.undo()
			g.Core.Probes.Hit(probe.ReplicaRefused)
			g.refuse()
			return
		default:
			panic(fmt.Sprintf("replica: %v: Propose: %v", g.id, err))
		}
	}
}

// A Get in the log is small, but its response may be large. The core's flow control does not see
// that, so these constants limit the bytes of values that Gets return.
const (
	valuesPerEntry = 4 << 20
	valuesInFlight = 64 << 20 // for all entries that are proposed and not yet applied
)

// batch returns the size of the next batch in g.inbound. It exceeds limit bytes only if it
// has a single command.
func (g *Group) batch(limit int) (bytes, commands, gets int) {
	if size := g.retries.stride; size > 0 {
		commands = 1
		if g.Batch > 1 && len(g.inbound) > size { // A single command saves the division.
			commands = max(min(min(len(g.inbound), limit)/size, g.Batch), 1)
		}
		return commands * size, commands, 0
	}
	for bytes < len(g.inbound) && commands < g.Batch {
		_, _, op, size, _ := command.Head(g.inbound[bytes:]) // admit has checked the size.
		if op == command.Get {                               // It is not in the session table.
			full := bytes+size > limit || gets*g.ValueSize >= g.Limits.ValuesPerEntry
			if commands > 0 && full {
				break
			}
			bytes += size
			commands++
			gets++
			continue
		}
		if commands > 0 && bytes+size > limit {
			break
		}
		bytes += size
		commands++
	}
	return bytes, commands, gets
}

// refuse rejects all queued commands with one notice to each client.
func (g *Group) refuse() {
	g.retries.forget()
	g.wait.active = false
	for len(g.inbound) > 0 {
		g.inbound = g.Commands.Swap()
	}
	refusal := command.Answer{Status: command.NotLeader, From: uint32(g.id), Node: uint32(g.rd.Leader)}
	if f := g.forwarder; f != nil {
		f.dropped()
		if f.leader != smr.None {
			f.refuse(refusal)
			return
		}
	}
	g.notify(refusal)
}

// answer queues an answer for the client that it belongs to.
func (g *Group) answer(a command.Answer) { g.answers = a.Append(g.answers) }

// notify tells every client. What was queued before is sent first.
func (g *Group) notify(a command.Answer) {
	g.flushAnswers()
	g.broadcast(a.Append(g.answers))
}

// broadcast sends an encoded notice to every client.
func (g *Group) broadcast(notice []byte) {
	command.SetGroup(notice, g.Number)
	for _, c := range g.Clients {
		c.Send(notice)
	}
}

// flushAnswers sends what is queued, each client its own.
func (g *Group) flushAnswers() {
	if len(g.answers) == 0 {
		return
	}
	if g.forwarder != nil {
		g.answers = g.forwarder.divert(g.answers)
	}
	g.sendAnswers(g.answers)
	g.answers = g.answers[:0]
}

// sendAnswers sends each client its own responses.
func (g *Group) sendAnswers(answers []byte) {
	if len(answers) == 0 {
		return
	}
	command.SetGroup(answers, g.Number)
	i, n := g.firstClient(answers)
	if n == len(answers) {
		g.Clients[i].Send(answers)
		return
	}
	for rest := answers; len(rest) > 0; rest = rest[n:] {
		i, n = g.firstClient(rest)
		g.sorted[i] = append(g.sorted[i], rest[:n]...)
	}
	for i, a := range g.sorted {
		if len(a) > 0 {
			g.Clients[i].Send(a)
			g.sorted[i] = a[:0]
		}
	}
}

// firstClient returns the client of the first answer, and the size of its consecutive answers.
func (g *Group) firstClient(answers []byte) (client uint32, size int) {
	if len(g.Clients) == 1 {
		return 0, len(answers)
	}
	for ; size < len(answers); size += command.AnswerLen(answers[size:]) {
		_, session, _, _, _ := command.ReadDone(answers[size:])
		next := session % uint32(len(g.Clients))
		if size > 0 && next != client {
			break
		}
		client = next
	}
	return client, size
}
