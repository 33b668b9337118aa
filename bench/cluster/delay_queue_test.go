package cluster

import (
	"bytes"
	"sync/atomic"
	"testing"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/netsim"
	"github.com/consbench/consbench/netsim/mailbox"
)

// sink keeps what arrives.
type sink struct{ data []byte }

func (s *sink) Send(data []byte) { s.data = append(s.data, data...) }

// TestDelayQueue: bytes arrive when they are due, in the order in which they were sent, and
// waiting allocates nothing once the queue has grown.
func TestDelayQueue(t *testing.T) {
	var (
		q DelayQueue
		s sink
	)
	if next := q.Deliver(0); next != smr.Never {
		t.Errorf("empty, but due at %v", next)
	}
	sent, now := byte(0), smr.Time(0)
	round := func() {
		for range 3 {
			sent++
			q.Add(now+10, []byte{sent, sent}, &s)
			now++
		}
		q.Deliver(now)
	}
	for range 100 {
		round()
		s.data = s.data[:0]
	}
	if got := testing.AllocsPerRun(1000, func() { round(); s.data = s.data[:0] }); got != 0 {
		t.Errorf("%v allocations a round", got)
	}
	waiting := q.Size() / 2
	if next := q.Deliver(now); next != now+1 || waiting != 9 {
		t.Errorf("%d wait, the next one until %v at %v", waiting, next, now)
	}
	if next := q.Deliver(now + 10); next != smr.Never || len(s.data) != 2*waiting || s.data[len(s.data)-1] != sent {
		t.Errorf("%v arrived, the last one sent was %d; next %v", s.data, sent, next)
	}
	q.Add(now, []byte{1}, &s)
	if q.Clear(); q.Size() != 0 || q.Deliver(smr.Never) != smr.Never {
		t.Error("something waits in a queue that was cleared")
	}
}

type noWaker struct{}

func (noWaker) Wake() {}

// TestFullMailboxHoldsTheLink sends a distant replica more commands than its mailbox and the link can hold.
func TestFullMailboxHoldsTheLink(t *testing.T) {
	const payload, bound = 512 << 10, 4 << 20
	box := mailbox.New(0, bound)
	links := &clientLinks{nodes: 1, distance: func(int, smr.NodeID) netsim.Dist { return netsim.Dist{Base: 3 * FullRetry} }}
	from := links.add(ClientLink{Node: 1}, 0, bound, BoxSender{Box: box, Wake: noWaker{}})
	var sent, received []byte
	now := smr.Time(0)
	for ; now < 100*FullRetry; now += FullRetry {
		from.Begin()
		if dst := from.Reserve(command.Size(payload)); dst != nil {
			command.PutHead(dst, 0, uint64(now), 0, command.Write, payload)
			sent = append(sent, dst...)
		}
		from.Commit()
		links.Turn(now)
	}
	if len(sent) > 3*bound {
		t.Errorf("the link has taken %d bytes although the replica takes none", len(sent))
	}
	for ; now != smr.Never; now = links.Turn(now) {
		received = append(received, box.Swap()...)
	}
	if received = append(received, box.Swap()...); !bytes.Equal(received, sent) {
		t.Errorf("%d bytes were sent and %d arrived, want the same bytes", len(sent), len(received))
	}
}

func TestDroppedResponsesAreCounted(t *testing.T) {
	s := BoxSender{Box: mailbox.New(0, 10), Wake: noWaker{}, Overflowed: new(atomic.Uint64)}
	s.Send(make([]byte, 8))
	s.Send(make([]byte, 8))
	if got := s.Overflowed.Load(); got != 1 {
		t.Errorf("%d drops were counted, want 1", got)
	}
}
