package multi

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
)

// epoch is a membership together with the slots that it governs, which end where the next epoch
// starts.
type epoch struct {
	smr.Membership
	slot   uint64 // the slot of its entry; 0 for the initial membership
	start  uint64 // the first slot that it governs
	q1, q2 int    // the sizes of the phase 1 and phase 2 quorums among its voters
}

// count returns the number of voters in s.
func (e *epoch) count(s smr.Set) int {
	voters := s.Intersection(e.Voters)
	return voters.Len()
}

// history lists the memberships of the log in slot order. It has a single epoch unless
// cfg.Reconfigures is set.
type history struct {
	// epochs has an element for each membership entry up to the commit index. At a leader, those
	// that it has proposed follow. Epochs that govern only applied slots may have been merged.
	epochs []epoch

	current  int    // the position in epochs of the epoch in force, which governs slot commit+1
	boundary uint64 // the commit index at which the next epoch comes into force; 0 if there is none
}

// newEpoch returns the epoch of the membership entry in the given slot (Paxos Made Simple, 3).
func (m *MultiPaxos) newEpoch(slot uint64, members smr.Membership) epoch {
	e := epoch{Membership: members, slot: slot, start: 1}
	if slot > 0 {
		e.start = slot + m.cfg.EffectiveAlpha()
	}
	e.q1, e.q2 = m.cfg.QuorumSizes(members.Voters.Len())
	return e
}

// inForce returns the epoch that governs the slot after the commit index.
func (h *history) inForce() *epoch { return &h.epochs[h.current] }

// newest returns the last epoch, which at a leader may not be chosen yet.
func (h *history) newest() *epoch { return &h.epochs[len(h.epochs)-1] }

// governing returns the epoch that governs slot s, which must be above the commit index and at
// most α slots after it.
func (h *history) governing(s uint64) *epoch {
	i := h.current
	for i+1 < len(h.epochs) && h.epochs[i+1].start <= s {
		i++
	}
	return &h.epochs[i]
}

// upTo returns the epochs whose entries are at or below slot s.
func (h *history) upTo(s uint64) []epoch {
	n := len(h.epochs)
	for h.epochs[n-1].slot > s {
		n--
	}
	return h.epochs[:n]
}

// known returns the epoch in force and the chosen epochs that follow it.
func (m *MultiPaxos) known() []epoch { return m.upTo(m.commit)[m.current:] }

// votersOf returns the replicas that vote in any of the epochs.
func votersOf(epochs []epoch) (s smr.Set) {
	for i := range epochs {
		s = s.Union(epochs[i].Voters)
	}
	return s
}

// membersOf returns the replicas that are voters or learners in any of the epochs.
func membersOf(epochs []epoch) smr.Set {
	s := votersOf(epochs)
	for i := range epochs {
		s = s.Union(epochs[i].Learners)
	}
	return s
}

// addEpoch appends the epoch of the membership entry in slot s, unless it is listed already.
func (m *MultiPaxos) addEpoch(s uint64) {
	if s <= m.newest().slot {
		return
	}
	members, err := m.parseMembership(m.win.Data(s))
	if err != nil {
		panic("paxos: the in-memory log holds an invalid membership")
	}
	m.setEpochs(append(m.mergeExpired(m.applied), m.newEpoch(s, members)))
}

// setEpochs replaces the history, and finds the epoch in force.
func (m *MultiPaxos) setEpochs(epochs []epoch) {
	m.history = history{epochs: epochs}
	for m.current+1 < len(epochs) && epochs[m.current+1].start <= m.commit+1 {
		m.current++
	}
	if m.current+1 < len(epochs) {
		m.boundary = epochs[m.current+1].start - 1
	}
	m.reads.SetQuorum(m.cfg.ConfirmationQuorum(m.inForce().Membership))
}

// noteCommitted updates the history when the commit index has reached a membership entry or the
// end of an epoch.
func (m *MultiPaxos) noteCommitted() {
	if m.win.At(m.commit).Membership {
		m.addEpoch(m.commit)
	}
	m.setEpochs(m.epochs)
	if m.inForce().start == m.commit+1 {
		m.commitDue = true // after a restart, this replica must not need the previous voters again
	}
}

