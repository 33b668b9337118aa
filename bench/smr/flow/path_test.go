package flow

import (
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// TestPathFollowsTheLink gives a path endless data and changes its link every five seconds. In the last two
// of them, the link must be full and its queue short. The peer's clock is an hour behind.
func TestPathFollowsTheLink(t *testing.T) {
	const milli, second, size = smr.Time(time.Millisecond), smr.Time(time.Second), 2 << 10
	const offset = -smr.Time(time.Hour)
	p := NewPath(&smr.Config{Heartbeat: 50 * milli, ElectionMin: 150 * milli, ElectionMax: 300 * milli})
	var now, free smr.Time
	var received uint32
	var echoes fifo.Queue[Echo]
	for _, link := range []struct{ rate, delay smr.Time }{
		{400e3, 5 * milli}, {40e6, 5 * milli}, {4e6, 5 * milli}, {4e6, 40 * milli}, {4e6, 100 * milli}, {3e6, milli},
	} {
		var busy, longest smr.Time
		for end := now + 5*second; now < end; now += milli {
			for echoes.Len() > 0 && echoes.Front().At-offset+link.delay <= now {
				p.Echoed(now, echoes.Pop())
			}
			for p.Room(now, p.Target()) > 0 {
				number, marked := p.NextMark(now, size)
				p.Send(now, size, marked)
				free = max(free, now) + size*second/link.rate
				received += size
				echoes.Push(Echo{Number: number, Received: received, At: free + link.delay + offset})
			}
			p.Await(p.Target())
			if now >= end-2*second {
				busy += min(max(free-now, 0), milli)
				longest = max(longest, free-now)
			}
		}
		if used := float64(busy) / float64(2*second); used < 0.9 || longest > 75*milli {
			t.Errorf("%d B/s with a delay of %v: %.0f%% used and a queue of %v, want 90%% and at most 75ms",
				int64(link.rate), time.Duration(link.delay), 100*used, time.Duration(longest))
		}
	}
}
