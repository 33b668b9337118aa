package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/window"
)

// peerStatus is a leader's relation to a peer.
type peerStatus uint8

const (
	member   peerStatus = iota // a voter or learner, now or in a coming epoch
	joining                    // a new member that gets only heartbeats until it has said what it holds
	leaving                    // a removed replica that gets entries, but no snapshot, until it is dismissed
	outsider                   // a replica that gets nothing
)

// isMember reports whether the leader must keep the peer up to date.
func (s peerStatus) isMember() bool { return s <= joining }

// Reconfigure implements smr.Reconfigurer.
func (m *MultiPaxos) Reconfigure(target smr.Membership) error {
	switch {
	case m.role != smr.Leader:
		return smr.ErrNotLeader
	case !m.cfg.Reconfigures || !target.Valid(len(m.peers)) || target.Joint():
		return smr.ErrBadTarget
	case !m.stable() || m.transfer.active():
		return smr.ErrBusy
	case target == m.inForce().Membership:
		return nil
	case !m.viable(target):
		return smr.ErrBadTarget
	}
	m.change = target.Append(nil)
	m.proposeChange()
	return nil
}

// proposeChange proposes the waiting membership entry if there is room. Commands wait behind it,
// because under full load they would otherwise take every slot as soon as it is free.
func (m *MultiPaxos) proposeChange() {
	if m.change != nil && m.proposeOwn(&window.Encoded{Membership: true, Data: m.change}) {
		m.change = nil
	}
}

// viable reports whether the target has both quorums without the replicas that are known to have lost
// their WAL. Otherwise the cluster would stop for good once the target is in force.
func (m *MultiPaxos) viable(target smr.Membership) bool {
	var lost smr.Set
	for i := range m.peers {
		if m.peers[i].nonVoter {
			lost.Add(i)
		}
	}
	return m.cfg.Viable(target.Voters, lost)
}

// Membership implements smr.Reconfigurer. It returns the newest membership that is known to be
// chosen.
func (m *MultiPaxos) Membership() (members smr.Membership, stable bool) {
	known := m.known()
	return known[len(known)-1].Membership, m.role == smr.Leader && m.stable()
}

// stable reports whether this leader has no membership change or handover left to complete.
func (m *MultiPaxos) stable() bool {
	return m.knowsAllChosen() && m.change == nil && m.isSettled() && m.inForce().Voters.Has(m.self)
}

// isSettled reports whether the newest membership is settled: it is in force, and every phase 1
// quorum of it has a voter that durably knows so. Its voters can then elect a leader without the
// help of any former voter.
func (m *MultiPaxos) isSettled() bool { return m.newest().slot <= m.settled }

// unprepared returns the epochs from the first one in which the leader lacks a phase 1 quorum.
func (m *MultiPaxos) unprepared() []epoch {
	epochs := m.epochs[m.current:]
	for len(epochs) > 0 && m.prepared(&epochs[0]) {
		epochs = epochs[1:]
	}
	return epochs
}

// firstUnprepared returns the first slot for which the leader lacks a phase 1 quorum, or noSlot.
func (m *MultiPaxos) firstUnprepared() uint64 {
	if epochs := m.unprepared(); len(epochs) > 0 {
		return epochs[0].start
	}
	return noSlot
}

// limit returns the highest slot in which the leader may propose. It must know the membership of
// that slot, and have promises from a phase 1 quorum of it.
func (m *MultiPaxos) limit() uint64 {
	if !m.cfg.Reconfigures {
		return noSlot
	}
	lastKnown := m.commit + m.cfg.EffectiveAlpha()
	lastPrepared := m.firstUnprepared() - 1
	return min(lastKnown, lastPrepared)
}

// isFree reports whether the leader may propose a value of its choice in slot s.
func (m *MultiPaxos) isFree(s uint64) bool { return m.inherited < s && s <= m.limit() }

