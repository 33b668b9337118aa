package runreport

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
)

// hasOwnClients reports whether each replica has its own clients, which fail over to the next replica.
func hasOwnClients(r *result.Run) bool { return r.Routing() == smr.ToNearest }

// distanceHeading returns the heading of the column of [distance].
func distanceHeading(r *result.Run) string {
	if hasOwnClients(r) {
		return "round\u00a0trip to\u00a0replica"
	}
	return "round\u00a0trip to\u00a0leader"
}

// instantDetour says that the clients had no delay before they turned to a follower, if they did so.
func instantDetour(runs []namedRun) doc.Facts {
	tookDetour := func(r namedRun) bool { return r.Forwarded > 0 && r.file.config.Forward == config.ForwardAuto }
	if !slices.ContainsFunc(runs, tookDetour) {
		return nil
	}
	return wording.LabeledLines("Model", doc.Doubt, []string{"Clients " + wording.InstantDetour})
}

// routing says where the clients send their commands, unless that is only the leader.
func routing(r *result.Run) (out doc.Facts) {
	if r.Forwarded > 0 {
		out.Add("Routing", doc.Count(r.Forwarded)+" responses came through a follower that had forwarded the command")
	}
	if hasOwnClients(r) {
		where := "clients are spread evenly over the replicas"
		if len(r.Regions) > 0 {
			where = "clients use the nearest replica"
		}
		out.Add("Routing", where+" and fail over to the next one")
	}
	return out
}

// serverRouting says which members of an external cluster the clients use.
func serverRouting(c *config.Config, r *result.Run) (out doc.Facts) {
	leader := "the leader"
	if len(r.Series) > 0 && r.Series[0].Leader != 0 {
		first := r.Series[0].Leader
		leader += ", which was " + smr.NodeID(first).String()
		if regions := c.NodeRegions(); c.Topology != "" && int(first) <= len(regions) {
			leader += " in " + regions[first-1]
		}
		leader += " at the start"
	}
	switch r.ClientRouting {
	case result.RoutingSpread:
		out.Add("Routing", "clients are spread evenly over the endpoints, and writes are forwarded to "+leader)
	case result.RoutingLeader:
		out.Add("Routing", "clients use "+leader)
	case result.RoutingNearestReads:
		out.Add("Routing", "clients read at the nearest member and write at "+leader)
	}
	return out
}

// fastPath says how many commands took the fast path, if the protocol has one.
func fastPath(r *result.Run) doc.Facts {
	if _, known := values.OfRun(r, "fast_path"); !known {
		return nil
	}
	d := r.Decisions
	share := wording.Percent(int64(d.Fast), int64(d.Fast+d.Slow))
	return doc.Labeled("Fast path", share+" of commits", doc.Count(d.Fast)+" fast", doc.Count(d.Slow)+" slow")
}

// distance returns the round trip from a region to the replica that its clients use.
func distance(g *result.Region) doc.Cell {
	return doc.Time(cmp.Or(g.ToReplica, g.ToLeader))
}

// partialOutages reports whether a fault of the run may have affected only the clients of one replica.
// The cluster is then never unavailable, and only the longest response shows how long they waited.
func partialOutages(r *result.Run) bool { return hasOwnClients(r) && applied(r) > 0 }

// longestWait returns the longest response time of a run with [partialOutages], and otherwise "".
func longestWait(r *result.Run) string {
	if f, known := values.Of(r, "response.max"); known && partialOutages(r) {
		return wording.Time(f)
	}
	return ""
}
