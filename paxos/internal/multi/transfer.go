package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// transfer is a leader's attempt to hand over to another voter (Ongaro's dissertation, 3.10).
type transfer struct {
	to      smr.NodeID // None if there is no transfer
	endAt   smr.Time   // when the leader gives up; 0 until the first Ready
	asked   bool       // the target has been asked to campaign
	againAt smr.Time   // when it is asked again
}

func (t *transfer) active() bool { return t.to != smr.None }

// deadline returns when an active transfer next needs a Tick.
func (t *transfer) deadline() smr.Time {
	if t.asked {
		return min(t.endAt, t.againAt)
	}
	return t.endAt
}

// TransferLeadership implements smr.Transferer.
func (m *MultiPaxos) TransferLeadership(to smr.NodeID) error {
	switch pos := m.cfg.Position(to); {
	case m.role != smr.Leader:
		return smr.ErrNotLeader
	case !m.stable() || m.transfer.active():
		return smr.ErrBusy
	case pos < 0 || pos == m.self || !m.inForce().Voters.Has(pos) || m.peers[pos].nonVoter:
		return smr.ErrBadTarget
	}
	m.transfer = transfer{to: to}
	return nil
}

// Progress implements smr.ProgressReporter.
func (m *MultiPaxos) Progress(peer smr.NodeID) (acknowledged, replies uint64) {
	p := &m.peers[m.cfg.Position(peer)]
	if p.known < m.base { // acked covers only the slots above base
		return p.known, p.replies
	}
	return p.acked, p.replies
}

// resign makes a leader that is no longer a voter hand over to the most up-to-date voter.
func (m *MultiPaxos) resign() {
	var best *peer
	for i := range m.peers {
		if !m.inForce().Voters.Has(i) || !m.informed(i) {
			continue
		}
		if p := &m.peers[i]; best == nil || m.holdsUpTo(p) > m.holdsUpTo(best) {
			best = p
		}
	}
	if best != nil && m.knowsAllChosen() {
		m.transfer = transfer{to: best.id}
	}
}

// advanceTransfer asks the target to campaign once every proposal is chosen and the target holds all
// of them. No proposal is then lost, and the target inherits no slots. The request is repeated every
// heartbeat interval.
func (m *MultiPaxos) advanceTransfer(now smr.Time, rd *smr.Ready) {
	t := &m.transfer
	if t.endAt == 0 {
		t.endAt = now + m.cfg.ElectionMax
	}
	drained := m.commit >= m.last && m.holdsUpTo(&m.peers[m.cfg.Position(t.to)]) >= m.last
	firstDue := !t.asked && drained
	repeatDue := t.asked && now >= t.againAt
	if !firstDue && !repeatDue {
		return
	}
	m.reads.EndLease(uint64(m.proposer.Ballot))
	t.asked = true
	t.againAt = now + m.cfg.Heartbeat
	m.send(rd, t.to, smr.Election, &message{typ: msgTakeOver, ballot: m.proposer.Ballot, known: m.commit}, nil, nil)
}

// tickTransfer gives up a transfer that has taken too long. The leader then accepts proposals again,
// or steps down if it is no longer a voter.
func (m *MultiPaxos) tickTransfer(now smr.Time) {
	if t := &m.transfer; t.endAt == 0 || now < t.endAt {
		return
	}
	m.transfer = transfer{}
	if !m.inForce().Voters.Has(m.self) {
		m.becomeFollower(now, smr.None)
	}
}

// successor returns the owner of a higher ballot if this leader has asked it to take over, and
// otherwise None. The leader names it to clients at once, so that their retries overlap with the
// election.
func (m *MultiPaxos) successor(higher roles.Ballot) smr.NodeID {
	if m.role == smr.Leader && m.transfer.asked && m.transfer.to == higher.Node() {
		return m.transfer.to
	}
	return smr.None
}

// keepsCommands reports whether a replica that is not the leader makes commands wait instead of refusing
// them. The old leader does so until its caller knows where to redirect them, and the target until its
// campaign is decided.
func (m *MultiPaxos) keepsCommands() bool {
	successorUnnamed := m.named == m.cfg.ID && m.transfer.asked
	takingOver := m.role == smr.Candidate && m.authority != 0
	return successorUnnamed || takingOver
}

// stepTakeOver handles a request to campaign. The request is outdated if this replica has promised
// a higher ballot since, because it may then support the lease of a later leader.
func (m *MultiPaxos) stepTakeOver(now smr.Time, in *message) {
	f := &m.following
	if in.ballot != f.ballot || in.ballot != m.promised {
		return
	}
	f.notice = max(f.notice, in.known)
	m.applyNotice()
	if !m.cfg.NonVoter && m.inForce().Voters.Has(m.self) {
		m.takeOver(now, in.ballot)
	}
}

// takeOver campaigns without a pre-vote, on the authority of a serving leader that has given up its
// lease.
func (m *MultiPaxos) takeOver(now smr.Time, authority roles.Ballot) {
	m.campaign(now)
	m.authority = authority
}
