package replica

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
	"github.com/consbench/consbench/bench/smr/watch"
	"github.com/consbench/consbench/netsim/mailbox"
)

const (
	// maxReads bounds the Gets that wait in a replica, whatever the number of sessions.
	maxReads = 1 << 20

	// maxHeldWrites bounds the bytes of other commands that have left the mailbox and wait to be
	// proposed.
	maxHeldWrites = 32 << 20

	// answersPerTurn limits the bytes of responses to Gets in one iteration, so that large values
	// do not delay heartbeats.
	answersPerTurn = 1 << 20
)

// ReadLimit returns how many Gets may wait in a replica. That leaves room for a retry of every Get
// that can be in flight.
func (o *Options) ReadLimit() int {
	return min(2*command.WindowSize*o.Sessions, cmp.Or(o.Limits.HeldReads, maxReads))
}

// read is a Get that waits in a replica.
type read struct {
	session, key uint32
	seq          uint64
	awaits       uint64 // the tag of its request to the core, and later its read index
}

// reader serves the Gets that bypass the log. It empties the replica's mailbox in every
// iteration, so that Gets neither wait behind writes nor are rejected together with them.
//
// If Limits.HeldWrites is reached, all later commands stay in the mailbox until there is room. Gets beyond the
// limit can only be retries. They are dropped and counted.
type reader struct {
	g       *Group
	mailbox Commands
	indexer smr.ReadIndexer // nil in stale mode
	tag     smr.ReadTag     // of the last request
	limit   int             // on the number of waiting Gets

	requested fifo.Queue[read] // Gets that wait for a read index
	confirmed fifo.Queue[read] // Gets that wait for their read index to be applied

	writes, proposing []byte           // the other commands, before and after Swap
	arrivals          mailbox.Arrivals // of writes
	arrived           smr.Time         // the mean arrival of proposing
	unsorted          []byte           // commands from the mailbox that follow a write for which there is no room

	event watch.Event // reused
}

// newReader returns a reader that takes over the mailbox of g.
func newReader(g *Group) (*reader, error) {
	rr := &reader{g: g, mailbox: g.Commands, limit: g.ReadLimit()}
	if mode := g.Core.ReadMode; mode.NeedsIndex() {
		var ok bool
		rr.indexer, ok = smr.As[smr.ReadIndexer](g.core)
		if !ok {
			return nil, fmt.Errorf("%s cannot serve reads in %s mode, because its core is not an smr.ReadIndexer", g.Protocol.Name, mode)
		}
	}
	g.Commands = rr
	return rr, nil
}

// Swap implements [Commands]. It returns the commands other than Gets.
func (rr *reader) Swap() []byte {
	rr.writes, rr.proposing = rr.proposing[:0], rr.writes
	rr.arrived = rr.arrivals.Mean()
	rr.arrivals = mailbox.Arrivals{}
	return rr.proposing
}

// Arrived implements [timedCommands].
func (rr *reader) Arrived() smr.Time { return rr.arrived }

// take empties the mailbox and requests one read index for all new Gets. It reports whether more
// commands may be queued.
func (rr *reader) take() (more bool) {
	g := rr.g
	before := rr.requested.Len()
	bytes := 0
	for bytes < g.Limits.MailPerTurn {
		data := rr.unsorted
		if len(data) == 0 {
			data = rr.mailbox.Swap()
		}
		held := len(rr.writes)
		rr.unsorted = rr.split(data)
		rr.arrivals.Add(arrivalOf(rr.mailbox, g.host.now), len(rr.writes)-held)
		bytes += len(data) - len(rr.unsorted)
		if len(data) == 0 || len(rr.unsorted) > 0 {
			break
		}
	}
	if added := rr.requested.Items()[before:]; len(added) > 0 {
		g.refreshLeaseClock()
		rr.tag++
		if rr.describes() {
			for _, get := range added {
				rr.note(get, 0)
			}
		}
		rr.trace(watch.ReadsRequested, rr.tag, len(added))
		rr.indexer.RequestRead(rr.tag)
	}
	return bytes >= g.Limits.MailPerTurn
}

// resumes reports whether commands are waiting for room, and there is room now.
func (rr *reader) resumes() bool { return len(rr.unsorted) > 0 && len(rr.writes) == 0 }

