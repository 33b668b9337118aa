package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/flow"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/timer"
	"github.com/consbench/consbench/bench/smr/window"
)

// acks holds what a follower needs for its next reply to the leader. A follower sends at
// most one reply per Ready. That reply covers all appends received since the previous
// reply.
type acks struct {
	matched uint64 // the log is known to match the leader's up to this index
	acked   uint64 // highest index acknowledged to this leader
	seq     uint64 // highest sequence number of an accepted or buffered append; 0 before the first is accepted
	sent    uint64 // highest index that this leader is known to have sent

	repliedAt smr.Time // when the last reply was sent
	due       bool     // a reply is due even if it acknowledges nothing new
	kind      smr.Kind // the category under which the next reply is counted in statistics
	waiting   bool     // some accepted entries have not been acknowledged as durable yet
	fresh     bool     // some of those entries did not arrive as catch-up

	rejected bool        // at least one append was rejected since the last reply
	reject   appendReply // the latest rejection
}

// handleAppend implements the receiver side of AppendEntries (section 5.3 of the Raft paper). It
// validates the whole message before it changes any state.
func (c *core) handleAppend(now smr.Time, from int, m *appendEntries, entries []window.Encoded) error {
	p := &c.peers[from]
	if m.term < c.term {
		c.reached(probe.RaftAppendStale)
		p.staleReplyDue = true
		c.repliesDue = true
		return nil
	}
	followsAnother := c.leader != smr.None && c.leader != p.id
	if m.term == c.term && (c.role == smr.Leader || followsAnother) {
		return errTwoLeaders
	}
	if c.contradicts(m, entries) {
		return errCommitted
	}
	for i := range entries {
		if e := &entries[i]; e.Membership && !c.validChange(e) {
			return errMembership
		}
	}
	if m.term > c.term || c.role != smr.Follower || c.leader != p.id {
		c.becomeFollower(now, m.term, p.id) // a candidate also steps down here
	}
	c.heardAt = now
	c.needed = false
	c.election.Restart(now)

	a := &c.acks
	ok := c.consistent(m)
	if !ok && a.seq == 0 { // the leader has not found out yet how far the logs match
		c.reached(probe.RaftAppendRejected)
		a.rejected = true
		a.reject = c.rejection(m)
		return nil
	}
	a.seq = max(a.seq, m.seq)
	a.sent = max(a.sent, m.prevIndex+uint64(len(entries)))
	if !ok { // an earlier append was lost or is late
		c.reached(probe.RaftAppendEarly)
		c.early.add(m.prevTerm, entries, flow.LargestWindow(&c.cfg))
		a.due = true
		a.kind = smr.CatchUp
		return nil
	}
	a.matched = max(a.matched, c.storeEntries(m.prevIndex, entries))
	if len(c.early.entries) > 0 && c.storeEarly() {
		c.reached(probe.RaftGapFilled)
		a.waiting = true
	}
	if m.commit > a.matched {
		c.reached(probe.RaftCommitCapped)
	}
	c.commitTo(now, min(m.commit, a.matched))
	// The leader reports that only the last m.wanted committed entries may still be needed by
	// any server. c.unwanted is the index just before the first of these entries.
	if m.wanted != allWanted {
		c.unwanted = max(c.unwanted, m.commit-m.wanted)
	}
	switch {
	case len(entries) == 0:
		a.due = true
	case min(a.matched, c.log.durable) > a.acked || a.matched > c.log.durable:
		a.waiting = true
		a.fresh = a.fresh || !m.again
	default: // all these entries were already acknowledged; the acknowledgement must have been lost
		c.reached(probe.RaftAppendRepeated)
		a.due = true
		a.kind = smr.CatchUp
	}
	return nil
}

// contradicts reports whether an append conflicts with a committed entry or with an entry
// that the same leader sent earlier. A correct leader never sends such an append (sections
// 5.3 and 5.4.3 of the Raft paper).
func (c *core) contradicts(m *appendEntries, entries []window.Encoded) bool {
	known := c.log.commit
	base := c.log.base()
	if m.term == c.term && c.role == smr.Follower {
		known = max(known, c.acks.matched)
	}
	if m.prevIndex >= base && m.prevIndex <= known && c.log.term(m.prevIndex) != m.prevTerm {
		return true
	}
	for i := range entries {
		e := &entries[i]
		if e.Index > known {
			break
		}
		if e.Index >= base && c.log.term(e.Index) != e.Ballot {
			return true
		}
	}
	return false
}

