package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// peerStatus says whether a leader replicates its log to a peer.
type peerStatus uint8

const (
	// outsider: the leader sends nothing. This is also the status of the leader itself.
	outsider peerStatus = iota
	// member: the peer is a voter or a learner.
	member
	// leaving: the peer has been removed, and gets appends until it knows that. The leader neither
	// keeps entries in memory for it nor sends it a snapshot.
	leaving
)

// removalNotice is a leader's attempt to tell a leaving peer that its removal is committed.
type removalNotice struct {
	index uint64   // the entry that removed the peer
	seq   uint64   // the appends after this one carry a commit index of at least index
	endAt smr.Time // when the leader gives up; Never until index is committed
}

// Membership implements smr.Reconfigurer.
func (c *core) Membership() (m smr.Membership, stable bool) { return c.members, c.stable() }

// mayChange reports whether this server may append a membership. It must be a leader that has
// committed an entry of its term, and the previous membership must be committed.
func (c *core) mayChange() bool {
	return c.role == smr.Leader && c.serving && c.changeCommitted()
}

// stable reports whether this server is a serving leader with no membership change in progress.
func (c *core) stable() bool { return c.mayChange() && !c.members.Joint() && c.isVoter(c.self) }

// Reconfigure implements smr.Reconfigurer. A change of the voters goes through a joint membership
// (dissertation, 4.3). A change of the learners alone affects no quorum and takes one entry.
func (c *core) Reconfigure(target smr.Membership) error {
	switch {
	case c.role != smr.Leader:
		return smr.ErrNotLeader
	case !c.cfg.Reconfigures || !target.Valid(len(c.peers)) || target.Joint():
		return smr.ErrBadTarget
	case !c.stable() || c.handover.active():
		return smr.ErrBusy
	case target == c.members:
		return nil
	case !c.canCommitIn(target):
		return smr.ErrBadTarget
	}
	if target.Voters != c.members.Voters {
		target.Outgoing = c.members.Voters
	}
	if !c.appendChange(target) {
		return smr.ErrFull
	}
	return nil
}

// canCommitIn reports whether m has a quorum without the servers that are known to have lost their
// logs. Otherwise a change to m would stop the cluster for good.
func (c *core) canCommitIn(m smr.Membership) bool {
	var intact smr.Set
	for i := range c.peers {
		if !c.peers[i].nonVoter {
			intact.Add(i)
		}
	}
	q := c.cfg.CommitQuorum(m)
	return q.Reached(intact)
}

// appendChange appends a membership and reports whether it fit. Like a no-op, it is exempt from the
// limits on proposals, so that an overloaded cluster can still change.
func (c *core) appendChange(m smr.Membership) bool {
	if !c.appendEntry(0, &window.Encoded{Ballot: c.term, Membership: true, Data: m.Append(nil)}) {
		return false
	}
	c.regroupDue = true
	c.checkAt = smr.Never
	return true
}

// mustLeaveJoint reports whether the entry that ends a joint membership is due. Appending that entry
// makes the result false, so each log gets it once.
func (c *core) mustLeaveJoint() bool { return c.members.Joint() && c.mayChange() }

// holdsProposals reports whether the leader's log must not grow: it is handing over, it has appended
// its own removal, or it needs the next free space to leave a joint membership.
func (c *core) holdsProposals() bool {
	if c.handover.active() {
		return true
	}
	return c.cfg.Reconfigures && (!c.isVoter(c.self) || c.mustLeaveJoint())
}

// advanceChange takes the leader's next steps in a membership change, at the start of a Ready.
func (c *core) advanceChange(now smr.Time) {
	if c.mustLeaveJoint() {
		final := smr.Membership{Voters: c.members.Voters, Learners: c.members.Learners}
		if !c.appendChange(final) {
			c.logFull(now)
		}
	}
	if c.regroupDue {
		c.regroup(now)
	}
	for i := range c.peers {
		p := &c.peers[i]
		switch n := &p.removal; {
		case p.status != leaving:
		case p.state == snapshot || now >= n.endAt:
			p.dismiss(now)
		case n.endAt == smr.Never && n.index <= c.log.commit:
			n.seq = p.link.Seq()
			n.endAt = now + c.cfg.ElectionMax
			p.heartbeatDue = true
		}
	}
}

// regroup adapts a leader to the membership in force, after an election or a change. Every voter
// gets a full timeout to respond, because a new one may not have been sent anything yet.
func (c *core) regroup(now smr.Time) {
	c.regroupDue = false
	previous := c.previousMembers()
	for i := range c.peers {
		switch p := &c.peers[i]; {
		case i == c.self:
		case c.isMember(i):
			if p.status == outsider {
				p.lead(c.log.last())
			}
			p.status = member
		case p.status == member, c.cfg.Reconfigures && previous.Contains(p.id):
			p.status = leaving
			p.removal = removalNotice{index: c.changes.latest().index, endAt: smr.Never}
		}
	}
	c.contacts.Reset(now)
	c.checkAt = smr.Never
	if c.cfg.CheckQuorum {
		c.checkAt = c.contacts.Loses(&c.quorum, c.cfg.ElectionMin)
	}
}

// heardBy reports whether a reply shows that the peer knows that its removal is committed.
func (n *removalNotice) heardBy(m *appendReply) bool {
	answersNotice := n.endAt != smr.Never && m.seq > n.seq
	return answersNotice && !m.rejected && m.match >= n.index
}

// dismiss stops all messages to a leaving peer.
func (p *peer) dismiss(now smr.Time) {
	p.status = outsider
	p.link.Reset(now)
}