// mergeExpired returns the epochs, with those that end at or before slot s merged into one. The
// merged epoch governs nothing. It only names the former voters.
func (m *MultiPaxos) mergeExpired(s uint64) []epoch {
	epochs := slices.Clone(m.epochs)
	for len(epochs) > 2 && epochs[2].start <= s+1 {
		epochs[1] = m.newEpoch(epochs[1].slot, smr.Membership{Voters: votersOf(epochs[:2])})
		epochs = epochs[1:]
	}
	return epochs
}

// checkMemberships verifies the membership entries among those from a message or a record.
func (m *MultiPaxos) checkMemberships(entries ...window.Encoded) error {
	for i := range entries {
		if e := &entries[i]; e.Membership {
			if _, err := m.parseMembership(e.Data); err != nil {
				return err
			}
		}
	}
	return nil
}

// parseMembership decodes the data of a membership entry.
func (m *MultiPaxos) parseMembership(data []byte) (smr.Membership, error) {
	members, err := smr.ParseMembership(data, len(m.peers))
	switch {
	case !m.cfg.Reconfigures:
		return members, codec.Malformed("found a membership change, but Config.Reconfigures is not set")
	case err != nil || members.Joint():
		return members, codec.Malformed("%d bytes are not a valid membership of %d replicas", len(data), len(m.peers))
	}
	return members, nil
}

// The metadata of a snapshot is little endian. It starts with the snapshot's index, as a
// consistency check, and ends there if the membership has not changed up to that index:
//
//	0       8   16     24
//	+-------+---+------+------------+- - -
//	| index | α | slot | membership | further pairs of slot and membership
//	+-------+---+------+------------+- - -
//
// The pairs are the epochs as of the index. An acceptor needs no other state for the slots that a
// snapshot covers, because they are chosen and the promise is in the WAL.
const (
	metaSize  = 8
	epochSize = 8 + smr.MembershipSize
)

// appendMeta appends the metadata of a snapshot at index to dst.
func (m *MultiPaxos) appendMeta(dst []byte, index uint64) []byte {
	dst = binary.LittleEndian.AppendUint64(dst, index)
	if len(m.upTo(index)) == 1 {
		return dst
	}
	dst = binary.LittleEndian.AppendUint64(dst, m.cfg.EffectiveAlpha())
	merged := history{epochs: m.mergeExpired(index)}
	for _, e := range merged.upTo(index) {
		dst = e.Append(binary.LittleEndian.AppendUint64(dst, e.slot))
	}
	return dst
}

// parseMeta returns the epochs in the metadata of a snapshot at index.
func (m *MultiPaxos) parseMeta(index uint64, meta []byte) (epochs []epoch, err error) {
	if len(meta) < metaSize || binary.LittleEndian.Uint64(meta) != index {
		return nil, codec.Malformed("metadata of %d bytes does not match a snapshot at slot %d", len(meta), index)
	}
	meta = meta[metaSize:]
	if len(meta) == 0 {
		return []epoch{m.newEpoch(0, m.cfg.InitialMembership())}, nil
	}
	if len(meta) < 8+2*epochSize || (len(meta)-8)%epochSize != 0 {
		return nil, codec.Malformed("the memberships of the snapshot at slot %d have the invalid size %d", index, len(meta))
	}
	if alpha := binary.LittleEndian.Uint64(meta); alpha != m.cfg.EffectiveAlpha() {
		return nil, codec.Malformed("the snapshot at slot %d was written with α = %d, but α is now %d", index, alpha, m.cfg.EffectiveAlpha())
	}
	for pair := range slices.Chunk(meta[8:], epochSize) {
		members, err := m.parseMembership(pair[8:])
		if err != nil {
			return nil, err
		}
		e := m.newEpoch(binary.LittleEndian.Uint64(pair), members)
		n := len(epochs)
		startsLate := n == 0 && e.start > index+1
		outOfOrder := n > 0 && e.slot <= epochs[n-1].slot
		if e.slot > index || startsLate || outOfOrder {
			return nil, codec.Malformed("the snapshot at slot %d has an unexpected membership for slot %d", index, e.slot)
		}
		epochs = append(epochs, e)
	}
	return epochs, nil
}

// noSlot is above every slot.
const noSlot = math.MaxUint64
