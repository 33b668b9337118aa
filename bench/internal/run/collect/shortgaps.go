package collect

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// unexplainedShortGaps returns the gaps of a running cluster that a busy machine can explain: they are short, no request
// failed in them, and none is the longest gap of a change of server. The gaps must be sorted and disjoint. seen is nil for
// any other cluster.
func unexplainedShortGaps(gaps []measure.Gap, seen *cluster.Disruptions) map[measure.Gap]bool {
	if seen == nil {
		return nil
	}
	ofChanges := longestIn(lists.Map(seen.Changes, func(c cluster.ServerChange) measure.Gap { return c.Gap }), gaps)
	found := map[measure.Gap]bool{}
	for _, g := range gaps {
		if g.Length() < smr.Time(outage.BusyPause) && !ofChanges[g] && !seen.FailedDuring(g) {
			found[g] = true
		}
	}
	return found
}
