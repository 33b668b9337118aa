package client

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
)

// route is the state of those sessions of a group that send to the same replica.
type route struct {
	to           uint16   // the replica to send to, or 0 if none is known
	heard        smr.Time // when that replica last responded or was chosen, or when open last rose from 0
	redirects    int      // the refusals since the last call of moveTo
	open         int      // the slots of its sessions that are not free
	meanResponse smr.Time // the running mean of the time from the last attempt to the response
	unsent       ring     // the slots to be sent, each at most once
	tried        uint16   // the replica that got the last probe or sent the last refusal
	answered     bool     // a command was acknowledged since the last call of [Worker.recordReplicaGaps]

	preferred  uint16 // its first replica, or 0 if it does not record a [Move]
	answeredBy uint16 // the replica that sent its latest response

	silent  bool     // its replica has stopped responding, so the route sends probes
	probeAt smr.Time // when the next probe is due
	found   uint16   // valid while silent: the first other replica that has answered, or 0
	leaveAt smr.Time // valid while found is not 0: when the route moves there

	probed     smr.Set  // valid while silent: the replicas that have been sent a probe
	idle       smr.Set  // valid while silent: the other replicas that have refused or lost their latest probe
	askedAgain uint16   // the one of them that was last probed out of turn
	askAt      smr.Time // the earliest time of the next such probe

	askedAllAt smr.Time // when it began to look for a follower that reaches the leader, or 0; see [detour]

	retries *retries // shared by the routes of the group that have the same value of gets
	gets    bool     // the route sends Gets that bypass the log
	nearest *nearest // nil unless the route prefers the nearest replica; see also [Worker.proposerRoute]
}

// opened counts n new commands.
func (rt *route) opened(n int, now smr.Time) {
	if rt.open == 0 {
		rt.heard = now // The timeout starts with the first request.
	}
	rt.open += n
}

// searching reports whether the route is looking for a replica that works.
func (rt *route) searching() bool { return rt.to == 0 || rt.redirects > 0 || rt.silent }

// nearest is the state of a route whose requests any replica can serve.
type nearest struct {
	order []uint16 // all replicas that serve them, starting with the preferred one

	// The route repeats an answered request on other replicas to find out whether the nearer ones are
	// back, or whether any is faster than its own. No client waits for these trials.
	triedAt smr.Time
	trial   trial // the latest one

}

// trial identifies a request. Gets are numbered separately from other commands.
type trial struct {
	id  uint64
	get bool
}

func newNearest(order []uint16) *nearest { return &nearest{order: order, triedAt: -smr.Never} }

// addRoutes creates the routes and assigns the sessions to them. It is the only place that decides
// where requests go first.
func (w *Worker) addRoutes(g *group) {
	writes := g.sessions[:g.own]
	switch {
	case w.Routing == smr.ToNearest || w.Forward == ForwardAlways:
		g.addNearestRoutes(route{retries: g.retries}, w.members.Voters)
		w.spread(g, writes, 0)
	case w.Routing == smr.ToAny && w.Spread:
		for i := range g.replicas {
			g.routes = append(g.routes, route{to: uint16(i + 1), retries: g.retries})
		}
		for i := range writes {
			writes[i].route = uint16(i % len(g.routes))
		}
		w.Recent = false // Otherwise some replicas would get no arrivals.
	case w.Routing == smr.ToAny:
		g.routes = []route{w.proposerRoute(g)}
	default: // The route waits for the announcement of a leader.
		g.routes = []route{{retries: g.retries}}
	}
	if w.Mix.HasReads() {
		w.routeGets(g)
	}
	w.makeQueues(g, 0)
}

// proposerRoute returns the route to the single proposer of a leaderless protocol. Several workers may fail over
// to different replicas, which would then compete forever. They therefore all prefer the replicas in the same order.
func (w *Worker) proposerRoute(g *group) route {
	rt := route{to: uint16(cmp.Or(w.First, 1)), retries: g.retries}
	if w.Workers > 1 {
		order := []uint16{rt.to}
		for len(order) < len(g.replicas) {
			order = append(order, w.members.voterAfter(order[len(order)-1], len(g.replicas)))
		}
		rt.nearest = newNearest(order)
	}
	return rt
}

