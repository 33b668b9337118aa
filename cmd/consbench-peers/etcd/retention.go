package etcd

import (
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// retention is the state that decides how far the log is compacted. The library leaves that to the application.
type retention struct {
	replicated uint64 // all members are known to have the entries up to this index
	holding    bool   // the last compaction has kept entries for a lagging peer
	grown      int    // the bytes committed since the last compaction
}

// replicated returns the index up to which all members are known to have the committed entries.
func (c *core) replicated() uint64 {
	if c.role != smr.Leader {
		return c.retention.replicated
	}
	index := c.hard.Commit
	for i, id := range c.cfg.Peers {
		if id != c.cfg.ID && c.isMember(id) {
			index = min(index, c.peers[i].match)
		}
	}
	c.retention.replicated = max(c.retention.replicated, index)
	return c.retention.replicated
}

// shareReplicated tells a follower by how many entries the slowest member trails the commit index, because that
// follower may be the next leader. The library encodes RejectHint in every message, but does not use it in an append.
func (c *core) shareReplicated(m *pb.Message) {
	m.RejectHint = m.Commit - min(c.replicated(), m.Commit)
}

// noteReplicated records what a message from p says about the logs of the other members.
func (c *core) noteReplicated(p *peer, m *pb.Message) {
	switch {
	case m.Type == pb.MsgAppResp && !m.Reject && m.Term == c.hard.Term:
		p.match = max(p.match, m.Index)
	case m.Type == pb.MsgApp && m.RejectHint <= m.Commit:
		c.retention.replicated = max(c.retention.replicated, m.Commit-m.RejectHint)
	}
}

// compact discards the entries that the snapshot covers. It keeps the last smr.Config.Spare bytes of them, and those
// that a member lacks if they are among the last smr.Config.RetainLimit bytes that were applied.
func (c *core) compact() {
	applied := min(c.node.BasicStatus().Applied, c.log.last())
	beforeSpare, _ := c.log.tail(0, min(c.snapshot.index, applied), c.cfg.Spare())
	beforeNeeded, needed := c.log.tail(c.replicated(), applied, c.cfg.RetainLimit())
	c.log.compact(min(beforeSpare, beforeNeeded))
	c.retention.holding = beforeNeeded < beforeSpare
	c.retention.grown = 0
	if share := c.cfg.Share; share != nil {
		share.Retained.Use(needed)
	}
}

// compactIfDue keeps the entries for a lagging peer from exceeding their limit until the next snapshot.
func (c *core) compactIfDue() {
	if c.retention.holding && c.retention.grown > c.cfg.Spare() {
		c.compact()
	}
}
