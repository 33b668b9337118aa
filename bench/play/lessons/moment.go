package lessons

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/play"
	"github.com/consbench/consbench/bench/smr"
)

// Moment identifies a step of a run by what happens in it. A step matches if it satisfies every
// field that is set. No field depends on how a protocol words its messages.
type Moment struct {
	Run  int        // index of the trace, if the lesson runs several protocols
	Node smr.NodeID // the replica that takes the step

	// The step receives one message that satisfies all of these.
	From      smr.NodeID // its sender
	Carries   string     // a value in it
	Heartbeat bool       // it is a heartbeat

	Reads string // the step returns this value to a read

	// The step makes these true.
	Role     smr.Role   // smr.Follower, the zero value, matches any step
	Vote     smr.NodeID // the replica has voted for this one
	Ballot   string     // the replica is in this ballot or term
	Has      string     // this value is in the log
	Drops    string     // this value is no longer in the log
	Commits  string     // this value is committed
	Leases   bool       // the replica holds a lease
	Crashes  bool
	Restarts bool
}

// find returns the index of the first matching step at or after from, or -1.
func (m *Moment) find(t *play.Trace, from int) int {
	states := make([]*play.Replica, t.Replicas+1)
	for i := range t.Steps {
		s := &t.Steps[i]
		before := states[s.Node]
		after := cmp.Or(s.After, before)
		states[s.Node] = after
		if i >= from && s.Node != smr.None && m.matches(t, s, before, after) {
			return i
		}
	}
	return -1
}

func (m *Moment) matches(t *play.Trace, s *play.Step, before, after *play.Replica) bool {
	if m.Node != smr.None && m.Node != s.Node || before == nil {
		return false
	}
	received := func(i int) bool {
		msg := &t.Messages[i]
		return (m.From == smr.None || m.From == msg.From) &&
			(m.Carries == "" || slices.ContainsFunc(msg.Values, func(v string) bool { return smr.Unquoted(v) == m.Carries })) &&
			(!m.Heartbeat || msg.Kind == smr.Heartbeat.String())
	}
	becomes := func(is func(*play.Replica) bool) bool { return is(after) && !is(before) }
	switch {
	case (m.From != smr.None || m.Carries != "" || m.Heartbeat) && !slices.ContainsFunc(s.Received, received),
		m.Role != smr.Follower && !becomes(func(r *play.Replica) bool { return r.Role == m.Role.String() }),
		m.Vote != smr.None && !becomes(func(r *play.Replica) bool { return r.Vote == m.Vote }),
		m.Ballot != "" && !becomes(func(r *play.Replica) bool { return r.Ballot == m.Ballot }),
		m.Has != "" && !becomes(func(r *play.Replica) bool { return has(r, m.Has, false) }),
		m.Drops != "" && !becomes(func(r *play.Replica) bool { return !has(r, m.Drops, false) }),
		m.Commits != "" && !becomes(func(r *play.Replica) bool { return has(r, m.Commits, true) }),
		m.Leases && !becomes(func(r *play.Replica) bool { return r.Lease > 0 }),
		m.Reads != "" && !slices.Contains(s.Read, m.Reads),
		m.Crashes && !becomes(func(r *play.Replica) bool { return !r.Up }),
		m.Restarts && !becomes(func(r *play.Replica) bool { return r.Up }):
		return false
	}
	return true
}

// has reports whether a value is in a replica's log or, if committed is set, in the committed
// part of it.
func has(r *play.Replica, value string, committed bool) bool {
	for i, s := range r.Log {
		if smr.Unquoted(s.Value) == value && (!committed || r.First+uint64(i) <= r.Commit) {
			return true
		}
	}
	return false
}
