package client

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/smr"
)

// answers processes the responses from the replicas and returns the time at which it read
// them. It reads the clock again, because a response may have arrived after the iteration
// began and its latency must not be understated.
func (w *Worker) answers(now smr.Time) smr.Time {
	data := w.Answers.Swap()
	if len(data) == 0 {
		return now
	}
	now = w.Clock()
	var done bool
	if w.agenda != nil {
		done = w.shardAnswers(now, data)
	} else {
		done = w.process(now, data)
	}
	if done {
		w.Progress.Served.Store(int64(w.served))
	}
	if from := w.Measured.From(); done && now >= from {
		w.Gaps.Acknowledged(now - from)
	}
	return now
}

// process processes responses to the current shard, and reports whether any command was acknowledged
// for the first time.
func (w *Worker) process(now smr.Time, data []byte) (done bool) {
	if w.mixer != nil {
		done = w.mixedAnswers(now, data)
	} else {
		done = w.plainAnswers(now, data)
	}
	w.count(now)
	return done
}

// plainAnswers processes the responses of a workload that is not a key-value workload. It reports
// whether any command was acknowledged for the first time.
func (w *Worker) plainAnswers(now smr.Time, data []byte) (done bool) {
	for ; len(data) >= command.AnswerSize; data = data[command.AnswerSize:] {
		if from, session, seq, result, ok := command.ReadDone(data); ok {
			done = w.done(now, uint16(from), session, seq, result, true) || done
			continue
		}
		a := command.ReadAnswer(data)
		w.notice(now, &a, data)
		data = data[command.AnswerLen(data)-command.AnswerSize:]
	}
	return done
}

// notice processes a response that acknowledges nothing. Its encoding is at the start of data.
func (w *Worker) notice(now smr.Time, a *command.Answer, data []byte) {
	w.count(now)
	switch a.Status {
	case command.Serving:
		w.serving(now, uint16(a.From), a.Term)
	case command.NotLeader:
		w.redirect(now, uint16(a.From), uint16(a.Node))
	case command.Lost:
		if w.Trace != nil {
			w.trace(Lost, now, 0, 0, uint16(a.From))
		}
		w.applyNotice(uint16(a.From), unknown)
		w.suspectLoss(now, w.retries, uint16(a.From), now)
	case command.Members:
		w.learnMembers(now, a, data)
	case command.Unknown:
		w.done(now, uint16(a.From), a.Session, a.Seq, 0, false)
	}
}

// done processes a replica's response to command seq of a session. known is false if the
// command's outcome cannot be determined, in which case the command is abandoned. done
// reports whether this was the command's first acknowledgement.
func (w *Worker) done(now smr.Time, from uint16, of uint32, seq, result uint64, known bool) bool {
	if w.Trace != nil {
		w.traceResponse(now, from, of, seq, known)
	}
	i := w.row(of)
	if i >= w.own {
		w.foreign = append(w.foreign, of)
		return false
	}
	s := &w.sessions[i]
	if seq >= s.next || s.acked.Has(seq) {
		w.ledger.Superfluous++ // a retried command is answered as often as it was sent
		w.repeatedAnswer(now, &w.groups[s.group], from, trial{id: command.ID(of, seq)})
		return false
	}
	at := int(s.at) - int(s.next-seq) // an open command is at most Inflight behind the next
	if at < 0 {
		at += w.Inflight
	}
	n := i*w.Inflight + at
	o := &w.slots[n]
	if o.state == free {
		w.ledger.Superfluous++
		return false
	}
	g := &w.groups[s.group]
	if known {
		g.sampleResponse(now, from, o)
		if r := &w.streak; r.group != g || r.first != o.last || r.from != from || o.repeated || r.first != o.first || r.measured != o.measured ||
			g.nearest != nil && r.last.Start != o.intended {
			w.beginStreak(now, from, g, o)
			if g.nearest != nil {
				w.tryOthers(now, g, of, seq, o)
			}
		}
		w.streak.add(o.intended)
		if o.key != 0 {
			id := command.ID(of, seq)
			if w.values != nil {
				w.values[o.key-1] = o.op.Do(result, o.expect, id)
			}
			if w.History.wants(o.key) {
				w.History.Add(w.unique(Operation{
					Session: of, Key: o.key, ID: id, Op: o.op, Expect: o.expect,
					Call: o.first, Return: now, Found: result,
				}))
			}
		}
	} else {
		w.abandon(now, n, of, seq)
	}
	full := !w.room(s)
	s.acked.Add(seq)
	if full && w.room(s) {
		s.opened = now
	}
	o.state, o.intended = free, now
	w.open--
	w.handed--
	g.open--
	w.list(i)
	return known
}