// proposeOwn proposes a membership or a no-op in the next slot, and reports whether there was room.
func (m *MultiPaxos) proposeOwn(e *window.Encoded) bool {
	e.Ballot = uint64(m.proposer.Ballot)
	e.Index = m.last + 1
	size := uint64(window.EncodedSize(len(e.Data)))
	if !m.isFree(e.Index) || m.windowFull(size) {
		return false
	}
	if m.put(0, e) == nil {
		return false
	}
	m.open(e.Index, m.proposer.Ballot)
	return true
}

// followMembership does what the changes of the commit index and of the history since the last Ready
// require. A candidate is elected only here, when its commit index has stopped moving.
func (m *MultiPaxos) followMembership(now smr.Time) {
	if m.role == smr.Candidate {
		m.advanceCommit()
		if m.peers[m.self].complete && m.prepared(m.inForce()) {
			m.becomeLeader(now)
		}
	}
	if m.role != smr.Leader {
		return
	}
	m.proposeInherited()
	m.proposeChange()
	m.closeGap()
	if start := m.inForce().start; start != m.announced {
		m.announce(now)
		m.announced = start
	}
	m.settle()
	m.updateStatuses(now)
	if m.isSettled() && !m.inForce().Voters.Has(m.self) && !m.transfer.active() {
		m.resign()
	}
}

// closeGap proposes no-ops until the chosen memberships are in force. It does not start before a
// change is chosen, because clients would then have no slot for a whole round trip.
func (m *MultiPaxos) closeGap() {
	known := m.known()
	for end := known[len(known)-1].start - 1; m.last < end; {
		if !m.proposeOwn(&window.Encoded{}) {
			return
		}
		if m.noops.hi == 0 || m.noops.hi != m.last-1 {
			m.noops.lo = m.last
		}
		m.noops.hi = m.last
	}
}

// announce tells the peers at once that an epoch has come into force, and gives its voters a full
// timeout to reply.
func (m *MultiPaxos) announce(now smr.Time) {
	m.contacts.Reset(now)
	for i := range m.peers {
		m.peers[i].heartbeatDue = true
	}
}

// informed reports whether the replica at position i durably knows that the leader's epoch is in
// force.
func (m *MultiPaxos) informed(i int) bool {
	if i == m.self {
		return m.commitLogged()
	}
	p := &m.peers[i]
	return !p.nonVoter && p.logged+1 >= m.inForce().start
}

// settle finds out whether the newest membership has become settled.
func (m *MultiPaxos) settle() {
	if m.isSettled() || m.inForce() != m.newest() {
		return
	}
	var informed smr.Set
	for i := range m.peers {
		if m.informed(i) {
			informed.Add(i)
		}
	}
	if q := m.cfg.ConfirmationQuorum(m.inForce().Membership); q.Reached(informed) {
		m.settled = m.commit
	}
}

// initialStatus returns the status of the peer at position i when this replica is elected. A
// removed leader that has handed over is still waiting to learn who its successor is.
func (m *MultiPaxos) initialStatus(i int) peerStatus {
	switch members := membersOf(m.epochs[m.current:]); {
	case members.Has(i):
		return member
	case m.peers[i].id == m.authority.Node():
		return leaving
	}
	return outsider
}

// updateStatuses starts sending to new members. It dismisses a removed replica when the change is
// settled and that replica has learned of it, or has had ElectionMax to do so.
func (m *MultiPaxos) updateStatuses(now smr.Time) {
	members := membersOf(m.epochs[m.current:])
	for i := range m.peers {
		p := &m.peers[i]
		upToDate := members.Has(i) == p.status.isMember() && p.status != leaving
		switch {
		case i == m.self || upToDate:
		case members.Has(i):
			p.link.Reset(now)
			p.status = joining
			p.snapshot = false
			p.heartbeatDue = true
			p.backlog = m.commit
		case p.status != leaving:
			p.status = leaving
			p.leaveAt = now + m.cfg.ElectionMax
		case m.isSettled() && (m.informed(i) || now >= p.leaveAt):
			p.status = outsider
			p.dismissal = m.proposer.Ballot
		}
	}
}
