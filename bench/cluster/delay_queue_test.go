package cluster

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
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
