package client

import (
	"iter"

	"github.com/consbench/consbench/bench/smr"
)

// This file holds the retry policy, which is the same for all protocols and for writes and reads. See
// "Retries" in the package documentation.

// maxDoublings is beyond any timeout that a run can reach. It keeps the counter from overflowing.
const maxDoublings = 62

// progress is what a worker knows about the queue of one replica.
type progress struct {
	heard  smr.Time // when its last response arrived
	newest smr.Time // the latest send time of the commands that it has acknowledged
	lost   smr.Time // it may have lost the commands that were sent before this time
	latest timing   // of the command that was sent at newest, or of a later trial
}

// timing says when a command was sent to a replica, and when the response arrived.
type timing struct{ sent, answered smr.Time }

func (t timing) duration() smr.Time { return t.answered - t.sent }

// retries is the evidence on which retries are based. Gets that bypass the log have their own.
type retries struct {
	replicas []progress // by replica number
	interval smr.Time   // the running mean of the wait for a replica's next batch of responses
}

// newRetries starts with an interval at which the first probe is due after RetryAfter.
func newRetries(o *Options, replicas int) *retries {
	return &retries{replicas: make([]progress, replicas+1), interval: o.RetryAfter / 16}
}

// patience returns how long a replica may be silent before the clients probe the others.
func (w *Worker) patience(r *retries) smr.Time { return w.RetryAfter/2 + 8*r.interval }

// acknowledged records that a replica has acknowledged the command in o.
//
// If an earlier attempt may have caused the response, it says nothing about the replica's position
// in its queue (Karn and Partridge, "Improving Round-Trip Time Estimates", SIGCOMM 1987).
func (w *Worker) acknowledged(g *group, now smr.Time, rt *route, by uint16, o *slot) {
	r := rt.retries
	p := &r.replicas[by]
	if by == o.to && now > p.heard {
		// An outage must not delay the detection of the next failure in proportion to its length.
		waited := min(now-max(p.heard, o.last), 2*w.patience(r))
		r.interval += (waited - r.interval) / 8
	}
	if by == o.to && !o.repeated && o.last >= p.newest {
		p.newest = o.last
		p.latest = timing{o.last, now}
	}
	p.heard = now
	w.nodes[by] = nodeHealth{heard: now}
	switch {
	case by == rt.to || (rt.to == 0 && w.members.has(by)):
		rt.moveTo(now, by)
	case rt.silent && rt.found == 0 && w.members.has(by):
		// When a stall of the whole cluster ends, the replicas resume up to a message delay apart. Under
		// overload, that delay includes long queues, and moving all commands would make them longer.
		rt.found = by
		rt.leaveAt = now + min(max(w.RetryAfter/8, rt.meanResponse), 8*w.RetryAfter)
		g.scanAt = min(g.scanAt, rt.leaveAt)
		w.nodes[rt.to].failed = now-w.nodes[rt.to].heard >= w.RetryAfter/2
	}
}

// sampleResponses updates the mean response time of the route's current replica with n responses like that to the
// command in o. Each one moves the mean by an eighth of its distance. If the command waits for
// another replica, the response answers a probe or an earlier attempt, and o.last is not when that was sent.
// Counting the whole wait for a lost attempt would lengthen the timeouts, and with them the next wait.
func (rt *route) sampleResponses(now smr.Time, from uint16, o *slot, n int) {
	if from != o.to || from != rt.to {
		return
	}
	sample := now - o.last
	distance := rt.meanResponse - sample
	for range n {
		distance -= distance / 8
	}
	rt.meanResponse = sample + distance
}

// scan handles all timeouts.
func (w *Worker) scan(g *group, now smr.Time) {
	g.scanAt = now + w.RetryAfter/4
	for i := range g.routes {
		rt := &g.routes[i]
		w.watchReplica(g, now, rt)
		if w.readsAnywhere(rt) {
			w.leaveSlow(g, now, rt)
		}
	}
	w.requeueIf(g, func(n int, o *slot) bool {
		rt := w.routeOf(g, n)
		if !w.overdue(g, now, rt, o) {
			return false
		}
		o.doublings = min(o.doublings+1, maxDoublings)
		o.repeated = o.to == rt.to
		return true
	})
}

// slowFactor is how many of another replica's response times a replica may lag behind it, in addition to
// half of RetryAfter.
const slowFactor = 4

