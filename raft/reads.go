package raft

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/readindex"
)

// RequestRead implements smr.ReadIndexer.
func (c *core) RequestRead(tag smr.ReadTag) { c.reads.Request(tag) }

// LeaseEnd implements smr.Leaseholder.
func (c *core) LeaseEnd() smr.Time { return c.reads.LeaseEnd() }

// readyReads adds the messages and results of read requests to rd. A leader provides no read index
// until its no-op is committed, because its commit index may lag behind that of an earlier leader
// (dissertation, 6.4).
func (c *core) readyReads(now smr.Time, rd *smr.Ready) {
	v := readindex.View{Term: c.term, Durable: c.termDurable(), Leader: c.leader, Serving: c.serving, Commit: c.log.commit}
	if c.role != smr.Leader && !c.isMember(c.self) {
		v.Leader = smr.None // this server would never receive the entries up to a read index
	}
	c.reads.Ready(now, v, rd)
}

// commitReadIndex lets a follower commit up to the read index that its leader has sent, as far as
// their logs are known to match.
func (c *core) commitReadIndex(now smr.Time) {
	if c.role == smr.Follower && c.leader != smr.None {
		c.commitTo(now, min(c.reads.Committed(c.term), c.acks.matched))
	}
}

// startLeases accounts for a lease that this server may have supported before it restarted. A
// server in term 0 has supported none, because replies wait until their term is durable.
func (c *core) startLeases(now smr.Time) {
	c.heardAt = now
	if c.term == 0 {
		c.heardAt -= c.cfg.ElectionMin
	}
}
