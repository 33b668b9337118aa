package play

import (
	"fmt"
	"hash/maphash"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/internal/observe/transcript"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/bench/smr/window"
)

// maxSteps limits the length of a trace, because each step takes about a kilobyte on a page.
const maxSteps = 3_000

// lead is how long before the --around time a partial trace starts.
const lead = smr.Time(50 * time.Millisecond)

// recorder builds a trace from the events of a run.
type recorder struct {
	trace    *Trace
	protocol *smr.Protocol
	events   *transcript.Recorder
	printer  transcript.Printer // groups events as the lines of a transcript
	replicas []*replica         // by position

	around smr.Time // the time of interest, relative to the measured period; 0: record from the start
	from   smr.Time // when recording starts, in cluster time; 0: not known yet
	begun  bool     // recording has started
	full   func()   // called when the trace reaches maxSteps; may be nil

	step    Step // the current step
	acted   bool // the replica has produced output, so the next input starts a new step
	changed bool // the replica's state may have changed

	sent     []transcript.Event // messages sent by the current event
	inFlight map[frame][]int    // messages in flight, oldest first
}

// frame identifies a message when it arrives. Identical messages on one link cannot be
// distinguished, so they are assumed to arrive in the order in which they were sent.
type frame struct {
	from, to smr.NodeID
	size     int
	sum      uint64
}

var seed = maphash.MakeSeed()

func frameOf(from, to smr.NodeID, data []byte) frame {
	return frame{from: from, to: to, size: len(data), sum: maphash.Bytes(seed, data)}
}

func newRecorder(p *smr.Protocol, nodes int, around smr.Time) *recorder {
	r := &recorder{
		trace: &Trace{
			Protocol: p.Name, Terms: p.LogMatching, Leaderless: !p.Routing().HasLeader(), Layout: layouts[p.Ordering()],
			Replicas: nodes, Steps: []Step{}, Messages: []Message{}, Faults: []Condition{},
		},
		protocol: p, inFlight: make(map[frame][]int), around: around, begun: around == 0,
	}
	r.events = transcript.NewRecorder(p, r.add)
	r.printer = transcript.Printer{Protocol: p, Group: r.line}
	r.replicas = newReplicas(p, r.trace)
	return r
}

var pathNames = map[smr.Path]string{smr.FastPath: "fast", smr.SlowPath: "slow"}

// add handles a transcript event.
func (r *recorder) add(e transcript.Event) {
	switch e.Kind {
	case transcript.Sent:
		r.sent = append(r.sent, e)
	case transcript.Proposed:
		r.step.Proposed = append(r.step.Proposed, e.Value)
	case transcript.Declined:
		r.step.Declined = append(r.step.Declined, e.Value)
	case transcript.Decided:
		r.step.Decided = append(r.step.Decided, Decision{Value: e.Value, Instance: e.Name, Path: pathNames[e.Path]})
	}
	r.printer.Add(e)
}

// line adds a transcript line, and the first rule that matches it, to the current step.
func (r *recorder) line(events []transcript.Event) {
	text := r.printer.Sentence(events...)
	r.step.Lines = append(r.step.Lines, text)
	switch events[0].Kind {
	case transcript.Sent:
		text = "-> " + events[0].Text
	case transcript.Received:
		text = "<- " + events[0].Text
	}
	for i := range r.protocol.Rules {
		if rule := &r.protocol.Rules[i]; rule.Holds(text) {
			if cited := (Rule{rule.Text, rule.Paper}); !slices.Contains(r.step.Rules, cited) {
				r.step.Rules = append(r.step.Rules, cited)
			}
			break
		}
	}
}

// observe handles an event of the run.
func (r *recorder) observe(e *watch.Event) {
	if r.trace.Cut {
		return
	}
	if e.Kind == watch.Dropped {
		r.dropped(e)
		return
	}
	if !r.continues(e) {
		r.end()
		if r.from != 0 && !r.begun && e.At >= r.from {
			r.begin(e.At)
		}
		r.step = Step{At: e.At, Node: e.Node}
	}
	if e.Kind == watch.Measured && !r.begun {
		r.trace.Around = e.At + r.around
		r.from = max(1, r.trace.Around-lead)
	}
	if r.begun || e.Kind != watch.Received && e.Kind != watch.Output { // formatting these two kinds is the expensive part
		r.events.Observe(e)
	}
	if e.Node == smr.None {
		return
	}
	if r.replicas[e.Node-1].observe(e) {
		r.changed = true
	}
	switch e.Kind {
	case watch.Received:
		r.received(frameOf(e.Peer, e.Node, slices.Concat(e.Data, e.Body)))
	case watch.PieceSent:
		r.send(Message{From: e.Node, To: e.Peer, Kind: smr.CatchUp.String(), Name: "snapshot", Text: e.Text}, []byte(e.Text))
	case watch.PieceReceived:
		r.received(frameOf(e.Peer, e.Node, []byte(e.Text)))
	case watch.ReadsServed:
		for i := range e.Reads {
			r.step.Read = append(r.step.Read, transcript.ValueName(&e.Reads[i]))
		}
	case watch.Output:
		r.acted = true
		if !e.Running { // it is replaying its log
			break
		}
		for i, f := range e.Ready.Frames[:len(r.sent)] { // none before the trace begins
			data := append(append([]byte(nil), f.Head...), f.Body...)
			r.send(Message{
				From: e.Node, To: f.To, Kind: f.Kind.String(), Name: r.sent[i].Label, Text: r.sent[i].Text, Values: values(f.Body),
			}, data)
		}
	}
	r.sent = r.sent[:0]
}

