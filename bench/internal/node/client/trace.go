package client

import (
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Trace receives the raw events of a worker's commands, from which a test can recompute the
// statistics of a run. It is called on the worker's goroutine.
type Trace func(Event)

// EventKind says what happened to a command.
type EventKind uint8

// The kinds of events. Each comment names the fields of [Event] that are set besides Worker and At.
const (
	Arrived   EventKind = iota // The arrival process drew the time At, which may lie after the load ends.
	Assigned                   // A client took the command that was due at At. Sets Session, Seq and Assigned, the current time.
	Sent                       // The command was sent to Replica. Sets Session, Seq and Replica.
	Answered                   // Replica acknowledged the command, perhaps again. Sets Session, Seq and Replica.
	Abandoned                  // Replica reported that the outcome is unknown. Sets Session, Seq and Replica.
	Rejected                   // Replica rejected the commands that it had received. Sets Replica.
	Lost                       // Replica does not know the outcome of the commands that it had received. Sets Replica.
	Refused                    // Replica refused the Get. Sets Session, Seq and Replica.
	Announced                  // Replica announced that it leads Term. Sets Replica and Term.
	Unserved                   // The arrival at At never found a client. It is reported only if the workload has Gets.
	Began                      // The measured period began at At.
)

// Event is one entry of a [Trace].
type Event struct {
	Kind     EventKind
	Worker   int
	Group    int // the consensus group; set with Session, and for Rejected and Lost
	At       smr.Time
	Session  uint32
	Seq      uint64
	Replica  smr.NodeID
	Assigned smr.Time
	Term     uint64
	Get      bool // the event concerns a Get; a session numbers those separately
}

// trace reports an event. Callers check that w.Trace is not nil.
func (w *Worker) trace(g *group, kind EventKind, at smr.Time, session uint32, seq uint64, replica uint16) {
	w.Trace(Event{
		Kind: kind, Worker: w.Worker, Group: g.number, At: at,
		Session: g.firstSession + session, Seq: seq, Replica: smr.NodeID(replica),
	})
}

// traceAssigned reports that clients took a run of commands at now.
func (w *Worker) traceAssigned(g *group, now smr.Time, run []outgoing) {
	for _, c := range run {
		w.Trace(Event{
			Kind: Assigned, Worker: w.Worker, Group: g.number, At: c.slot.intended, Assigned: now,
			Session: g.firstSession + c.session, Seq: c.seq, Get: c.slot.op == command.Get,
		})
	}
}

// traceGet is [Worker.trace] for a Get.
func (w *Worker) traceGet(g *group, kind EventKind, at smr.Time, session uint32, seq uint64, replica uint16) {
	w.Trace(Event{
		Kind: kind, Worker: w.Worker, Group: g.number, At: at, Session: g.firstSession + session,
		Seq: seq, Replica: smr.NodeID(replica), Get: true,
	})
}

// traceSent reports that a run of commands was sent to a replica.
func (w *Worker) traceSent(g *group, now smr.Time, run []outgoing, to uint16) {
	for _, c := range run {
		if c.slot.op == command.Get {
			w.traceGet(g, Sent, now, c.session, c.seq, to)
		} else {
			w.trace(g, Sent, now, c.session, c.seq, to)
		}
	}
}

// traceResponses reports a run of responses to commands.
func (w *Worker) traceResponses(g *group, now smr.Time, data []byte) {
	for response := range slices.Chunk(data, command.AnswerSize) {
		from, session, seq, _, known := command.ReadDone(response)
		kind := Answered
		if !known {
			kind = Abandoned
		}
		w.trace(g, kind, now, session, seq, uint16(from))
	}
}

// tracedArrivals reports each time that an arrival process draws.
type tracedArrivals struct {
	workload.Arrivals
	worker *Worker
}

func (a tracedArrivals) Next() smr.Time {
	at := a.Arrivals.Next()
	a.worker.Trace(Event{Kind: Arrived, Worker: a.worker.Worker, At: at})
	return at
}
