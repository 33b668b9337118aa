package transcript

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// Ring keeps the last events of one replica over all its restarts, and allocates nothing.
// When a check fails, all rings of the cluster are held. Each then records only another quarter of its
// length, so that the events before the failure are not overwritten.
type Ring struct {
	node   smr.NodeID
	peers  []smr.NodeID
	events []kept
	count  uint64 // of all events so far
	at     int    // count % len(events), kept to save a division for each event
	held   *atomic.Bool
	left   int // events that are still taken once the rings are held

	members smr.Membership // as last kept in this incarnation
}

// kept is a stored event, whose message or record is formatted only when it is printed. A run
// overwrites millions of them, so only rare events allocate.
type kept struct {
	at   smr.Time
	a, b uint64 // what the event counts: see event
	rare *Event // if not nil, it replaces the other fields
	peer smr.NodeID
	kind Kind
	head uint8  // the number of bytes in data
	size uint32 // of the whole message or record
	data [128]byte
}

// executed is how a ring keeps a [Committed] event that has an instance.
const executed Kind = "executed"

// NewRings returns rings of the last events of n replicas, and a function that holds them.
func NewRings(n, events int) (rings []*Ring, hold func()) {
	held := new(atomic.Bool)
	peers := make([]smr.NodeID, n)
	for i := range peers {
		peers[i] = smr.NodeID(i + 1)
		rings = append(rings, &Ring{node: peers[i], peers: peers, events: make([]kept, events), held: held, left: events / 4})
	}
	return rings, func() { held.Store(true) }
}

// next returns the place for the next event, or nil if the ring has stopped recording.
func (r *Ring) next() *kept {
	if r.held.Load() {
		if r.left == 0 {
			return nil
		}
		r.left--
	}
	k := &r.events[r.at]
	if r.at++; r.at == len(r.events) {
		r.at = 0
	}
	r.count++
	return k
}

// add keeps an event, and the first bytes of its frame or record.
func (r *Ring) add(at smr.Time, kind Kind, peer smr.NodeID, a, b uint64, head, body []byte) {
	k := r.next()
	if k == nil {
		return
	}
	k.at, k.kind, k.peer, k.a, k.b, k.size = at, kind, peer, a, b, uint32(len(head)+len(body))
	k.rare, k.head = nil, 0
	if len(head)+len(body) > 0 {
		n := copy(k.data[:], head)
		k.head = uint8(n + copy(k.data[n:], body))
	}
}

// addRare keeps an event that seldom happens.
func (r *Ring) addRare(e Event) {
	if k := r.next(); k != nil {
		e.Node = r.node
		k.rare = &e
	}
}

// Observe stores the transcript events for e.
func (r *Ring) Observe(e *watch.Event) {
	switch e.Kind {
	case watch.Started:
		r.addRare(started(e))
		r.members = smr.Membership{}
	case watch.Crashed:
		r.addRare(Event{At: e.At, Kind: Crashed, Text: e.Text})
	case watch.Received:
		r.add(e.At, Received, e.Peer, 0, 0, e.Data, e.Body)
	case watch.Proposed:
		r.add(e.At, Proposed, smr.None, uint64(len(e.Data)), 0, nil, nil)
	case watch.Persisted:
		r.add(e.At, Persisted, smr.None, e.Number, 0, nil, nil)
	case watch.Saved:
		r.addRare(Event{At: e.At, Kind: Saved, Snapshot: e.Index})
	case watch.Installed:
		r.addRare(Event{At: e.At, Kind: Installed, Snapshot: e.Index})
	case watch.PieceSent:
		r.addRare(Event{At: e.At, Kind: Sent, Peer: e.Peer, Text: e.Text})
	case watch.PieceReceived:
		r.addRare(Event{At: e.At, Kind: Received, Peer: e.Peer, Text: e.Text})
	case watch.ReadsRequested:
		r.add(e.At, ReadRequested, smr.None, uint64(e.ReadTag), uint64(len(e.Reads)), nil, nil)
	case watch.ReadsServed:
		r.add(e.At, ReadServed, smr.None, e.Index, uint64(len(e.Reads)), nil, nil)
	case watch.Output:
		r.output(e.At, e.Ready)
		if e.Members != nil && e.Members.Membership != r.members {
			r.members = e.Members.Membership
			r.addRare(members(e))
		}
	}
}