// consistent reports whether the log contains the entry that precedes the new ones.
func (c *core) consistent(m *appendEntries) bool {
	l := &c.log
	if m.prevIndex < l.base() { // The entry is committed, so it matches.
		return true
	}
	return m.prevIndex <= l.last() && l.term(m.prevIndex) == m.prevTerm
}

// rejection returns the reply to an append that is not consistent with the log. The leader uses its
// hints to skip a whole term at a time as it searches backward for a matching entry (see the
// end of section 5.3 of the Raft paper).
func (c *core) rejection(m *appendEntries) appendReply {
	l := &c.log
	k := min(m.prevIndex, l.last())
	t := l.term(k)
	return appendReply{seq: m.seq, rejected: true, last: k, conflictTerm: t, conflictIndex: l.firstFrom(t)}
}

// storeEntries adds the entries that follow index prev to the log. It skips those that the
// log already has and replaces those that conflict. It returns the index up to which the
// log now matches the leader's. Entries that do not fit are dropped, as if the network had
// lost them.
func (c *core) storeEntries(prev uint64, entries []window.Encoded) uint64 {
	for i := range entries {
		if !c.storeEntry(&entries[i]) {
			break
		}
		prev = entries[i].Index
	}
	return prev
}

// storeEntry stores an entry whose predecessor matches the leader's log. It returns false if
// the entry does not fit.
func (c *core) storeEntry(e *window.Encoded) bool {
	l := &c.log
	switch {
	case e.Index <= l.base(): // committed and already discarded from memory
	case e.Index <= l.last() && l.term(e.Index) == e.Ballot: // already in the log
	default:
		if e.Index <= l.last() {
			c.reached(probe.RaftLogTruncated)
			c.truncate(e.Index)
		}
		if !c.appendEntry(0, e) {
			c.reached(probe.RaftAppendNoRoom)
			return false
		}
	}
	return true
}

// handleVote implements the receiver side of RequestVote (5.2, 5.4.1). The reply is sent by
// sendReplies. A server votes even if it or the candidate is not a voter in its own membership,
// which may be out of date (dissertation, 4.1).
func (c *core) handleVote(now smr.Time, from int, m *requestVote) {
	c.noteCandidate(from, m)
	p := &c.peers[from]
	if m.term >= c.term && c.disruptive(now, from, m) {
		return
	}
	challengesLeader := m.term >= c.term && !m.transfer
	if challengesLeader && c.cfg.CheckQuorum && c.inLease(now) {
		c.reached(probe.RaftVoteRefusedLease)
		return // the leader is alive, so ignore both the request and its term (dissertation, 4.2.3)
	}
	if challengesLeader && c.reads.Withholds(now, c.heardAt) {
		return // a leader may be serving reads under a lease; the candidate will ask again
	}
	if m.term > c.term {
		c.becomeFollower(now, m.term, smr.None)
	}
	p.voteReplyDue = true
	c.repliesDue = true
	p.voteRound = m.round
	p.voteNext = min(c.log.firstLacked(m.lastIndex, m.lastTerm), maxNext)
	switch {
	case m.term < c.term || c.cfg.NonVoter: // refuse: the request is stale, or this server may not vote
	case c.vote == p.id: // grant the same vote again
		c.reached(probe.RaftVoteRepeated)
	case c.vote != smr.None: // refuse: already voted for another candidate
		c.reached(probe.RaftVoteRefusedGiven)
	case !c.log.upToDate(m.lastIndex, m.lastTerm): // refuse: the candidate's log is less up to date
		c.reached(probe.RaftVoteRefusedLog)
	case c.role != smr.Leader: // grant
		if c.role == smr.PreCandidate {
			c.reached(probe.RaftPreCandidateVotes)
			c.becomeFollower(now, c.term, smr.None)
		}
		c.vote = p.id
		c.voteReady = unlogged
		c.election.Restart(now)
	}
	c.noteRival(now, m)
}

// handlePreVote decides whether this server would vote for the sender in the sender's next
// term. It changes neither the term nor the vote (dissertation, 9.6).
func (c *core) handlePreVote(now smr.Time, from int, m *requestVote) {
	c.noteCandidate(from, m)
	p := &c.peers[from]
	term := m.term + 1 // the term in which the sender would campaign
	voteAvailable := c.vote == smr.None || c.vote == p.id
	canVote := term > c.term || (term == c.term && voteAvailable)
	p.preReplyDue = true
	c.repliesDue = true
	p.preRound = m.round
	protectsLeader := c.inLease(now) || c.reads.Withholds(now, c.heardAt)
	willing := !c.cfg.NonVoter && canVote && !protectsLeader
	p.preGranted = willing && c.log.upToDate(m.lastIndex, m.lastTerm)
	if !p.preGranted {
		c.reached(probe.RaftPreVoteRefused)
	}
}

