package raft

import "github.com/consbench/consbench/bench/smr"

// Quiet implements smr.Sleeper.
func (c *core) Quiet() bool {
	logged := c.markAt == smr.Never && c.log.durable == c.log.last()
	if !logged || c.handover.active() || c.reads.Pending() {
		return false
	}
	if c.role == smr.Leader {
		return c.serving && c.log.commit == c.log.last()
	}
	return c.role == smr.Follower && c.keepaliveAt() == smr.Never
}

// Contact implements smr.Sleeper.
func (c *core) Contact(now smr.Time, id smr.NodeID, ago smr.Time) {
	at := now - ago
	switch {
	case c.role == smr.Leader:
		i := c.cfg.Position(id)
		p := &c.peers[i]
		p.repliedAt = max(p.repliedAt, at)
		if !p.nonVoter {
			c.contacts.Heard(i, at)
		}
	case id == c.leader:
		c.heardAt = max(c.heardAt, at)
		c.election.Restart(c.heardAt)
	}
}
