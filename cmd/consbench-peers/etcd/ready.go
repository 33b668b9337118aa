package etcd

import (
	"math"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// Size limits in bytes, for the committed entries of a Ready and for the entries of a record.
const (
	maxReady  = 1 << 20
	maxRecord = 256 << 10
	noLimit   = math.MaxUint64
)

// Ready converts the library's output. With asynchronous storage writes, the library addresses its log
// and its state machine with messages. Each carries the responses to deliver when that work is done.
func (c *core) Ready(now smr.Time, rd *smr.Ready) {
	rd.Reset()
	c.heads = c.heads[:0]
	if c.node == nil { // between Replays
		c.commitReplayed(rd)
		return
	}
	c.compactIfDue()
	c.sendResponses(now)
	if c.mustLeaveJoint() {
		c.leaveJoint()
	}
	if len(c.queue) > 0 {
		c.step(now, pb.Message{Type: pb.MsgProp, From: uint64(c.cfg.ID), Entries: c.queue})
		clear(c.queue)
		c.queue = c.queue[:0]
	}
	if c.transfer.due() {
		c.startTransfer(now)
	}
	c.askRead(now, rd)
	var log pb.Message
	if c.node.HasReady() {
		ready := c.node.Ready()
		c.resolveReads(now, rd, ready.ReadStates)
		messages := ready.Messages
		for i := range messages {
			switch m := &messages[i]; m.To {
			case raft.LocalAppendThread:
				log = *m
			case raft.LocalApplyThread:
				c.commit(rd, m.Entries)
				for _, response := range m.Responses {
					_ = c.node.Step(response) // this only advances the library's applied index
				}
			default:
				c.frames = append(c.frames, *m)
			}
		}
	}
	c.write(rd, &log)
	c.send(rd)
	if !c.serving && c.role == smr.Leader && c.delivered >= c.noop {
		c.serving = true
		c.events = append(c.events, smr.Event{Type: smr.Serving, Time: now, Term: c.hard.Term, Node: c.cfg.ID})
	}
	if c.cfg.Reconfigures {
		c.observe(now) // a leader steps down when it applies its own removal
	}
	rd.Events, rd.Lost = append(rd.Events, c.events...), append(rd.Lost, c.lost...)
	c.events, c.lost = c.events[:0], c.lost[:0]
	rd.Leader = c.leader
	rd.Deadline = min(c.beatAt, c.election.Deadline(), c.leaseEnd(), c.reads.deadline, c.transfer.deadline)
	rd.More = len(c.responses) > 0 && c.responses[0].number <= c.synced || c.node.HasReady() || c.canAsk() || c.mustLeaveJoint()
}

// sendResponses delivers the responses to writes that have become durable.
func (c *core) sendResponses(now smr.Time) {
	for len(c.responses) > 0 && c.responses[0].number <= c.synced {
		for _, m := range c.responses[0].messages {
			if m.To == uint64(c.cfg.ID) {
				c.step(now, m)
			} else {
				c.frames = append(c.frames, m)
			}
		}
		c.responses = c.responses[1:]
	}
}

// commit returns committed entries, except those that a peer's snapshot already covers.
func (c *core) commit(rd *smr.Ready, entries []pb.Entry) {
	for i := range entries {
		e, tag := &entries[i], smr.Tag(0)
		if c.role == smr.Leader && e.Index == c.inFlightFrom && len(c.inFlight) > 0 {
			tag = c.inFlight[0]
			c.inFlight, c.inFlightFrom = c.inFlight[1:], c.inFlightFrom+1
			if tag != 0 {
				c.inFlightBytes -= len(e.Data)
			}
		}
		if isMembership(e) {
			c.applyMembership(e)
		}
		if e.Index > c.delivered {
			c.delivered = e.Index
			c.retention.grown += len(e.Data)
			rd.Committed = append(rd.Committed, smr.Entry{Index: e.Index, Tag: tag, Sum: checksum(e), Membership: isMembership(e), Data: payload(e)})
		} else if tag != 0 {
			c.lost = append(c.lost, tag)
		}
	}
}

// write handles the library's storage append message, and writes a checkpoint if one is due.
func (c *core) write(rd *smr.Ready, m *pb.Message) {
	if m.Snapshot != nil {
		c.log.begin(c.snapshot)
		c.durable, c.writes = c.snapshot.index, nil
	}
	if c.baseline || m.Term != 0 || len(m.Entries) > 0 {
		c.number++
		rd.Number = c.number
		c.sync(rd, m)
		c.records(rd, m.Entries)
	}
	if len(m.Responses) > 0 {
		c.responses = append(c.responses, responses{c.syncAt, m.Responses})
	}
}

// records encodes entries and the hard state as log records. A checkpoint contains all entries after
// the snapshot.
func (c *core) records(rd *smr.Ready, entries []pb.Entry) {
	r := record{baseline: c.baseline, hard: c.written, snapshot: c.snapshot}
	if c.baseline {
		rd.Baseline, c.baseline = true, false
		entries = c.log.from(c.snapshot.index + 1)
	}
	for first := true; first || len(entries) > 0; first = false {
		var body []byte
		if len(entries) > 0 {
			n := 0
			body, n = contiguous(entries, maxRecord)
			r.hard.Commit = min(c.written.Commit, entries[n-1].Index) // so that recovery can apply entries as it reads them
			entries = entries[n:]
		}
		at := len(c.heads)
		c.heads = r.encode(c.heads)
		rd.Records = append(rd.Records, smr.Record{Head: c.heads[at:len(c.heads):len(c.heads)], Body: body})
		r.baseline = false
	}
}

// sync appends entries to the in-memory log, records the hard state, and selects the kind of sync that
// the Ready needs.
func (c *core) sync(rd *smr.Ready, m *pb.Message) {
	if len(m.Entries) > 0 {
		_ = c.log.Append(m.Entries) // it never fails
		first, last := m.Entries[0].Index, m.Entries[len(m.Entries)-1].Index
		c.durable = min(c.durable, first-1)
		for i := range c.writes {
			c.writes[i].last = min(c.writes[i].last, first-1)
		}
		c.writes = append(c.writes, write{c.number, last})
		rd.Sync = smr.SyncEntries
	}
	if m.Term != 0 {
		if m.Term != c.written.Term {
			c.termAt = c.number
			rd.Sync = smr.SyncEntries
		}
		if m.Vote != c.written.Vote && m.Vote == uint64(c.cfg.ID) {
			rd.Sync = smr.SyncCampaign
		} else if m.Vote != c.written.Vote && m.Vote != raft.None {
			rd.Sync = smr.SyncVote
		}
		c.written = pb.HardState{Term: m.Term, Vote: m.Vote, Commit: m.Commit}
	}
	if rd.Sync != smr.SyncNone {
		c.syncAt = c.number
	}
}

// termIsDurable reports whether the log has confirmed the current term.
func (c *core) termIsDurable() bool { return c.hard.Term == c.written.Term && c.termAt <= c.synced }

// send requests snapshots for peers that need one. If the current term is durable, it also encodes the
// queued messages as frames.
func (c *core) send(rd *smr.Ready) {
	for i := range c.peers {
		if c.role == smr.Leader && c.peers[i].behind {
			rd.SnapshotTo = append(rd.SnapshotTo, c.cfg.Peers[i])
		}
	}
	if !c.termIsDurable() {
		return
	}
	for i := range c.frames {
		m := &c.frames[i]
		to := c.cfg.Position(smr.NodeID(m.To))
		if m.Type == pb.MsgSnap { // the driver has the snapshot
			if c.role == smr.Leader && !c.peers[to].behind && c.isMember(smr.NodeID(m.To)) {
				c.peers[to].behind = true
				rd.SnapshotTo = append(rd.SnapshotTo, smr.NodeID(m.To))
			}
			continue
		}
		if m.Reject && c.cfg.Reconfigures {
			c.shareCommit(m)
		}
		if m.Type == pb.MsgApp {
			c.shareReplicated(m)
		}
		if isReadIndex(m) {
			m.Context, m.Entries = m.Entries[0].Data, nil
		}
		at := len(c.heads)
		c.heads = head(c.heads, *m)
		rd.Frames = append(rd.Frames, smr.Frame{
			To: smr.NodeID(m.To), Kind: c.kind(to, m), Head: c.heads[at:len(c.heads):len(c.heads)], Body: joined(m.Entries),
		})
	}
	clear(c.frames)
	c.frames = c.frames[:0]
	c.log.reuse()
}

// noteMissedEntries makes the committed entries count as catch-up for a peer that rejects an append, or that
// was silent for an election timeout. m is a message from that peer.
func (c *core) noteMissedEntries(now smr.Time, p *peer, m *pb.Message) {
	rejected := m.Type == pb.MsgAppResp && m.Reject
	if rejected || now-p.heardAt >= c.cfg.ElectionMin {
		p.sent = max(p.sent, c.hard.Commit)
	}
	p.heardAt = now
}

// kind classifies a message for the statistics. An append that only carries a commit index counts as a
// heartbeat, as does its response.
func (c *core) kind(to int, m *pb.Message) smr.Kind {
	p := &c.peers[to]
	switch {
	case isForRead(m):
		return smr.Read
	case m.Type == pb.MsgApp && len(m.Entries) == 0:
		return smr.Heartbeat
	case m.Type == pb.MsgApp:
		last := m.Entries[len(m.Entries)-1].Index
		if m.Entries[0].Index <= p.sent {
			p.sent = max(p.sent, last)
			return smr.CatchUp
		}
		p.sent = last
	case m.Type == pb.MsgAppResp && m.Reject:
		return smr.CatchUp
	case m.Type == pb.MsgAppResp && m.Index <= p.acked:
		return smr.Heartbeat
	case m.Type == pb.MsgAppResp:
		p.acked = m.Index
	}
	return messageKinds[m.Type]
}

// Applied does nothing, because Ready reports entries to the library as applied when it returns them.
func (c *core) Applied(uint64) {}
