package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/probe"
	"github.com/consbench/consbench/bench/smr/window"
	"github.com/consbench/consbench/paxos/internal/codec"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// learned is the learner state of this replica.
type learned struct {
	commit    uint64 // all slots up to here are known to be chosen; it only grows
	delivered uint64 // all slots up to here were returned in Ready.Committed; at most commit
}

// advanceCommit advances the commit index over the slots that are marked as chosen.
func (m *MultiPaxos) advanceCommit() {
	for {
		slot := m.win.At(m.commit + 1)
		if slot == nil || !slot.X.chosen {
			return
		}
		m.commitNext(slot)
	}
}

// commitNext advances the commit index over the slot that follows it.
func (m *MultiPaxos) commitNext(slot *window.Slot[slotState]) {
	slot.X.chosen = true
	m.commit++
	if slot.Membership || m.commit == m.boundary {
		m.noteCommitted()
	}
}

// applyNotice applies the leader's notice that all slots up to following.notice are chosen. The
// notice confirms only entries accepted under exactly the leader's ballot. Any other entry must
// come from the leader: in a retransmitted accept for slots above base, or in reply to a fetch for
// slots up to base.
func (m *MultiPaxos) applyNotice() {
	f := &m.following
	for m.commit < f.notice {
		slot := m.win.At(m.commit + 1)
		if slot == nil {
			return
		}
		if !slot.X.chosen && !roles.Confirms(roles.Ballot(slot.Ballot), f.ballot) {
			m.reached(probe.MultiNoticeUnconfirmed)
			return
		}
		m.commitNext(slot)
	}
	m.advanceCommit()
}

// gapHorizon limits how many slots one reply examines for gaps, so that a replica that is far behind
// does not scan its whole log for every reply.
const gapHorizon = 1 << 13

// appendGaps appends up to limit gaps to spans, lowest first. A gap up to base fetches slots that
// were chosen before the leader's ballot, and names the ballot that this replica holds there. A gap
// above base consists of slots that the leader has sent and that have not arrived.
func (m *MultiPaxos) appendGaps(spans []span, limit int) []span {
	f := &m.following
	m.advanceReceived()
	lo := f.received + 1
	if m.commit < f.base {
		m.reached(probe.MultiFetched)
		lo = m.commit + 1
	}
	if f.received < f.sent {
		m.reached(probe.MultiGapReported)
	}
	first := len(spans)
	for s := lo; s <= min(max(f.base, f.sent), lo+gapHorizon); s++ {
		var held roles.Ballot
		switch slot := m.win.At(s); {
		case slot == nil:
		case roles.Ballot(slot.Ballot) == f.ballot, s <= f.base && slot.X.chosen:
			continue
		case s <= f.base:
			held = roles.Ballot(slot.Ballot)
		}
		n := len(spans)
		extendsLast := n > first && spans[n-1].hi == s-1 && spans[n-1].ballot == held
		if extendsLast && s != f.base+1 { // No gap crosses base.
			spans[n-1].hi = s
		} else if n-first < limit {
			spans = append(spans, span{s, s, held})
		} else {
			break
		}
	}
	return spans
}

// stepLearn handles the reply to a fetch, which carries chosen entries or confirms local ones by
// slot and ballot. The sender need not still be the leader, because a chosen value stays chosen.
//
// A fetch always names a ballot that we have promised. A reply with a higher ballot therefore
// answers a fetch from before this replica lost its WAL. It is dropped, because it could add
// entries numbered above our promise.
func (m *MultiPaxos) stepLearn(now smr.Time, from smr.NodeID, in *message) error {
	if in.ballot > m.promised {
		return nil
	}
	if m.cfg.Reconfigures && m.role == smr.Leader {
		return nil // its commit index must not pass its last proposal
	}
	for i := range in.entries {
		if e := &in.entries[i]; e.Index > m.commit && m.contradicts(e, true) {
			return codec.Malformed("%v: the value for slot %d contradicts the local log", in.typ, e.Index)
		}
	}
	for i := range in.entries {
		if !m.adopt(&in.entries[i], true) {
			break // no room: the rest will be fetched again
		}
	}
	for _, sp := range in.spans {
		for s := max(sp.lo, m.commit+1); s <= min(sp.hi, m.win.Last()); s++ {
			if slot := m.win.At(s); slot != nil && roles.Confirms(roles.Ballot(slot.Ballot), sp.ballot) {
				slot.X.chosen = true
			}
		}
	}
	m.advanceCommit()
	m.applyNotice()
	if f := &m.following; in.ballot == f.ballot && m.leader == from {
		m.heardLeader(now) // its heartbeats may be queued behind these messages
		f.echo = max(f.echo, in.other)
		f.replyDue = true
	}
	return nil
}

// maxCommitted limits the committed entries per Ready.
const maxCommitted = 4096

// deliver returns the chosen entries to the replica, in slot order and without gaps.
func (m *MultiPaxos) deliver(rd *smr.Ready) {
	for m.delivered < m.commit {
		if len(rd.Committed) == maxCommitted {
			rd.More = true
			return
		}
		m.delivered++
		rd.Committed = m.win.At(m.delivered).AppendEntry(rd.Committed, m.delivered)
	}
}
