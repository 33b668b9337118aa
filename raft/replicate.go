package raft

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Room implements smr.Pacer. It ignores learners: commits do not wait for them, and large
// entries cannot make them start an election.
func (c *core) Room() int {
	if c.role != smr.Leader {
		return math.MaxInt
	}
	room := c.roomAmong(&c.members.Voters)
	if c.members.Joint() {
		room = min(room, c.roomAmong(&c.members.Outgoing))
	}
	return room
}

// roomAmong returns the room on the links to a majority of one set of voters.
func (c *core) roomAmong(voters *smr.Set) int {
	var a flow.Admission
	needed := voters.Len()/2 + 1
	for i := range c.peers {
		switch p := &c.peers[i]; {
		case !voters.Has(i):
		case i == c.self:
			needed--
		case p.link.Congested():
			a.Add(&p.link, c.log.bytes(p.next-1, c.log.last()), !p.nonVoter)
		default:
			a.Add(&p.link, 0, !p.nonVoter)
		}
	}
	recovers := !c.serving && c.inherits != c.term // After a transfer, a majority already has the log.
	if recovers && a.Limited() && c.log.last() > c.noop {
		return 0
	}
	return a.Room(needed)
}

// allowForDistances updates the upper bounds of the peers' windows after a shorter round trip was measured.
func (c *core) allowForDistances() {
	nearest := smr.Never
	for i := range c.peers {
		nearest = min(nearest, c.peers[i].link.ShortestTrip())
	}
	for i := range c.peers {
		c.peers[i].link.AllowForDistance(&c.cfg, nearest)
	}
}

// sendAppends sends entries and heartbeats to the peers. It reports whether the size limit
// of a Ready left entries unsent.
func (c *core) sendAppends(now smr.Time, rd *smr.Ready) (more bool) {
	for i := range c.peers {
		p := &c.peers[i]
		if p.status == outsider {
			continue
		}
		switch {
		case p.state == replicate:
			budget := c.sendMissing(now, rd, p, maxReady)
			if c.cfg.Pipeline == 0 {
				budget = c.sendNew(now, rd, p, budget)
			} else {
				budget = c.sendRequests(now, rd, p, budget)
			}
			more = more || budget <= 0
		case p.state == probing && !p.probed:
			p.probed = true
			if p.next <= c.log.last() {
				c.sendEntries(now, rd, p, p.next, c.log.last(), c.cfg.MaxFrame)
			} else {
				p.heartbeatDue = true
			}
		}
		if p.state == snapshot && p.status == member {
			c.reached(probe.RaftSnapshotWanted)
			rd.SnapshotTo = append(rd.SnapshotTo, p.id)
		}
		if p.heartbeatDue || (c.cfg.AnnouncesCommits() && c.awaitsCommit(now, p)) {
			c.sendAppend(now, rd, p, smr.Heartbeat, p.link.Send(now, 0), p.next-1, nil)
			p.announced = min(c.log.commit, p.next-1)
		}
	}
	return more
}

// awaitsCommit reports whether a heartbeat would let a working peer commit more of its entries.
func (c *core) awaitsCommit(now smr.Time, p *peer) bool {
	working := p.state == replicate && now-p.repliedAt < c.cfg.ElectionMin
	return working && p.announced < min(c.log.commit, p.next-1)
}

// sendMissing resends the entries that the peer has reported as missing, as far as flow control
// and the budget of bytes allow. It returns the rest of the budget.
func (c *core) sendMissing(now smr.Time, rd *smr.Ready, p *peer, budget int) int {
	for budget > 0 {
		gap, ok := p.link.NextRepair(now)
		if !ok {
			break
		}
		if gap.Lo <= c.log.base() {
			p.become(snapshot, c.log.w.First())
			break
		}
		size, _ := c.sendEntries(now, rd, p, gap.Lo, gap.Hi, c.cfg.MaxFrame)
		budget -= size
	}
	return budget
}

// sendNew pipelines the entries from p.next onward, as far as flow control and the budget of
// bytes allow. It returns the rest of the budget.
func (c *core) sendNew(now smr.Time, rd *smr.Ready, p *peer, budget int) int {
	if p.state != replicate || p.down {
		return budget
	}
	limit := max(c.cfg.Inflight, p.link.Window())
	for budget > 0 && p.next <= c.log.last() {
		inFlight := int(c.log.end(p.next-1) - p.matchEnd) // includes entries that wait for the peer's disk
		if inFlight >= limit {
			c.reached(probe.RaftFlightFull)
			break
		}
		if !p.link.Open() {
			c.reached(probe.RaftLinkFull)
			break
		}
		size, next := c.sendEntries(now, rd, p, p.next, c.log.last(), limit-inFlight)
		p.next = next
		budget -= size
	}
	return budget
}

// sendEntries sends one append with consecutive entries from lo up to at most hi, limited to
// limit bytes and to the link's message size. It returns their size and the index that follows
// them.
func (c *core) sendEntries(now smr.Time, rd *smr.Ready, p *peer, lo, hi uint64, limit int) (size int, next uint64) {
	run, next := c.log.w.Run(lo, hi, min(limit, p.link.Chunk()))
	if lo <= p.sent {
		c.reached(probe.RaftRetransmitted)
		p.backlog = c.log.commit
		seq := p.link.Resend(now, len(run), flow.Range{Lo: lo, Hi: next - 1})
		c.sendAppend(now, rd, p, smr.CatchUp, seq, lo-1, run)
	} else {
		kind := smr.Replication
		if lo <= p.backlog {
			kind = smr.CatchUp
		}
		seq := p.link.Send(now, len(run))
		c.sendAppend(now, rd, p, kind, seq, lo-1, run)
	}
	p.announced = max(p.announced, min(c.log.commit, next-1))
	p.sent = max(p.sent, next-1)
	return len(run), next
}

func (c *core) sendAppend(now smr.Time, rd *smr.Ready, p *peer, kind smr.Kind, seq, prev uint64, run []byte) {
	p.sentAt = now
	p.heartbeatDue = false
	var m appendEntries
	m.term = c.term
	m.seq = seq
	m.prevIndex = prev
	m.prevTerm = c.log.term(prev)
	m.commit = c.log.commit
	m.again = kind == smr.CatchUp
	m.wanted = min(c.log.commit+1-c.wanted(), allWanted)
	c.send(rd, p.id, kind, m.encode(c.heads), run)
}
