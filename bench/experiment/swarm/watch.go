package swarm

import (
	"encoding/binary"
	"fmt"
	"math/bits"

	"github.com/consbench/consbench/bench/internal/observe/recovery"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// stop unwinds a run whose verdict is known.
type stop struct{}

// watched holds the state that a run derives from the events of its cores.
type watched struct {
	groups      []*watchedGroup
	followed    int               // the number of the group that the transcript shows
	record      *caseTranscript   // nil without a transcript
	monitor     *recovery.Monitor // nil except in a recovery case
	clock       func() smr.Time
	now         smr.Time
	broken      *invariant.Violation
	inputs      uint64
	led         smr.NodeID // the last node that reported being the leader
	trace       trace
	onElected   func(id smr.NodeID) // called when a leader is elected, before it sends a message; may be nil
	interrupter *interrupter        // nil until an Interrupt fault begins
	snapshots   inputFault          // see Case.ExtraSnapshots
	disconnects []inputFault        // by replica
	served      smr.Set             // the replicas that have committed a proposal of their own; see everyVoter

	inForce     []*Fault // lasting faults that have begun
	lastingFrom smr.Time // the time to which their At is relative
}

// observe receives every input and output of the cores of a group, and checks the invariants.
func (r *run) observe(g *watchedGroup, e *watch.Event) {
	r.now = e.At
	r.trace.event(e)
	if g.number == r.followed {
		r.record.observe(e)
	}
	if r.monitor != nil {
		r.monitor.Observe(e)
	}
	switch e.Kind {
	case watch.Received, watch.Ticked, watch.Proposed:
		if r.inputs++; r.inputs == maxInputs {
			r.fail(invariant.Progress, smr.None, "livelock: the replicas handled %d messages, timers and commands without finishing the run", r.inputs)
		}
	}
	if r.program != nil {
		r.observeProgram(e)
	} else if v := g.judge.Tell(e); v != nil {
		r.blame(g.number, v)
	}
	if e.Kind == watch.Output && e.Status.Role == smr.Leader {
		r.led = e.Node
	}
	if e.Kind == watch.Output && e.Running && r.ExtraSnapshots > 0 && r.snapshots.strikes(r) {
		g.cores[e.Node-1].sendExtraSnapshot(e)
	}
	r.interrupter.observe(e)
	if e.Kind == watch.Output && g.archives != nil {
		r.archiveSent(g, e)
	}
	g.leases.observe(e)
	r.operator.observe(g, e)
	if e.Kind == watch.Output && commitsOwn(e.Ready) {
		r.served.Add(int(e.Node) - 1)
	}
	if e.Kind == watch.Output && r.onElected != nil {
		for i := range e.Ready.Events {
			if e.Ready.Events[i].Type == smr.Elected {
				r.onElected(e.Node)
			}
		}
	}
}

// maxInputs ends a run that is in a livelock. Generated cases need less than 1% of it.
const maxInputs = 5_000_000

// found records a violation. Only the first one is kept.
func (r *run) found(v *invariant.Violation) {
	if r.broken == nil {
		r.broken = v
		if lasting := r.inForceAt(v.At); len(lasting) > 0 && v.Invariant == invariant.Progress {
			v.Text += explainLasting(lasting, r.Nodes)
		}
		r.record.violation(v)
	}
}

// violation returns a violation at the current time.
func (r *run) violation(what invariant.Invariant, node smr.NodeID, format string, args ...any) *invariant.Violation {
	text := fmt.Sprintf(format, args...)
	return &invariant.Violation{Invariant: what, Check: invariant.Check(format), At: r.now, Node: node, Text: text}
}

// fail records a violation that the judge cannot see in the events, and ends the run.
func (r *run) fail(what invariant.Invariant, node smr.NodeID, format string, args ...any) {
	v := r.violation(what, node, format, args...)
	if r.program != nil && what == invariant.Progress && r.program.ErrorAnswers() != "" {
		v.Text += "; " + r.program.ErrorAnswers()
	}
	if r.Groups > 1 && what == invariant.Progress {
		if number, ok := r.stuckGroup(); ok {
			r.blame(number, v)
		}
	}
	r.found(v)
	panic(stop{})
}

// failCheck is like fail for a problem that another package has already described in text.
func (r *run) failCheck(what invariant.Invariant, check invariant.Check, node smr.NodeID, text string) {
	r.found(&invariant.Violation{Invariant: what, Check: check, At: r.now, Node: node, Text: text})
	panic(stop{})
}

// trace is a hash of the inputs and outputs of the cores.
type trace uint64

func (t *trace) note(v uint64) {
	hi, lo := bits.Mul64(uint64(*t)^v, 0x9e3779b97f4a7c15)
	*t = trace(hi ^ lo ^ bits.RotateLeft64(v, 29))
}

// bytes hashes a short slice in full, and only the two ends of a long one.
func (t *trace) bytes(b []byte) {
	t.note(uint64(len(b)))
	for len(b) >= 8 {
		t.note(binary.LittleEndian.Uint64(b))
		if len(b) > 256 {
			b = b[len(b)-128:]
		} else {
			b = b[8:]
		}
	}
}

func (t *trace) event(e *watch.Event) {
	switch e.Kind {
	case watch.Received:
		t.note(uint64(e.Clock)<<16 ^ uint64(e.Peer)<<8 ^ uint64(e.Node))
		t.bytes(e.Data)
		t.bytes(e.Body)
	case watch.Ticked:
		t.note(uint64(e.Clock)<<8 | uint64(e.Node))
	case watch.Output:
		if e.Running {
			t.note(e.Status.Term<<32 ^ e.Status.Commit<<8 ^ uint64(e.Status.Role))
		}
		for i := range e.Ready.Committed {
			c := &e.Ready.Committed[i]
			t.note(c.Index<<32 ^ uint64(c.Sum))
		}
	}
}
