package client

import (
	"iter"

	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// This file holds the retry policy, which is the same for all protocols and for writes and reads. See
// "Client retries" in docs/architecture.md.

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

// acknowledged records that a replica has acknowledged the command in o.
//
// If an earlier attempt may have caused the response, it says nothing about the replica's position
// in its queue (Karn and Partridge, "Improving Round-Trip Time Estimates", SIGCOMM 1987).
func (w *Worker) acknowledged(now smr.Time, g *group, by uint16, o *slot) {
	r := g.retries
	p := &r.replicas[by]
	if by == o.to && now > p.heard {
		r.interval += (now - max(p.heard, o.last) - r.interval) / 8
	}
	if by == o.to && !o.repeated && o.last >= p.newest {
		p.newest, p.latest = o.last, timing{o.last, now}
	}
	p.heard, w.nodes[by] = now, nodeHealth{heard: now}
	switch {
	case by == g.to || g.to == 0 && w.members.has(by):
		g.moveTo(now, by)
	case g.silent && g.found == 0 && w.members.has(by):
		// When a stall of the whole cluster ends, the replicas resume up to a message delay apart. Under
		// overload, that delay includes long queues, and moving all commands would make them longer.
		g.found, g.leaveAt = by, now+min(max(w.RetryAfter/8, g.meanResponse), 8*w.RetryAfter)
		w.scanAt = min(w.scanAt, g.leaveAt)
		w.nodes[g.to].failed = now-w.nodes[g.to].heard >= w.RetryAfter/2
	}
}

// sampleResponse updates the mean response time of the group's current replica. If the command waits for
// another one, the response answers a probe or an earlier attempt, and o.last is not when that was sent.
// Counting the whole wait for a lost attempt would lengthen the timeouts, and with them the next wait.
func (g *group) sampleResponse(now smr.Time, from uint16, o *slot) {
	if from == o.to && from == g.to {
		g.meanResponse += (now - o.last - g.meanResponse) / 8
	}
}

// scan handles all timeouts.
func (w *Worker) scan(now smr.Time) {
	w.scanAt = now + w.RetryAfter/4
	for i := range w.groups {
		g := &w.groups[i]
		w.watchReplica(now, g)
		if w.readsAnywhere(g) {
			w.leaveSlow(now, g)
		}
	}
	w.again(func(n int, o *slot) bool {
		g := w.groupOf(n)
		if !w.overdue(now, g, o) {
			return false
		}
		o.doublings, o.repeated = min(o.doublings+1, maxDoublings), o.to == g.to
		return true
	})
}

// slowFactor is how many of another replica's response times a replica may lag behind it, in addition to
// half of RetryAfter.
const slowFactor = 4

// leaveSlow moves a group of Gets to a replica that has answered a much later Get than the oldest one that
// is still queued at its own. Writes need no such rule, because a replica that is too slow refuses them.
func (w *Worker) leaveSlow(now smr.Time, g *group) {
	factor := slowFactor
	if !w.readsFromAllVoters() {
		// An idle replica is faster than any busy one, so it must win even with one Get at a time.
		factor = max(factor, g.open)
	}
	oldest := w.oldestQueued(g)
	for _, replica := range g.nearest.order {
		other := g.retries.replicas[replica].latest
		allowedLag := w.RetryAfter/2 + smr.Time(factor)*other.duration()
		if replica != g.to && other.sent-oldest > allowedLag {
			g.meanResponse = other.duration()
			w.failOver(now, g, replica)
			return
		}
	}
}

// oldestQueued returns the earliest send time of the group's commands that its replica has neither answered
// nor overtaken, or Never if there are none.
func (w *Worker) oldestQueued(g *group) smr.Time {
	oldest := smr.Never
	newest := g.retries.replicas[g.to].newest
	for _, o := range w.openSlots(g) {
		if o.state == sent && o.to == g.to && o.last >= newest {
			oldest = min(oldest, o.last)
		}
	}
	return oldest
}

// watchReplica detects the failure of a group's replica. Silence does not prove a failure, because a
// fault elsewhere can stall a healthy replica. A silent group therefore sends only probes, and it
// fails over if another replica answers one while its own stays silent.
func (w *Worker) watchReplica(now smr.Time, g *group) {
	heard := g.retries.replicas[g.to].heard
	if now-heard < w.RetryAfter/2 {
		g.silent = false // It has answered a duplicate, or another group.
	}
	silentSince := max(g.heard, heard)
	patience := w.RetryAfter/2 + 8*g.retries.interval
	if !g.silent {
		g.probeAt = silentSince + patience
	}
	switch {
	case g.to == 0:
		if now-g.heard >= w.RetryAfter/2 {
			g.moveTo(now, w.startOver(g))
		}
	case g.silent && g.found != 0 && now < g.leaveAt:
		w.scanAt = min(w.scanAt, g.leaveAt)
	case g.silent && g.found != 0:
		w.failOver(now, g, g.found)
	case g.open == 0:
		g.silent = false
	case now < g.probeAt:
		w.scanAt = min(w.scanAt, g.probeAt)
	default:
		if !g.silent {
			g.silent, g.tried, g.found = true, g.to, 0
		}
		w.probe(now, g)
		// The wait has no upper limit, so probes cannot overload a replica, however slow it is.
		g.probeAt = now + max(patience, 2*(now-silentSince)/smr.Time(w.members.Voters.Len()))
	}
}

// failOver moves a group to another replica, and resends the commands that are not there yet.
func (w *Worker) failOver(now smr.Time, g *group, replica uint16) {
	g.moveTo(now, replica)
	w.again(func(n int, o *slot) bool {
		if w.groupOf(n) != g || o.to == replica {
			return false
		}
		o.doublings, o.repeated = 0, false
		return true
	})
}

// probe sends one command of a silent group to the next replica in turn, which may be its own. It
// takes the latest command, so that a response from its own replica to either attempt shows that the
// other commands are no longer queued there.
func (w *Worker) probe(now smr.Time, g *group) {
	n, current := w.latest(g), g.to
	row, o := n/w.Inflight, &w.slots[n]
	before := *o
	g.tried = w.after(g, g.tried)
	g.to = g.tried
	if seq := w.seq(&w.sessions[row], n); o.op == command.Get {
		w.sendGet(row, n, seq, now)
	} else {
		w.send(row, n, seq, now)
	}
	g.to = current
	if g.tried == current {
		o.repeated = false
	} else if before.state == sent {
		o.to, o.last = before.to, before.last // The command still waits for that attempt.
	}
}

// latest returns the slot of the group's open command that was sent last. There must be one.
func (w *Worker) latest(g *group) (latest int) {
	var last smr.Time
	for n, o := range w.openSlots(g) {
		if o.last >= last {
			latest, last = n, o.last
		}
	}
	return latest
}

// openSlots yields the number and the slot of each open command of a group.
func (w *Worker) openSlots(g *group) iter.Seq2[int, *slot] {
	return func(yield func(int, *slot) bool) {
		for i := range w.sessions {
			s := &w.sessions[i]
			if &w.groups[s.group] != g {
				continue
			}
			for seq := s.acked.Base; seq < s.next; seq++ {
				n := i*w.Inflight + int(seq%uint64(w.Inflight))
				if o := &w.slots[n]; o.state != free && !yield(n, o) {
					return
				}
			}
		}
	}
}

// overdue reports whether the command in o must be resent. Age alone is no reason, because a retry of
// a command that waits in a queue only makes that queue longer.
func (w *Worker) overdue(now smr.Time, g *group, o *slot) bool {
	p, age := &g.retries.replicas[o.to], now-o.last
	overtaken := p.newest > o.last
	switch {
	case o.to != g.to && min(age, now-p.heard) >= w.RetryAfter:
		return true
	case o.last < p.lost:
		timeout := max(w.RetryAfter/32, 2*g.meanResponse)
		w.scanAt = min(w.scanAt, now+max(timeout, 1))
		return age>>o.doublings >= timeout && (overtaken || now-p.heard >= min(timeout, w.RetryAfter/2))
	}
	return overtaken && age>>o.doublings >= max(2*w.RetryAfter, 8*g.meanResponse)
}

// suspectLoss records that a replica may have lost any command that was sent before the given time.
// Most of them may still be queued there, so [Worker.overdue] decides for each one.
func (w *Worker) suspectLoss(now smr.Time, r *retries, replica uint16, before smr.Time) {
	if int(replica) < len(r.replicas) {
		r.replicas[replica].lost, w.scanAt = max(r.replicas[replica].lost, before), now
	}
}
