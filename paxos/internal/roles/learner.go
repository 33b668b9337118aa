package roles

import "github.com/consbench/consbench/bench/smr"

// Learner finds out that a proposal is chosen by counting the acceptors that accepted it (Paxos
// Made Simple, 2.3). The proposer of a ballot is its distinguished learner: acceptors reply only to
// the proposer, which then sends the other replicas a notice that the proposal is chosen.
type Learner struct {
	Ballot    Ballot  // the proposal being counted
	Acceptors smr.Set // the acceptors that have durably accepted it
}

// Accepted counts an acceptance of ballot b, and reports whether this acceptance completes the
// phase 2 quorum q2. Acceptances of other ballots do not count: a value is not chosen just because
// several acceptors have accepted it under different ballots.
func (l *Learner) Accepted(from int, b Ballot, q2 int) (chosen bool) {
	if b != l.Ballot || b == 0 {
		return false
	}
	added := l.Acceptors.Add(from)
	return added && l.Acceptors.Len() == q2
}

// Chosen reports whether a phase 2 quorum has accepted the proposal.
func (l *Learner) Chosen(q2 int) bool { return l.Ballot != 0 && l.Acceptors.Len() >= q2 }

// Confirms reports whether a replica that accepted a proposal numbered accepted holds the chosen
// value, given a notice that the proposal numbered chosen was chosen in that slot. Equal ballots
// imply equal values, because a ballot proposes one value per slot. If the ballots differ, the
// replica may hold another value and must fetch the chosen one.
func Confirms(accepted, chosen Ballot) bool { return accepted == chosen && chosen != 0 }
