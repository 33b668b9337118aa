package raft

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// change is a membership and the index of the entry or snapshot that holds it.
type change struct {
	smr.Membership
	index uint64
}

// changes lists the memberships of the log in ascending order of index. The first one is at or
// before the base of the log, so the list is never empty.
type changes []change

// latest returns the membership in force, which need not be committed (dissertation, 4.1).
func (h changes) latest() *change { return &h[len(h)-1] }

// upTo returns the changes up to index, which must not be below the base of the log.
func (h changes) upTo(index uint64) changes {
	for h.latest().index > index {
		h = h[:len(h)-1]
	}
	return h
}

// at returns the membership as of index, which must not be below the base of the log.
func (h changes) at(index uint64) smr.Membership { return h.upTo(index).latest().Membership }

// validChange reports whether an entry that holds a membership may enter the log.
func (c *core) validChange(e *window.Encoded) bool {
	_, err := smr.ParseMembership(e.Data, len(c.peers))
	return err == nil && c.cfg.Reconfigures
}

// recordChange puts the membership in force that the newest entry of the log holds.
func (c *core) recordChange(e *window.Encoded) {
	m, err := smr.ParseMembership(e.Data, len(c.peers))
	if err != nil {
		panic("raft: an invalid membership entered the log")
	}
	obsolete := len(c.changes.upTo(c.log.base())) - 1
	c.setChanges(append(slices.Delete(c.changes, 0, obsolete), change{m, e.Index}))
}

// truncate removes entry i and all later ones, and returns to the membership before them.
func (c *core) truncate(i uint64) {
	c.log.truncate(i)
	c.setChanges(c.changes.upTo(i - 1))
}

// resetLog replaces the log and its memberships with a snapshot.
func (c *core) resetLog(index uint64, s snapshotMeta) {
	c.log.reset(index, s.term)
	c.setChanges(changes{{s.members, index}})
}

// setChanges replaces the list of memberships, and derives all quorums from the latest one.
func (c *core) setChanges(h changes) {
	c.changes = h
	c.members = h.latest().Membership
	c.quorum = c.cfg.CommitQuorum(c.members)
	// For reads, half of an even number of voters would be safe, but the dissertation and etcd use a majority.
	c.reads.SetQuorum(c.quorum)
}

// isVoter reports whether the server at position i votes in the membership in force.
func (c *core) isVoter(i int) bool { return c.quorum.Counts(i) }

// isSoleVoter reports whether this server is a quorum by itself.
func (c *core) isSoleVoter() bool {
	var alone smr.Set
	alone.Add(c.self)
	return c.quorum.Reached(alone)
}

// isMember reports whether the server at position i is a voter or a learner.
func (c *core) isMember(i int) bool { return c.isVoter(i) || c.members.Learners.Has(i) }

// changeCommitted reports whether the membership in force is known to be committed.
func (c *core) changeCommitted() bool { return c.changes.latest().index <= c.log.commit }

// previousMembers returns the membership that a truncation could restore. That is the one in force
// if it is known to be committed.
func (c *core) previousMembers() smr.Membership {
	if c.changeCommitted() {
		return c.members
	}
	return c.changes.at(c.changes.latest().index - 1)
}

// mayCampaign reports whether this server may start an election. A server whose removal may be
// uncommitted has to, because the voters may need its vote and have shorter logs (dissertation,
// 4.2.2).
func (c *core) mayCampaign() bool {
	return c.isVoter(c.self) || c.previousMembers().Votes(c.cfg.ID) || c.needed
}

// noteCandidate lets a server that is not a voter campaign once if a voter with a less up-to-date log
// asks for its vote. That voter may hold an uncommitted entry that promotes this server. It then
// cannot win without this server, and may itself refuse all other voters.
func (c *core) noteCandidate(from int, m *requestVote) {
	if c.needed || c.mayCampaign() {
		return
	}
	c.needed = c.isVoter(from) && !c.log.upToDate(m.lastIndex, m.lastTerm)
}

// disruptive reports whether a vote request comes from a server that seems to have missed its
// removal or demotion. The request and its term are then ignored. A voter whose promotion this
// server has missed has a more up-to-date log, and campaigns only when the leader is gone.
func (c *core) disruptive(now smr.Time, from int, m *requestVote) bool {
	if c.isVoter(from) {
		return false
	}
	challengesLeader := c.inLease(now) && !m.transfer
	return challengesLeader || !c.log.upToDate(m.lastIndex, m.lastTerm)
}

// learnTerm handles a reply with a higher term. It ignores the term of a server that is not a
// member, which may have been campaigning in vain since its removal.
func (c *core) learnTerm(now smr.Time, from int, term uint64) {
	if c.isMember(from) {
		c.becomeFollower(now, term, smr.None)
	}
}
