package client

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Forwarding says when the clients of a protocol with a leader let a follower forward their commands. See "Forwarding"
// in the package documentation.
type Forwarding uint8

// The kinds of forwarding.
const (
	ForwardNever  Forwarding = iota // Only the leader gets commands.
	ForwardAuto                     // A follower gets them while the connection to the leader is cut.
	ForwardAlways                   // The nearest replica gets them.
)

// detour is the state of a group with [ForwardAuto].
type detour struct {
	leader   uint16   // the replica that the latest announcement or refusal has named as the leader, or 0
	active   bool     // the clients cannot reach it, so their commands may be forwarded
	probedAt smr.Time // when the clients last probed all replicas that they can reach; -Never if they have not
}

// noteLeader records which replica leads, according to an announcement or a refusal. It may be 0.
func (g *group) noteLeader(leader uint16) {
	if g.detour != nil && leader != 0 && int(leader) <= len(g.replicas) {
		g.detour.leader = leader
	}
}

// noteConnection processes a notice that the connection to a replica has been cut, or works again.
func (w *Worker) noteConnection(replica uint16, works bool) {
	if works {
		w.unreachable.Remove(int(replica) - 1)
	} else {
		w.unreachable.Add(int(replica) - 1)
	}
	for number := range w.Groups.Active {
		w.agenda.Wake(number)
	}
}

// cannotReach reports whether the connection to a replica is cut. The replica may be 0.
func (w *Worker) cannotReach(replica uint16) bool {
	return replica != 0 && w.unreachable.Has(int(replica)-1)
}

// reviewDetour starts or ends the detour of g, and finds a follower for each route that needs one.
func (w *Worker) reviewDetour(g *group, now smr.Time) {
	d := g.detour
	if isCutOff := w.cannotReach(d.leader); isCutOff != d.active {
		d.active = isCutOff
		d.probedAt = -smr.Never
		g.tag ^= command.MayForwardTag
		for i := range g.routes {
			w.switchPath(g, now, &g.routes[i])
		}
	}
	probes := now >= d.probedAt+w.RetryAfter/4
	for i := range g.routes {
		rt := &g.routes[i]
		if !w.needsFollower(g, rt) {
			continue
		}
		if follower := w.firstToAnswer(g, rt); follower != 0 {
			w.failOver(g, now, rt, follower)
		} else if probes {
			w.probeReachable(g, now, rt)
		}
	}
}

// switchPath adapts a route to the start or the end of a detour.
func (w *Worker) switchPath(g *group, now smr.Time, rt *route) {
	d := g.detour
	switch {
	case rt.nearest != nil || rt.to == d.leader:
	case d.active && rt.searching():
		rt.moveTo(now, d.leader) // Its search continues among the followers.
	case d.active:
	case w.cannotReach(rt.to):
		w.failOver(g, now, rt, d.leader)
	default:
		rt.moveTo(now, d.leader) // The follower still answers the commands that it has.
	}
}

// needsFollower reports whether the commands of a route wait for a replica that the clients cannot reach.
func (w *Worker) needsFollower(g *group, rt *route) bool {
	return g.detour.active && rt.nearest == nil && rt.open > 0 && w.cannotReach(rt.to)
}

// probeReachable sends one command of a route to all replicas that the clients can reach. They cannot know which of
// those reach the leader.
func (w *Worker) probeReachable(g *group, now smr.Time, rt *route) {
	g.detour.probedAt = now
	rt.askedAllAt = now
	for replica := uint16(1); int(replica) <= len(g.replicas); replica++ {
		if w.members.has(replica) && !w.cannotReach(replica) {
			w.probe(g, now, rt, replica)
		}
	}
}

// firstToAnswer returns a reachable replica that has answered since [Worker.probeReachable], or 0. The caller asks after
// each batch of responses, so that is the one with the shortest response time.
func (w *Worker) firstToAnswer(g *group, rt *route) uint16 {
	if rt.askedAllAt == 0 {
		return 0
	}
	for replica := uint16(1); int(replica) <= len(g.replicas); replica++ {
		if rt.retries.replicas[replica].heard > rt.askedAllAt && !w.cannotReach(replica) {
			rt.askedAllAt = 0
			return replica
		}
	}
	return 0
}

// nextDetourProbe returns when [Worker.reviewDetour] has probes to send.
func (w *Worker) nextDetourProbe(g *group, now smr.Time) smr.Time {
	for i := range g.routes {
		if w.needsFollower(g, &g.routes[i]) {
			return max(g.detour.probedAt+w.RetryAfter/4, now)
		}
	}
	return smr.Never
}

// keepWritesAtMembers restricts the routes of [ForwardAlways] for writes to the current members. The sessions keep their
// routes, so the clients of a spare or a removed replica use the next one by distance.
func (w *Worker) keepWritesAtMembers(g *group, now smr.Time) {
	isMember := func(replica uint16) bool { return w.members.readers.Has(int(replica) - 1) }
	for i, order := range preferences(g.replicas, allMembers(len(g.replicas)).Voters) {
		rt := &g.routes[i]
		rt.nearest.order = lists.Filter(order, isMember)
		if !slices.Contains(rt.nearest.order, rt.to) {
			rt.moveTo(now, rt.nearest.order[0])
		}
	}
}