// leaveSlow moves a route of Gets to a replica that has answered a much later Get than the oldest one that
// is still queued at its own. Writes need no such rule, because a replica that is too slow refuses them.
func (w *Worker) leaveSlow(g *group, now smr.Time, rt *route) {
	factor := slowFactor
	if !w.readsFromAllVoters(g) {
		// An idle replica is faster than any busy one, so it must win even with one Get at a time.
		factor = max(factor, rt.open)
	}
	oldest := w.oldestQueued(g, rt)
	for _, replica := range rt.nearest.order {
		other := rt.retries.replicas[replica].latest
		allowedLag := w.RetryAfter/2 + smr.Time(factor)*other.duration()
		if replica != rt.to && other.sent-oldest > allowedLag {
			rt.meanResponse = other.duration()
			w.failOver(g, now, rt, replica)
			return
		}
	}
}

// oldestQueued returns the earliest send time of the route's commands that its replica has neither answered
// nor overtaken, or Never if there are none.
func (w *Worker) oldestQueued(g *group, rt *route) smr.Time {
	oldest := smr.Never
	newest := rt.retries.replicas[rt.to].newest
	for _, o := range w.openSlots(g, rt) {
		if o.state == sent && o.to == rt.to && o.last >= newest {
			oldest = min(oldest, o.last)
		}
	}
	return oldest
}

// watchReplica detects the failure of a route's replica. Silence does not prove a failure, because a
// fault elsewhere can stall a healthy replica. A silent route therefore sends only probes, and it
// fails over if another replica answers one while its own stays silent.
func (w *Worker) watchReplica(g *group, now smr.Time, rt *route) {
	heard := rt.retries.replicas[rt.to].heard
	if now-heard < w.RetryAfter/2 {
		rt.silent = false // It has answered a duplicate, or another route.
	}
	silentSince := max(rt.heard, heard)
	patience := w.patience(rt.retries)
	if !rt.silent {
		rt.probeAt = silentSince + patience
	}
	switch {
	case rt.to == 0:
		if now-rt.heard >= w.RetryAfter/2 {
			rt.moveTo(now, w.startOver(g, rt))
		}
	case rt.silent && rt.found != 0 && now < rt.leaveAt:
		g.scanAt = min(g.scanAt, rt.leaveAt)
	case rt.silent && rt.found != 0:
		w.failOver(g, now, rt, rt.found)
	case rt.open == 0:
		rt.silent = false
	case now < rt.probeAt:
		g.scanAt = min(g.scanAt, rt.probeAt)
		w.probeIdle(g, now, rt)
	default:
		if !rt.silent {
			rt.silent = true
			rt.tried = rt.to
			rt.found = 0
			rt.probed, rt.idle = smr.Set{}, smr.Set{}
		}
		rt.tried = w.after(g, rt, rt.tried)
		w.probe(g, now, rt, rt.tried)
		// The wait has no upper limit, so probes cannot overload a replica, however slow it is.
		rt.probeAt = now + max(patience, 2*(now-silentSince)/smr.Time(w.members.Voters.Len()))
	}
}

// failOver moves a route to another replica, and resends the commands that are not there yet.
func (w *Worker) failOver(g *group, now smr.Time, rt *route, replica uint16) {
	rt.moveTo(now, replica)
	w.requeueIf(g, func(n int, o *slot) bool {
		if w.routeOf(g, n) != rt || o.to == replica {
			return false
		}
		o.doublings = 0
		o.repeated = false
		return true
	})
}

// noteIdle records that a replica is running, and holds no probe of a route.
func (w *Worker) noteIdle(rt *route, replica uint16) {
	if rt.silent && replica != rt.to && w.members.has(replica) {
		rt.idle.Add(int(replica) - 1)
	}
}

// probeIdle probes the next of the replicas that have refused or lost the probe of a silent route. Such a probe
// cannot join a queue, so it needs no backoff.
func (w *Worker) probeIdle(g *group, now smr.Time, rt *route) {
	if !rt.silent || now < rt.askAt {
		return
	}
	for range g.replicas {
		rt.askedAgain = rt.askedAgain%uint16(len(g.replicas)) + 1
		if rt.idle.Has(int(rt.askedAgain) - 1) {
			rt.askAt = now + w.shortestPause() // A refusal can cause the next scan, so this could otherwise be a busy loop.
			w.probe(g, now, rt, rt.askedAgain)
			return
		}
	}
}

