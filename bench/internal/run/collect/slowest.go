package collect

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	mostSlowMoments = 5
	// slowFactor is how many times longer than usual the slowest response of an interval must take. Jitter and the
	// wait for the previous batch explain up to twice as long.
	slowFactor = 3
	// A snapshot that took less than one briefSnapshot-th of a response time cannot explain it, and is left out.
	briefSnapshot = 10
)

// slowMoments returns [result.Run.SlowMoments]. The other figures of run must be complete.
func (r *Run) slowMoments(run *result.Run) []result.SlowMoment {
	answered := lists.Filter(run.Series, func(i result.Interval) bool { return i.Longest != nil })
	if r.Config.Network != config.NetworkSim || len(answered) == 0 {
		return nil
	}
	byResponse := func(a, b result.Interval) int { return cmp.Compare(*a.Longest, *b.Longest) }
	// The lower quartile is the usual value even if most of the run was slow.
	usual := *slices.SortedFunc(slices.Values(answered), byResponse)[len(answered)/4].Longest

	var peaks []result.Interval // the slowest of each sequence of slow intervals
	wasSlow := false
	for _, i := range answered {
		isSlow := *i.Longest > slowFactor*usual
		if isSlow && !wasSlow {
			peaks = append(peaks, i)
		} else if last := len(peaks) - 1; isSlow && byResponse(i, peaks[last]) > 0 {
			peaks[last] = i
		}
		wasSlow = isSlow
	}
	slices.SortStableFunc(peaks, func(a, b result.Interval) int { return byResponse(b, a) })
	var moments []result.SlowMoment
	for _, peak := range peaks[:min(len(peaks), mostSlowMoments)] {
		moments = append(moments, r.slowMoment(run, peak))
	}
	return moments
}

// slowMoment finds what was under way while the slowest command of an interval waited.
func (r *Run) slowMoment(run *result.Run, i result.Interval) result.SlowMoment {
	m := result.SlowMoment{At: i.T, Response: *i.Longest, AtLeast: i.Unanswered > 0}
	_, step := r.Series.Span()
	meets := func(from, until int64) bool { return from < m.At+int64(step) && m.At-m.Response <= until }

	for _, d := range r.disturbances(run.Operations) {
		if meets(int64(d.From), int64(d.To)) && !slices.Contains(m.InForce, d.name) {
			m.InForce = append(m.InForce, d.name)
		}
	}
	m.Election = slices.ContainsFunc(run.Elections, func(e result.Election) bool {
		began := cmp.Or(e.Detected, e.Began, e.Elected)
		return began != nil && meets(*began, *cmp.Or(e.Elected, e.Until, &run.Measured))
	})
	m.Overload = run.State == result.StateOverloaded && len(run.Faults) == 0 ||
		slices.ContainsFunc(run.Overloads, func(o result.Overload) bool { return meets(o.From, o.Until) })
	for _, h := range r.Outcome.Hosts {
		for _, s := range h.Snapshots {
			nodes := &m.Snapshots
			if s.Received {
				nodes = &m.Transfers
			}
			matters := briefSnapshot*int64(s.Length()) >= m.Response && meets(int64(s.From-r.From), int64(s.To-r.From))
			if matters && !slices.Contains(*nodes, uint32(h.Node)) {
				*nodes = append(*nodes, uint32(h.Node))
			}
		}
	}
	return m
}
