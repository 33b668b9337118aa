package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// members is what a worker knows about the membership. Every replica counts as a voter until a
// [command.Members] notice says otherwise, and there are no such notices if the membership is fixed.
type members struct {
	smr.Membership
	readers smr.Set // the voters, and the learners that have caught up
	index   uint64  // the commit index in the newest notice from a leader

	// goal is the index that a learner must have applied to count as caught up. It is that of the
	// leader's previous notice, or of its newest notice if that one changed the membership.
	goal uint64
}

func allMembers(replicas int) (m members) {
	for i := range replicas {
		m.Voters.Add(i)
	}
	m.readers = m.Voters
	return m
}

// has reports whether replica is a voter or a learner. It may be 0.
func (m *members) has(replica uint16) bool { return replica != 0 && m.Contains(smr.NodeID(replica)) }

// voterAfter returns the voter that follows replica in a round robin.
func (m *members) voterAfter(replica uint16, replicas int) uint16 {
	for {
		replica = replica%uint16(replicas) + 1
		if m.Voters.Has(int(replica) - 1) {
			return replica
		}
	}
}

// update applies a leader's notice. It reports false if a newer one has already arrived.
func (m *members) update(index uint64, next smr.Membership) bool {
	if index < m.index {
		return false
	}
	m.goal = m.index
	if next != m.Membership {
		m.goal = index
	}
	m.Membership = next
	m.index = index
	m.readers = next.Voters.Union(m.readers.Intersection(next.Learners))
	return true
}

// learnMembers processes the Members notice a, whose encoding is at the start of data.
func (w *Worker) learnMembers(g *group, now smr.Time, a *command.Answer, data []byte) {
	next, err := command.MembersOf(data, len(g.replicas))
	from := uint16(a.From)
	m := &w.members
	if err != nil || from == 0 || int(from) > len(g.replicas) {
		return
	}
	before := *m
	if i := int(from) - 1; next.Learners.Has(i) { // A learner reports its own progress.
		if m.Learners.Has(i) && a.Index >= m.goal {
			m.readers.Add(i)
		}
	} else {
		newest := m.update(a.Index, next)
		if newest && a.Index > 0 {
			w.findLeader(g, now, from)
		}
	}
	if m.readers != before.readers {
		w.rerouteGets(g, now)
		if w.Forward == ForwardAlways {
			w.keepWritesAtMembers(g, now)
		}
	}
	if m.Membership != before.Membership {
		w.requeueIf(g, func(_ int, o *slot) bool { return !m.has(o.to) })
	}
}

// findLeader moves the routes that have no replica, or one that was removed, to the leader that has
// sent a notice. They may have missed its announcement.
func (w *Worker) findLeader(g *group, now smr.Time, leader uint16) {
	for i := range g.routes {
		rt := &g.routes[i]
		needsLeader := rt.nearest == nil || rt.to == 0
		if needsLeader && !w.members.has(rt.to) {
			rt.moveTo(now, leader)
		}
	}
}

// rerouteGets distributes the Gets that any replica can serve over the nearest of the current readers.
// A route whose preferred replica is still among those keeps its state.
func (w *Worker) rerouteGets(g *group, now smr.Time) {
	first := len(g.routes)
	previous := make(map[uint16]route)
	for ; first > 0 && g.routes[first-1].gets && g.routes[first-1].nearest != nil; first-- {
		rt := g.routes[first-1]
		previous[rt.nearest.order[0]] = rt
	}
	if len(previous) == 0 {
		return
	}
	r := g.routes[first].retries
	g.routes = g.routes[:first]
	g.addNearestRoutes(route{retries: r, gets: true}, w.members.readers)
	for i := first; i < len(g.routes); i++ {
		rt := &g.routes[i]
		rt.heard = now
		if old, ok := previous[rt.to]; ok && w.members.has(old.to) {
			old.nearest.order = rt.nearest.order
			old.open = 0
			*rt = old
		}
	}
	w.spread(g, g.sessions[g.own:], first)
	w.makeQueues(g, first)
	for n := g.own * w.Inflight; n < len(g.slots); n++ {
		if g.slots[n].state != free {
			w.routeOf(g, n).open++
		}
		if g.slots[n].queued {
			w.routeOf(g, n).unsent.push(uint32(n))
		}
	}
	w.streak.route = nil
}
