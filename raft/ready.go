package raft

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
)

// Size limits of one Ready.
const (
	// maxReady limits, separately, the bytes of log records, of entries sent to each peer
	// and of committed entries. It does not apply to a checkpoint.
	maxReady = 1 << 20
	// maxRecord limits the bytes of entries in one record, unless a single entry is larger.
	// Small records fit into memory that the write-ahead log has already allocated.
	maxRecord = 256 << 10
	// maxCommitted limits the number of committed entries.
	maxCommitted = 4096
)

// Ready returns the pending output. Messages are built here and not in the handlers, so
// that they reflect everything that Persisted has confirmed so far.
func (c *core) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	c.heads = c.heads[:0]
	if !c.started { // recovery is still replaying the log
		rd.More = c.committed(rd)
		return
	}
	c.readyAt = now
	c.proposeNoop()
	if c.cfg.Reconfigures && c.role == smr.Leader {
		c.advanceChange(now)
	}
	if !c.acks.waiting {
		c.wroteAt = now
	}
	if c.reads != nil {
		c.commitReadIndex(now)
	}
	rd.More = c.records(rd)
	c.sendReplies(now, rd)
	if c.role == smr.Leader {
		rd.More = c.sendAppends(now, rd) || rd.More
	} else {
		c.sendVoteRequests(now, rd)
	}
	if c.handover.active() {
		c.advanceHandover(now, rd)
	}
	rd.More = c.committed(rd) || rd.More

	if len(c.lost)+len(c.events) > 0 { // Appending nothing would still cost two calls.
		rd.Lost = append(rd.Lost, c.lost...)
		rd.Events = append(rd.Events, c.events...)
		c.lost = c.lost[:0]
		c.events = c.events[:0]
	}
	rd.Leader = c.leaderHint()
	rd.Deadline = c.deadline()
	if c.reads != nil {
		c.readyReads(now, rd)
	}
}

// send adds a message to rd. heads must be c.heads with the head of the message appended.
func (c *core) send(rd *smr.Ready, to smr.NodeID, kind smr.Kind, heads, body []byte) {
	rd.Frames = append(rd.Frames, smr.Frame{}) // A full literal would be built on the stack and then copied.
	f := &rd.Frames[len(rd.Frames)-1]
	f.To = to
	f.Kind = kind
	f.Head = slices.Clip(heads[len(c.heads):])
	f.Body = body
	f.Place = c.log.w.Place(body)
	c.heads = heads
}

// records adds log records to rd for new entries, a new term or vote, a commit mark or a
// checkpoint. It reports whether the size limit left entries unlogged.
func (c *core) records(rd *smr.Ready) (more bool) {
	l := &c.log
	if c.checkpointDue && l.base() > c.snapIndex {
		c.reached(probe.RaftBaselineGivenUp)
		c.checkpointDue = false // the entries it needs were released; the next snapshot triggers another checkpoint
	}
	hardStateChanged := c.termReady == unlogged || c.voteReady == unlogged
	entriesChanged := l.submitted != l.last()
	recordDue := c.checkpointDue || c.markDue
	if !hardStateChanged && !entriesChanged && !recordDue {
		return false
	}
	c.number++
	rd.Number = c.number
	if l.submitted < l.last() {
		rd.Sync = smr.SyncEntries
	}
	if c.termReady == unlogged {
		c.termReady = c.number
		rd.Sync = max(rd.Sync, smr.SyncEntries) // messages wait until the term is durable
	}
	if c.voteReady == unlogged {
		c.voteReady = c.number
		if c.vote == c.cfg.ID {
			rd.Sync = max(rd.Sync, smr.SyncCampaign)
		} else {
			rd.Sync = max(rd.Sync, smr.SyncVote)
		}
	}
	r := record{vote: c.vote, term: c.term}
	next := l.submitted + 1
	budget := maxReady
	if c.checkpointDue {
		c.checkpointDue = false
		rd.Baseline = true
		r.baseline = true
		r.snapIndex = c.snapIndex
		r.snapTerm = c.snapTerm
		next = c.snapIndex + 1
		budget = l.w.Capacity()
	}
	for {
		var body []byte
		if next <= l.last() {
			lo := next
			body, next = l.w.Run(lo, l.last(), maxRecord)
			l.stamp(lo, next, c.number)
			budget -= len(body)
		}
		r.commit = min(l.commit, next-1)
		head := len(c.heads)
		c.heads = r.encode(c.heads)
		rd.Records = append(rd.Records, smr.Record{})
		added := &rd.Records[len(rd.Records)-1]
		added.Head = c.heads[head:len(c.heads):len(c.heads)]
		added.Body = body
		added.Place = l.w.Place(body)
		r.baseline = false
		if next > l.last() || budget <= 0 {
			break
		}
	}
	c.markDue = false
	c.markAt = smr.Never
	return l.submitted < l.last()
}

// committed adds committed entries to rd. It reports whether a size limit left some out.
func (c *core) committed(rd *smr.Ready) (more bool) {
	l := &c.log
	top := min(l.commit, l.last()) // during replay, a commit index may be read before its entries
	for budget := maxReady; l.delivered < top; {
		if budget <= 0 || len(rd.Committed) == maxCommitted {
			return true
		}
		l.delivered++
		s := l.w.At(l.delivered)
		rd.Committed = s.AppendEntry(rd.Committed, l.delivered)
		budget -= s.Size()
	}
	return false
}

// deadline returns when Tick must be called next.
func (c *core) deadline() smr.Time {
	d := min(c.election.Deadline(), c.markAt)
	if c.handover.active() {
		d = min(d, c.handover.endAt, c.timeoutNowAt())
	}
	switch c.role {
	case smr.Follower:
		d = min(d, c.keepaliveAt())
	case smr.Leader:
		d = min(d, c.checkAt)
		for i := range c.peers {
			if p := &c.peers[i]; p.status != outsider {
				d = min(d, p.sentAt+c.cfg.Heartbeat)
			}
		}
	case smr.PreCandidate, smr.Candidate:
		for i := range c.peers {
			d = min(d, c.askAgainAt(&c.peers[i]))
		}
	}
	return d
}
