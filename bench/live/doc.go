// Package live publishes the figures of runs while they last: as lines of JSON (--live), and as a page for Prometheus
// (--metrics-listen). Both are a [bench.Follower], and neither lets a reader delay a run.
//
// # Outages
//
// Without --outage-limit, a gap counts as an outage if it lasts five times the lowest median response time of any
// second so far, three round trips with a sync, and 100 ms or half the minimum election timeout.
package live

import "github.com/consbench/consbench/bench"

// All passes the figures to each of several followers.
type All []bench.Follower

// Event implements [bench.Follower].
func (all All) Event(e bench.Event) {
	for _, f := range all {
		f.Event(e)
	}
}

// Second implements [bench.Follower].
func (all All) Second(s bench.Second) {
	for _, f := range all {
		f.Second(s)
	}
}
