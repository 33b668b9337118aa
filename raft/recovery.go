package raft

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
)

// snapshotMeta is all that a server needs from the entries that a snapshot replaces (section 7).
// It is encoded as the term in little-endian order, followed by the membership if
// Config.Reconfigures is set.
type snapshotMeta struct {
	term    uint64         // of the last included entry
	members smr.Membership // as of that entry; the initial one if the encoding has none
}

// termSize is the length of the encoded term in a snapshot's metadata.
const termSize = 8

// Meta appends the metadata of a snapshot at index, the last applied index. If space
// permits, the entries after index stay in memory until the snapshot is durable, because
// the checkpoint needs them.
func (c *core) Meta(index uint64, dst []byte) []byte {
	if index < c.log.base() || index > c.log.delivered {
		panic(fmt.Sprintf("raft: snapshot index %d is outside the range from the base %d to the last delivered entry %d", index, c.log.base(), c.log.delivered))
	}
	c.pins.add(index)
	s := snapshotMeta{term: c.log.term(index), members: c.changes.at(index)}
	dst = binary.LittleEndian.AppendUint64(dst, s.term)
	if c.cfg.Reconfigures {
		dst = s.members.Append(dst)
	}
	return dst
}

func (c *core) decodeMeta(index uint64, meta []byte) (s snapshotMeta, err error) {
	if len(meta) < termSize {
		return s, errMeta
	}
	s = snapshotMeta{term: binary.LittleEndian.Uint64(meta), members: c.cfg.InitialMembership()}
	if !inRange(index, s.term) || (index == 0) != (s.term == 0) {
		return s, errMeta
	}
	if rest := meta[termSize:]; len(rest) > 0 {
		s.members, err = smr.ParseMembership(rest, len(c.peers))
		if err != nil || !c.cfg.Reconfigures {
			return s, errMembership
		}
	}
	return s, nil
}

// Restore starts the log after this server's own snapshot.
func (c *core) Restore(index uint64, meta []byte) error {
	if index == 0 {
		return nil
	}
	s, err := c.decodeMeta(index, meta)
	if err != nil {
		return err
	}
	c.resetLog(index, s)
	c.term = s.term
	c.snapIndex, c.snapTerm = index, s.term
	return nil
}

// Replay applies one log record during recovery. It skips entries that the log already has,
// because a checkpoint repeats entries of earlier records. The first entry that differs
// replaces the rest of the log, as it did when the record was written.
func (c *core) Replay(b []byte) error {
	r, body, err := decodeRecord(b)
	if err != nil {
		return err
	}
	if r.baseline {
		if r.snapIndex > c.snapIndex {
			return errGap
		}
		if r.snapIndex == c.snapIndex && r.snapTerm != c.snapTerm {
			return errRecord
		}
		c.staleTail = false
	}
	prev := uint64(0)
	for len(body) > 0 {
		var e window.Encoded
		e, body, err = window.Decode(body)
		if err != nil {
			return errEntry
		}
		validTerm := e.Ballot != 0 && e.Ballot <= r.term
		gapAfterEntry := prev != 0 && e.Index != prev+1
		gapAfterSnapshot := r.baseline && prev == 0 && e.Index != r.snapIndex+1
		if !validTerm || !inRange(e.Index) || gapAfterEntry || gapAfterSnapshot {
			return errRecord
		}
		if e.Membership && !c.validChange(&e) {
			return errMembership
		}
		prev = e.Index
		if err := c.replayEntry(&e); err != nil {
			return err
		}
	}
	if r.term >= c.term {
		c.term, c.vote = r.term, r.vote
	}
	c.log.commit = max(c.log.commit, r.commit)
	return nil
}

func (c *core) replayEntry(e *window.Encoded) error {
	l := &c.log
	switch {
	case e.Index < c.snapIndex:
		return nil
	case e.Index == c.snapIndex:
		// The log on disk may predate a snapshot that was installed from a peer.
		c.staleTail = e.Ballot != c.snapTerm
		return nil
	case c.staleTail || e.Index <= l.base():
		return nil
	case e.Index > l.last()+1:
		return errGap
	case e.Index <= l.last():
		if l.term(e.Index) == e.Ballot {
			return nil
		}
		if e.Index <= l.applied || e.Index <= l.delivered {
			return errRecord
		}
		c.reached(probe.RaftReplayOverwrites)
		l.commit = min(l.commit, e.Index-1) // the commit index referred to the replacement entries
		c.truncate(e.Index)
	}
	if e.Ballot < l.lastTerm() {
		return errRecord
	}
	for !c.appendEntry(0, e) {
		if l.w.Capacity() >= window.MaxGrowth*window.Size(&c.cfg) {
			return errReplayFull
		}
		l.w.Grow()
	}
	l.submitted = l.last()
	l.durable = l.last()
	return nil
}

