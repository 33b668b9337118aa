package raft

import "github.com/consbench/consbench/bench/smr"

// rivalry is what a deposed leader knows about the election that follows its term. A rival is a candidate that
// timed out before the leader's no-op reached it. See "Elections" in DESIGN.md.
type rivalry struct {
	term       uint64 // the latest term in which this server was the leader, or 0
	noopStored bool   // a voter has replied in that term that it holds the no-op
	hasRival   bool   // a candidate of the next term lacks the no-op
}

// noteNoopStored is called for each reply to an append, also after the leader has stepped down.
func (c *core) noteNoopStored(now smr.Time, from int, m *appendReply) {
	r := &c.rivalry
	if r.noopStored || m.term != r.term {
		return
	}
	holdsNoop := !m.rejected && c.noop != 0 && m.last >= c.noop
	r.noopStored = holdsNoop && c.isVoter(from) && !m.nonVoter
	c.campaignAgainstRival(now)
}

// noteRival is called for each vote request that this server answers.
func (c *core) noteRival(now smr.Time, m *requestVote) {
	if r := &c.rivalry; m.term == r.term+1 && m.lastTerm < r.term {
		r.hasRival = true
		c.campaignAgainstRival(now)
	}
}

// campaignAgainstRival starts an election if the no-op has reached the voters ahead of a rival's request. They then
// refuse the rival, and the cluster would have no leader for another election timeout.
func (c *core) campaignAgainstRival(now smr.Time) {
	r := &c.rivalry
	undecided := c.term == r.term+1 && c.leader == smr.None && c.vote == smr.None
	if r.hasRival && r.noopStored && undecided && c.role == smr.Follower && c.mayCampaign() {
		c.campaign(now)
	}
}
