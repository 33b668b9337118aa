package client

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// nearest is the state of a group whose requests any replica can serve.
type nearest struct {
	order []uint16 // all replicas that serve them, starting with the preferred one

	// The group repeats an answered request on other replicas to find out whether the nearer ones are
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

// route creates the groups and assigns the sessions to them. It is the only place that decides
// where requests go first.
func (w *Worker) route() {
	writes := w.sessions[:w.own]
	switch {
	case w.Routing == smr.ToNearest:
		w.groupByDistance(group{retries: w.retries}, w.members.Voters)
		w.spread(writes, 0)
	case w.Routing == smr.ToAny && w.Spread:
		for i := range w.replicas {
			w.groups = append(w.groups, group{to: uint16(i + 1), retries: w.retries})
		}
		for i := range writes {
			writes[i].group = uint16(i % len(w.groups))
		}
		w.Recent = false // Otherwise some replicas would get no arrivals.
	case w.Routing == smr.ToAny:
		w.groups = []group{{to: uint16(cmp.Or(w.First, 1)), retries: w.retries}}
	default: // The group waits for the announcement of a leader.
		w.groups = []group{{retries: w.retries}}
	}
	if w.Mix.HasReads() {
		w.routeGets()
	}
	w.makeQueues(0)
}

// after returns the replica that a group tries after the given one.
func (w *Worker) after(g *group, replica uint16) uint16 {
	if g.nearest == nil {
		return w.members.voterAfter(replica, len(w.replicas))
	}
	order := g.nearest.order
	return order[(slices.Index(order, replica)+1)%len(order)]
}

// startOver returns the replica that a group tries when refusals have left it without one.
func (w *Worker) startOver(g *group) uint16 {
	if g.nearest != nil {
		return g.nearest.order[0]
	}
	return w.after(g, g.tried)
}

// routeGets assigns the rows of Gets to groups. In log mode, Gets are in the group of their
// session's writes. Otherwise they have their own groups and their own retry state, because they
// overtake writes: a response to one kind says nothing about the progress of the other.
func (w *Worker) routeGets() {
	gets := w.sessions[w.own:]
	if !w.ReadMode.OutsideLog() {
		for i := range gets {
			gets[i].group = w.sessions[i].group
		}
		return
	}
	first, g := len(w.groups), group{retries: newRetries(&w.Options, len(w.replicas)), gets: true}
	if w.ReadMode.AnyReplica() || w.Sticky {
		w.groupByDistance(g, w.members.readers)
	} else {
		w.groups = append(w.groups, g)
	}
	w.spread(gets, first)
}

// groupByDistance adds a copy of g for each of the nearest replicas among the given ones.
func (w *Worker) groupByDistance(g group, replicas smr.Set) {
	for _, order := range preferences(w.replicas, replicas) {
		g.to, g.nearest = order[0], newNearest(order)
		w.groups = append(w.groups, g)
	}
}

// spread distributes rows of Worker.sessions over the groups from first on.
func (w *Worker) spread(rows []session, first int) {
	if len(w.groups)-first > 1 {
		w.Recent = false // Otherwise a few clients, and so a few replicas, would get all arrivals.
	}
	for i := range rows {
		rows[i].group = uint16(first + (i+w.Worker+w.number)%(len(w.groups)-first))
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

// readsAnywhere reports whether a group sends Gets that may leave a replica which has not refused them.
// Such a group prefers the nearest replica.
func (w *Worker) readsAnywhere(g *group) bool { return g.gets && g.nearest != nil && !w.Sticky }

// readsFromAllVoters reports whether all workers together have a group of Gets for each voter.
func (w *Worker) readsFromAllVoters() bool {
	total := 0
	for i := range w.groups {
		if w.groups[i].gets {
			total += w.Workers
		}
	}
	return total >= w.members.Voters.Len()
}

// tryOthers repeats the answered request in o on every replica that is nearer than the group's current
// one. Slow Gets also try the replicas about which [Worker.leaveSlow] knows nothing recent.
func (w *Worker) tryOthers(now smr.Time, g *group, session uint32, seq uint64, o *slot) {
	n := g.nearest
	slow := w.readsAnywhere(g) && g.meanResponse > w.RetryAfter/2
	// The interval for a return must not depend on the response time. At a replica that has taken over the
	// clients of another, that time can grow so fast that the next trial would never be due.
	interval := w.RetryAfter
	if g.to == n.order[0] {
		if !slow {
			return
		}
		interval = 2 * g.meanResponse
	}
	if now < n.triedAt+interval {
		return
	}
	current := slices.Index(n.order, g.to)
	n.triedAt, n.trial = now, trial{command.ID(session, seq), o.op == command.Get}
	for i, replica := range n.order {
		unknown := i != current && now-g.retries.replicas[replica].heard >= w.RetryAfter
		if i < current || (slow && unknown) {
			w.putCopy(replica, session, seq, o)
		}
	}
}

// repeatedAnswer processes a response to a request that is no longer in flight. If a nearer replica
// answers the latest trial about as fast as the current one would, the group returns there.
func (w *Worker) repeatedAnswer(now smr.Time, g *group, from uint16, request trial) {
	if from == 0 || int(from) > len(w.replicas) {
		return
	}
	p, n := &g.retries.replicas[from], g.nearest
	p.heard, w.nodes[from] = now, nodeHealth{heard: now}
	if n == nil || n.trial != request || from == g.to {
		return
	}
	p.latest = timing{n.triedAt, now}
	if p.latest.duration() > max(w.RetryAfter/4, 2*g.meanResponse) {
		return
	}
	if i := slices.Index(n.order, from); i >= 0 && (g.to == 0 || i < slices.Index(n.order, g.to)) {
		g.moveTo(now, from)
	}
}

// moveTo makes a replica the group's current one, and restarts the group's timeouts.
func (g *group) moveTo(now smr.Time, replica uint16) {
	g.to, g.heard, g.redirects, g.silent = replica, now, 0, false
}

// followsLeader reports whether a group moves to a newly announced leader. A group that uses the
// nearest replica does so only if it is looking for a replica that works, or if its own is the
// previous leader and needs a quorum to serve reads. It returns through [Worker.tryOthers].
func (w *Worker) followsLeader(g *group) bool {
	return g.nearest == nil || g.to == 0 || g.redirects > 0 || g.silent || g.to == w.leader && w.ReadMode.NeedsIndex() && !w.Sticky
}

// leaseGrace is how long a Get waits for the previous leader once a new one is announced.
const leaseGrace = smr.Time(time.Millisecond)

// staysForLease reports whether a group stays with its replica although another one has announced that it
// leads. A real client has no reason to leave a replica that still serves its reads, and a client
// that left at once would hide the stale reads of a lease that lasts too long. A distant client
// needs no such rule, because the announcement takes time to reach it.
func (w *Worker) staysForLease(g *group, leader uint16) bool {
	return w.ReadMode == smr.ReadLease && g.gets && g.nearest == nil && g.to != 0 && g.to != leader && g.redirects == 0 && !g.silent && g.meanResponse < leaseGrace
}

// graceEnd returns when the group in w.staying moves to the new leader unless a response arrives first.
func (w *Worker) graceEnd() smr.Time {
	switch g := w.staying; {
	case g.redirects > 0: // Its replica has refused a Get.
		return 0
	case g.open > 0:
		return g.heard + leaseGrace
	}
	return smr.Never
}
