package invariant

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// phase selects the size of a quorum.
type phase uint8

const (
	electing    phase = iota // phase 1 in Paxos
	replicating              // phase 2
)

// needs returns the size of a quorum among the given number of voters, by the rule that is
// documented at [smr.Config.QuorumSizes]. It does not call that method or use [smr.Quorum], because
// the cores do, and a mistake there must not go unnoticed.
func (j *Judge) needs(p phase, voters int) int {
	q1, q2 := j.q1, j.q2
	switch {
	case voters == len(j.cfg.Peers)-j.cfg.Spares:
	case !j.protocol.Flexible || j.cfg.Q1 == 0 && j.cfg.Q2 == 0:
		return voters/2 + 1
	default:
		q2 = min(q2, voters)
		q1 = voters + 1 - q2
	}
	if p == electing {
		return q1
	}
	return q2
}

// voterSets returns the sets of voters that must each supply a quorum in m.
func voterSets(m smr.Membership) []smr.Set {
	if m.Outgoing.Len() == 0 {
		return []smr.Set{m.Voters}
	}
	return []smr.Set{m.Voters, m.Outgoing}
}

// isQuorum reports whether the replicas in s are a quorum in m.
func (j *Judge) isQuorum(p phase, m smr.Membership, s smr.Set) bool {
	for _, voters := range voterSets(m) {
		count := 0
		for i := range j.nodes {
			if voters.Has(i) && s.Has(i) {
				count++
			}
		}
		if count < j.needs(p, voters.Len()) {
			return false
		}
	}
	return true
}

// BlocksElections reports whether every election in m needs one of the replicas in s.
func (j *Judge) BlocksElections(m smr.Membership, s smr.Set) bool {
	for i := range s {
		s[i] = ^s[i]
	}
	return !j.isQuorum(electing, m, s)
}

// shortfall explains that the replicas in s are not a quorum in m.
func (j *Judge) shortfall(p phase, m smr.Membership, s smr.Set) string {
	sizes := fmt.Sprint(j.needs(p, m.Voters.Len()))
	if m.Joint() {
		sizes += fmt.Sprint(" and ", j.needs(p, m.Outgoing.Len()))
	}
	return fmt.Sprintf("only %v (the quorum is %s of the %v)", s.IDs(), sizes, m)
}

// quorum checks that a newly chosen value was accepted by a quorum under a single ballot.
// Acceptances of the same value under different ballots do not add up (Lamport, "Paxos Made
// Simple", section 2.3). It also checks that a quorum still holds the value, counting
// replicas that held it before they lost their logs.
//
// One of the candidate memberships must have that quorum. There are several if the membership changed
// between two Readys.
func (j *Judge) quorum(n *node, index uint64, v value) {
	if len(j.all) == 1 {
		j.skip(skipQuorums)
		return
	}
	candidates := n.committing(index)
	var accepted, durable smr.Set
	for i, m := range j.nodes {
		if m.keeps(index, v.sum) || m.lost && j.held(m, index, v.sum) {
			durable.Add(i)
		}
	}
	for _, c := range candidates {
		chosen := j.of(index, func(p *proposal) bool {
			if p.sum == v.sum && p.holders.Len() > accepted.Len() {
				accepted = p.holders
			}
			return p.sum == v.sum && j.isQuorum(replicating, c.Membership, p.holders)
		})
		if chosen && j.isQuorum(replicating, c.Membership, durable) {
			return
		}
	}
	m := candidates[0].Membership
	if j.isQuorum(replicating, m, accepted) {
		j.fail(Durability, n.id, "committed index %v, but it is durable on %s", entry(index), j.shortfall(replicating, m, durable))
	}
	j.fail(Durability, n.id, "committed index %v, but in a single term or ballot it was durably accepted by %s", entry(index), j.shortfall(replicating, m, accepted))
}

// elects checks that a new leader has a quorum of votes or promises, and returns their possible senders.
func (j *Judge) elects(n *node, term uint64) smr.Set {
	p := support{term: term}
	if n.votes {
		p.to = n.id
	}
	logged := n.heardFrom(j.supporters[p])
	by := logged.Union(n.heardFrom(j.passed(term, n.id)))
	withOwn := by
	if n.sought == term && !n.lost {
		withOwn.Add(n.pos)
	}
	candidates := n.electing(term)
	hasQuorum := func(s smr.Set) bool {
		return slices.ContainsFunc(candidates, func(c change) bool { return j.isQuorum(electing, c.Membership, s) })
	}
	wins := func(s smr.Set) bool {
		return slices.ContainsFunc(candidates, func(c change) bool { return j.isQuorum(electing, c.Membership, s) && n.mayLead(c) })
	}
	const lacksVotes = "became leader of %v, but heard of a durable vote or promise from %s"
	switch m := candidates[len(candidates)-1].Membership; {
	case wins(logged):
	case wins(by):
		n.unusual(lacksVotes, ballot(term), j.shortfall(electing, m, logged))
	case hasQuorum(by):
		j.fail(Contract, n.id, "became leader of %v, but is not one of the %v", ballot(term), m)
	case n.durableVote.term < term && hasQuorum(withOwn):
		j.fail(Contract, n.id, "became leader of %v before its own vote was durable; Elected must wait for Persisted", ballot(term))
	default:
		j.fail(OneLeader, n.id, lacksVotes, ballot(term), j.shortfall(electing, m, by))
	}
	if n.builtIn {
		return logged
	}
	return by
}
