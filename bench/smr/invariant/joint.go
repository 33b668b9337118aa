package invariant

import "slices"

// This file has the rules of joint consensus (Ongaro's dissertation, chapter 4).

// follows checks that one membership may directly follow another.
func (n *node) follows(was, is change) {
	legal := is.Voters == was.Voters && !is.Joint()
	if !was.Joint() && is.Joint() {
		legal = is.Outgoing == was.Voters
	}
	if !legal {
		n.fail(Contract, n.id, "changed from the %v to the %v at index %v; voters may change only by entering and then leaving a joint membership", was.Membership, is.Membership, entry(is.index))
	}
}

// appendsChange checks a membership entry that the replica was the first to write.
func (n *node) appendsChange(at place) {
	is, _ := n.members.at(at)
	if !n.holds(is) || n.leader[at.ballot] != n.id {
		return // Only its leader knew what was committed. The entry is checked if it is chosen.
	}
	was, commit := n.lastChange(at.index-1), min(n.status.Commit, at.index-1)
	if was.index > commit {
		n.fail(Members, n.id, "appended a membership at index %v while the one at index %v was not committed", entry(at.index), entry(was.index))
	}
	n.follows(was, is)
	// Leaving a committed joint membership is the only change that any leader could make next.
	// Safety needs this wait only for changes without a joint membership.
	if !was.Joint() && (commit == 0 || n.written[commit-1].ballot != at.ballot) {
		n.unusual("started a membership change at index %v before it had committed an entry of %v", entry(at.index), ballot(at.ballot))
	}
}

// committingOnAppend is [node.committing] for a protocol that uses the last membership in its log.
// At most one membership can follow an entry that is not committed. If the leader had that one at its
// previous Ready, it must have used it. Otherwise it may have committed the entry before the append.
func (n *node) committingOnAppend(index uint64) []change {
	if n.view.leads && n.view.last.index > index {
		return []change{n.view.last}
	}
	candidates, later := []change{n.members.chosenAt(index)}, n.members.after(index)
	if !n.view.leads { // The leader crashed before it returned the entry, so its log is unknown.
		return append(candidates, later...)
	}
	if i := slices.IndexFunc(later, n.holds); i >= 0 {
		candidates = append(candidates, later[i])
	}
	return candidates
}
