package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// campaign runs after an election timeout. It starts a pre-vote round if pre-vote is
// enabled, and an election otherwise. A server that is being removed always starts with a
// pre-vote, because a higher term would cost an election if it were added again.
func (c *core) campaign(now smr.Time) {
	if c.role == smr.Candidate {
		c.reached(probe.RaftSplitVote)
	}
	c.needed = false
	needsPreVote := c.cfg.PreVote && !c.isSoleVoter()
	beingRemoved := !c.members.Voters.Has(c.self)
	if needsPreVote || beingRemoved {
		c.becomePreCandidate(now)
		return
	}
	c.becomeCandidate(now)
}

// startRound restarts the election timer and schedules a vote request to every other voter.
func (c *core) startRound(now smr.Time) {
	c.election.Restart(now)
	c.early.clear()
	c.reviewHandover()
	c.round++
	c.votes = smr.Set{}
	for i := range c.peers {
		p := &c.peers[i]
		p.ask = i != c.self && c.isVoter(i)
		p.answered = !p.ask
		p.lacks = 0
	}
	if c.role == smr.PreCandidate {
		c.votes.Add(c.self) // in a real election, the server's own vote counts only once it is durable
	}
}

// retryVoteRequests repeats the request to peers that have not replied within a heartbeat
// interval, because messages may be lost (5.1: "servers retry RPCs").
func (c *core) retryVoteRequests(now smr.Time) {
	for i := range c.peers {
		if p := &c.peers[i]; now >= c.askAgainAt(p) {
			p.ask = true
		}
	}
}

// askAgainAt returns when the vote request to a peer is repeated, or Never.
func (c *core) askAgainAt(p *peer) smr.Time {
	if p.answered || p.ask || c.cfg.SingleVoteRequest {
		return smr.Never
	}
	return p.sentAt + c.cfg.Heartbeat
}

// elected reports whether the votes of this round form a quorum. The vote of a server that is not
// a voter does not count, even if it is the candidate's own.
func (c *core) elected() bool { return c.quorum.Reached(c.votes) }

// countOwnVote counts the candidate's vote for itself once it is durable.
func (c *core) countOwnVote(now smr.Time) {
	if c.role != smr.Candidate || !c.voteDurable() {
		return
	}
	added := c.votes.Add(c.self)
	if added && c.elected() {
		c.becomeLeader(now)
	}
}

// handleVoteReply counts the votes granted in the current election or pre-vote round.
func (c *core) handleVoteReply(now smr.Time, from int, m *voteReply) {
	if m.term > c.term {
		c.learnTerm(now, from, m.term)
		return
	}
	p := &c.peers[from]
	if !m.pre && m.term == c.term && m.round == c.round {
		p.lacks = m.next
		if c.role == smr.Leader {
			c.skipProbe(p)
		}
	}
	// A pre-vote may come from a server in an earlier term. A real vote must be for the
	// candidate's term.
	answersPreVote := c.role == smr.PreCandidate && m.pre
	answersElection := c.role == smr.Candidate && !m.pre && m.term == c.term
	expected := answersPreVote || answersElection
	if !expected || m.round != c.round {
		c.reached(probe.RaftVoteReplyStale)
		return
	}
	p.answered = true
	p.ask = false
	if !m.granted {
		return
	}
	added := c.votes.Add(from)
	if !added || !c.elected() {
		return
	}
	if c.role == smr.PreCandidate {
		c.becomeCandidate(now)
	} else {
		c.becomeLeader(now)
	}
}

// sendVoteRequests sends the scheduled vote requests. A RequestVote waits until the term
// and the candidate's own vote are durable. A pre-vote request contains the current term,
// so it waits as well.
func (c *core) sendVoteRequests(now smr.Time, rd *smr.Ready) {
	campaigning := c.role == smr.Candidate || c.role == smr.PreCandidate
	if !campaigning || !c.voteDurable() {
		return
	}
	m := requestVote{term: c.term, round: c.round, pre: c.role == smr.PreCandidate, transfer: c.takingOver(),
		lastIndex: c.log.last(), lastTerm: c.log.lastTerm()}
	for i := range c.peers {
		p := &c.peers[i]
		if p.ask {
			p.ask = false
			p.sentAt = now
			c.send(rd, p.id, smr.Election, m.encode(c.heads), nil)
		}
	}
}
