package runreport

import (
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
)

// addOutages adds the outages of a run to its timeline. They are drawn from their own intervals, because the mean
// throughput of a longer interval can hide them.
func addOutages(f *doc.Figure, r namedRun) {
	lane := doc.Lane{Name: "outage", Outages: true}
	throughput := &f.Panels[0].Curves[0]
	for _, g := range outage.Of(r.Run) {
		if g.From >= r.Measured {
			continue
		}
		name := "outage of "
		if g.Of != "" {
			name = "no " + g.Of + " for "
		}
		if g.Replica != 0 {
			name = "clients of " + smr.NodeID(g.Replica).String() + ": " + name
		} else if g.Region == "" && len(r.Regions) > 1 { // The report gives the outage of the worst-served region, which can be longer.
			name = "all regions: " + name
		}
		if g.Region != "" {
			name = g.Region + ": " + name
		}
		span := doc.Span{
			From: float64(g.From), To: float64(g.Until), Text: "from " + doc.Seconds(g.From),
			Name: name + wording.Time(finding.GapLength(g)) + inOneGroup(r.Run),
		}
		lane.Spans = append(lane.Spans, span)
		if g.Clients() == (result.Clients{}) && r.Groups == nil {
			throughput.Zero = append(throughput.Zero, span)
		}
	}
	if len(lane.Spans) > 0 {
		f.Lanes = append(f.Lanes, lane)
	}
}

func hadRegionalOutage(r namedRun) bool { return len(outage.Regional(r.Run)) > 0 }

// faultLabel names a fault in a chart, and says whether it hit the leader.
func faultLabel(r *result.Run, f *result.Fault) string {
	label := strings.TrimSpace(f.Action + " " + f.Target)
	hitLeader := f.Role == "leader" // Older files have only the role.
	if f.HitLeader != nil {
		hitLeader = *f.HitLeader
	}
	switch {
	case !hitLeader || !r.Routing().HasLeader() || r.PresumedLeader || r.Groups != nil:
		return label
	case strings.Contains(f.Target, "->"):
		return label + " (a link of the leader)"
	case len(f.Nodes) == 1:
		return label + " (the leader)"
	}
	return label + " (hits the leader)"
}