// probe sends one command of a silent route to a replica, which may be its own. It
// takes the latest command, so that a response from its own replica to either attempt shows that the
// other commands are no longer queued there.
func (w *Worker) probe(g *group, now smr.Time, rt *route, replica uint16) {
	n := w.latest(g, rt)
	o := &g.slots[n]
	before := *o
	rt.probed.Add(int(replica) - 1)
	rt.idle.Remove(int(replica) - 1)
	w.sendSlot(g, replica, n, now)
	if replica == rt.to {
		o.repeated = false
	} else if before.state == sent || before.state == deferred {
		o.to, o.last, o.state = before.to, before.last, before.state // The command still waits for that attempt.
	}
}

// latest returns the slot of the route's open command that was sent last. There must be one.
func (w *Worker) latest(g *group, rt *route) (latest int) {
	var last smr.Time
	for n, o := range w.openSlots(g, rt) {
		if o.last >= last {
			latest = n
			last = o.last
		}
	}
	return latest
}

// openSlots yields the number and the slot of each open command of a route.
func (w *Worker) openSlots(g *group, rt *route) iter.Seq2[int, *slot] {
	return func(yield func(int, *slot) bool) {
		for i := range g.sessions {
			s := &g.sessions[i]
			if &g.routes[s.route] != rt {
				continue
			}
			for seq := s.acked.Base; seq < s.next; seq++ {
				n := i*w.Inflight + int(seq%uint64(w.Inflight))
				if o := &g.slots[n]; o.state != free && !yield(n, o) {
					return
				}
			}
		}
	}
}

// overdue reports whether the command in o must be resent. Age alone is no reason, because a retry of
// a command that waits in a queue only makes that queue longer.
func (w *Worker) overdue(g *group, now smr.Time, rt *route, o *slot) bool {
	p := &rt.retries.replicas[o.to]
	age := now - o.last
	overtaken := p.newest > o.last
	switch {
	case o.state == deferred:
		g.scanAt = min(g.scanAt, now+w.shortestPause())
		refusedFor := o.last - o.first
		return age >= min(refusedFor/2, w.RetryAfter/2)
	case o.to != rt.to && min(age, now-p.heard) >= w.RetryAfter: // Its route has left a silent replica.
		return true
	case o.last < p.lost:
		timeout := max(w.RetryAfter/32, 2*rt.meanResponse)
		g.scanAt = min(g.scanAt, now+max(timeout, 1))
		drained := now-p.heard >= min(timeout, w.RetryAfter/2)
		notQueued := overtaken || drained
		return notQueued && age>>o.doublings >= timeout
	}
	return overtaken && age>>o.doublings >= max(2*w.RetryAfter, 8*rt.meanResponse)
}

// shortestPause returns the interval at which deferred commands are considered for resending.
func (w *Worker) shortestPause() smr.Time { return max(w.RetryAfter/32, 1) }

// suspectLoss records that a replica may have lost any command that was sent before the given time.
// Most of them may still be queued there, so [Worker.overdue] decides for each one.
func (g *group) suspectLoss(now smr.Time, r *retries, replica uint16, before smr.Time) {
	if int(replica) < len(r.replicas) {
		r.replicas[replica].lost = max(r.replicas[replica].lost, before)
		g.scanAt = now
	}
}

// reportedLoss handles a replica's notice that it may have lost the Gets that bypass the log, or else all other
// commands. That includes any probe.
func (w *Worker) reportedLoss(g *group, now smr.Time, replica uint16, gets bool) {
	for i := range g.routes {
		if rt := &g.routes[i]; rt.gets == gets {
			g.suspectLoss(now, rt.retries, replica, now)
			if rt.probed.Has(int(replica) - 1) { // Otherwise its turn comes soon.
				w.noteIdle(rt, replica)
			}
		}
	}
}

// reconnected handles the end of a cut between the worker and one worker loop of a replica. The cut may have lost any
// attempt, probe or announcement, so the silent routes probe that replica at once, however long they have backed off.
func (w *Worker) reconnected(loop int, now smr.Time, replica uint16) {
	w.release(w.groups[loop])
	for number := loop; number < len(w.groups); number += w.Groups.Hosts() {
		g := w.groups[number]
		if w.Trace != nil {
			w.trace(g, Lost, now, 0, 0, replica)
		}
		w.applyNotice(g, replica, unknown)
		for i := range g.routes {
			rt := &g.routes[i]
			g.suspectLoss(now, rt.retries, replica, now)
			if rt.silent && rt.open > 0 && replica != rt.to && w.members.has(replica) {
				w.probe(g, now, rt, replica)
			}
		}
		w.release(g)
		if w.agenda != nil {
			w.agenda.Wake(number)
		}
	}
}