// abandon records that the outcome of the command in slot n is unknown.
func (w *Worker) abandon(now smr.Time, n int, session uint32, seq uint64) {
	if o := &w.slots[n]; o.measured {
		w.ledger.Unknown++
		w.ledger.giveUp(now, o.intended, o.first)
		w.kinds.giveUp(false, now, o.intended, o.first)
		w.stats.giveUp(now, o.intended)
	}
	w.answered(now, false, 1, false)
	if w.History != nil {
		w.History.addOpen(w.unanswered(n, session, seq))
	}
}

// serving handles a new leader's announcement.
func (w *Worker) serving(now smr.Time, from uint16, term uint64) {
	if !w.Routing.HasLeader() {
		return
	}
	if w.Trace != nil {
		w.Trace(Event{Kind: Announced, Worker: w.Worker, At: now, Replica: smr.NodeID(from), Term: term})
	}
	known := w.term
	if term != known && int(from) < len(w.unserved) { // a deposed leader can still acknowledge what it committed
		w.unserved[from] = term
		if w.ReadMode.OutsideLog() && !w.Mix.HasWrites() { // nothing passes through the log
			w.terms = append(w.terms, FirstCommit{Term: term, Leader: smr.NodeID(from), At: now})
		}
	}
	if term <= known {
		return
	}
	w.staying = nil
	for i := range w.groups {
		if g := &w.groups[i]; w.staysForLease(g, from) {
			w.staying = g
		} else if w.followsLeader(g) {
			w.moveToLeader(now, g, from)
		}
	}
	w.leader, w.term = from, term
}

// moveToLeader is the part of [Worker.serving] that concerns one group. The leader may have lost the
// commands that it already had in a restart, unless they have just followed a redirect to it.
func (w *Worker) moveToLeader(now smr.Time, g *group, leader uint16) {
	before := now
	if g.to == leader && g.redirects > 0 && !g.silent {
		before = g.heard
	}
	w.suspectLoss(now, g.retries, leader, before)
	w.failOver(now, g, leader)
}

// redirect handles a replica's refusal of all commands that pass through the log. leader is the replica
// that it believes to be the leader.
func (w *Worker) redirect(now smr.Time, from, leader uint16) {
	if w.Trace != nil {
		w.trace(Rejected, now, 0, 0, from)
	}
	w.applyNotice(from, rejected)
	for i := range w.groups {
		if g := &w.groups[i]; !g.gets {
			w.refusedBy(now, g, from, leader)
		}
	}
}

// refusedBy moves a group to another replica if its current one has refused a request. The number of
// moves without progress is limited, so refusals cannot cause a busy loop.
func (w *Worker) refusedBy(now smr.Time, g *group, from, leader uint16) {
	if from != g.to {
		// A refused probe has not reached the log, so the next one need not wait. This ends at the
		// group's own replica, provided that it gets probes.
		if g.silent && from == g.tried && g.to != 0 && w.members.Voters.Has(int(g.to)-1) {
			g.probeAt, w.scanAt = now, now
		}
		return
	}
	to := leader
	if g.nearest != nil {
		to = w.after(g, from)
	}
	g.redirects++
	if to == from || !w.members.has(to) || g.redirects > 2*len(w.replicas) {
		to = 0 // The replicas disagree, so wait for an announcement or a timeout.
	}
	g.to, g.tried, g.heard, g.silent = to, from, now, false
}

// groupOf returns the group of the command in slot n.
func (w *Worker) groupOf(n int) *group { return &w.groups[w.sessions[n/w.Inflight].group] }

// applyNotice applies a replica's notice, which names no commands, to every attempt that the replica has
// not responded to. The first notice decides an attempt's outcome. A refusal also queues the commands that
// wait for that replica for resending. Gets that bypass the log are not affected.
func (w *Worker) applyNotice(replica uint16, reported outcome) {
	for i := range w.sessions {
		if s := &w.sessions[i]; s.acked.Base == s.next || w.groups[s.group].gets {
			continue
		}
		for n := i * w.Inflight; n < (i+1)*w.Inflight; n++ {
			o := &w.slots[n]
			if o.attempted == replica && o.outcome == pending {
				o.outcome = reported
			}
			if reported == rejected && o.to == replica && (o.state == sent || o.state == waiting) {
				o.state = refused
				w.enqueue(n)
			}
		}
	}
}
