package client

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// This file divides the load among several consensus groups. See "Clients" in docs/groups.md.

// arrival is a request that has been assigned to a consensus group.
type arrival struct {
	request
	intended smr.Time
}

// dispatches reports whether each request chooses its consensus group, and then takes any session of that
// group. Otherwise each client is a session of one group.
func (o *Options) dispatches() bool { return o.Groups.Many() && (o.Rate != 0 || o.Keys > 0) }

// If requests are dispatched, the sessions of a group have room for hotFactor times its equal share of the
// worker's commands in flight, and for at least leastRoom. Sessions for all of them in every group would
// take memory in proportion to the product of clients and groups.
const (
	hotFactor = 8
	leastRoom = 256
)

// shardSizes returns the number of this worker's sessions in each active group.
func (o *Options) shardSizes() []int {
	clients, active := o.clients(), max(o.Groups.Active, 1)
	if o.dispatches() {
		all := clients * o.Inflight
		room := min(all, max(leastRoom, hotFactor*all/active))
		return slices.Repeat([]int{(room + command.WindowSize - 1) / command.WindowSize}, active)
	}
	first, stride := o.Worker*active/o.Workers, 1
	if o.PerLoop {
		first, stride = o.Worker, o.Workers
	}
	sizes := make([]int, active)
	for i := range clients {
		sizes[(first+i*stride)%active]++
	}
	return sizes
}

// PerGroup returns how many session numbers all workers together use in one group, and the window of each.
func (o Options) PerGroup() (sessions, window int) {
	for o.Worker = range o.Workers {
		sessions = max(sessions, o.Workers*slices.Max(o.shardSizes()))
	}
	if o.dispatches() {
		return sessions, command.WindowSize
	}
	return sessions, o.Inflight
}

// dispatch draws a request, and queues it at the group of its key, or else at the next group in turn.
func (w *Worker) dispatch(intended smr.Time) {
	a := arrival{intended: intended}
	if w.mixer != nil {
		a.request = w.draw(0)
	} else if w.Keys > 0 {
		a.key = uint32(w.keys.Next()) + 1
	}
	if w.kinds != nil {
		w.issuedKind(w.kinds.of(a.get), intended)
	}
	if w.lastShard = (w.lastShard + 1) % len(w.shards); a.key != 0 {
		w.lastShard = w.Groups.OfKey(a.key)
	}
	w.shards[w.lastShard].queue.Push(a)
	w.shards[w.lastShard].asked(a.get, 1, intended)
	w.queued++
	w.agenda.Wake(w.lastShard)
}

// runShards gives an iteration to the shards that need one, until they have sent about a burst of commands.
func (w *Worker) runShards(now, until smr.Time) (wake smr.Time) {
	wake = smr.Never
	if w.dispatches() {
		wake = w.issue(now, until)
	}
	for n, limit := w.agenda.Expire(now), w.open+w.Burst; n > 0 && w.open < limit; n-- {
		w.shard = w.shards[w.agenda.Pop()]
		w.leaveFailed(now)
		w.retry(now)
		due := smr.Never
		if !w.dispatches() {
			before := w.open
			due = w.issue(now, until)
			w.asked(false, w.open-before, w.next)
		}
		for ; w.queue.Len() > 0 && w.ready.len() > 0; w.queued-- {
			a := w.queue.Pop()
			w.openRequest(int(w.ready.take(w.Recent)), a.request, a.intended, now)
		}
		if w.queue.Len() > 0 && w.Measured.Has(now) {
			w.stats.FirstFull, w.stats.LastFull = cmp.Or(w.stats.FirstFull, now), now
		}
		w.release()
		w.agenda.Set(w.number, min(due, w.nextRetry(now)))
	}
	return min(wake, w.agenda.Next(now))
}

// shardAnswers passes responses to their shards, and reports whether any command was acknowledged for the
// first time.
func (w *Worker) shardAnswers(now smr.Time, data []byte) (done bool) {
	for len(data) > 0 {
		number, answers, rest := command.CutGroup(data, command.AnswerLen)
		if data = rest; number < len(w.shards) { // An idle group also announces its leaders.
			w.shard = w.shards[number]
			done = w.process(now, answers) || done
			w.release()
			w.agenda.Wake(number)
		}
	}
	return done
}

// nodeHealth is what all shards of a worker know about a node.
type nodeHealth struct {
	heard  smr.Time // when any group on it last acknowledged a command
	failed bool     // since then, it has stayed silent while another node answered a probe
}

// leaveFailed moves the Gets of the current shard away from a node that another shard has found to be dead,
// if any replica can serve them. The clients of a leader need no such rule, because its successor announces itself.
// Clients that a refusal has sent there stay, because they would be refused again at once.
func (w *Worker) leaveFailed(now smr.Time) {
	for i := range w.groups {
		if g := &w.groups[i]; w.nodes[g.to].failed && w.readsAnywhere(g) && g.redirects == 0 {
			if k := slices.IndexFunc(g.nearest.order, func(id uint16) bool { return !w.nodes[id].failed }); k >= 0 {
				w.failOver(now, g, g.nearest.order[k])
			}
		}
	}
}
