package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/lists"
)

// awaitsFaultsByHand reports whether r is a run on a running cluster without a schedule. An outage is then what the run
// was meant to measure, and no reason to doubt it.
func awaitsFaultsByHand(r *result.Run) bool {
	return r.Running != nil && !slices.ContainsFunc(r.Faults, wasInjected) && len(r.Operations) == 0
}

// outageByHand is [worstOutage] for a run that [awaitsFaultsByHand].
func outageByHand(r *result.Run) []Finding {
	gaps := outage.Unscheduled(r)
	if len(gaps) == 0 || r.Commands.Acknowledged == 0 {
		return nil
	}
	worst := outage.Longest(gaps)
	f := Finding{Value: GapLength(worst), Count: 1}
	what := "the cluster stopped serving"
	if worst.Of != "" {
		what += " " + worst.Of
		f.Metric = "downtime"
	}
	f.Event = what + " at " + TimeOfDay(r, worst.From) + " UTC"
	return []Finding{f}
}

// TimeOfDay formats a time of the measured period by the clock of the machine that ran consbench, in UTC. It returns "" for
// a simulation.
func TimeOfDay(r *result.Run, at int64) string {
	if r.MeasuredFrom == "" {
		return ""
	}
	return r.TimeOfDay(at).UTC().Format("15:04:05.000")
}

// OutageOf returns the longest of some outages during which a change of server may have happened, or nil.
func OutageOf(c result.LeaderChange, outages []result.Gap) *result.Gap {
	during := lists.Filter(outages, func(g result.Gap) bool { return c.Earliest <= g.Until && g.From <= c.Latest() })
	if c.InWarmup || len(during) == 0 {
		return nil
	}
	return new(outage.Longest(during))
}
