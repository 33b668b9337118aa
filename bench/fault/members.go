package fault

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/smr"
)

// possibleStates is the set of states that a replica may have at some point of a schedule.
type possibleStates uint8

const (
	spare possibleStates = 1 << iota // not added yet
	removed
	learner
	voter

	outside = spare | removed
	member  = learner | voter
)

// members is what can be deduced about the membership at some point from the schedule alone. It is
// exact until the leader or a follower is removed or replaced.
type members struct {
	initial      int // number of voters at the start
	nodes        [smr.MaxNodes + 1]possibleStates
	fewest, most int // range of the number of voters
}

func initialMembers(voters int) members {
	m := members{initial: voters, fewest: voters, most: voters}
	for id := 1; id < len(m.nodes); id++ {
		m.nodes[id] = spare
		if id <= voters {
			m.nodes[id] = voter
		}
	}
	return m
}

// apply carries out a membership change. If that is certain to be impossible, it leaves m unchanged
// and returns the reason.
func (m *members) apply(f *Fault) (why string) {
	why = m.refuses(f)
	if why != "" {
		return why
	}
	id := f.Target.node()
	was := m.nodes[id]
	switch f.Verb {
	case Add:
		m.move(id, outside, voter)
		m.grow(was&^outside == 0)
	case AddLearner:
		m.move(id, outside, learner)
	case Promote:
		m.move(id, learner, voter)
		m.grow(was == learner)
	case Remove:
		m.leave(id)
		if id == smr.None || was&voter != 0 {
			m.fewest = max(m.fewest-1, 1)
		}
		if id == smr.None || was == voter {
			m.most--
		}
	case Replace:
		joiner, role := m.nodes[f.With], was&member
		if id == smr.None {
			role = voter
		}
		m.leave(id)
		m.move(f.With, outside, role)
		if was&outside != 0 || joiner&member != 0 { // the operation may fail
			m.nodes[f.With] |= joiner
			m.nodes[id] |= was
		}
	}
	return ""
}

// move gives a replica a new state in place of those in from.
func (m *members) move(id smr.NodeID, from, to possibleStates) { m.nodes[id] = m.nodes[id]&^from | to }

// grow counts a new voter.
func (m *members) grow(certain bool) {
	m.most++
	if certain {
		m.fewest++
	}
}

// leave removes a replica. If id is None, it removes an unknown voter.
func (m *members) leave(id smr.NodeID) {
	if id != smr.None {
		m.move(id, member, removed)
		return
	}
	for i, s := range m.nodes {
		if s&voter != 0 {
			m.nodes[i] |= removed
		}
	}
}

// refuses returns the reason why an operation is certain to be impossible, or "" if it is not.
func (m *members) refuses(f *Fault) string {
	id := f.Target.node()
	needs := voter
	switch f.Verb {
	case Add, AddLearner:
		needs = outside
	case Promote:
		needs = learner
	case Remove, Replace:
		needs = member
	}
	switch {
	case f.With > smr.MaxNodes:
		return fmt.Sprintf("the run would need more than %d replicas, counting those that are removed", smr.MaxNodes)
	case id != smr.None && m.nodes[id]&needs == 0:
		return m.describe(id, f.Verb)
	case f.With != smr.None && m.nodes[f.With] == learner:
		return fmt.Sprintf("node %d is already a learner at that time; use promote node %[1]d and then remove", f.With)
	case f.With != smr.None && m.nodes[f.With]&outside == 0:
		return m.describe(f.With, Add)
	case (f.Target.Role == Follower || f.Verb == Drain) && m.most < 2:
		return "the cluster has only one voter at that time, so it has no follower"
	case f.Verb == Remove && m.most < 2 && m.nodes[id]&learner == 0:
		return "the last voter cannot be removed; add another node first, or use replace"
	}
	return ""
}

// describe says what a replica is, for an operation that needs it to be something else.
func (m *members) describe(id smr.NodeID, v Verb) string {
	joins := v == Add || v == AddLearner
	switch s := m.nodes[id]; {
	case s == learner && v == AddLearner:
		return fmt.Sprintf("node %d is already a learner at that time", id)
	case s == learner:
		return fmt.Sprintf("node %d is a learner at that time; use promote node %[1]d to make it a voter", id)
	case joins && int(id) <= m.initial:
		return fmt.Sprintf("node %d is already a member: %s, and new nodes are numbered from %d", id, m.start(), m.initial+1)
	case joins:
		return fmt.Sprintf("node %d is already a member at that time", id)
	case s == spare:
		return fmt.Sprintf("node %d has not been added at that time: %s", id, m.start())
	case s == removed:
		return fmt.Sprintf("node %d has been removed by that time", id)
	case v == Promote:
		return fmt.Sprintf("node %d is not a learner at that time; only a node that joined with add learner can be promoted", id)
	}
	return fmt.Sprintf("node %d is not a voter at that time", id)
}

