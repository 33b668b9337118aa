package multi

import (
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Room implements smr.Pacer. Only the links to voters count, so that a learner cannot slow commits.
func (m *MultiPaxos) Room() int {
	if m.role != smr.Leader {
		return math.MaxInt
	}
	var a flow.Admission
	e := m.inForce()
	for i := range m.peers {
		if p := &m.peers[i]; i != m.self && e.Voters.Has(i) {
			a.Add(&p.link, int(min(m.lastEnd-p.sentEnd, uint64(m.cfg.Inflight))), !p.nonVoter)
		}
	}
	recovers := !m.serving && m.authority == 0 // After a transfer, a quorum already has the log.
	if recovers && a.Limited() && m.last > m.inherited {
		return 0
	}
	if !e.Voters.Has(m.self) {
		return a.Room(e.q2)
	}
	return a.Room(e.q2 - 1)
}

// allowForDistances updates the upper bounds of the peers' windows after a shorter round trip was measured.
func (m *MultiPaxos) allowForDistances() {
	nearest := smr.Never
	for i := range m.peers {
		nearest = min(nearest, m.peers[i].link.ShortestTrip())
	}
	for i := range m.peers {
		m.peers[i].link.AllowForDistance(&m.cfg, nearest)
	}
}

// sendAccepts is phase 2a. It sends each peer the slots that it lacks and then the new slots, or a
// heartbeat if one is due and there is nothing else to send.
func (m *MultiPaxos) sendAccepts(now smr.Time, rd *smr.Ready) {
	for i := range m.peers {
		p := &m.peers[i]
		if i == m.self || p.status == outsider {
			continue
		}
		// A peer that was already down at the election has never replied.
		silent := now-p.repliedAt >= m.cfg.ElectionMin
		absent := p.down || (silent && p.replies == 0)
		if !absent && !p.snapshot && p.status != joining {
			m.sendInherited(now, rd, p)
			m.fillGaps(now, rd, p)
			if m.cfg.Pipeline == 0 {
				m.sendNew(now, rd, p, math.MaxUint64)
			} else {
				m.sendRequests(now, rd, p)
			}
			if m.cfg.AnnouncesCommits() && !silent && p.announced < min(m.commit, p.next-1) {
				p.heartbeatDue = true
			}
		}
		if p.heartbeatDue {
			m.sendAccept(now, rd, p, smr.Heartbeat, nil, nil)
		}
	}
}

// probes reports whether a new leader sends the peer only one accept, and then waits for its reply. A peer that
// has not answered the prepare may be down. If q2 exceeds q1, however, the acceptors that elected the leader are
// too few to choose a value, so it does not wait.
func (m *MultiPaxos) probes(p *peer) bool {
	return p.replies == 0 && !p.answered && m.inForce().q2 <= m.inForce().q1
}

// sendInherited proposes the inherited slots by reference if their values do not fit in one
// message. The peer usually holds these values already, and it reports the others as gaps.
func (m *MultiPaxos) sendInherited(now smr.Time, rd *smr.Ready, p *peer) {
	if p.next != m.base+1 || len(m.adopted) == 0 || p.next < m.win.First() {
		return
	}
	last := m.adopted[len(m.adopted)-1].hi
	if end := m.endOf(last); end > uint64(p.link.Chunk()) {
		p.next = last + 1
		p.sentEnd = end
		m.sendAccept(now, rd, p, smr.Replication, m.adopted, nil)
	}
}

// sendNew pipelines the slots that the peer has not been sent yet, as far as the window allows.
// The slots above the peer's first gap are limited too, because it must keep them in memory. It stops
// when p.sentEnd has reached until.
func (m *MultiPaxos) sendNew(now smr.Time, rd *smr.Ready, p *peer, until uint64) {
	limit := max(m.cfg.Inflight, p.link.Window())
	for p.next <= m.last && p.sentEnd < until {
		if m.probes(p) && p.next > m.base+1 {
			return
		}
		if p.next < m.win.First() {
			p.snapshot = true
			return
		}
		unacked := p.sentEnd - p.ackedEnd
		if !p.link.Open() || unacked >= uint64(limit) || p.next-p.acked > m.ring/4 {
			return
		}
		kind := smr.Replication
		if p.next <= p.backlog {
			kind = smr.CatchUp
		}
		room := limit - int(unacked)
		last := m.last
		if p.next < m.noops.lo {
			last = m.noops.lo - 1
		} else if p.next <= m.noops.hi {
			m.sendNoops(now, rd, p, kind, room)
			continue
		}
		run, next := m.win.Run(p.next, last, min(p.link.Chunk(), room))
		p.next = next
		p.sentEnd = m.win.At(next - 1).X.end
		m.sendAccept(now, rd, p, kind, nil, run)
	}
}

// sendNoops sends the next slots of m.noops as a span, because their entries would delay the commands on a slow
// link. They take about room bytes of the peer's log at most.
func (m *MultiPaxos) sendNoops(now smr.Time, rd *smr.Ready, p *peer, kind smr.Kind, room int) {
	count := min(max(room/window.EncodedSize(0), 1), maxNoops)
	noops := span{lo: p.next, hi: min(m.noops.hi, p.next+uint64(count)-1)}
	p.next = noops.hi + 1
	p.sentEnd = m.endOf(noops.hi)
	m.sendAccept(now, rd, p, kind, append(m.spanBuf[:0], noops), nil)
}

// noteGaps records the gaps that an acknowledgement lists. A gap may include slots that the peer
// has acknowledged: after a restart, it may have forgotten that a slot accepted under an earlier
// ballot is chosen.
func (m *MultiPaxos) noteGaps(p *peer, in *message) {
	p.gaps = p.gaps[:0]
	ranges := m.rangeBuf[:0]
	for _, g := range in.gaps {
		g.hi = min(g.hi, p.next-1)
		if g.lo > g.hi {
			break
		}
		if m.base < g.lo && g.lo <= p.acked {
			m.reached(probe.MultiAckTakenBack)
			p.acked = g.lo - 1
			p.ackedEnd = min(m.endOf(g.lo-1), p.sentEnd)
		}
		p.gaps = append(p.gaps, g)
		ranges = append(ranges, flow.Range{Lo: g.lo, Hi: g.hi})
	}
	p.link.Report(ranges)
}

// fillGaps sends the slots that the peer lacks and that are not in flight, lowest first, as far as
// the window allows.
func (m *MultiPaxos) fillGaps(now smr.Time, rd *smr.Ready, p *peer) {
	for {
		r, ok := p.link.NextRepair(now)
		if !ok {
			return
		}
		p.backlog = m.commit
		switch {
		case r.Lo < m.win.First():
			p.snapshot = true
			return
		case r.Lo <= m.base:
			m.sendChosen(now, rd, p, r.Lo, min(r.Hi, m.base))
		default:
			m.reached(probe.MultiRetransmitted)
			run, next := m.win.Run(r.Lo, r.Hi, p.link.Chunk())
			seq := p.link.Resend(now, headSize+len(run), flow.Range{Lo: r.Lo, Hi: next - 1})
			head := m.acceptHead(now, p, smr.CatchUp, seq)
			m.send(rd, p.id, smr.CatchUp, &head, nil, run)
		}
	}
}

// sendChosen sends one learn message for a prefix of the slots lo..hi, which lie in one gap and
// were chosen before this ballot. Where the peer holds the leader's ballot, it holds the same
// value, so the message confirms the entries without carrying them.
func (m *MultiPaxos) sendChosen(now smr.Time, rd *smr.Ready, p *peer, lo, hi uint64) {
	held := ballotIn(p.gaps, lo)
	confirms := func(s uint64) bool { return held != 0 && roles.Confirms(held, m.at(s).Accepted) }
	end := lo
	for end < hi && confirms(end+1) == confirms(lo) {
		end++
	}
	var spans []span
	var run []byte
	if confirms(lo) {
		m.reached(probe.MultiFetchConfirmed)
		spans = append(m.spanBuf[:0], span{lo, end, held})
	} else {
		var next uint64
		run, next = m.win.Run(lo, end, p.link.Chunk())
		end = next - 1
	}
	seq := p.link.Resend(now, headSize+len(spans)*spanSize+len(run), flow.Range{Lo: lo, Hi: end})
	m.send(rd, p.id, smr.CatchUp, &message{typ: msgLearn, ballot: m.proposer.Ballot, slot: lo, last: end, other: seq}, spans, run)
}

// sendAccept sends one accept or heartbeat that is not a retransmission.
func (m *MultiPaxos) sendAccept(now smr.Time, rd *smr.Ready, p *peer, kind smr.Kind, spans []span, run []byte) {
	head := m.acceptHead(now, p, kind, p.link.Send(now, headSize+len(spans)*spanSize+len(run)))
	m.send(rd, p.id, kind, &head, spans, run)
}

// acceptHead returns the header of an accept, which carries the commit index as a notice. Every
// accept serves as a heartbeat, so the next heartbeat is postponed.
func (m *MultiPaxos) acceptHead(now smr.Time, p *peer, kind smr.Kind, seq uint64) message {
	p.heartbeatDue = false
	p.sentAt = now
	p.announced = min(m.commit, p.next-1)
	var flags uint8
	if m.cfg.Reconfigures && m.isSettled() {
		flags = flagSettled
	}
	if kind == smr.CatchUp {
		flags |= flagBehind
	}
	return message{typ: msgAccept, flags: flags, ballot: m.proposer.Ballot, slot: m.base, last: p.next - 1, known: m.commit, other: seq,
		wanted: uint32(min(m.commit+1-m.wanted(), allWanted))}
}
