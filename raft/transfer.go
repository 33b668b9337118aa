package raft

import "github.com/consbench/consbench/bench/smr"

// handover is a leadership transfer that this server has started (dissertation, 3.10). Once
// TimeoutNow is due, it outlasts the leadership, until the next leader is known.
type handover struct {
	to       smr.NodeID // None if there is no transfer
	term     uint64     // the term that this server hands over
	endAt    smr.Time   // when it gives up; 0 until the first Ready
	caughtUp bool       // the whole log is committed, and durable at the target
	sendAt   smr.Time   // when TimeoutNow is next sent, once caughtUp is set
	named    bool       // a Ready has named the target as the leader
}

func (h *handover) active() bool { return h.to != smr.None }

// TransferLeadership implements smr.Transferer.
func (c *core) TransferLeadership(to smr.NodeID) error {
	switch i := c.cfg.Position(to); {
	case c.role != smr.Leader:
		return smr.ErrNotLeader
	case !c.stable() || c.handover.active():
		return smr.ErrBusy
	case i < 0 || i == c.self || !c.isVoter(i) || c.peers[i].nonVoter:
		return smr.ErrBadTarget
	}
	c.handover = handover{to: to, term: c.term}
	return nil
}

// Progress implements smr.ProgressReporter.
func (c *core) Progress(peer smr.NodeID) (acknowledged, replies uint64) {
	p := &c.peers[c.cfg.Position(peer)]
	return p.match, p.replies
}

// resign starts a transfer to the most up-to-date voter when the leader's removal or demotion is committed
// (dissertation, 4.2.2). The leader has taken no proposals since it appended its removal, so that voter has
// the whole log. If it stepped down now, its clients could reach the voter before TimeoutNow does.
func (c *core) resign() {
	best, match := c.self, uint64(0)
	for i := range c.peers {
		nearer := c.peers[i].link.ShortestTrip() < c.peers[best].link.ShortestTrip()
		better := c.matchOf(i) > match || (c.matchOf(i) == match && nearer)
		if c.isVoter(i) && better {
			best, match = i, c.matchOf(i)
		}
	}
	c.handover = handover{to: c.peers[best].id, term: c.term, caughtUp: true}
}

// advanceHandover sends TimeoutNow once the target can win and no proposal would be lost. It repeats
// the message every heartbeat interval until the term changes.
func (c *core) advanceHandover(now smr.Time, rd *smr.Ready) {
	h := &c.handover
	last := c.log.last()
	if h.endAt == 0 {
		h.endAt = now + c.cfg.ElectionMax
	}
	h.named = c.role != smr.Leader
	if !h.caughtUp {
		h.caughtUp = c.log.commit == last && c.matchOf(c.cfg.Position(h.to)) == last
	}
	if now < c.timeoutNowAt() {
		return
	}
	c.reads.EndLease(c.term)
	h.sendAt = now + c.cfg.Heartbeat
	m := timeoutNow{term: c.term}
	c.send(rd, h.to, smr.Election, m.encode(c.heads), nil)
}

// timeoutNowAt returns when the active handover must next send TimeoutNow, or Never.
func (c *core) timeoutNowAt() smr.Time {
	if h := &c.handover; h.caughtUp && h.term == c.term {
		return h.sendAt
	}
	return smr.Never
}

// tickHandover gives up a transfer that has taken too long. A leader then accepts proposals again, or
// steps down if it is no longer a voter.
func (c *core) tickHandover(now smr.Time) {
	if h := &c.handover; h.endAt == 0 || now < h.endAt {
		return
	}
	c.handover = handover{}
	if c.role == smr.Leader && !c.isVoter(c.self) {
		c.becomeFollower(now, c.term, smr.None)
	}
}

// reviewHandover ends the transfer after a change of role or term, unless the target's election may
// still be in progress.
func (c *core) reviewHandover() {
	h := &c.handover
	awaitsLeader := c.role == smr.Follower && c.leader == smr.None
	if !h.caughtUp || !awaitsLeader || c.term > h.term+1 {
		*h = handover{}
	}
}

// leaderHint returns the server that clients should use. A server that has just handed over names
// its successor, so that the clients' retries overlap with the election.
func (c *core) leaderHint() smr.NodeID {
	if c.leader == smr.None {
		return c.handover.to
	}
	return c.leader
}

// keepsCommands reports whether a server that is not the leader makes commands wait instead of
// refusing them. The old leader does so until its caller knows where to redirect them, and the target
// until its election is decided.
func (c *core) keepsCommands() bool {
	successorUnnamed := c.handover.active() && !c.handover.named
	return successorUnnamed || c.takingOver()
}

// handleTimeoutNow starts an election at once and without a pre-vote. Only the leader of the current
// term can ask for that, because no other leader has given up its lease.
func (c *core) handleTimeoutNow(now smr.Time, from int, m *timeoutNow) {
	if m.term != c.term || c.role == smr.Leader {
		return
	}
	if c.cfg.NonVoter || !c.isVoter(c.self) {
		return
	}
	c.becomeCandidate(now)
	c.inherits = c.term
	old := &c.peers[from] // The request makes it redirect its clients, even if it is no longer a voter.
	old.ask, old.answered = true, false
}

// takingOver reports whether this server is a candidate in the election that TimeoutNow started.
func (c *core) takingOver() bool { return c.role == smr.Candidate && c.inherits == c.term }
