package raft

import (
	"errors"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
)

// errTooLong is returned for a proposal that does not fit in one message.
var errTooLong = errors.New("raft: the proposal is larger than MaxFrame - Overhead bytes")

// Propose appends data to the log as a new entry. The entry is encoded once; log records
// and messages refer to that encoding without copying it.
func (c *core) Propose(now smr.Time, tag smr.Tag, data []byte) error {
	if c.role != smr.Leader {
		if c.keepsCommands() {
			return smr.ErrFull
		}
		return smr.ErrNotLeader
	}
	if len(data) > c.cfg.MaxFrame-smr.Overhead {
		return errTooLong
	}
	if c.holdsProposals() {
		return smr.ErrFull
	}
	uncommitted := c.log.bytes(c.log.commit, c.log.last())
	if c.noop == 0 || uncommitted+window.EncodedSize(len(data)) > c.cfg.Inflight || c.log.halfFull() {
		c.reached(probe.RaftWindowFull)
		return smr.ErrFull
	}
	if !c.appendEntry(tag, &window.Encoded{Ballot: c.term, Data: data}) {
		c.logFull(now)
		return smr.ErrFull
	}
	return nil
}

// logFull records that an entry did not fit in the leader's log; see blockedByDisk.
func (c *core) logFull(now smr.Time) {
	if c.log.durable < c.log.commit {
		c.blockedAt = min(c.blockedAt, now)
	}
}

// blockedByDisk reports whether this leader's disk is blocking a cluster that could make
// progress under another leader. An entry is committed once any majority has made it
// durable (dissertation, 10.2.1), but the leader cannot release it from memory until its
// own disk has it too. If that disk hangs, the in-memory log fills up and rejects all
// proposals, while the leader's heartbeats prevent a new election.
func (c *core) blockedByDisk(now smr.Time) bool {
	return c.cfg.CheckQuorum && c.blockedAt != smr.Never && now >= c.blockedAt+c.cfg.ElectionMax
}

// proposeNoop appends an empty entry at the start of the leader's term. The leader learns
// which earlier entries are committed only by committing an entry of its own term (5.4.2,
// 8). If the log is full, the next Ready tries again. That happens only after a long series
// of leaders that commit nothing; see raftLog.halfFull.
func (c *core) proposeNoop() {
	if c.role != smr.Leader || c.noop != 0 {
		return
	}
	if c.appendEntry(0, &window.Encoded{Ballot: c.term}) {
		c.noop = c.log.last()
	}
}

// handleAppendReply updates the sender's progress, and then the commit index.
func (c *core) handleAppendReply(now smr.Time, from int, m *appendReply) error {
	if m.term > c.term {
		c.learnTerm(now, from, m.term)
		return nil
	}
	if m.term < c.term || c.role != smr.Leader {
		c.reached(probe.RaftReplyStale)
		c.noteNoopStored(now, from, m)
		return nil
	}
	p := &c.peers[from]
	last := c.log.last()
	beyondLog := m.match > last || (!m.rejected && m.last > last)
	if beyondLog || m.seq > p.link.Seq() {
		return errNeverSent
	}
	c.noteNoopStored(now, from, m)
	if p.status == leaving && p.removal.heardBy(m) {
		p.dismiss(now)
	}
	if p.status == outsider {
		return nil
	}
	if m.rejected || p.state != replicate || now-p.repliedAt >= c.cfg.ElectionMin {
		p.backlog = c.log.commit
	}
	p.repliedAt = now
	p.replies++
	p.down = false
	if m.nonVoter {
		p.forget(m)
	} else {
		c.contacts.Heard(from, now)
	}
	if m.match > p.match {
		p.match = m.match
		p.next = max(p.next, m.match+1)
	}
	p.matchEnd = c.log.end(p.match)
	current := m.seq > p.reset // the append was sent after the last state change
	switch base := c.log.base(); {
	case p.state == snapshot:
		reachedBase := current && !m.rejected && m.last >= base
		if p.match >= base || reachedBase {
			p.become(replicate, c.resumeAt(p, m))
		}
	case m.rejected:
		if current {
			c.backUp(p, m)
		} else {
			c.reached(probe.RaftRejectionStale)
		}
	case p.state == probing && current:
		p.become(replicate, c.resumeAt(p, m))
	}
	shortest := p.link.ShortestTrip()
	if p.link.Acked(now, m.seq) {
		p.link.Report(p.outstanding(m.gaps))
		if c.reads.Leases() && !p.nonVoter {
			c.reads.Acknowledged(from, p.link.EchoSentAt())
		}
	}
	if p.link.ShortestTrip() < shortest {
		c.allowForDistances()
	}
	if m.match > c.log.commit {
		c.advanceCommit(now)
	}
	return nil
}

// resumeAt returns the first index that the peer lacks, as far as the leader knows.
func (c *core) resumeAt(p *peer, m *appendReply) uint64 {
	next := max(p.match+1, c.log.w.First())
	if !m.rejected {
		next = max(next, m.last+1)
	}
	return next
}

