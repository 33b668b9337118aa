package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/workload"
)

// hiddenOutage returns the reason why a limit on outages may be met only because of the load, or "".
func (l MetLimit) hiddenOutage() string {
	limitsOutages := !l.AtLeast && (l.Metric.Kind == measure.LongestGap || l.Metric.Name == "downtime")
	ofWrites, hasWrites := values.Of(l.Run, "write.unavailable")
	switch {
	case !limitsOutages:
		return ""
	case l.Run.Running != nil && l.Metric.Name == "unavailable" && hasWrites && !ofWrites.Meets(l.Threshold):
		return "only the reads were served, and write.unavailable exceeds the limit"
	case l.Run.Commands.Errors > 0 && l.pauseEndedOutage():
		return "commands still failed when the load paused, so the end of that outage was not observed"
	}
	return ""
}

// pauseEndedOutage reports whether an outage began before a pause of the load, and ended during it.
func (l MetLimit) pauseEndedOutage() bool {
	outages := outage.Of(l.Run)
	return slices.ContainsFunc(workload.Pauses(l.Config.Arrivals()), func(p workload.Interval) bool {
		return slices.ContainsFunc(outages, func(g result.Gap) bool {
			return g.From < int64(p.From) && int64(p.From) <= g.Until && g.Until < int64(p.To)
		})
	})
}
