package invariant

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// change is a membership entry. The initial membership has index 0.
type change struct {
	index  uint64
	ballot uint64 // 0 if it is taken from the committed entries
	smr.Membership
}

// memberships holds the membership entries that the judge has seen. They are its only source for
// the membership in force.
type memberships struct {
	history []change // the initial membership and the chosen entries, in the order of their indexes
	logged  []change // every entry that any replica has written, in the order of their indexes
}

func initialMembership(cfg *smr.Config) []change {
	var initial change
	for i := range len(cfg.Peers) - cfg.Spares {
		initial.Voters.Add(i)
	}
	return []change{initial}
}

// position returns the position in history of the last membership that was chosen at or before index.
func (m *memberships) position(index uint64) int {
	i := len(m.history) - 1
	for m.history[i].index > index {
		i--
	}
	return i
}

// chosenAt returns the last membership that was chosen at or before index.
func (m *memberships) chosenAt(index uint64) change { return m.history[m.position(index)] }

// between returns chosenAt(i) for all i from lo to hi, without repetitions.
func (m *memberships) between(lo, hi uint64) []change {
	return m.history[m.position(min(lo, hi)) : m.position(hi)+1]
}

// after returns the written entries whose indexes are higher than index.
func (m *memberships) after(index uint64) []change {
	i := len(m.logged)
	for i > 0 && m.logged[i-1].index > index {
		i--
	}
	return m.logged[i:]
}

// view is what one incarnation knew at the end of its previous output. A replica can take many
// inputs before its next Ready, and may have acted on this state or on a later one.
type view struct {
	last   change // the last membership in its log
	commit uint64
	leads  bool
	asked  bool // this incarnation was asked for a vote while it was not a voter

	campaign uint64   // its commit index before its last campaign
	answered smr.Set  // the replicas that have sent it an election message since then
	fresh    []origin // entries that it was the first to write, and that are not checked yet
}

// origin is the first write of an entry, by which a leader proposes it.
type origin struct {
	place
	sum uint32
}

// holds reports whether c is in the replica's log.
func (n *node) holds(c change) bool {
	return c.index <= min(n.status.Last, uint64(len(n.written))) && n.written[c.index-1].ballot == c.ballot
}

// known is the index up to which the replica is known to have the chosen entries.
func (n *node) known() uint64 { return max(n.base, n.committed) }

// lastChange returns the last membership at or before index in the replica's log or snapshot. The
// result follows from the log alone, so truncation and restarts need no handling here.
func (n *node) lastChange(index uint64) change {
	for _, c := range slices.Backward(n.members.after(n.known())) {
		if c.index <= index && n.holds(c) {
			return c
		}
	}
	return n.members.chosenAt(min(index, n.known()))
}

// parse decodes a membership entry.
func (n *node) parse(index uint64, data []byte) smr.Membership {
	if n.members == nil {
		n.fail(Contract, n.id, "has a membership entry at index %v, but Config.Reconfigures is not set", entry(index))
	}
	m, err := smr.ParseMembership(data, len(n.nodes))
	if err != nil {
		n.fail(Contract, n.id, "has a membership entry at index %v that is not a valid membership", entry(index))
	}
	return m
}

// writesMembers records an entry that the replica writes. first is set if no replica has written it
// before.
func (n *node) writesMembers(s *watch.Slot, first bool) {
	m := n.members
	if first && (s.Membership || n.protocol.Changes == smr.ChangeAfterAlpha) {
		n.view.fresh = append(n.view.fresh, origin{place{s.Index, s.Ballot}, s.Sum})
	}
	switch _, is := m.at(place{s.Index, s.Ballot}); {
	case first && s.Membership:
		m.logged = slices.Insert(m.logged, len(m.logged)-len(m.after(s.Index)), change{s.Index, s.Ballot, n.parse(s.Index, s.Data)})
	case is != s.Membership:
		n.fail(Members, n.id, "wrote index %v of %v with the membership flag %v, but it was first written with the flag %v", entry(s.Index), ballot(s.Ballot), s.Membership, is)
	}
}

// at returns the membership entry that was written to a place, if there is one.
func (m *memberships) at(p place) (change, bool) {
	for _, c := range m.after(p.index - 1) {
		if c.index == p.index && c.ballot == p.ballot {
			return c, true
		}
	}
	return change{}, false
}

// choosesMembers records a membership entry that has just been chosen.
func (n *node) choosesMembers(e *smr.Entry) {
	c := change{index: e.Index, Membership: n.parse(e.Index, e.Data)}
	if n.protocol.Changes != smr.ChangeAfterAlpha {
		n.follows(n.members.chosenAt(e.Index), c)
	}
	n.members.history = append(n.members.history, c)
}

// commitsMembers checks that all replicas agree on whether a chosen entry is a membership.
func (n *node) commitsMembers(e *smr.Entry) {
	if is := n.members.chosenAt(e.Index).index == e.Index; is != e.Membership {
		n.fail(Members, n.id, "committed index %v with the membership flag %v, but it was chosen with the flag %v", entry(e.Index), e.Membership, is)
	}
}

