package multi

import (
	"encoding/binary"
	"math"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// storage holds the in-memory log and tracks which parts of it are logged and durable.
type storage struct {
	win       *window.Window[slotState] // only slots above the commit index may be empty
	number    uint64                    // the number of the last Ready with records
	persisted uint64                    // all Readys up to this number are durable; at most number
	durable   uint64                    // all slots up to here are durable; advanceDurable updates it on demand
	wroteAt   smr.Time                  // when the disk last completed a write or had no entries pending
	slowWrite slowWrite                 // extends the time that later writes may take
	readyAt   smr.Time                  // the time of the last Ready; Applied is not given the time
	blockedAt smr.Time                  // since when proposals are refused because the local disk is behind; otherwise Never

	dirtyLo, dirtyHi uint64 // this range contains every slot that is not yet logged (Number 0)
	entriesNumber    uint64 // the last Ready that logged new entries
	overwritten      uint64 // the last Ready that logged an entry that was later overwritten; used by a probe

	commitDue    bool   // an epoch has come into force, so the next Ready must log the commit index
	commitNumber uint64 // the last Ready that did so

	applied  uint64 // all slots up to here are applied; at most delivered
	retained int    // bytes of applied entries in memory
	unwanted uint64 // no replica will ask for slots up to here, unless it loses its disk
	snapshot uint64 // the index of the newest durable snapshot, local or installed
	pinned   uint64 // the index of a snapshot in progress, whose checkpoint needs the later slots; 0 if none
	baseline bool   // the next Ready must write a checkpoint based on snapshot
}

// replayed is the Ready number given to state that was read from the WAL after a restart.
const replayed = math.MaxUint64

func (m *MultiPaxos) isDurable(number uint64) bool {
	return number == replayed || (number != 0 && number <= m.persisted)
}

// commitLogged reports whether the epoch in force would still be in force after a restart.
func (m *MultiPaxos) commitLogged() bool { return !m.commitDue && m.commitNumber <= m.persisted }

// markDirty records that slot s must be logged.
func (m *MultiPaxos) markDirty(s uint64) {
	m.dirtyLo = min(m.dirtyLo, s)
	m.dirtyHi = max(m.dirtyHi, s)
	m.durable = min(m.durable, s-1)
}

// clearDirty records that no slot needs to be logged.
func (m *MultiPaxos) clearDirty() { m.dirtyLo, m.dirtyHi = math.MaxUint64, 0 }

// advanceDurable advances m.durable over the slots that have become durable.
func (m *MultiPaxos) advanceDurable() {
	for {
		slot := m.win.At(m.durable + 1)
		if slot == nil || !m.isDurable(slot.Number) {
			return
		}
		m.durable++
	}
}

// put fills or overwrites a slot. If there is no room, it releases as many of the entries that
// were retained for other replicas as it must. It returns nil if there is still no room.
func (m *MultiPaxos) put(tag smr.Tag, e *window.Encoded) *window.Slot[slotState] {
	slot := m.win.Keep(tag, e)
	for slot == nil && e.Index >= m.win.First() {
		m.reached(probe.MultiRoomMade)
		first := m.win.First()
		m.release(min(first, m.applied))
		if m.win.First() == first {
			return nil
		}
		slot = m.win.Keep(tag, e)
	}
	if slot != nil {
		m.markDirty(e.Index)
	}
	return slot
}

// mustPut fills slot s with a no-op, and grows the in-memory log if necessary.
func (m *MultiPaxos) mustPut(s uint64, b roles.Ballot) {
	noop := window.Encoded{Ballot: uint64(b), Index: s}
	if m.put(0, &noop) == nil {
		m.grow()
		m.put(0, &noop)
	}
}

// grow doubles the size of the in-memory log.
func (m *MultiPaxos) grow() {
	m.win.Grow()
	m.ring = m.win.Limit() - m.win.First() + 1
}

// release removes the slots up to upTo, which must be applied, from memory. It stops at the first
// slot that is not durable or that a pending checkpoint needs.
func (m *MultiPaxos) release(upTo uint64) {
	if m.baseline {
		upTo = min(upTo, m.snapshot)
	}
	hi := m.win.First() - 1
	for hi < upTo {
		slot := m.win.At(hi + 1)
		if !m.isDurable(slot.Number) {
			break
		}
		hi++
		m.retained -= window.EncodedSize(slot.Size())
		if m.role == smr.Leader && hi > m.base {
			m.releasedEnd = slot.X.end
		}
	}
	m.win.Release(hi)
	m.durable = max(m.durable, hi)
}

// wanted returns the lowest slot that some replica may still ask for. The leader derives it from
// the commit indexes of all members, and followers learn it from the leader. Acknowledging a slot
// is not enough: a candidate's prepare covers every slot that it does not know to be chosen.
func (m *MultiPaxos) wanted() uint64 {
	if m.role == smr.Leader {
		first := m.commit + 1
		for i := range m.peers {
			if p := &m.peers[i]; i != m.self && p.status.isMember() {
				first = min(first, p.known+1)
			}
		}
		m.unwanted = max(m.unwanted, first-1)
	}
	return m.unwanted + 1
}

// reserved reports whether a leader keeps slot s, which lies excess bytes beyond the retained log,
// for a follower that replies promptly.
func (m *MultiPaxos) reserved(s uint64, excess int) bool {
	if m.role != smr.Leader || excess > m.cfg.PromptReserve() {
		return false
	}
	for i := range m.peers {
		p := &m.peers[i]
		prompt := p.replies > 0 && m.readyAt-p.repliedAt < m.cfg.ElectionMin
		if prompt && p.status.isMember() && !p.snapshot && m.holdsUpTo(p) < s {
			return true
		}
	}
	return false
}

// Applied implements smr.Core.
func (m *MultiPaxos) Applied(index uint64) {
	if index > m.delivered {
		panic("paxos: Applied was called for a slot that was not delivered")
	}
	for ; m.applied < index; m.applied++ {
		m.retained += window.EncodedSize(m.win.At(m.applied + 1).Size())
	}
	first := m.win.First()
	retained := m.retained
	wanted := m.wanted()
	limit := m.cfg.RetainLimit()
	for first <= m.applied {
		tooManyBytes := retained > limit && !m.reserved(first, retained-limit)
		tooManySlots := m.applied-first >= m.ring/2
		unneeded := retained > m.cfg.Spare() && first < wanted
		if !tooManyBytes && !tooManySlots && !unneeded {
			break
		}
		// The slots after a snapshot in progress stay for its checkpoint, as long as there is room.
		pinned := m.pinned != 0 && first > m.pinned
		hasRoom := retained <= m.cfg.Retain+m.cfg.Inflight && !tooManySlots
		if pinned && hasRoom {
			break
		}
		retained -= window.EncodedSize(m.win.At(first).Size())
		first++
	}
	m.release(first - 1)
	if share := m.cfg.Share; share != nil {
		share.Retained.Use(retained)
	}
}

// A WAL record is a little-endian header followed by encoded entries:
//
//	0     1    8          16       24
//	+-----+----+----------+--------+-------- - -
//	| typ | 0  | promised | commit | entries
//	+-----+----+----------+--------+-------- - -
//
// The field promised is the current promise. The field commit states that all slots up to it are
// chosen, once the entries of this record are in place. In the record that starts a checkpoint,
// commit is the index of the snapshot, and the entries follow in separate records.
const (
	recordEntries  = 'e'
	recordBaseline = 'b'
	recordHeadSize = 24

	// maxRecord limits the bytes of entries per record, unless a single entry is larger. Smaller
	// records let the WAL reuse its existing buffers.
	maxRecord = 256 << 10
)

func (m *MultiPaxos) record(rd *smr.Ready, typ byte, commit uint64, run []byte) {
	head := len(m.heads)
	m.heads = append(m.heads, typ, 0, 0, 0, 0, 0, 0, 0)
	m.heads = binary.LittleEndian.AppendUint64(m.heads, uint64(m.promised))
	m.heads = binary.LittleEndian.AppendUint64(m.heads, commit)
	rd.Records = append(rd.Records, smr.Record{}) // A full literal would be built on the stack and then copied.
	r := &rd.Records[len(rd.Records)-1]
	r.Head = m.heads[head:len(m.heads):len(m.heads)]
	r.Body, r.Place = run, m.win.Place(run)
}

// writeRecords logs what has changed. The commit index is piggybacked. It causes a write by itself
// only when an epoch has come into force.
func (m *MultiPaxos) writeRecords(rd *smr.Ready) {
	newPromise := m.promised != 0 && m.promiseNumber == 0
	dirty := m.dirtyLo <= m.dirtyHi
	recordDue := m.baseline || m.commitDue
	if !newPromise && !dirty && !recordDue {
		return
	}
	m.number++
	rd.Number = m.number
	lo, hi := m.dirtyLo, m.dirtyHi
	if m.baseline {
		rd.Baseline = true
		m.record(rd, recordBaseline, m.snapshot, nil)
		lo, hi = m.snapshot+1, m.win.Last()
	}
	entries := m.writeEntries(rd, max(lo, m.win.First()), min(hi, m.win.Last()))
	if n := len(rd.Records); n == 0 || rd.Records[n-1].Head[0] == recordBaseline {
		m.record(rd, recordEntries, m.commit, nil)
	} else {
		binary.LittleEndian.PutUint64(rd.Records[n-1].Head[16:], m.commit)
	}
	switch {
	case newPromise && m.role == smr.Candidate:
		rd.Sync = smr.SyncCampaign
	case newPromise && m.promiseReply.ballot == m.promised:
		rd.Sync = smr.SyncVote
	case newPromise || entries || m.commitDue:
		rd.Sync = smr.SyncEntries
	}
	if newPromise {
		m.promiseNumber = m.number
	}
	if entries {
		m.entriesNumber = m.number
	}
	if m.commitDue {
		m.commitDue = false
		m.commitNumber = m.number
	}
	m.clearDirty()
	m.baseline = false
}

// writeEntries logs the unlogged slots in lo..hi, or all of them in a checkpoint. It reports
// whether any slot was logged for the first time. The records have a commit field of 0, because
// only the last record of a Ready may mark slots as chosen.
func (m *MultiPaxos) writeEntries(rd *smr.Ready, lo, hi uint64) (fresh bool) {
	for lo <= hi {
		end := lo
		for end <= hi && m.toLog(end) {
			if slot := m.win.At(end); slot.Number == 0 {
				slot.Number = m.number
				fresh = true
			}
			end++
		}
		for lo < end {
			run, next := m.win.Run(lo, end-1, maxRecord)
			m.record(rd, recordEntries, 0, run)
			lo = next
		}
		lo = max(lo, end+1)
	}
	return fresh
}

func (m *MultiPaxos) toLog(s uint64) bool {
	slot := m.win.At(s)
	return slot != nil && (m.baseline || slot.Number == 0 || slot.Number == m.number)
}