// sendReplies sends the pending replies. Every reply contains the current term, so none is
// sent until the term is durable. A granted vote also waits until the vote is durable.
func (c *core) sendReplies(now smr.Time, rd *smr.Ready) {
	if !c.termDurable() {
		return
	}
	if c.repliesDue {
		c.sendRareReplies(rd)
	}
	c.acknowledge(now, rd)
}

// sendRareReplies sends the replies to vote requests and to the appends of earlier terms.
func (c *core) sendRareReplies(rd *smr.Ready) {
	c.repliesDue = false
	for i := range c.peers {
		p := &c.peers[i]
		if p.voteReplyDue && (c.vote != p.id || c.voteDurable()) {
			p.voteReplyDue = false
			m := voteReply{term: c.term, round: p.voteRound, next: p.voteNext, granted: c.vote == p.id}
			c.send(rd, p.id, smr.Election, m.encode(c.heads), nil)
		}
		if p.preReplyDue {
			p.preReplyDue = false
			m := voteReply{term: c.term, round: p.preRound, granted: p.preGranted, pre: true}
			c.send(rd, p.id, smr.Election, m.encode(c.heads), nil)
		}
		if p.staleReplyDue {
			p.staleReplyDue = false
			// This reply goes to a leader of an earlier term, and has no sequence number. Before the
			// reply arrives, the recipient might be elected again, as the leader of the current
			// term. If the reply had a sequence number from the earlier term, the recipient would
			// mistake it for a current one.
			m := appendReply{term: c.term, nonVoter: c.cfg.NonVoter}
			c.send(rd, p.id, smr.Heartbeat, m.encode(c.heads), nil)
		}
		c.repliesDue = c.repliesDue || p.voteReplyDue
	}
}

// acknowledge sends one reply for all appends received since the previous reply. It
// acknowledges the entries that both match the leader's log and are durable here, and lists
// those that were lost. While the disk is busy, the follower still replies once per heartbeat
// interval, so that the leader does not mistake a slow disk for a dead peer.
func (c *core) acknowledge(now smr.Time, rd *smr.Ready) {
	a := &c.acks
	if c.role != smr.Follower || c.leader == smr.None {
		return
	}
	if now >= c.diskHungAt() {
		a.repliedAt = now
		return
	}
	match := min(a.matched, c.log.durable)
	newlyDurable := a.waiting && match > a.acked
	hasNews := a.due || a.rejected || newlyDurable
	if !hasNews && now < c.keepaliveAt() {
		return
	}
	m := appendReply{seq: a.seq, last: a.matched}
	kind := smr.Heartbeat
	switch {
	case newlyDurable && a.fresh:
		kind = smr.Replication
	case newlyDurable || a.rejected:
		kind = smr.CatchUp
	case a.kind != 0:
		kind = a.kind
	}
	if a.rejected {
		m = a.reject
	} else if a.sent > a.matched {
		m.gaps = c.early.gaps(c.gaps[:0], a.matched, a.sent)
	}
	m.term = c.term
	m.match = match
	m.nonVoter = c.cfg.NonVoter
	a.due = false
	a.kind = 0
	a.rejected = false
	a.repliedAt = now
	a.acked = max(a.acked, match)
	if match == a.matched {
		a.waiting = false
		a.fresh = false
	}
	c.send(rd, c.leader, kind, m.encode(c.heads), nil)
}

// keepaliveAt returns when the follower must reply to the leader even if no more entries have
// become durable. It returns Never if no entries are waiting for the disk or if the term is not
// durable yet. A follower must stop replying once its disk has been stalled for too long
// (see diskHungAt), so keepaliveAt also returns Never if the reply would not be due before
// that time.
func (c *core) keepaliveAt() smr.Time {
	following := c.role == smr.Follower && c.leader != smr.None
	if !following || !c.acks.waiting || !c.termDurable() {
		return smr.Never
	}
	if at := c.acks.repliedAt + c.cfg.Heartbeat; at < c.diskHungAt() {
		return at
	}
	return smr.Never
}

// diskHungAt returns the time at which the disk counts as hung unless it completes a write
// first. A follower with a hung disk stops replying. Otherwise the leader would count it
// towards its quorum, and could stay leader forever without committing anything.
func (c *core) diskHungAt() smr.Time {
	if !c.acks.waiting {
		return smr.Never
	}
	return c.wroteAt + timer.Hung(&c.cfg)
}
