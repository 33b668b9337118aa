package client

import (
	"cmp"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// streak collects consecutive responses from one replica whose commands were sent at the same time.
// Under load there are many of them, and recording them together saves most of the work.
type streak struct {
	first    smr.Time        // when the commands were sent
	last     measure.Batch   // when the latest commands were due
	earlier  []measure.Batch // likewise for the others; in a closed loop, there are usually none
	route    *route          // nil if the next response starts a new series
	from     uint16          // the replica that responded
	measured bool
	get      bool // the responses are Values
	reads    bool // they answer reads that are not Gets; see [Worker.countAlone]
}

// continues reports whether a replica's response to the command in o belongs to the streak.
func (r *streak) continues(rt *route, from uint16, o *slot) bool {
	return r.route == rt && r.from == from && r.admits(o)
}

// admits reports whether the command in o was sent only once, together with those of the streak.
func (r *streak) admits(o *slot) bool { return o.sentOnceAt(r.first) && o.measured == r.measured }

// add adds the response to a command that was due at intended.
func (r *streak) add(intended smr.Time) {
	if intended != r.last.Start {
		r.earlier = append(r.earlier, r.last)
		r.last.Start = intended
		r.last.N = 0
	}
	r.last.N++
}

// beginStreak starts a new series with the response to the command in o. It records what
// the response shows about its replica, to which the rest of the series would add nothing.
func (w *Worker) beginStreak(g *group, now smr.Time, from uint16, rt *route, o *slot) {
	w.count(g, now)
	r := &w.streak
	r.first = o.first
	r.last.Start = o.intended
	r.route = rt
	r.from = from
	r.measured = o.measured
	r.get = false
	rt.answered = true
	if !o.sentOnceAt(o.first) {
		r.route = nil
	}
	if by := cmp.Or(from, o.to); int(by) < len(g.unserved) {
		w.acknowledged(g, now, rt, by, o)
		w.recordMove(now, rt, by)
		leader := by
		if w.Forward == ForwardAlways && g.unserved[by] == 0 { // A follower passes on the responses of the leader.
			leader = g.leader
		}
		if g.unserved[leader] != 0 && !rt.gets {
			g.terms = append(g.terms, FirstCommit{Term: g.unserved[leader], Leader: smr.NodeID(leader), At: now})
			g.unserved[leader] = 0
		}
	}
}

// count records the responses collected in w.streak.
func (w *Worker) count(g *group, now smr.Time) {
	r := &w.streak
	if r.last.N == 0 {
		return
	}
	due := append(r.earlier, r.last)
	r.earlier = due[:0]
	r.last.N = 0
	r.route = nil
	from := w.Measured.From()
	measuring := w.Measured.Has(now)
	// Throughput counts the responses in the measured period shifted by *shift; see [Ledger].
	shift := &w.shortest
	served := r.first
	var kind *Kind
	if w.kinds != nil {
		kind = w.kinds.of(r.get)
		served = w.proof(r)
		shift = &kind.Shortest
	}
	shortest := shift
	if w.agenda != nil { // The leaders of several groups may be at different distances.
		shift = &w.shifts[r.from][classOf(r.get)]
	}
	var n, late, throughput, goodput uint64
	var total smr.Time
	for _, d := range due {
		response := now - d.Start
		k := uint64(d.N)
		if now < from || measuring {
			w.shortest = min(w.shortest, response)
			*shortest = min(*shortest, response)
			*shift = min(*shift, response)
		}
		n += k
		total += response * smr.Time(k)
		if response > w.Timeout {
			late += k
		}
		if w.Measured.Has(now - *shift) {
			throughput += k
			if response <= w.Timeout {
				goodput += k
			}
		}
	}
	drained := w.isDrained(now)
	if r.measured {
		w.ledger.Acknowledged += n
		w.ledger.Late += late
		if drained {
			w.countDrained(due, n-late)
		}
		w.ledger.Response.Acknowledged(drained).RecordSince(now, due)
		w.ledger.Service.Acknowledged(drained).RecordN(now-r.first, int(n))
		if w.ledger.ByOperation != nil {
			w.ledger.ByOperation.of(r.reads).Acknowledged(drained).RecordSince(now, due)
		}
		if w.ledger.Log != nil {
			for _, d := range due {
				w.ledger.Log.Answered(now, d.Start, d.N, r.get || r.reads)
			}
		}
	}
	if throughput > 0 {
		w.ledger.Throughput += throughput
		w.ledger.Goodput += goodput
		w.Progress.Acknowledged.Store(w.ledger.Throughput)
	}
	if kind != nil {
		kind.Throughput += throughput
		kind.Goodput += goodput
		if r.measured {
			kind.Acknowledged += n
			kind.Response.Acknowledged(drained).RecordSince(now, due)
			kind.Service.Acknowledged(drained).RecordN(now-r.first, int(n))
		}
	}
	if w.agenda != nil {
		w.countInGroup(g, now, due)
	}
	if measuring {
		w.Series.Acknowledged(from, now, due)
		w.sums.Add(now-from, min(int(r.from), len(g.replicas)), r.get || r.reads, total, n)
	}
	w.served = max(w.served, served)
}
