package etcd

import (
	"encoding/binary"

	pb "go.etcd.io/raft/v3/raftpb"

	"github.com/consbench/consbench/bench/smr"
)

// Restore starts the log after this replica's own snapshot.
func (c *core) Restore(index uint64, meta []byte) error {
	if index == 0 {
		return nil
	}
	term, m, err := c.parseMeta(meta)
	if err != nil {
		return err
	}
	c.snapshot, c.members.history = mark{index, term}, []change{{index, m}}
	c.log.begin(c.snapshot)
	c.delivered, c.hard.Commit = index, index
	return nil
}

// Replay restores the entries and the hard state of one record.
func (c *core) Replay(b []byte) error {
	var r record
	if err := r.decode(b); err != nil {
		return err
	}
	if r.baseline {
		if r.snapshot.index > c.snapshot.index {
			return errHole
		}
		c.conflicting = false
	}
	entries, err := c.log.entries(r.entries)
	if err != nil {
		return err
	}
	for len(entries) > 0 && entries[0].Index <= c.snapshot.index {
		// The log may still contain entries that a peer's snapshot replaced.
		c.conflicting = entries[0].Index == c.snapshot.index && entries[0].Term != c.snapshot.term
		entries = entries[1:]
	}
	if len(entries) > 0 && !c.conflicting {
		if entries[0].Index > c.log.last()+1 {
			return errHole
		}
		_ = c.log.Append(entries) // it never fails
	}
	if r.hard.Term >= c.hard.Term {
		c.hard.Term, c.hard.Vote = r.hard.Term, r.hard.Vote
	}
	c.hard.Commit = max(c.hard.Commit, min(r.hard.Commit, c.log.last()))
	return nil
}

// commitReplayed returns the entries that the records replayed so far mark as committed.
func (c *core) commitReplayed(rd *smr.Ready) {
	if c.delivered == c.hard.Commit {
		return
	}
	entries, err := c.log.Entries(c.delivered+1, c.hard.Commit+1, maxReady)
	if err != nil {
		panic(err) // Replay has just appended them
	}
	c.commit(rd, entries)
	rd.More = c.delivered < c.hard.Commit
}

// Meta appends the term of the entry at index. If the membership may change, the membership at that
// index follows.
func (c *core) Meta(index uint64, dst []byte) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, c.termOf(index))
	if c.cfg.Reconfigures {
		dst = c.members.at(index).Append(dst)
	}
	return dst
}

// termOf returns the term of a committed entry that does not precede the snapshot.
func (c *core) termOf(index uint64) uint64 {
	if index == c.snapshot.index {
		return c.snapshot.term
	}
	term, _ := c.log.Term(index) // the log has it
	return term
}

// parseMeta decodes the result of Meta. If it has no membership, the initial one is in force.
func (c *core) parseMeta(meta []byte) (term uint64, m smr.Membership, err error) {
	if len(meta) < 8 {
		return 0, m, errMeta
	}
	if m = c.cfg.InitialMembership(); len(meta) > 8 {
		if m, err = smr.ParseMembership(meta[8:], c.log.replicas); err != nil {
			return 0, m, errMeta
		}
	}
	return binary.LittleEndian.Uint64(meta), m, nil
}

// Snapshotted compacts the log up to this replica's snapshot at index, and schedules a checkpoint.
func (c *core) Snapshotted(index uint64) {
	if index <= c.snapshot.index {
		return
	}
	term, _ := c.log.Term(index)
	c.snapshot, c.baseline = mark{index, term}, true
	c.members.forgetBefore(index)
	c.compact()
}

// Installed passes a peer's snapshot to the library as if the leader had sent it.
func (c *core) Installed(now smr.Time, index uint64, meta []byte) {
	term, m, err := c.parseMeta(meta)
	if err != nil {
		panic(err)
	}
	if index <= c.delivered {
		return
	}
	c.snapshot, c.members.history, c.baseline = mark{index, term}, []change{{index, m}}, true
	c.delivered, c.durable = index, max(c.durable, index)
	leader := c.leader
	switch {
	case term > c.hard.Term: // a new member can get a snapshot before any message of that term
		leader = smr.None
	case c.role == smr.Leader:
		return // it has these entries, and will find out that they are committed
	}
	from := leader
	for i := 0; from == smr.None; i++ {
		if c.cfg.Peers[i] != c.cfg.ID {
			from = c.cfg.Peers[i] // the library needs a sender
		}
	}
	if c.cfg.Reconfigures && !m.Contains(c.cfg.ID) {
		// The library refuses a snapshot that predates this replica's membership, but the state machine
		// has already been restored. As a learner, the replica can still neither campaign nor lead.
		m = m.WithLearner(c.cfg.ID)
	}
	snapshot := pb.Snapshot{Metadata: pb.SnapshotMetadata{Index: index, Term: term, ConfState: c.confState(m)}}
	_ = c.node.Step(pb.Message{Type: pb.MsgSnap, From: uint64(from), To: uint64(c.cfg.ID), Term: max(c.hard.Term, term), Snapshot: &snapshot})
	if leader == smr.None {
		_ = c.node.ForgetLeader()
	}
	c.observe(now)
}
