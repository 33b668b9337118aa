package measure

import (
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// longestRecent is how long a [Series] collects responses for a [Tail] if they are too few for a p99.
const longestRecent = smr.Time(5 * time.Second)

// Tail describes the slowest responses in some consecutive intervals of a [Series].
type Tail struct {
	P99 smr.Time // 0 if there were too few responses; see [Enough]
	Max smr.Time // 0 if there were none
}

// recentTail computes a [Tail] on request. Merging all intervals would slow a long simulation down.
type recentTail struct {
	latest Tail
	wanted bool
	merged *Histogram // the intervals since the request
	since  smr.Time   // the start of the first of them
}

// add takes the responses of a completed interval, and its row.
func (t *recentTail) add(interval Gap, r *row, h *Histogram) {
	if !t.wanted {
		return
	}
	if t.merged.Count() == 0 {
		if r.p99 >= 0 {
			t.latest = Tail{P99: r.p99, Max: r.max}
			return
		}
		t.since = interval.From
	}
	t.merged.Merge(h)
	enough := Enough(t.merged.Count(), .99)
	if !enough && interval.To-t.since < longestRecent {
		return
	}
	t.latest = Tail{Max: t.merged.Max()}
	if enough {
		t.latest.P99, _ = t.merged.Quantile(.99)
	}
	t.merged.Reset()
	t.wanted = false
}

// KeepRecent enables [Series.Recent]. It must be called before the workers start.
func (s *Series) KeepRecent() { s.recent.merged = NewHistogram() }

// Recent returns the latest tail that is complete, and requests another one.
func (s *Series) Recent() Tail {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.recent.wanted = s.recent.merged != nil
	return s.recent.latest
}

// LatestMax returns the longest response time in the latest completed interval, or 0 if it had no response.
func (s *Series) LatestMax() smr.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed == 0 {
		return 0
	}
	return max(s.rows[s.closed-1].max, 0)
}
