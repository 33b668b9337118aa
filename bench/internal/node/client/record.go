package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Record is a worker's final output, used for the correctness checks and the result. It is
// plain data and has the same form for local and remote workers.
type Record struct {
	Worker, Workers int       // see [Options]
	Clients         int       // this worker's share of Options.Sessions
	Sessions        []Session // this worker's sessions; session s is at index s / Workers
	ByHand          []uint32  // the sessions of acknowledged manual proposals, which belong to no worker
	Ledger          Ledger
	Shortest        smr.Time // the shortest response time in the warm-up and measured period, or Never
	Ended           smr.Time // when the worker stopped waiting for responses
	Gaps            *measure.Availability
	Sums            []measure.IntervalSum
	ReplicaGaps     []ReplicaGaps         // nil if all of its clients use the same replica
	Moves           []Move                // in the order of time; nil if the protocol has a leader
	WriteGaps       *measure.Availability // see [Parts.WatchWrites]; remote workers have none
	Kinds           *Kinds                // nil unless the workload has Gets
	Values          uint64                // the number of values that Gets returned in the whole run, all of which were verified
	Wrong           WrongValues
	History         *History // nil without keys
	Unsure          smr.Time // the uncertainty of the worker's clock relative to the cluster's

	// Groups has an element for each active group if there are several. It then replaces Sessions and Ledger.Terms.
	Groups []GroupRecord
}

// GroupRecord is the part of a [Record] that concerns one consensus group.
type GroupRecord struct {
	Sessions []Session
	Terms    []FirstCommit
	Stats    GroupStats
}

// Group returns the record of a group, which may be idle or the only one.
func (r *Record) Group(number int) GroupRecord {
	if number < len(r.Groups) {
		return r.Groups[number]
	}
	return GroupRecord{Sessions: r.Sessions, Terms: r.Ledger.Terms}
}

// Session is a client's view of its session. It leaves out Gets, as the session tables do.
type Session struct {
	Acked command.Seen // acknowledged commands
	Next  uint64       // commands Next and above were never sent
}

// ID returns the global number of this worker's i-th session.
func (r *Record) ID(i int) uint32 { return uint32(i*r.Workers + r.Worker) }

// Completed returns the number of commands that have been acknowledged so far. It leaves out Gets.
func (w *Worker) Completed() (n uint64) {
	for _, g := range w.groups {
		for i := range g.own {
			n += g.sessions[i].acked.Len()
		}
	}
	return n
}

// Record returns the worker's final output. The worker must not be used afterwards.
func (w *Worker) Record() *Record {
	r := &Record{
		Worker: w.Worker, Workers: w.Workers, Clients: w.clients(), ByHand: w.foreign,
		Ledger: w.Ledger(w.Measured.To()), Shortest: w.shortest, Ended: w.ended(), Gaps: w.Gaps, History: w.History,
		Kinds: w.kinds, Values: w.verified, Wrong: w.wrong, WriteGaps: w.writeGaps, Sums: w.sums.List,
		ReplicaGaps: w.replicaGaps, Moves: w.moves,
	}
	for _, shortest := range w.shifts {
		shortest[allRequests] = min(shortest[readRequests], shortest[writeRequests])
		for class, a := range w.classGaps {
			a.Shortest = append(a.Shortest, shortest[class])
		}
	}
	for _, g := range w.groups {
		w.openOperations(g)
		part := GroupRecord{Sessions: make([]Session, g.own), Terms: g.terms, Stats: g.stats}
		for i := range part.Sessions {
			part.Sessions[i] = Session{g.sessions[i].acked, g.sessions[i].next}
		}
		if w.Groups.Many() {
			r.Groups = append(r.Groups, part)
		} else {
			r.Sessions = part.Sessions
			r.Ledger.Terms = part.Terms
		}
	}
	return r
}

// openOperations adds to the history the commands without an answer: they may or
// may not have taken effect.
func (w *Worker) openOperations(g *group) {
	if w.History == nil {
		return
	}
	for n := range g.slots {
		o := &g.slots[n]
		if o.state == free || o.first == smr.Never {
			continue
		}
		i := n / w.Inflight
		w.History.addOpen(g.unanswered(&g.slots[n], w.id(g, i), w.seq(&g.sessions[i], n)))
	}
}

// unanswered is the command in o, number seq of a session, as its client saw it.
func (g *group) unanswered(o *slot, session uint32, seq uint64) Operation {
	return g.unique(Operation{
		Session: session, Key: o.key, ID: command.ID(session, seq), Op: o.op,
		Expect: o.expect, Call: o.first, Return: smr.Never,
	})
}