// committing returns the memberships in which the replica may have counted the quorum for an entry
// that has just been chosen.
func (n *node) committing(index uint64) []change {
	switch rule := n.protocol.Changes; {
	case n.members == nil:
		return n.initial
	case rule == smr.ChangeAfterAlpha:
		return []change{n.governing(index)}
	case rule == smr.ChangeOnApply:
		from := n.view.commit
		if n.status.Role != smr.Leader {
			// A leader with a slow disk counts in the previous membership until it applies the last one,
			// and a follower can return the entry first. The leader proposes no further change until then.
			from = min(from, max(n.members.chosenAt(index-1).index, 1)-1)
		}
		return n.members.between(from, index-1)
	}
	return n.committingOnAppend(index)
}

// electing returns the memberships in which the replica may have counted the votes for term.
func (n *node) electing(term uint64) []change {
	switch rule := n.protocol.Changes; {
	case n.members == nil:
		return n.initial
	case rule == smr.ChangeAfterAlpha:
		return n.members.between(n.horizon(n.view.commit+1), n.horizon(n.status.Commit+1))
	case rule == smr.ChangeOnApply:
		return n.members.between(n.view.commit, n.committed)
	}
	c := n.lastChange(n.status.Last)
	for c.ballot >= term { // It was appended after the election.
		c = n.lastChange(c.index - 1)
	}
	return []change{n.view.last, c}
}

// solicits records the vote requests that a candidate sends.
func (n *node) solicits(rd *smr.Ready) {
	for i := range rd.Frames {
		if f := &rd.Frames[i]; f.Kind == smr.Election && (n.status.Role == smr.Candidate || n.status.Role == smr.PreCandidate) {
			n.voteRequests[valueOf(slices.Concat(f.Head, f.Body))] = true
		}
	}
}

// solicited notes whether a replica that is not a voter receives a vote request.
func (n *node) solicited(e *watch.Event) {
	if e.Members != nil && !n.view.asked && !e.Members.Votes(n.id) && n.voteRequests[valueOf(slices.Concat(e.Data, e.Body))] {
		n.view.asked = true
	}
}

// mayLead reports whether the replica may win an election in c.
func (n *node) mayLead(c change) bool {
	switch {
	case c.Votes(n.id):
		return true
	case n.protocol.Changes == smr.ChangeAfterAlpha:
		// A former voter may be the only replica that knows who the voters are now, and it cannot
		// tell whether they have learned that. A future voter may have to close the gap of α slots.
		return slices.ContainsFunc(n.members.between(0, n.status.Commit), func(c change) bool { return c.Votes(n.id) })
	}
	if n.view.asked {
		return true // A candidate whose log promotes it may be unable to win without it.
	}
	// The replica may be needed to commit its own removal (Ongaro's dissertation, section 4.2.2).
	return n.protocol.Changes == smr.ChangeOnAppend && c.index > n.view.campaign && n.lastChange(c.index-1).Votes(n.id)
}

// settlesMembers runs the checks that need the complete output of a replica: its writes, its
// commits and its election events.
func (n *node) settlesMembers(e *watch.Event) {
	for _, o := range n.view.fresh {
		if n.protocol.Changes == smr.ChangeAfterAlpha {
			n.proposes(o)
		} else {
			n.appendsChange(o.place)
		}
	}
	v := &n.view
	v.last, v.commit, v.leads, v.fresh = n.lastChange(n.status.Last), n.known(), n.status.Role == smr.Leader, v.fresh[:0]
	if e.Members == nil {
		n.fail(Contract, n.id, "does not implement smr.Reconfigurer, but Config.Reconfigures is set")
	}
	n.reportsMembers(e.Members)
}

// reportsMembers checks the result of Reconfigurer.Membership against the log.
func (n *node) reportsMembers(r *watch.Members) {
	last, committed := n.view.last, n.members.chosenAt(n.known())
	switch rule := n.protocol.Changes; {
	case r.Membership == last.Membership:
	case rule != smr.ChangeOnAppend && r.Membership == committed.Membership:
	case len(n.all) == 1 && n.status.Last > n.known():
		n.skip(skipMembers)
	default:
		n.fail(Contract, n.id, "reports the %v, but the last membership in its log, at index %v, has the %v", r.Membership, entry(last.index), last.Membership)
	}
	why := ""
	switch {
	case !r.Stable:
		return
	case n.status.Role != smr.Leader:
		why = "it is not the leader"
	case r.Joint():
		why = "that membership is joint"
	case r.Membership != committed.Membership || last.index > committed.index:
		why = "a change is not committed yet"
	case n.protocol.Changes == smr.ChangeAfterAlpha && n.horizon(n.status.Last+1) < committed.index:
		why = "that membership is not in force yet"
	default:
		return
	}
	n.fail(Contract, n.id, "reports the %v as stable, but %s", r.Membership, why)
}