// Start ends recovery. If the server crashed between installing a snapshot and writing the
// checkpoint, it writes that checkpoint first. Otherwise the next recovery would discard
// new entries together with the stale ones.
func (c *core) Start(now smr.Time) {
	l := &c.log
	c.checkpointDue = c.staleTail
	l.commit = min(l.commit, l.last())
	c.acks = acks{matched: l.commit}
	c.started = true
	c.election.Start(now, &c.cfg, c.isSoleVoter())
	if c.reads.Leases() {
		c.startLeases(now)
	}
}

// Snapshotted schedules a checkpoint after this server's own snapshot at index has become
// durable.
func (c *core) Snapshotted(index uint64) {
	c.pins.drop(index)
	if index > c.log.delivered {
		panic(fmt.Sprintf("raft: snapshot at index %d, but entries were delivered only up to %d", index, c.log.delivered))
	}
	if index <= c.snapIndex || index < c.log.base() {
		return
	}
	c.snapshotDurable(index, c.log.term(index))
}

// snapshotDurable records that a durable snapshot covers the log up to index, and schedules
// a checkpoint.
func (c *core) snapshotDurable(index, term uint64) {
	l := &c.log
	c.snapIndex = index
	c.snapTerm = term
	c.checkpointDue = true
	l.submitted = max(l.submitted, index)
	l.durable = max(l.durable, index)
	l.confirm(c.persisted)
}

// Installed replaces the log up to index with a peer's snapshot. Later entries are kept if
// the log contains the snapshot's last entry; otherwise the whole log is discarded (section
// 7). The next Ready notifies the leader. Installed panics if meta was not produced by
// Meta.
func (c *core) Installed(now smr.Time, index uint64, meta []byte) {
	s, err := c.decodeMeta(index, meta)
	if err != nil {
		panic(err.Error())
	}
	l := &c.log
	term := s.term
	if index > l.delivered {
		switch c.role {
		case smr.Leader:
			c.reached(probe.RaftInstalledLeading)
		case smr.Candidate, smr.PreCandidate:
			c.reached(probe.RaftInstalledCampaigning)
		default:
			c.reached(probe.RaftInstalledFollowing)
		}
		if term > c.term {
			c.becomeFollower(now, term, smr.None)
		}
		if index <= l.last() && l.term(index) == term {
			c.reached(probe.RaftInstalledTailKept)
			for i := l.delivered + 1; i <= index; i++ {
				if s := l.w.At(i); s.Tag != 0 {
					c.lost = append(c.lost, s.Tag)
				}
			}
			c.commitTo(now, index)
			l.delivered = index
			l.applied = index
		} else {
			if c.role == smr.Leader || index <= l.commit {
				panic(fmt.Sprintf("raft: a snapshot at %d contradicts the committed log", index))
			}
			if c.role != smr.Follower && s.members != c.members {
				c.becomeFollower(now, c.term, smr.None) // it has asked the voters of another membership
			}
			c.resetLog(index, s)
		}
		c.snapshotDurable(index, term)
		c.pins.drop(index) // older snapshots in progress no longer need a checkpoint
		if c.role == smr.Leader {
			c.advanceCommit(now)
		}
	}
	c.acks.matched = max(c.acks.matched, min(index, l.commit))
	c.acks.due = true
	c.acks.kind = smr.CatchUp
	if c.storeEarly() {
		c.acks.waiting = true
	}
	c.shrink(false)
}

// pins holds the indexes of snapshots in progress in ascending order; 0 marks an unused
// element. The entries after the lowest index must be kept for the checkpoint or for the
// peer that receives the snapshot.
type pins [4]uint64

// add records a snapshot. It does nothing if all elements are in use.
func (p *pins) add(index uint64) {
	if i := slices.Index(p[:], 0); i >= 0 && !slices.Contains(p[:], index) {
		p[i] = index
	}
}

// drop removes the snapshots up to index.
func (p *pins) drop(index uint64) {
	if p[0] == 0 {
		return
	}
	_ = slices.DeleteFunc(p[:], func(v uint64) bool { return v <= index }) // It zeroes the rest.
}

// lowest returns the first index that must be kept.
func (p *pins) lowest() uint64 {
	if p[0] == 0 {
		return maxIndex
	}
	return p[0] + 1
}
