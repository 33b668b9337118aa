package flow

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/fifo"
)

// pathLink is the state of a link for five seconds.
type pathLink struct {
	rate    smr.Time // in bytes per second
	delay   smr.Time
	unpaced smr.Time // the bytes per second of the messages that never wait
	step    smr.Time // the delay grows by this much after 200 ms
}

// followLinks gives a path endless data, which waits while the queue exceeds the given number of targets, and changes
// its link every five seconds. In the last two of them, the link must be full and its queue within the limit.
// The peer's clock is an hour behind.
func followLinks(t *testing.T, targets, limit smr.Time, links []pathLink) {
	t.Helper()
	const second, entrySize = 1000 * ms, 2 << 10
	const offset = -smr.Time(time.Hour)
	p := NewPath(&smr.Config{Heartbeat: 50 * ms, ElectionMin: 150 * ms, ElectionMax: 300 * ms})
	var now, free smr.Time
	var received uint32
	var echoes fifo.Queue[Echo]
	for _, link := range links {
		send := func(size int) {
			number, marked := p.NextMark(now, size)
			p.Send(now, size, marked)
			free = max(free, now) + smr.Time(size)*second/link.rate
			received += uint32(size)
			if marked {
				echoes.Push(Echo{Number: number, Received: received, At: free + link.delay + offset})
			}
		}
		var busy, longest smr.Time
		stepAt := now + 200*ms
		for end := now + 5*second; now < end; now += ms {
			if now == stepAt {
				link.delay += link.step
			}
			for echoes.Len() > 0 && echoes.Front().At-offset+link.delay <= now {
				p.Echoed(now, echoes.Pop())
			}
			if link.unpaced > 0 {
				send(int(link.unpaced * ms / second))
			}
			for p.Room(now, targets*p.Target()) > 0 {
				send(entrySize)
			}
			p.Await(targets * p.Target())
			if now >= end-2*second {
				busy += min(max(free-now, 0), ms)
				longest = max(longest, free-now)
			}
		}
		if used := float64(busy) / float64(2*second); used < 0.9 || longest > limit {
			t.Errorf("%+v: %.0f%% used and a queue of %v, want 90%% and at most %v",
				link, 100*used, time.Duration(longest), time.Duration(limit))
		}
	}
}

func TestPathFollowsTheLink(t *testing.T) {
	followLinks(t, 1, 75*ms, []pathLink{
		{rate: 400e3, delay: 5 * ms}, {rate: 40e6, delay: 5 * ms}, {rate: 4e6, delay: 5 * ms},
		{rate: 4e6, delay: 40 * ms}, {rate: 4e6, delay: 100 * ms}, {rate: 3e6, delay: ms},
	})
}

// Messages that never wait keep the queue from draining in a pause.
func TestPathTakesNoQueueForARoute(t *testing.T) {
	for _, unpaced := range []smr.Time{30e3, 75e3, 120e3, 135e3} {
		links := slices.Repeat([]pathLink{{rate: 150e3, delay: ms, unpaced: unpaced}}, 6)
		followLinks(t, 2, 100*ms, slices.Insert(links, 0, pathLink{rate: 150e3, delay: ms, unpaced: 10e3}))
	}
}

// The second step of the route finds an estimate that has already fallen to the rate of the other messages.
func TestPathNoticesARouteDespiteOtherMessages(t *testing.T) {
	for _, unpaced := range []smr.Time{10e3, 200e3} {
		for _, delay := range []smr.Time{40 * ms, 100 * ms} {
			for _, step := range []smr.Time{0, 30 * ms} {
				links := []pathLink{
					{rate: 400e3, delay: ms, unpaced: unpaced},
					{rate: 400e3, delay: delay, unpaced: unpaced, step: step},
				}
				followLinks(t, 1, 75*ms+delay, links) // On a long route, an estimate that is too high shows late.
				followLinks(t, 2, 100*ms+delay, links)
			}
		}
	}
}
