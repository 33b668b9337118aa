package transcript

import (
	"errors"
	"fmt"
	"maps"
	"strings"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/invariant"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Recorder makes events of what cores are told and say.
type Recorder struct {
	protocol *smr.Protocol
	emit     func(Event)

	peers      []smr.NodeID
	frame      []byte // scratch
	votes      map[smr.NodeID]watch.Vote
	members    map[smr.NodeID]smr.Membership
	snapshots  map[smr.NodeID]uint64
	owned      map[smr.NodeID]*owned
	leftBehind map[link]bool // links on which a snapshot is due: cores repeat that in every Ready
	drops      *drops        // nil unless dropped messages are recorded
}

type link struct{ from, to smr.NodeID }

// NewRecorder returns a recorder of a cluster of p that calls emit with each event.
func NewRecorder(p *smr.Protocol, emit func(Event)) *Recorder {
	return &Recorder{
		protocol: p, emit: emit, members: make(map[smr.NodeID]smr.Membership), owned: make(map[smr.NodeID]*owned),
		votes: make(map[smr.NodeID]watch.Vote), snapshots: make(map[smr.NodeID]uint64), leftBehind: make(map[link]bool),
	}
}

// Peers returns the replicas of the cluster, once the first one has been created.
func (r *Recorder) Peers() []smr.NodeID { return r.peers }

// Observe emits what e amounts to, if it is anything that a reader wants to know.
func (r *Recorder) Observe(e *watch.Event) {
	made := Event{At: e.At, Node: e.Node, Peer: e.Peer, Text: e.Text}
	switch e.Kind {
	case watch.Created:
		if e.Config != nil {
			r.peers = e.Config.Peers
		}
		return
	case watch.Restored:
		r.snapshots[e.Node] = e.Index
		return
	case watch.Started:
		maps.DeleteFunc(r.leftBehind, func(l link, _ bool) bool { return l.from == e.Node })
		r.votes[e.Node] = vote(e)
		delete(r.members, e.Node)
		delete(r.owned, e.Node)
		made = started(e)
		made.Snapshot = r.snapshots[e.Node]
	case watch.Received:
		made.Kind, made.Text = Received, r.describe(r.protocol.Describe, "frame", e.Data, e.Body)
		made.Label = r.label(made.Text)
		if r.drops != nil {
			r.drops.received = made
		}
	case watch.Dropped, watch.Refused:
		r.dropped(e)
		return
	case watch.Proposed:
		made.Kind, made.Value = Proposed, smr.Name(e.Data)
		r.of(e).proposals[e.Tag] = made.Value
	case watch.Declined:
		if !errors.Is(e.Err, smr.ErrNotLeader) || !smr.IsNamed(e.Data) { // clients look for a leader all the time
			return
		}
		made.Kind, made.Value = Declined, smr.Name(e.Data)
	case watch.Persisted:
		made.Kind, made.Write = Persisted, e.Number
	case watch.Saved:
		r.snapshots[e.Node] = max(r.snapshots[e.Node], e.Index)
		made.Kind, made.Snapshot = Saved, e.Index
	case watch.Installed:
		maps.DeleteFunc(r.leftBehind, func(l link, _ bool) bool { return l.to == e.Node })
		made.Kind, made.Snapshot = Installed, e.Index
	case watch.Output:
		r.output(e)
		return
	case watch.Crashed:
		made.Kind = Crashed
	case watch.PieceSent:
		made.Kind = Sent
	case watch.PieceReceived:
		made.Kind = Received
	case watch.ReadsRequested, watch.ReadsServed:
		made = reads(e)
		made.Text = listReads(e)
	case watch.Noted, watch.Measured:
		made.Kind = Note
	default:
		return
	}
	r.emit(made)
}

// started is the event of an incarnation whose recovery is over.
func started(e *watch.Event) Event {
	kind := Restarted
	if e.Life == 1 {
		kind = Started
	}
	st := &e.Status
	return Event{At: e.At, Kind: kind, Node: e.Node, Text: e.Text, Term: st.Term, First: st.First, Last: st.Last, Commit: st.Commit}
}

// output emits what a Ready says: first the steps of an election, for the rest follows
// from them, then what is written, sent and committed.
func (r *Recorder) output(e *watch.Event) {
	rd := e.Ready
	for _, v := range rd.Events {
		r.emit(Event{At: e.At, Kind: Election, Node: e.Node, Peer: v.Node, Step: v.Type, Term: v.Term})
	}
	for _, record := range rd.Records {
		text := r.describe(r.protocol.DescribeRecord, "a record", record.Head, record.Body)
		r.emit(Event{At: e.At, Kind: Written, Node: e.Node, Write: rd.Number, Text: text})
		r.instanceStates(e, &record)
	}
	if len(rd.Records) > 0 {
		r.promise(e)
	}
	for _, s := range e.Slots {
		r.emit(Event{At: e.At, Kind: Accepted, Node: e.Node, Write: rd.Number, Term: s.Ballot, First: s.Index, Last: s.Index, Value: entryName(s.Data, s.Membership)})
	}
	for _, f := range rd.Frames {
		text := r.describe(r.protocol.Describe, f.Kind.String(), f.Head, f.Body)
		if r.drops != nil {
			r.drops.sent[hash(r.frame)] = true
		}
		r.emit(Event{At: e.At, Kind: Sent, Node: e.Node, Peer: f.To, Text: text, Label: r.label(text)})
	}
	r.decisions(e)
	o := r.of(e)
	for _, c := range rd.Committed {
		made := Event{At: e.At, Kind: Committed, Node: e.Node, First: c.Index, Last: c.Index, Value: entryName(c.Data, c.Membership)}
		r.emit(r.withInstance(made, c.Instance))
		o.ends(c.Tag)
		delete(o.states, c.Instance)
	}
	for _, tag := range rd.Lost {
		o.ends(tag)
	}
	if e.Members != nil && e.Members.Membership != r.members[e.Node] {
		r.members[e.Node] = e.Members.Membership
		r.emit(members(e))
	}
	for _, result := range rd.Reads {
		r.emit(readResult(e.At, e.Node, result))
	}
	for _, peer := range rd.SnapshotTo {
		if l := (link{e.Node, peer}); !r.leftBehind[l] {
			r.leftBehind[l] = true
			r.emit(Event{At: e.At, Kind: LeftBehind, Node: e.Node, Peer: peer})
		}
	}
}

func (r *Recorder) term(v uint64) string { return invariant.Term(r.protocol, v) }

// members is the event of a replica whose membership has changed.
func members(e *watch.Event) Event {
	return Event{At: e.At, Kind: Members, Node: e.Node, Text: e.Members.String()}
}

// entryName is like [smr.Name], but spells out a membership.
func entryName(data []byte, membership bool) string {
	if membership {
		if m, err := smr.ParseMembership(data, smr.MaxNodes); err == nil {
			return "[" + m.String() + "]"
		}
	}
	return smr.Name(data)
}

// promise emits the vote or promise that a write makes durable, if it differs from the previous
// one. Without a leader, each slot has its own promise, which only the protocol can describe.
func (r *Recorder) promise(e *watch.Event) {
	v := vote(e)
	if !r.protocol.Routing().HasLeader() || v == r.votes[e.Node] {
		return
	}
	r.votes[e.Node] = v
	r.emit(Event{At: e.At, Kind: Promised, Node: e.Node, Peer: v.To, Write: e.Ready.Number, Term: v.Term})
}

// vote is the vote that a core says it has given, or else the term that it is in.
func vote(e *watch.Event) watch.Vote {
	if e.Vote != nil {
		return *e.Vote
	}
	return watch.Vote{Term: e.Status.Term}
}

// describe puts a frame or record in words, by its size if the protocol has none for it.
func (r *Recorder) describe(words func([]byte) string, what string, head, body []byte) string {
	r.frame = append(append(r.frame[:0], head...), body...)
	if words == nil {
		return fmt.Sprintf("%s, %d bytes", what, len(r.frame))
	}
	return words(r.frame)
}

// label is what the frame that was described last is called in a drawing.
func (r *Recorder) label(text string) string {
	if r.protocol.Label == nil || r.protocol.Describe == nil {
		first, _, _ := strings.Cut(text, " ")
		return strings.TrimSuffix(first, ",")
	}
	return r.protocol.Label(r.frame)
}