// after returns the replica that a route tries after the given one.
func (w *Worker) after(g *group, rt *route, replica uint16) uint16 {
	if rt.nearest == nil {
		return w.members.voterAfter(replica, len(g.replicas))
	}
	order := rt.nearest.order
	return order[(slices.Index(order, replica)+1)%len(order)]
}

// startOver returns the replica that a route tries when refusals have left it without one.
func (w *Worker) startOver(g *group, rt *route) uint16 {
	if rt.nearest != nil {
		return rt.nearest.order[0]
	}
	return w.after(g, rt, rt.tried)
}

// routeGets assigns the rows of Gets to routes. In log mode, Gets are in the route of their
// session's writes. Otherwise they have their own routes and their own retry state, because they
// overtake writes: a response to one kind says nothing about the progress of the other.
func (w *Worker) routeGets(g *group) {
	gets := g.sessions[g.own:]
	if !w.ReadMode.OutsideLog() {
		for i := range gets {
			gets[i].route = g.sessions[i].route
		}
		return
	}
	first := len(g.routes)
	rt := route{retries: newRetries(&w.Options, len(g.replicas)), gets: true}
	if w.ReadMode.AnyReplica() || w.Sticky || w.Forward == ForwardAlways {
		g.addNearestRoutes(rt, w.members.readers)
	} else {
		g.routes = append(g.routes, rt)
	}
	w.spread(g, gets, first)
}

// addNearestRoutes adds a copy of rt for each of the nearest replicas among the given ones.
func (g *group) addNearestRoutes(rt route, replicas smr.Set) {
	for _, order := range preferences(g.replicas, replicas) {
		rt.to = order[0]
		rt.nearest = newNearest(order)
		g.routes = append(g.routes, rt)
	}
}

// spread distributes rows of group.sessions over the routes from first on.
func (w *Worker) spread(g *group, rows []session, first int) {
	if len(g.routes)-first > 1 {
		w.Recent = false // Otherwise a few clients, and so a few replicas, would get all arrivals.
	}
	for i := range rows {
		rows[i].route = uint16(first + (i+w.Worker+g.number)%(len(g.routes)-first))
	}
}

// preferences returns one order of all readers for each reader at the shortest distance. An order
// starts with that reader and continues by distance.
func preferences(replicas []Target, readers smr.Set) (orders [][]uint16) {
	var all []uint16
	for _, id := range readers.IDs() {
		all = append(all, uint16(id))
	}
	byDistance := func(a, b uint16) int { return cmp.Compare(replicas[a-1].Distance, replicas[b-1].Distance) }
	closest := slices.MinFunc(all, byDistance)
	for i, home := range all {
		if byDistance(home, closest) == 0 {
			order := slices.Concat(all[i:], all[:i])
			slices.SortStableFunc(order, byDistance)
			orders = append(orders, order)
		}
	}
	return orders
}

// readsAnywhere reports whether a route sends Gets that may leave a replica which has not refused them.
// Such a route prefers the nearest replica.
func (w *Worker) readsAnywhere(rt *route) bool {
	return rt.gets && w.ReadMode.AnyReplica() && !w.Sticky
}

// readsFromAllVoters reports whether all workers together have a route of Gets for each voter.
func (w *Worker) readsFromAllVoters(g *group) bool {
	total := 0
	for i := range g.routes {
		if g.routes[i].gets {
			total += w.Workers
		}
	}
	return total >= w.members.Voters.Len()
}

