package transcript

import (
	"fmt"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// This file describes protocols whose replicas own slots or instances.

// owned is what a recorder remembers about one incarnation of a replica.
type owned struct {
	proposals map[smr.Tag]string      // the values of its pending proposals
	instances map[string]smr.Instance // its latest instance for each of those values
	states    map[smr.Instance]string // the last state that it logged for each instance that it has not executed
}

// of returns the state of the incarnation that e comes from.
func (r *Recorder) of(e *watch.Event) *owned {
	o := r.owned[e.Node]
	if o == nil {
		o = &owned{make(map[smr.Tag]string), make(map[string]smr.Instance), make(map[smr.Instance]string)}
		r.owned[e.Node] = o
	}
	return o
}

// ends forgets a proposal.
func (o *owned) ends(tag smr.Tag) {
	delete(o.instances, o.proposals[tag])
	delete(o.proposals, tag)
}

// withInstance returns made with an instance, unless id is 0.
func (r *Recorder) withInstance(made Event, id smr.Instance) Event {
	if id != 0 {
		made.Instance, made.Name = id, id.Name(r.peers)
	}
	return made
}

// instanceStates emits the states of instances that a record stores, except for those that it repeats.
// It emits nothing for a protocol without instances.
func (r *Recorder) instanceStates(e *watch.Event, record *smr.Record) {
	order := r.protocol.PartialOrder
	if order == nil {
		return
	}
	o, peers := r.of(e), r.peers
	// The invariant checker reports a record that cannot be read.
	_ = order.NewReader()(record.Head, record.Body, func(s *smr.InstanceState) {
		if s.Instance == 0 {
			return
		}
		text := r.instanceState(s, peers)
		if o.states[s.Instance] == text {
			return
		}
		o.states[s.Instance] = text
		made := Event{At: e.At, Kind: Accepted, Node: e.Node, Write: e.Ready.Number, Term: s.Accepted, Text: text}
		if len(s.Data) > 0 {
			made.Value = smr.Name(s.Data)
			if peers[s.Instance.Owner(len(peers))] == e.Node {
				o.instances[made.Value] = s.Instance
			}
		}
		r.emit(r.withInstance(made, s.Instance))
	})
}

// instanceState describes what a replica has logged about an instance.
func (r *Recorder) instanceState(s *smr.InstanceState, peers []smr.NodeID) string {
	what := s.Instance.Name(peers)
	if s.Noop {
		what += " as a no-op"
	}
	deps, text := invariant.DescribeDeps(s.Deps), ""
	switch s.Phase {
	case smr.InstancePreAccepted:
		text = fmt.Sprintf("pre-accepts %s with %s", what, deps)
	case smr.InstanceAccepted:
		text = fmt.Sprintf("accepts %s in %s with %s", what, r.term(s.Accepted), deps)
	case smr.InstanceCommitted:
		return fmt.Sprintf("commits %s with %s", what, deps)
	default:
		return fmt.Sprintf("promises %s for %s", r.term(s.Promised), what)
	}
	if s.Promised > s.Accepted {
		text += ", and has promised " + r.term(s.Promised)
	}
	return text
}

// decisions emits the elements of Ready.Decided.
func (r *Recorder) decisions(e *watch.Event) {
	for _, d := range e.Ready.Decided {
		o := r.of(e)
		value := o.proposals[d.Tag]
		r.emit(r.withInstance(Event{At: e.At, Kind: Decided, Node: e.Node, Value: value, Path: d.Path}, o.instances[value]))
	}
}

// named returns the name of an event's instance and its value, or the one of them that is known.
func named(e Event) string {
	if e.Name == "" || e.Value == "" {
		return e.Name + e.Value
	}
	return e.Name + " (" + e.Value + ")"
}

// decides describes a line of decisions that took the same path.
func decides(line []Event) string {
	text := "decides " + list(line, named)
	switch line[0].Path {
	case smr.FastPath:
		text += " on the fast path"
	case smr.SlowPath:
		text += " on the slow path"
	}
	return text
}

// slots lists the values of consecutive slots. It collapses each run of no-ops, because most slots
// are skipped unless all replicas are busy.
func slots(line []Event) string {
	noop := smr.Name(nil)
	var names []string
	for len(line) > 0 && len(names) < 2*maxValues {
		run := 1
		for line[0].Value == noop && run < len(line) && line[run].Value == noop {
			run++
		}
		name := line[0].Value
		if run > 1 {
			name = fmt.Sprintf("%d no-ops", run)
		}
		names, line = append(names, name), line[run:]
	}
	return Join(names, len(line))
}
