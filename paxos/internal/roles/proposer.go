package roles

import "github.com/consbench/consbench/bench/smr"

// Phase is the progress of a proposer with its current ballot.
type Phase uint8

const (
	Idle      Phase = iota // no ballot is in progress
	Preparing              // phase 1: collecting promises
	Accepting              // phase 2: collecting acceptances of one value
	Decided                // the proposal is chosen
)

var phaseNames = [...]string{"idle", "preparing", "accepting", "decided"}

func (p Phase) String() string { return phaseNames[p] }

// Proposer is the state of one proposer in one instance. In Multi-Paxos, it runs phase 1 for all
// instances from some slot onward (Paxos Made Simple, 2.2 and 3). It tracks only ballots and
// replies. The caller stores the value, and Promised reports when to replace it.
//
// Replicas are identified by their position in smr.Config.Peers. The proposing replica is also an
// acceptor. The caller counts its promise and acceptance like any other, once they are durable.
//
// To run a ballot:
//
//  1. Call Prepare (phase 1a), and pass each promise to Promised until Prepared reports a quorum.
//  2. Call Accept (phase 2a), and pass each acceptance to Accepted until it reports that the value
//     is chosen.
//
// Pass rejections to Rejected. If the ballot is abandoned, Restart returns the next one to try.
type Proposer struct {
	Phase    Phase   // the progress with Ballot; only Prepare leaves Idle
	Ballot   Ballot  // the current proposal number
	Adopted  Ballot  // the highest-numbered proposal reported in a promise; if 0, any value may be proposed
	Higher   Ballot  // the highest ballot named in a rejection
	Promises smr.Set // the acceptors that promised Ballot
	Learner  Learner // the acceptors that accepted Ballot; the proposer is the distinguished learner
}

// Prepare is phase 1a: it starts ballot b. The ballot must be higher than every ballot that this
// replica has used for the instance, including those used before a restart.
func (p *Proposer) Prepare(b Ballot) {
	if b <= p.Ballot {
		panic("paxos: ballot " + b.String() + " is not above the previous ballot " + p.Ballot.String())
	}
	*p = Proposer{Phase: Preparing, Ballot: b, Higher: p.Higher}
}

// Promised counts a promise of ballot b. The argument accepted is the highest-numbered proposal
// that the acceptor has accepted, or 0 if there is none. Promised returns true if that proposal is
// the highest reported so far, in which case the caller must adopt its value. Promises for other
// ballots and promises that arrive after phase 1 are ignored.
func (p *Proposer) Promised(from int, b, accepted Ballot) (adopt bool) {
	if p.Phase != Preparing || b != p.Ballot {
		return false
	}
	p.Promises.Add(from)
	if !Adopts(p.Adopted, accepted) {
		return false
	}
	p.Adopted = accepted
	return true
}

// Prepared reports whether a phase 1 quorum has promised, so that the caller may call Accept.
func (p *Proposer) Prepared(q1 int) bool { return p.Phase == Preparing && p.Promises.Len() >= q1 }

// Accept is phase 2a: it fixes the value, which the caller then asks the acceptors to accept under
// Ballot. The value must be the adopted one if there is one. Otherwise it can be any value.
func (p *Proposer) Accept() {
	if p.Phase != Preparing {
		panic("paxos: phase 2 of ballot " + p.Ballot.String() + " started while the proposer is " + p.Phase.String())
	}
	p.Phase = Accepting
	p.Learner = Learner{Ballot: p.Ballot}
}

// Accepted counts an acceptance of ballot b, and reports whether it makes the value chosen.
func (p *Proposer) Accepted(from int, b Ballot, q2 int) (chosen bool) {
	if p.Phase != Accepting || !p.Learner.Accepted(from, b, q2) {
		return false
	}
	p.Phase = Decided
	return true
}

// Rejected handles a rejection of ballot b that names a higher ballot. It reports whether the
// proposer has abandoned b, in which case the proposer is idle until the next Prepare. Abandoning a
// ballot is not needed for safety. It is only the fastest way to reach a ballot that can succeed
// (Paxos Made Simple, 2.2).
func (p *Proposer) Rejected(b, higher Ballot) (abandoned bool) {
	p.Higher = max(p.Higher, higher)
	inProgress := p.Phase == Preparing || p.Phase == Accepting
	if b != p.Ballot || higher <= b || !inProgress {
		return false
	}
	p.Phase = Idle
	return true
}

// Restart returns the next ballot to try. It is higher than the proposer's last ballot and than
// every ballot named in a rejection.
func (p *Proposer) Restart(node smr.NodeID) Ballot { return Next(max(p.Ballot, p.Higher), node) }

// Adopts reports whether a proposal numbered accepted, reported in a promise, replaces the best one
// known so far. This is rule P2c: propose the value of the highest-numbered accepted proposal.
func Adopts(best, accepted Ballot) bool { return accepted > best }
