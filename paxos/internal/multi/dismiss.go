package multi

import (
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/paxos/internal/roles"
)

// dismissalState is what a replica has heard about the end of its own and other replicas' time as voters.
// It is not logged: a restarted replica asks again, with a pre-vote.
type dismissalState struct {
	settled   uint64 // the newest membership chosen up to this slot is settled (see isSettled)
	dismissed uint64 // the memberships chosen below this slot no longer need this replica as a voter
	warned    uint64 // a dismissal said that this replica is not a voter after this slot
}

// votes reports whether the replica at position i is a voter now or in a chosen epoch to come.
func (m *MultiPaxos) votes(i int) bool {
	voters := votersOf(m.known())
	return voters.Has(i)
}

// isMember reports whether this replica is a voter or learner now or in a chosen epoch to come, as
// far as it knows.
func (m *MultiPaxos) isMember() bool {
	members := membersOf(m.known())
	return members.Has(m.self)
}

// mayCampaign reports whether this replica is a voter, or was one in an epoch whose successor it does
// not know to be settled. In that case it may be the only replica that knows who the new voters are.
func (m *MultiPaxos) mayCampaign() bool {
	epochs := m.upTo(m.commit)
	for i := range epochs {
		successorSettled := i+1 < len(epochs) && epochs[i+1].slot <= m.settled
		superseded := epochs[i].slot < m.dismissed || successorSettled
		if epochs[i].Voters.Has(m.self) && !superseded {
			return true
		}
	}
	return false
}

// dismisses reports whether a pre-vote request, prepare or accept comes from a former voter that
// must not raise this replica's promise. The sender is dismissed only if it is not needed. That is
// so if this replica knows as much of the log and is a voter. If it knows more, it is enough that it
// may campaign, or that the new voters can do without either of them.
func (m *MultiPaxos) dismisses(pos int, in *message) bool {
	harmless := in.ballot <= m.promised && in.typ != msgPreVote
	if harmless || m.votes(pos) {
		return false
	}
	if in.known < m.commit {
		return m.mayCampaign() || m.chosenIsSettled()
	}
	return in.known == m.commit && m.votes(m.self)
}

// chosenIsSettled reports whether the newest membership that is known to be chosen is settled.
func (m *MultiPaxos) chosenIsSettled() bool {
	known := m.known()
	return known[len(known)-1].slot <= m.settled
}

// sendDismissal tells a peer that it is not a voter as of the commit index, if that is still so.
func (m *MultiPaxos) sendDismissal(rd *smr.Ready, pos int) {
	p := &m.peers[pos]
	head := message{typ: msgDismiss, ballot: p.dismissal, known: m.commit}
	p.dismissal = 0
	if m.votes(pos) {
		return
	}
	if m.chosenIsSettled() {
		head.flags = flagSettled
	}
	m.send(rd, p.id, smr.Election, &head, nil, nil)
}

// stepDismiss ends the campaign or leadership that the message answers. If the sender's membership
// is settled, this replica does not campaign again until it learns of a later one in which it votes.
func (m *MultiPaxos) stepDismiss(now smr.Time, in *message) {
	if !m.cfg.Reconfigures {
		return
	}
	m.warned = max(m.warned, in.known)
	if in.flags&flagSettled != 0 {
		m.settled = max(m.settled, in.known)
		m.dismissed = max(m.dismissed, in.known+1)
	}
	answered := in.ballot == m.proposer.Ballot
	if m.role == smr.PreCandidate {
		answered = in.ballot == m.preVoteBallot
	}
	if m.role != smr.Follower && (answered || !m.mayCampaign()) {
		m.becomeFollower(now, smr.None)
	}
}

// survivesRejection handles a rejection that shows no rival, and reports whether this was one. A
// rejection by a replica that is not a member does not matter. A member may have promised the ballot
// of a former voter, usually its own while it was removed. It cannot accept anything until the leader
// has a higher ballot, so the leader takes one without waiting for a timeout.
func (m *MultiPaxos) survivesRejection(now smr.Time, pos int, ballot, higher roles.Ballot) bool {
	if m.role != smr.Leader {
		return false
	}
	if !m.peers[pos].status.isMember() {
		return true
	}
	owner := m.cfg.Position(higher.Node())
	former := votersOf(m.epochs[:m.current])
	rival := owner < 0 || !former.Has(owner) || m.inForce().Voters.Has(owner)
	outdated := ballot != m.proposer.Ballot || higher <= ballot
	if rival || outdated || !m.knowsAllChosen() || m.transfer.active() {
		return false
	}
	m.becomeFollower(now, smr.None)
	m.takeOver(now, ballot)
	return true
}