// begin starts a partial trace with the current state of each replica.
func (r *recorder) begin(now smr.Time) {
	r.begun = true
	for i, n := range r.replicas {
		n.last = len(r.trace.Steps)
		r.trace.Steps = append(r.trace.Steps, Step{At: now, Node: smr.NodeID(i + 1), Lines: []string{"is already running; earlier steps are not shown"}, After: n.show()})
	}
}

// continues reports whether e belongs to the current step. In one event-loop iteration a replica
// handles its inputs and produces output, and may produce more output once its write is durable.
func (r *recorder) continues(e *watch.Event) bool {
	if e.Node != r.step.Node || e.At != r.step.At || e.Node == smr.None {
		return false
	}
	switch e.Kind {
	case watch.Output, watch.Persisted, watch.PieceSent, watch.ReadsServed, watch.Noted, watch.Replayed, watch.Captured:
		return true
	}
	return !r.acted
}

// end appends the current step to the trace, unless it has no transcript lines.
func (r *recorder) end() {
	r.printer.Flush()
	t, step := r.trace, r.step
	var n *replica
	if step.Node != smr.None {
		n = r.replicas[step.Node-1]
	}
	switch {
	case !r.begun:
	case len(step.Lines) > 0:
		if r.changed {
			step.After, n.last = n.show(), len(t.Steps)
		}
		t.Steps = append(t.Steps, step)
		if t.Cut = len(t.Steps) == maxSteps; t.Cut && r.full != nil {
			r.full()
		}
	case r.changed && n.last < len(t.Steps) && t.Steps[n.last].At == step.At:
		t.Steps[n.last].After = n.show() // otherwise the next step shows the change
	}
	r.step, r.acted, r.changed = Step{}, false, false
}

// send records an outgoing message.
func (r *recorder) send(m Message, data []byte) {
	if !r.begun {
		return
	}
	m.Sent = r.step.At
	i := len(r.trace.Messages)
	r.trace.Messages = append(r.trace.Messages, m)
	r.step.Sent = append(r.step.Sent, i)
	key := frameOf(m.From, m.To, data)
	r.inFlight[key] = append(r.inFlight[key], i)
}

// dropped records that a message was lost, either when it was sent or in flight.
func (r *recorder) dropped(e *watch.Event) {
	key := frameOf(e.Node, e.Peer, e.Data)
	waiting := r.inFlight[key]
	if len(waiting) == 0 {
		return
	}
	i := 0
	if last := len(waiting) - 1; r.trace.Messages[waiting[last]].Sent == e.At {
		i = last
	}
	m := &r.trace.Messages[waiting[i]]
	m.Lost, m.Why = e.At, e.Text
	r.inFlight[key] = slices.Delete(waiting, i, i+1)
}

// received records the arrival of a message.
func (r *recorder) received(key frame) {
	waiting := r.inFlight[key]
	if len(waiting) == 0 {
		return
	}
	i := waiting[0]
	r.inFlight[key] = waiting[1:]
	r.trace.Messages[i].Came = r.step.At
	r.step.Received = append(r.step.Received, i)
}

// finish returns the trace, with the run's faults and verdict added.
func (r *recorder) finish(s *bench.Sight) *Trace {
	if !r.trace.Cut {
		r.end()
	}
	t := r.trace
	t.From, t.To = s.From, s.To
	for _, f := range s.Faults {
		if f.Record.Skipped == "" {
			t.Faults = append(t.Faults, condition(f, t.From, t.To))
		}
	}
	t.Verdict, t.Problems = s.Verdict.Word(), problems(&s.Verdict)
	return t
}

// values names the entries that a message carries.
func values(body []byte) (names []string) {
	for len(body) > 0 {
		e, rest, err := window.Peek(body)
		if err != nil {
			break
		}
		names, body = append(names, entryName(e.Data, e.Membership)), rest
	}
	return names
}

// ballot formats a term or ballot number.
func ballot(p *smr.Protocol, v uint64) string {
	if p.DescribeTerm != nil {
		return p.DescribeTerm(v)
	}
	return fmt.Sprint(v)
}