// split queues the Gets in data and sets the other commands aside. It stops at a write for which there is no
// room, and returns the rest.
func (rr *reader) split(data []byte) (rest []byte) {
	g := rr.g
	queue := &rr.requested
	awaits := uint64(rr.tag + 1)
	if rr.indexer == nil {
		queue = &rr.confirmed
		awaits = 0
	}
	var c command.Command
	for len(data) > 0 {
		size, err := c.Decode(data)
		switch {
		case err != nil:
			g.counters.Malformed++
			return nil
		case c.Op != command.Get:
			if len(rr.writes) > 0 && len(rr.writes)+size > g.Limits.HeldWrites {
				return data
			}
			rr.writes = g.Sharing.AppendCommands(rr.writes, data[:size])
		case !g.Accepts(&c):
			g.counters.Malformed++
		case g.membership.outside:
			rr.refuse(read{session: c.Session, seq: c.Seq})
		case rr.requested.Len()+rr.confirmed.Len() < rr.limit:
			queue.Push(read{session: c.Session, key: c.Key, seq: c.Seq, awaits: awaits})
		default:
			g.counters.Overflowed++
		}
		data = data[size:]
	}
	return nil
}

// Accepts reports whether a replica with these options can execute c.
func (o *Options) Accepts(c *command.Command) bool {
	if uint64(c.Session) >= uint64(o.Sessions) || uint64(c.Key) > uint64(o.Keys) {
		return false
	}
	return c.Op != command.Get || o.KeyValue
}

// refreshLeaseClock advances g.host.now to the current time if the core uses leases. A live process can
// be suspended at any point of an iteration, and its input may then be much newer than g.host.now. With
// the old time, a leader would serve a new read under an expired lease, and a follower would
// support a lease for less time than the leader expects.
func (g *Group) refreshLeaseClock() {
	if g.Core.ReadMode != smr.ReadLease {
		return
	}
	// A modelled processor has all its input when the iteration begins.
	if g.CPU == nil || !g.CPU.Charges() {
		g.host.now = max(g.host.now, g.Clock())
	}
}

// resolve passes the core's results to the Gets that they cover.
func (rr *reader) resolve(results []smr.ReadResult) {
	for _, result := range results {
		n := 0
		for _, get := range rr.requested.Items() {
			if get.awaits > uint64(result.Tag) {
				break
			}
			n++
			if result.Refused {
				rr.refuse(get)
				continue
			}
			get.awaits = result.Index
			rr.confirmed.Push(get)
		}
		rr.requested.Drop(n)
	}
}

// refuse tells the client of a Get to try another replica.
func (rr *reader) refuse(get read) {
	g := rr.g
	g.answer(command.Answer{Status: command.Refused, Session: get.session, Seq: get.seq, From: uint32(g.id), Node: uint32(g.rd.Leader)})
}

// serve responds to the Gets whose read index has been applied. It reports whether it has left
// some of them for the next iteration.
func (rr *reader) serve() (more bool) {
	g := rr.g
	n := 0
	if g.membership.outside { // It may never apply another entry.
		for _, get := range rr.confirmed.Items() {
			rr.refuse(get)
		}
		rr.confirmed.Drop(rr.confirmed.Len())
		return false
	}
	if g.host.devices.Database.committing() {
		return false
	}
	start := len(g.answers)
	for _, get := range rr.confirmed.Items() {
		if get.awaits > g.state.applied() {
			break
		}
		more = len(g.answers)-start >= g.Limits.AnswersPerTurn
		if more {
			break
		}
		at := len(g.answers)
		g.answers = g.state.Serve(g.answers, get.session, get.seq, get.key)
		if rr.describes() {
			_, _, _, version, _ := command.ReadDone(g.answers[at:])
			rr.note(get, version)
		}
		n++
	}
	if n == 0 {
		return false
	}
	rr.confirmed.Drop(n)
	rr.trace(watch.ReadsServed, 0, n)
	if g.CPU != nil {
		g.CPU.Served(n, len(g.answers)-start)
	}
	return more
}

// describes reports whether events need the details of each Get.
func (rr *reader) describes() bool { return rr.g.Pieces != nil && !rr.g.CountReads }

// note adds a Get to the next event.
func (rr *reader) note(get read, version uint64) {
	rr.event.Reads = append(rr.event.Reads, watch.Read{})
	noted := &rr.event.Reads[len(rr.event.Reads)-1]
	noted.Session = get.session
	noted.Seq = command.WithoutVia(get.seq)
	noted.Key = get.key
	noted.Version = version
	if version != 0 {
		noted.Value = rr.g.state.value(get.key)
	}
}

// trace reports n Gets, with the details that were noted since the last event.
func (rr *reader) trace(kind watch.Kind, tag smr.ReadTag, n int) {
	if rr.g.Pieces == nil {
		return
	}
	e := &rr.event
	if rr.g.CountReads {
		e.Reads = slices.Grow(e.Reads, n)[:n]
	}
	e.Kind = kind
	e.Node = rr.g.id
	e.ReadTag = tag
	e.Index = rr.g.state.applied()
	rr.g.Pieces(e)
	e.Reads = e.Reads[:0]
}
