package runreport

import (
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// judgedRuns returns each run that has an expectation for which matches is true.
func judgedRuns(list []result.Expectation, runs []namedRun, matches func(*result.Expectation, *namedRun) bool) []*namedRun {
	var judged []*namedRun
	for _, x := range lists.Pointers(list) {
		if r := runOf(x, runs); r != nil && matches(x, r) {
			judged = append(judged, r)
		}
	}
	return lists.Unique(judged)
}

// countedGaps says which gaps the expectations on the downtime count. It combines the seeds of a protocol, and names
// the protocols only if they differ in that.
func countedGaps(c *config.Config, list []result.Expectation, runs []namedRun) []string {
	judged := judgedRuns(list, runs, func(x *result.Expectation, r *namedRun) bool {
		name, _ := measure.SplitRegion(x.Metric)
		return name == "downtime" && r.Downtime != nil && r.Downtime.Limit > 0
	})
	var protocols lists.Groups[string, string] // the names of the protocols, by the gaps that count
	for _, seeds := range lists.GroupBy(judged, func(r *namedRun) string { return r.Protocol }) {
		limits := *seeds.Values[0].Downtime
		for _, r := range seeds.Values {
			limits.Limit = min(limits.Limit, r.Downtime.Limit)
			limits.HighestLimit = max(limits.HighestLimit, r.Downtime.HighestLimit)
			limits.BelowLimit = max(limits.BelowLimit, r.Downtime.BelowLimit)
		}
		protocols.Add(gapsAbove(c, &limits), c.NameOf(seeds.Key))
	}
	return lists.Map(protocols, func(g lists.Group[string, string]) string {
		if len(protocols) == 1 {
			return "the downtime counts " + g.Key
		}
		return "the downtime of " + doc.And(g.Values) + " counts " + g.Key
	})
}

// unansweredCommands says which commands the latencies that met their expectations leave out. It combines the seeds of a
// protocol that leave them out for the same reason.
func unansweredCommands(c *config.Config, list []result.Expectation, runs []namedRun) []string {
	judged := judgedRuns(list, runs, func(x *result.Expectation, r *namedRun) bool {
		return !x.IsMissed() && measure.Lookup(x.Metric).IsLatency() && unansweredShare(r) > 0
	})
	type reason struct {
		protocol                 string
		endsInOutage, closedLoop bool
	}
	reasonOf := func(r *namedRun) reason {
		return reason{r.Protocol, r.Latency.Response.RankedLast > r.Latency.Response.Unanswered, r.Availability == nil}
	}
	return lists.Map(lists.GroupBy(judged, reasonOf), func(g lists.Group[reason, *namedRun]) string {
		share, ofRuns := wording.Share(lists.MaxOf(g.Values, unansweredShare)), ""
		if len(g.Values) > 1 {
			share = "up to " + share
			ofRuns = " of " + doc.Plural(len(g.Values), "run") + " of " + c.NameOf(g.Key.protocol)
		} else if len(runs) > 1 {
			ofRuns = " of " + g.Values[0].name
		}
		if g.Key.closedLoop && g.Key.endsInOutage {
			return "the clients" + ofRuns + " ended in an outage, during which they sent nothing; to limit that too, use downtime"
		}
		return share + " of the commands" + ofRuns + " were unanswered when the run ended; to limit those too, use availability with --rate"
	})
}

// unansweredShare returns the share of the commands of a run whose response time is not known.
func unansweredShare(r *namedRun) float64 {
	response := &r.Latency.Response
	unknown := max(response.RankedLast, response.Unanswered)
	if unknown == 0 {
		return 0
	}
	return float64(unknown) / float64(response.Count)
}
