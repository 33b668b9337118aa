package invariant

import "github.com/consbench/consbench/bench/smr"

// This file has the rules for a membership that takes effect after α slots (Lamport, "Paxos Made
// Simple", section 3).

// horizon returns the last index at which a chosen membership can govern slot.
func (j *Judge) horizon(slot uint64) uint64 { return slot - min(slot, j.cfg.EffectiveAlpha()) }

// governing returns the membership that governs slot. All slots up to its horizon must be chosen.
func (j *Judge) governing(slot uint64) change { return j.members.chosenAt(j.horizon(slot)) }

// answers records the messages of a Ready that may be promises. A replica that has only accepted
// entries under a ballot has promised it too, but has not told the leader what it accepted before.
func (n *node) answers(rd *smr.Ready) {
	for i := range rd.Frames {
		f := &rd.Frames[i]
		if to := n.nodes[f.To-1]; f.Kind == smr.Election && n.status.Term >= to.sought {
			to.view.answered.Add(n.pos)
		}
	}
}

// proposes checks an entry that the replica was the first to write. The leader of its ballot must
// know the membership that governs the slot, must have completed phase 1 in that membership, and
// must follow rule P2c.
func (n *node) proposes(o origin) {
	if o.index <= n.Chosen() && n.chosen[o.index-1].sum == o.sum {
		return // Repeating the chosen value is always safe.
	}
	leader := n
	if id, ok := n.leader[o.ballot]; ok {
		leader = n.nodes[id-1]
	}
	if need := n.horizon(o.index); need > n.Chosen() || leader == n && need > n.status.Commit {
		n.fail(Members, leader.id, "proposed in slot %v under %v, but cannot know the membership of that slot before it has committed slot %d", entry(o.index), ballot(o.ballot), need)
	}
	m, promised := n.governing(o.index).Membership, n.supporters[support{term: o.ballot}]
	if !n.builtIn {
		promised = promised.Union(n.passed(o.ballot, leader.id))
	}
	if leader == n && n.sought == o.ballot {
		heard, answered := n.heardFrom(promised), n.view.answered
		answered.Add(n.pos)
		promised = heard.Intersection(answered)
		if n.isQuorum(electing, m, heard) && !n.isQuorum(electing, m, promised) {
			n.fail(Contract, n.id, "proposed in slot %v under %v, but had an election message from %s; phase 1 must come first, and a promise must have the kind Election", entry(o.index), ballot(o.ballot), n.shortfall(electing, m, promised))
		}
	}
	if !n.isQuorum(electing, m, promised) {
		n.fail(Completeness, leader.id, "proposed in slot %v under %v, but heard of a durable promise from %s", entry(o.index), ballot(o.ballot), n.shortfall(electing, m, promised))
	}
	for _, voters := range voterSets(m) {
		n.adoptsIn(leader, o, promised.Intersection(voters), n.needs(electing, voters.Len()))
	}
}
