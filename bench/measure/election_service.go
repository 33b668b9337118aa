package measure

import (
	"cmp"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/smr"
)

// FaultKind says what a [Fault] does to its replicas and links.
type FaultKind uint8

// The kinds of fault.
const (
	Crashes      FaultKind = iota // The replicas stop and lose their memory, so a leader loses its office.
	Disables                      // The replicas do not run, and the links deliver nothing.
	Impairs                       // The replicas and links work, but slowly or unreliably.
	Disqualifies                  // The replicas run but count towards no quorum.
)

// Fault is a fault as far as it matters to elections.
type Fault struct {
	ID        int // the caller's name for it
	Kind      FaultKind
	At, Until smr.Time // [At, Until); Never if it does not end
	Nodes     []smr.NodeID
	Links     [][2]smr.NodeID // the direction does not matter
}

// service knows which replicas are in service at any time. A replica is in service if it runs and has
// two-way links to a replication quorum of running voters.
type service struct {
	log   *ElectionLog
	spans []span // in order of time; the first has no faults
}

// span is a time in which no fault starts or ends, and the voters do not change.
type span struct {
	from   smr.Time
	voters *Voters
	faults []*Fault // in force, in the order of their start
	state  *state   // computed on first use
}

// state is the effect of a set of faults. Its slices are indexed like ElectionLog.Members.
type state struct {
	down, disqualified, serves []bool
}

func newService(l *ElectionLog) *service {
	var waiting []*Fault
	var changes []smr.Time
	for i := range l.Faults {
		f := &l.Faults[i]
		waiting, changes = append(waiting, f), append(changes, f.At, f.end())
	}
	for _, v := range l.Voters[1:] {
		changes = append(changes, v.From)
	}
	slices.SortStableFunc(waiting, func(a, b *Fault) int { return cmp.Compare(a.At, b.At) })
	slices.Sort(changes)
	s := &service{log: l, spans: []span{{from: -smr.Never, voters: &l.Voters[0]}}}
	var active []*Fault
	for _, t := range slices.Compact(changes) {
		if t == smr.Never {
			break
		}
		active = slices.Clone(active)
		for ; len(waiting) > 0 && waiting[0].At == t; waiting = waiting[1:] {
			active = append(active, waiting[0])
		}
		active = slices.DeleteFunc(active, func(f *Fault) bool { return f.end() <= t })
		s.spans = append(s.spans, span{from: t, voters: VotersAt(l.Voters, t), faults: active})
	}
	return s
}

// end returns when f is no longer in force. Even a fault without a duration is in force for an instant.
func (f *Fault) end() smr.Time { return max(f.Until, f.At+1) }

// evaluate returns the effect of faults. With worst set, what is impaired counts as disabled.
func (s *service) evaluate(voters *Voters, faults []*Fault, worst bool) *state {
	n := len(s.log.Members)
	st := &state{down: make([]bool, n), disqualified: make([]bool, n), serves: make([]bool, n)}
	for i, id := range s.log.Members {
		st.disqualified[i] = !voters.Has(id)
	}
	cut := make([]bool, n*n)
	for _, f := range faults {
		if f.Kind == Impairs && !worst {
			continue
		}
		for _, id := range f.Nodes {
			if f.Kind == Disqualifies {
				st.disqualified[s.index(id)] = true
			} else {
				st.down[s.index(id)] = true
			}
		}
		for _, l := range f.Links {
			a, b := s.index(l[0]), s.index(l[1])
			cut[a*n+b], cut[b*n+a] = true, true
		}
	}
	for a := range n {
		reached := 0
		for b := range n {
			if !st.down[b] && !st.disqualified[b] && !cut[a*n+b] {
				reached++
			}
		}
		st.serves[a] = !st.down[a] && reached >= voters.Q2
	}
	return st
}

func (s *service) index(id smr.NodeID) int { return slices.Index(s.log.Members, id) }

// find returns the index of the span that contains t.
func (s *service) find(t smr.Time) int {
	return sort.Search(len(s.spans), func(i int) bool { return s.spans[i].from > t }) - 1
}

// in returns the state during span i.
func (s *service) in(i int) *state {
	if s.spans[i].state == nil {
		s.spans[i].state = s.evaluate(s.spans[i].voters, s.spans[i].faults, false)
	}
	return s.spans[i].state
}