// start describes the initial membership.
func (m *members) start() string {
	return strings.Replace(fmt.Sprintf("the cluster starts with nodes 1 to %d (--nodes)", m.initial), "nodes 1 to 1 ", "node 1 ", 1)
}

// refusesTransfer is like refuses, and also knows the region of each replica.
func (m *members) refusesTransfer(f *Fault, regions []string) string {
	if f.Target.Role != Region {
		return m.refuses(f)
	}
	for i, name := range regions {
		if slices.Contains(f.Target.Regions, name) && i < smr.MaxNodes && m.nodes[i+1]&voter != 0 {
			return ""
		}
	}
	return fmt.Sprintf("no voter is in %s at that time", f.Target)
}

// validateOperations follows the membership through a planned schedule. It stops at the first
// impossible membership change, because further errors may be consequences of it.
func validateOperations(faults []Fault, l Limits) (errs []error) {
	changes := changesOf(faults)
	history := []members{initialMembers(l.Nodes)} // the membership after each number of changes
	for i, c := range changes {
		m := history[i]
		why := m.apply(c.Fault)
		switch id := c.Joins(); {
		case i > 0 && !changes[i-1].precedes(c.At, c.index):
			why = fmt.Sprintf("it could start before or after %q because of the jitter; move them apart or lower the jitter", changes[i-1])
		case why != "":
		case c.In != "" && int(id) <= len(l.Regions) && l.Regions[id-1] != c.In:
			why = fmt.Sprintf("node %d is in %s, and a node cannot move; use a new node number", id, l.Regions[id-1])
		default:
			why = gapBelow(id, l.Nodes, changes)
		}
		if why != "" {
			return []error{fmt.Errorf("%s: %s", c, why)}
		}
		history = append(history, m)
	}
	for i := range faults {
		f, why := &faults[i], ""
		switch {
		case f.Verb == Prefer:
			why = wrongPreference(f, faults[:i], history, l)
		case f.Verb.MovesLeader():
			why = wrongTransfer(change{f, i}, changes, history, l)
		}
		if why != "" {
			errs = append(errs, fmt.Errorf("%s: %s", f, why))
		}
	}
	return errs
}

// wrongPreference checks a preference against the earlier entries of the schedule and against all memberships. Its
// target need not always have a voter, because a check then does nothing.
func wrongPreference(f *Fault, earlier []Fault, history []members, l Limits) string {
	for _, other := range earlier {
		if other.Verb == Prefer && other.Target.String() != f.Target.String() {
			return fmt.Sprintf("the schedule already prefers %s, and can have only one preference; "+
				"use transfer to move the leader elsewhere", other.Target)
		}
	}
	hasVoter := func(m members) bool { return m.refusesTransfer(f, l.Regions) == "" }
	if !slices.ContainsFunc(history, hasVoter) {
		return fmt.Sprintf("%s never has a vote, so it cannot lead", f.Target)
	}
	return ""
}

// precedes reports whether c starts, with any jitter, before an operation that starts at the given
// time and has the given position in the schedule.
func (c change) precedes(at smr.Time, index int) bool {
	return c.At+c.Jitter < at || c.At+c.Jitter == at && c.index < index
}

// gapBelow returns an error message if a number below that of a new replica is never used.
func gapBelow(id smr.NodeID, voters int, changes []change) string {
	for unused := smr.NodeID(voters + 1); unused < id; unused++ {
		if !slices.ContainsFunc(changes, func(c change) bool { return c.Joins() == unused }) {
			return fmt.Sprintf("new nodes are numbered without gaps, and node %d is never added; use that number, or raise --nodes from %d", unused, voters)
		}
	}
	return ""
}

// wrongTransfer checks each occurrence of a transfer against each membership that it can meet.
func wrongTransfer(t change, changes []change, history []members, l Limits) string {
	first := 0 // the changes that are certain to come before the occurrence
	for n := range t.count(l.Period) {
		once := *t.Fault
		once.At += smr.Time(n) * t.Every
		for first < len(changes) && changes[first].precedes(once.At, t.index) {
			first++
		}
		last := first // the changes that may come before it
		for last < len(changes) && !(change{&once, t.index}).precedes(changes[last].At, changes[last].index) {
			last++
		}
		for i := first; i <= last; i++ {
			switch why := history[i].refusesTransfer(t.Fault, l.Regions); {
			case why == "":
			case first < last:
				return fmt.Sprintf("it could start before or after %q because of the jitter, and in one of the orders %s", changes[max(i-1, first)], why)
			case t.Every > 0:
				return fmt.Sprintf("it would run at %s, but %s", formatTime(once.At), why)
			default:
				return why
			}
		}
	}
	return ""
}