// skipProbe starts to pipeline entries to a peer whose reply in the election shows how far the logs
// match. That reply may arrive after the probe has been sent.
func (c *core) skipProbe(p *peer) {
	awaitsFirstReply := p.state == probing && p.replies == 0
	inMemory := c.log.base() < p.lacks && p.lacks <= p.next
	if !awaitsFirstReply || !inMemory {
		return
	}
	held := p.lacks - 1
	if acceptsProbe := p.lacks == p.next; acceptsProbe {
		held = p.sent
	}
	p.backlog = c.log.commit
	c.pipelineAfter(p, held)
}

// pipelineAfter starts to pipeline the entries after index held, up to which the peer's log is expected to
// match. That is no acknowledgement, so it leaves match alone.
func (c *core) pipelineAfter(p *peer, held uint64) {
	p.become(replicate, held+1)
	p.held = held
	p.matchEnd = c.log.end(held)
}

// backUp uses the hints in a rejection to find the last index at which the peer's log may
// match. The hints say that the peer's entries from conflictIndex to last have
// conflictTerm. Each rejection moves next to or below the rejected prevIndex, and can skip
// a whole term. No further probe is needed once the hints name an entry of both logs.
func (c *core) backUp(p *peer, m *appendReply) {
	l := &c.log
	matches := false
	k := min(m.last, p.next-1, l.last())
	next := k + 1 // if k is below the base, the peer needs a snapshot
	if k >= l.base() {
		// j is the leader's last entry up to k whose term is at most conflictTerm.
		switch j := min(k+1, l.firstFrom(m.conflictTerm+1)) - 1; {
		case j < l.base():
			next = l.base() // the logs already differ at the base
		case j >= m.conflictIndex && l.term(j) == m.conflictTerm:
			next = j + 1 // both logs contain (j, conflictTerm), so they match up to j
			matches = true
		default:
			next = min(m.conflictIndex, j+1)
			if next < k {
				c.reached(probe.RaftTermSkipped)
			}
		}
	}
	p.sent = max(p.sent, p.next-1)
	if matches && next > p.match {
		c.pipelineAfter(p, next-1)
		p.heartbeatDue = true // Flow control may hold back the entries until another reply arrives.
		return
	}
	p.become(probing, max(next, 1))
	p.released(l.w.First())
}

// advanceCommit commits the highest entry that is durable on a quorum, provided that it
// belongs to the current term (5.4.2). It returns the commit index.
func (c *core) advanceCommit(now smr.Time) uint64 {
	n := c.quorumMatch()
	if n <= c.log.commit {
		return c.log.commit
	}
	if c.noop == 0 || n < c.noop {
		c.reached(probe.RaftCommitOldTerm)
		return c.log.commit
	}
	if n > c.log.durable {
		c.reached(probe.RaftCommitBeforeOwnDisk)
	}
	c.commitTo(now, n)
	if !c.serving {
		c.serving = true
		c.event(smr.Serving, now, c.cfg.ID)
	}
	if !c.isVoter(c.self) && c.changeCommitted() {
		c.resign()
	}
	return n
}

// quorumMatch returns the highest index that is durable on a quorum, or the commit index if
// that is higher. Clusters are small, so it counts instead of sorting.
func (c *core) quorumMatch() uint64 {
	best := c.log.commit
	for i := range c.peers {
		m := c.matchOf(i)
		if m <= best {
			continue
		}
		var holders smr.Set
		for j := range c.peers {
			if c.matchOf(j) >= m {
				holders.Add(j)
			}
		}
		if c.quorum.Reached(holders) {
			best = m
		}
	}
	return best
}

// matchOf returns the index up to which the log of server i counts towards a commit.
func (c *core) matchOf(i int) uint64 {
	if i == c.self {
		return c.log.durable
	}
	if c.peers[i].nonVoter {
		return 0
	}
	return c.peers[i].match
}

// tickLeader schedules a heartbeat for each peer that has been sent nothing for a heartbeat
// interval. With CheckQuorum, the leader first steps down if it has lost contact with a
// quorum (dissertation, 6.2) or if its disk blocks the cluster.
func (c *core) tickLeader(now smr.Time) {
	if c.blockedByDisk(now) {
		c.becomeFollower(now, c.term, smr.None)
		return
	}
	if now >= c.checkAt {
		c.checkAt = c.contacts.Loses(&c.quorum, c.cfg.ElectionMin)
		if now >= c.checkAt {
			c.reached(probe.RaftQuorumLost)
			c.becomeFollower(now, c.term, smr.None)
			return
		}
	}
	for i := range c.peers {
		if p := &c.peers[i]; p.status != outsider && now >= p.sentAt+c.cfg.Heartbeat {
			p.heartbeatDue = true
		}
	}
}
