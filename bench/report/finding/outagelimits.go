package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// gapsOfRun holds what one run shows about its limit of an outage. The lengths are in nanoseconds.
type gapsOfRun struct {
	uncounted  float64 // the longest gap of a run without an outage
	limitBound float64 // the limit was at most this long
	hadOutage  bool
}

// gapsOfRuns leaves out the runs with a failover, which is an outage whatever the limit is.
func gapsOfRuns(s *result.Side) (runs []gapsOfRun) {
	for _, sample := range s.Samples {
		switch {
		case sample.Status != result.Good || sample.Caused > 0 || sample.OrdinaryGap == 0:
		case sample.LongestOutage > 0:
			runs = append(runs, gapsOfRun{limitBound: float64(sample.LongestOutage), hadOutage: true})
		case sample.Values["downtime"] == 0:
			runs = append(runs, gapsOfRun{uncounted: sample.Values["unavailable"], limitBound: float64(sample.OrdinaryGap)})
		}
	}
	return runs
}

// GapHiddenByLimit returns the longest gap that is not part of a downtime in the table, although it is far above the
// outage limit of another run. It returns 0 if there is no such gap, or if no limit has led to an outage.
func (f *Comparison) GapHiddenByLimit() float64 {
	const farAbove = 2
	showsDowntime := slices.ContainsFunc(f.Rows, func(r Row) bool { return r.Metric.Name == "downtime" })
	runs := lists.FlatMap(f.Sides, func(s Side) []gapsOfRun { return s.gaps })
	if !showsDowntime || !slices.ContainsFunc(runs, func(r gapsOfRun) bool { return r.hadOutage }) {
		return 0
	}
	longest := lists.MaxOf(runs, func(r gapsOfRun) float64 { return r.uncounted })
	wouldCountIt := func(r gapsOfRun) bool { return longest > farAbove*r.limitBound }
	if !slices.ContainsFunc(runs, wouldCountIt) {
		return 0
	}
	return longest
}
