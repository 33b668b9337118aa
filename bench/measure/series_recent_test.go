package measure

import (
	"testing"

	"github.com/consbench/consbench/bench/smr"
)

func TestRecentTail(t *testing.T) {
	const interval = smr.Time(100e6)
	s := NewSeries(1000*interval, interval)
	s.KeepRecent()
	w := s.Worker()
	var now smr.Time
	for _, c := range []struct {
		intervals, usual int // Each interval has that many usual responses, and one that takes twice as long.
		time             smr.Time
		want             Tail
	}{
		{1, 2000, 900, Tail{P99: 900, Max: 1800}},
		{5, 199, 500, Tail{P99: 500, Max: 1000}},
		{50, 1, 100, Tail{Max: 200}},
	} {
		s.Recent()
		for range c.intervals {
			w.Acknowledged(0, now, []Batch{{Start: now - c.time, N: c.usual}, {Start: now - 2*c.time, N: 1}})
			now += interval
		}
		w.Advance(now)
		if got := s.Recent(); got != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
