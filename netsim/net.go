package netsim

import (
	"strconv"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/arena"
)

// Waker tells an actor that something came for it. Wake is cheap, idempotent and
// never blocks. Live, it unparks a goroutine; in virtual time it schedules a turn
// at the current instant.
type Waker interface{ Wake() }

// Mail is one received frame. Its bytes are valid until the next Poll.
type Mail struct {
	From    smr.NodeID
	Channel uint8
	Data    []byte // head and body joined, or the head alone if there is a Body
	Body    []byte // that a [Lender] has left where it was; else nil

	block, lender *arena.Block // that Data and Body are in; nil if they are in none, or belong to others
}

// release lets go of the memory of m.
func (m *Mail) release() {
	m.block.Release()
	if m.lender != nil {
		m.lender.Release()
	}
}

// Size is the length of the frame.
func (m *Mail) Size() int { return len(m.Data) + len(m.Body) }

// Lender is what a Port may implement that has a use for a body after Send has returned.
type Lender interface {
	// Lend is Send for a body in memory that several hold: a receiver within the process may read
	// it there, and a socket is given several at once.
	Lend(now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place)
}

// Lend sends a frame whose body is at a place, through a port that need not be a Lender. Receivers
// then have to expect a [Mail.Body].
func Lend(p Port, now smr.Time, to smr.NodeID, channel uint8, head, body []byte, at arena.Place) {
	if l, ok := p.(Lender); ok {
		l.Lend(now, to, channel, head, body, at)
	} else {
		p.Send(now, to, channel, head, body)
	}
}

// Fetcher is what a Port may implement whose mail is brought by goroutines of its own. These wait for
// the runtime's poller, which a process without an idle processor asks only every 10 ms.
type Fetcher interface {
	// Fetch does their work now, as far as it can without waiting, and wakes the port's Waker if mail
	// has come. It is called between turns, by whoever takes them. Mail comes without it, too.
	Fetch()
}

// Port is one replica's end of a network. All methods but Close belong to one
// goroutine at a time, the one that takes the replica's turns.
type Port interface {
	// Poll takes what has come. The Mail of the Poll before becomes invalid. If
	// Next has not yet returned everything that an earlier Poll took, Poll leaves
	// it at that: nothing is skipped and nothing becomes invalid. It then wakes the
	// port's Waker if more has come, so that a caller that reads a bounded number
	// of frames a turn misses none.
	Poll(now smr.Time)
	// Next returns the frames that Poll took, first-in first-out per link. Frames
	// whose delay has not passed at the Poll are held back.
	Next() (Mail, bool)
	// Send sends head and body as one frame to another node, never to itself. Both
	// are borrowed for the call. It never blocks: what does not fit into a queue is
	// dropped and counted. In virtual time now may lie ahead of the clock: the frame
	// leaves then, unless the port is closed before.
	Send(now smr.Time, to smr.NodeID, channel uint8, head, body []byte)
	// Flush ends a turn: receivers are woken, bytes are handed to sockets.
	Flush(now smr.Time)
	// Due is when the earliest frame that is held back here becomes due, Never if
	// there is none. The Waker is not called for it: the caller has a timer.
	Due() smr.Time
	// PeerChanges reports connections that went up or down since the last call.
	// Networks without connections report none.
	PeerChanges(func(id smr.NodeID, up bool))
	// Stats returns the counts since the port was opened.
	Stats() Stats
	// Close drops everything, frames on their way to this port included: a crash.
	// It may be called from any goroutine, while no other method runs or will be
	// called again; a second Close does nothing.
	Close() error
}

// Network makes ports and controls the links between them.
type Network interface {
	// Open makes the port of a replica and wakes w when mail comes. After a Close
	// the same id may be opened again: the replica restarted.
	Open(id smr.NodeID, w Waker) (Port, error)
	// SetLink changes a directed link for all frames sent from now on, and cuts or
	// heals it. It may be called at any time; on live networks from any goroutine.
	// It panics if l is not valid: see [Link.Validate].
	SetLink(from, to smr.NodeID, l Link)
	// Close closes all ports.
	Close() error
}

// Reason is why a frame was dropped.
type Reason uint8

const (
	DropCut     Reason = iota // the link was cut
	DropLost                  // the link loses frames, and this was one
	DropFull                  // a queue was full
	DropDown                  // there is nobody at the other end
	DropInvalid               // oversized, or arrived damaged
	Reasons     = 5           // number of reasons
)

var reasonNames = [Reasons]string{"cut", "lost", "full", "down", "invalid"}

func (r Reason) String() string {
	if int(r) < len(reasonNames) {
		return reasonNames[r]
	}
	return "reason(" + strconv.Itoa(int(r)) + ")"
}

// Stats counts what a port did. Bytes are those of heads and bodies. Sent counts
// every frame given to Send, dropped or not; a drop is counted at the port where
// it happened, sender or receiver.
type Stats struct {
	SentFrames, SentBytes         uint64
	ReceivedFrames, ReceivedBytes uint64
	Duplicated                    uint64 // extra copies that the link model made
	Dropped                       [Reasons]uint64
}

// Add adds t to s.
func (s *Stats) Add(t Stats) {
	s.SentFrames += t.SentFrames
	s.SentBytes += t.SentBytes
	s.ReceivedFrames += t.ReceivedFrames
	s.ReceivedBytes += t.ReceivedBytes
	s.Duplicated += t.Duplicated
	for i, n := range t.Dropped {
		s.Dropped[i] += n
	}
}

// DroppedFrames is the number of frames dropped for any reason.
func (s *Stats) DroppedFrames() uint64 {
	n := uint64(0)
	for _, d := range s.Dropped {
		n += d
	}
	return n
}
