package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// keyTrialMetrics are the key metrics of a comparison of election trials.
var keyTrialMetrics = []string{
	"election.detected", "election.elected", "election.announced", "election.announced.p90", "election.announced.p99", "election.announced.p99.9",
	"election.first_commit", "election.first_commit.p90", "election.first_commit.p99", "election.rounds", "election.split_votes",
}

// usualLines returns the test for the lines of c that count towards the answer whatever their verdicts are.
func usualLines(c *result.Comparison) func(*result.Against, *result.Line) bool {
	// These hold for all sides alike, so that no side lacks a row.
	faults := slices.ContainsFunc(c.Sides, hadFaults)
	nearest := anyNearest(c)
	lagging := slices.ContainsFunc(c.Sides, hasLaggingReplica)
	clustered := slices.ContainsFunc(lists.Pointers(c.Sides), (*result.Side).Clustered)
	regional := c.HasRegionalOutage()
	lacksOutages := slices.ContainsFunc(c.Against, func(a result.Against) bool { return len(a.Lines) > 0 && !hasOutages(a) })
	showsDowntime := ShowsDowntime(c)
	showsRisk := lagging || faults && slices.ContainsFunc(c.Against, differsInRisk)
	batchingCosts := BatchingCosts(c.Sides)
	changesAllMessages := map[string]bool{} // by metric; it does so notably on some side
	for _, a := range c.Against {
		for _, l := range lists.Pointers(a.Lines) {
			changesAllMessages[l.Metric] = changesAllMessages[l.Metric] || l.AllMessages != nil
		}
	}
	return func(a *result.Against, l *result.Line) bool {
		m, err := measure.Find(l.Metric)
		isKey := measure.IsKeyFor(l.Metric, a.HasReads()) || slices.Contains(result.OutageTails, l.Metric)
		switch {
		case err != nil: // written by a newer version
			isKey = false
		case a.Setting != "":
			isKey = slices.Contains(keyTrialMetrics, l.Metric)
		case l.Metric == "downtime":
			isKey = showsDowntime
		case regional && hidesRegions(l):
			isKey = false
		case l.Metric == "response.max": // the clients of one replica can wait although the cluster is available
			isKey = faults && nearest
		case l.Metric == "lag.max":
			isKey = lagging
		case l.Metric == "at_risk": // Without faults, it would only repeat the failures that the sides tolerate.
			isKey = showsRisk
		case l.Metric == "election.unavailable":
			isKey = hasOutages(*a)
		case l.Metric == "unavailable":
			// The outages of elections leave out the runs in which the leader was not hit.
			isKey = isKey && faults && (lacksOutages || clustered)
		case changesAllMessages[l.Metric], slices.Contains(batchingCosts, l.Metric):
			isKey = true
		case l.Metric == "read.unavailable", l.Metric == "write.unavailable": // without faults, these are ordinary pauses
			isKey = isKey && faults
		case c.Exact && !m.Exact && l.Low == nil: // measured in too few simulated runs
			isKey = false
		}
		return isKey
	}
}

// hasOutages reports whether both sides have an outage for each election. These replace the longest outage of
// each run.
func hasOutages(a result.Against) bool {
	return slices.ContainsFunc(a.Lines, func(l result.Line) bool { return l.Metric == "election.unavailable" && l.Verdict != result.OneSided })
}

// ShowsDowntime reports whether the downtime is a key metric of c. It is if some clients lost service alone, and for saved
// results with faults or operations, whose own reports state it. It also is with a preferred leader, which changes the
// number of outages instead of their length.
func ShowsDowntime(c *result.Comparison) bool {
	isSavedWithFaults := func(s result.Side) bool { return s.File != "" && wasDisturbed(s) }
	prefersLeader := func(s result.Side) bool { return has(&s, "leader.away") }
	return c.HasRegionalOutage() || slices.ContainsFunc(c.Sides, isSavedWithFaults) || slices.ContainsFunc(c.Sides, prefersLeader)
}

func wasDisturbed(s result.Side) bool { return hadFaults(s) || has(&s, "operation.not_done") }

func hadFaults(s result.Side) bool {
	return slices.ContainsFunc(s.Samples, func(s result.Sample) bool { return s.Faults > 0 })
}
