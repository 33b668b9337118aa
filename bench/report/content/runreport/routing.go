package runreport

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// presentation holds the parts of a report that depend on the routing of the protocol.
type presentation struct {
	distanceColumn string // the heading of the column of [distance]
	faultsNote     string // follows the list of faults
	elections      bool   // show the election timers, the phases of a failover and who led when
	electionLegend bool   // explain how a timeline marks elections
	ownClients     bool   // each replica has its own clients, which fail over to the next replica
}

const (
	toLeader  = "round\u00a0trip to\u00a0leader"
	toReplica = "round\u00a0trip to\u00a0replica"
)

var presentations = [...]presentation{
	smr.ToLeader:  {distanceColumn: toLeader, elections: true, electionLegend: true},
	smr.ToAny:     {distanceColumn: toLeader, electionLegend: true, faultsNote: "this protocol has no leader to elect; any replica can propose"},
	smr.ToNearest: {distanceColumn: toReplica, ownClients: true},
}

func presentationOf(r *result.Run) *presentation {
	return &presentations[r.Routing()]
}

// routing says where the clients of a protocol without a leader send their commands, and how many of
// the commands took the fast path.
func routing(r *result.Run) (out doc.Facts) {
	if presentationOf(r).ownClients {
		where := "clients are spread evenly over the replicas"
		if len(r.Regions) > 0 {
			where = "clients use the nearest replica"
		}
		out = append(out, doc.Fact{Label: "Routing", Items: []string{where + " and fail over to the next one"}})
	}
	if _, known := values.OfRun(r, "fast_path"); known {
		d := r.Decisions
		out = append(out, doc.Fact{Label: "Fast path", Items: []string{
			wording.Percent(int64(d.Fast), int64(d.Fast+d.Slow)) + " of commits", doc.Count(d.Fast) + " fast", doc.Count(d.Slow) + " slow",
		}})
	}
	return out
}

// distance returns the round trip from a region to the replica that its clients use.
func distance(g *result.Region) doc.Cell {
	return doc.Time(cmp.Or(g.ToReplica, g.ToLeader))
}

// partialOutages reports whether a fault of the run may have affected only the clients of one replica.
// The cluster is then never unavailable, and only the longest response shows how long they waited.
func partialOutages(r *result.Run) bool { return presentationOf(r).ownClients && applied(r) > 0 }

// anyPartialOutages reports whether [partialOutages] is true for any of the runs.
func anyPartialOutages(runs []namedRun) bool {
	return slices.ContainsFunc(runs, func(r namedRun) bool { return partialOutages(r.Run) })
}

// longestWait returns the longest response time of a run with [partialOutages], and otherwise "".
func longestWait(r *result.Run) string {
	if f, known := values.Of(r, "response.max"); known && partialOutages(r) {
		return wording.Time(f)
	}
	return ""
}

// findingOfLongestWait returns a sentence about [longestWait], or "".
func findingOfLongestWait(r *result.Run) string {
	if wait := longestWait(r); wait != "" {
		return "The longest response time was " + wait + "."
	}
	return ""
}

// executionNote explains the rows of a table that has runs with and without an execution latency. It
// returns nil for any other runs.
func executionNote(runs []namedRun) doc.Block {
	var with, without bool
	for _, r := range runs {
		with = with || r.Latency.Execution != nil
		without = without || r.Latency.Execution == nil && r.Latency.Commit.Count > 0
	}
	if !with || !without {
		return nil
	}
	return doc.Note("a protocol without an execution latency applies a command when it commits, so its commit latency covers both")
}
