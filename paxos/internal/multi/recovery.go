package multi

import (
	"encoding/binary"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// Meta implements smr.Core. If there is room, the slots above index stay in memory until the
// snapshot is durable.
func (m *MultiPaxos) Meta(index uint64, dst []byte) []byte {
	if m.pinned == 0 {
		m.pinned = index
	}
	return m.appendMeta(dst, index)
}

// Restore implements smr.Core.
func (m *MultiPaxos) Restore(index uint64, meta []byte) error {
	if index == 0 {
		return nil
	}
	epochs, err := m.parseMeta(index, meta)
	if err != nil {
		return err
	}
	m.win.Release(index)
	m.commit = index
	m.delivered = index
	m.applied = index
	m.snapshot = index
	m.durable = index
	m.setEpochs(epochs)
	return nil
}

// Replay implements smr.Core.
func (m *MultiPaxos) Replay(record []byte) error {
	if len(record) < recordHeadSize {
		return codec.Malformed("record of %d bytes is shorter than its header", len(record))
	}
	typ := binary.LittleEndian.Uint64(record)
	promised := roles.Ballot(binary.LittleEndian.Uint64(record[8:]))
	commit := binary.LittleEndian.Uint64(record[16:])
	run := record[recordHeadSize:]
	switch {
	case promised != 0 && !roles.Valid(promised):
		return codec.Malformed("record has the invalid promise %v", promised)
	case typ == recordBaseline && len(run) == 0:
		if commit > m.snapshot {
			return codec.Malformed("the checkpoint needs the snapshot at slot %d, but the newest is at slot %d", commit, m.snapshot)
		}
		commit = 0
	case typ != recordEntries:
		return codec.Malformed("record of type %d is invalid", typ)
	}
	if promised > m.promised {
		m.promised = promised
		m.promiseNumber = replayed
	}
	for len(run) > 0 {
		e, rest, err := window.Decode(run)
		if err != nil {
			return codec.Malformed("entry in a record: %v", err)
		}
		b := roles.Ballot(e.Ballot)
		validSlot := e.Index != 0 && e.Index <= codec.MaxSlot
		if !validSlot || !roles.Valid(b) || b > promised {
			return codec.Malformed("record has an invalid entry: slot %d, ballot %v, promise %v", e.Index, b, promised)
		}
		if err := m.replayEntry(&e); err != nil {
			return err
		}
		run = rest
	}
	for m.commit < commit {
		slot := m.win.At(m.commit + 1)
		if slot == nil {
			return codec.Malformed("slots up to %d are marked as chosen, but slot %d is empty", commit, m.commit+1)
		}
		m.commitNext(slot)
	}
	return nil
}

func (m *MultiPaxos) replayEntry(e *window.Encoded) error {
	if e.Index <= m.commit {
		return nil // already chosen: the snapshot covers it, or this is the same value under a later ballot
	}
	if err := m.checkMemberships(*e); err != nil {
		return err
	}
	for !m.accept(e) {
		if m.win.Capacity() >= window.MaxGrowth*window.Size(&m.cfg) {
			return codec.Malformed("replayed slot %d does not fit in the in-memory log", e.Index)
		}
		m.grow()
	}
	m.win.At(e.Index).Number = replayed
	return nil
}

// Snapshotted implements smr.Core.
func (m *MultiPaxos) Snapshotted(index uint64) {
	if index > m.applied {
		panic("paxos: Snapshotted was called for a slot that was not applied")
	}
	if m.pinned <= index {
		m.pinned = 0
	}
	// If slots above index were already released, a checkpoint cannot start there. The WAL then
	// stays as it is until the next snapshot.
	switch {
	case index <= m.snapshot:
	case m.win.First() <= index+1:
		m.snapshot = index
		m.baseline = true
	default:
		m.reached(probe.MultiBaselineGivenUp)
	}
}

// Installed implements smr.Core.
func (m *MultiPaxos) Installed(now smr.Time, index uint64, meta []byte) {
	epochs, err := m.parseMeta(index, meta)
	if err != nil || index <= m.delivered {
		return
	}
	switch m.role {
	case smr.Leader:
		m.reached(probe.MultiInstalledLeading)
	case smr.Candidate, smr.PreCandidate:
		m.reached(probe.MultiInstalledCampaigning)
	default:
		m.reached(probe.MultiInstalledFollowing)
	}
	if m.role == smr.Leader {
		m.becomeFollower(now, smr.None) // other replicas have chosen values without this leader
	}
	for s := m.delivered + 1; s <= min(index, m.win.Last()); s++ {
		if slot := m.win.At(s); slot != nil && slot.Tag != 0 {
			m.lost = append(m.lost, slot.Tag) // the slot is chosen, but this replica will never see its value
		}
	}
	m.win.Release(index)
	if index > m.commit {
		m.commit = index
		m.setEpochs(epochs)
	}
	m.delivered = index
	m.applied = index
	m.snapshot = index
	m.retained = 0
	m.durable = max(m.durable, index)
	m.baseline = true
	m.pinned = 0
	m.applyNotice()
	m.following.replyDue = true
	for i := range m.peers {
		p := &m.peers[i].phase1
		p.cursor = max(p.cursor, m.commit+1)
		p.ask = m.role == smr.Candidate && !p.complete && m.peers[m.self].complete
	}
	if m.dirtyLo <= index {
		m.dirtyLo = index + 1
		if m.dirtyHi <= index {
			m.clearDirty()
		}
	}
}