// tryOthers repeats the answered request in o on every replica that is nearer than the route's current
// one. Slow Gets also try the replicas about which [Worker.leaveSlow] knows nothing recent.
func (w *Worker) tryOthers(g *group, now smr.Time, rt *route, session uint32, seq uint64, o *slot) {
	n := rt.nearest
	slow := w.readsAnywhere(rt) && rt.meanResponse > w.RetryAfter/2
	// The interval for a return must not depend on the response time. At a replica that has taken over the
	// clients of another, that time can grow so fast that the next trial would never be due.
	interval := w.RetryAfter
	if rt.to == n.order[0] {
		if !slow {
			return
		}
		interval = 2 * rt.meanResponse
	}
	if now < n.triedAt+interval {
		return
	}
	current := slices.Index(n.order, rt.to)
	n.triedAt = now
	run := []outgoing{{slot: o, session: session, seq: seq}}
	n.trial = trial{command.ID(session, seq), o.op == command.Get}
	for i, replica := range n.order {
		unknown := i != current && now-rt.retries.replicas[replica].heard >= w.RetryAfter
		if i < current || (slow && unknown) {
			w.put(g, replica, run)
		}
	}
}

// repeatedAnswer processes a response to a request that is no longer in flight. If a nearer replica
// answers the latest trial about as fast as the current one would, the route returns there.
func (w *Worker) repeatedAnswer(g *group, now smr.Time, rt *route, from uint16, request trial) {
	if from == 0 || int(from) > len(g.replicas) {
		return
	}
	p := &rt.retries.replicas[from]
	n := rt.nearest
	p.heard = now
	w.nodes[from] = nodeHealth{heard: now}
	if n == nil || n.trial != request || from == rt.to {
		return
	}
	p.latest = timing{n.triedAt, now}
	if p.latest.duration() > max(w.RetryAfter/4, 2*rt.meanResponse) {
		return
	}
	rank := slices.Index(n.order, from)
	nearer := rt.to == 0 || rank < slices.Index(n.order, rt.to)
	if rank >= 0 && nearer {
		rt.moveTo(now, from)
	}
}

// moveTo makes a replica the route's current one, and restarts the route's timeouts.
func (rt *route) moveTo(now smr.Time, replica uint16) {
	rt.to = replica
	rt.heard = now
	rt.redirects = 0
	rt.silent = false
}

// followedElection reports whether [Worker.elected] has already moved a route to the leader of a term, or to a later
// one. A route that the leader has refused since then must move again.
func (g *group) followedElection(rt *route, leader uint16, term uint64) bool {
	isThere := term == g.electedIn && rt.to == leader
	return !rt.gets && (isThere || term < g.electedIn)
}

// followsLeader reports whether a route moves to a newly announced leader. A route that uses the
// nearest replica does so only if it is looking for a replica that works, or if its own is the
// previous leader and needs a quorum to serve it. It returns through [Worker.tryOthers].
func (w *Worker) followsLeader(g *group, rt *route) bool {
	if rt.nearest == nil || rt.searching() {
		return true
	}
	needsQuorum := !rt.gets || w.ReadMode.NeedsIndex() && !w.Sticky
	return rt.to == g.leader && needsQuorum
}

// leaseGrace is how long a Get waits for the previous leader once a new one is announced.
const leaseGrace = smr.Time(time.Millisecond)

// staysForLease reports whether a route stays with its replica although another one has announced that it
// leads. A real client has no reason to leave a replica that still serves its reads, and a client
// that left at once would hide the stale reads of a lease that lasts too long. A distant client
// needs no such rule, because the announcement takes time to reach it.
func (w *Worker) staysForLease(rt *route, leader uint16) bool {
	readsFromLeader := w.ReadMode == smr.ReadLease && rt.gets && rt.nearest == nil
	servedPromptly := !rt.searching() && rt.meanResponse < leaseGrace
	return readsFromLeader && servedPromptly && rt.to != leader
}

// graceEnd returns when the route in g.staying moves to the new leader unless a response arrives first.
func (g *group) graceEnd() smr.Time {
	switch rt := g.staying; {
	case rt.redirects > 0: // Its replica has refused a Get.
		return 0
	case rt.open > 0:
		return rt.heard + leaseGrace
	}
	return smr.Never
}