// serves reports whether a replica is in service at t.
func (s *service) serves(id smr.NodeID, t smr.Time) bool { return s.in(s.find(t)).serves[s.index(id)] }

// votes reports whether a replica is in the set of voters at t.
func (s *service) votes(id smr.NodeID, t smr.Time) bool { return s.spans[s.find(t)].voters.Has(id) }

// anyone reports whether any voter is in service at t.
func (s *service) anyone(t smr.Time) bool {
	return slices.ContainsFunc(s.log.Members, func(id smr.NodeID) bool { return s.votes(id, t) && s.serves(id, t) })
}

// takesPart reports whether a replica counts in an election at t: it is a voter that is in service,
// or that is running while no voter is in service.
func (s *service) takesPart(id smr.NodeID, t smr.Time) bool {
	return s.votes(id, t) && (s.serves(id, t) || !s.in(s.find(t)).down[s.index(id)] && !s.anyone(t))
}

// leaves returns the first time in [from, to) at which a replica does not take part, or else to.
func (s *service) leaves(id smr.NodeID, from, to smr.Time) smr.Time {
	for _, sp := range s.spans[s.find(from):] {
		if t := max(from, sp.from); t >= to {
			break
		} else if !s.takesPart(id, t) {
			return t
		}
	}
	return to
}

// crashed returns the first time in [from, to) at which a replica is down after a crash, or else to.
func (s *service) crashed(id smr.NodeID, from, to smr.Time) smr.Time {
	for _, sp := range s.spans[s.find(from):] {
		if sp.from >= to {
			break
		}
		if slices.ContainsFunc(sp.faults, func(f *Fault) bool { return f.Kind == Crashes && slices.Contains(f.Nodes, id) }) {
			return max(from, sp.from)
		}
	}
	return to
}

// removal finds the last time out of service of a replica that overlaps [from, to]. It returns the
// fault that began it, or nil if there is none, and when it ended, which is Never if it lasted past to.
func (s *service) removal(id smr.NodeID, from, to smr.Time) (cause *Fault, ended smr.Time) {
	node, first, i := s.index(id), s.find(from), s.find(to)
	for ended = smr.Never; i >= first && s.in(i).serves[node]; i-- {
		ended = s.spans[i].from
	}
	if i < first {
		return nil, -smr.Never
	}
	for i > 0 && !s.in(i - 1).serves[node] {
		i--
	}
	faults := s.spans[i].faults
	for k, f := range faults {
		if !s.evaluate(s.spans[i].voters, faults[:k+1], false).serves[node] {
			return f, ended
		}
	}
	return nil, -smr.Never // the cluster is smaller than its quorum
}

// impairment returns the latest fault that was in force within [from, to] and impairs a replica, or
// nil. Such a fault would, at its worst, take the replica out of service, either alone or as the one
// that completes the faults before it.
func (s *service) impairment(id smr.NodeID, from, to smr.Time) (latest *Fault) {
	node := s.index(id)
	for _, sp := range s.spans[s.find(from) : s.find(to)+1] {
		survives := func(faults []*Fault) bool { return s.evaluate(sp.voters, faults, true).serves[node] }
		for k, f := range sp.faults {
			if latest != nil && f.At <= latest.At {
				continue
			}
			if !survives(sp.faults[k:k+1]) || survives(sp.faults[:k]) && !survives(sp.faults[:k+1]) {
				latest = f
			}
		}
	}
	return latest
}

// undisturbed reports whether the replicas in service at t can elect a leader and commit, and no fault
// affects them or the links between them.
func (s *service) undisturbed(t smr.Time) bool {
	i := s.find(t)
	st := s.in(i)
	serves := func(id smr.NodeID) bool { return st.serves[s.index(id)] }
	for _, f := range s.spans[i].faults {
		if f.Kind != Disqualifies && slices.ContainsFunc(f.Nodes, serves) ||
			slices.ContainsFunc(f.Links, func(l [2]smr.NodeID) bool { return serves(l[0]) && serves(l[1]) }) {
			return false
		}
	}
	voters := 0
	for node, serves := range st.serves {
		if serves && !st.disqualified[node] {
			voters++
		}
	}
	return voters >= max(s.spans[i].voters.Q1, s.spans[i].voters.Q2)
}