func (r *Ring) output(at smr.Time, rd *smr.Ready) {
	for i := range rd.Events {
		v := &rd.Events[i]
		r.addRare(Event{At: v.Time, Kind: Election, Peer: v.Node, Step: v.Type, Term: v.Term})
	}
	for i := range rd.Records {
		r.add(at, Written, smr.None, rd.Number, 0, rd.Records[i].Head, rd.Records[i].Body)
	}
	for i := range rd.Frames {
		f := &rd.Frames[i]
		r.add(at, Sent, f.To, 0, 0, f.Head, f.Body)
	}
	for _, d := range rd.Decided {
		r.add(at, Decided, smr.None, uint64(d.Tag), uint64(d.Path), nil, nil)
	}
	switch n := len(rd.Committed); {
	case n == 0:
	case rd.Committed[0].Instance == 0:
		r.add(at, Committed, smr.None, rd.Committed[0].Index, rd.Committed[n-1].Index, nil, nil)
	default:
		for i := range rd.Committed {
			r.add(at, executed, smr.None, rd.Committed[i].Index, uint64(rd.Committed[i].Instance), nil, nil)
		}
	}
	for _, result := range rd.Reads {
		e := readResult(at, r.node, result)
		r.add(at, e.Kind, smr.None, uint64(e.Request), e.Commit, nil, nil)
	}
}

// event expands a stored event.
func (r *Ring) event(k *kept, p *smr.Protocol) Event {
	if k.rare != nil {
		return *k.rare
	}
	e := Event{At: k.at, Kind: k.kind, Node: r.node, Peer: k.peer}
	switch k.kind {
	case Sent, Received:
		e.Text = k.describe(p.Describe)
	case Proposed:
		e.Value = fmt.Sprintf("%d bytes", k.a)
	case Written:
		e.Write, e.Text = k.a, k.describe(p.DescribeRecord)
	case Persisted:
		e.Write = k.a
	case Committed:
		e.First, e.Last = k.a, k.b
	case executed:
		e.Kind, e.First, e.Last, e.Instance = Committed, k.a, k.a, smr.Instance(k.b)
		e.Name = e.Instance.Name(r.peers)
	case Decided:
		e.Value, e.Path = fmt.Sprint("proposal ", k.a), smr.Path(k.b)
	case ReadRequested:
		e.Request, e.Reads = smr.ReadTag(k.a), int(k.b)
	case ReadConfirmed, ReadRefused:
		e.Request, e.Commit = smr.ReadTag(k.a), k.b
	case ReadServed:
		e.Commit, e.Reads = k.a, int(k.b)
	}
	return e
}

// describe formats the message or record with the protocol's function, which may be nil.
func (k *kept) describe(format func([]byte) string) string {
	if format == nil {
		return fmt.Sprintf("%d bytes", k.size)
	}
	text := format(k.data[:k.head])
	if k.size > uint32(k.head) {
		text += fmt.Sprintf(" [%d bytes, first %d recorded]", k.size, k.head)
	}
	return text
}

// WriteRings writes what rings hold, in the order of time. The replicas must have stopped.
func WriteRings(w io.Writer, p *smr.Protocol, rings []*Ring) (err error) {
	var all []Event
	for _, r := range rings {
		for i := r.count - min(r.count, uint64(len(r.events))); i < r.count; i++ {
			all = append(all, r.event(&r.events[i%uint64(len(r.events))], p))
		}
	}
	slices.SortStableFunc(all, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
	printer := Printer{Protocol: p, Print: func(line string) {
		if err == nil {
			_, err = fmt.Fprintln(w, line)
		}
	}}
	for _, e := range all {
		printer.Add(e)
	}
	printer.Flush()
	return err
}
