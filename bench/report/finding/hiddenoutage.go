package finding

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/workload"
)

// hiddenOutage returns the reason why a limit on outages may be met only because of the load, or "".
func (l MetLimit) hiddenOutage() string {
	isOutage := l.Metric.Kind == measure.LongestGap || l.Metric.Name == "downtime" || l.Metric.Name == "connect.unavailable"
	ofWrites, hasWrites := values.Of(l.Run, "write.unavailable")
	switch {
	case !isOutage || l.AtLeast:
		return ""
	case l.Run.Running != nil && l.Metric.Name == "unavailable" && hasWrites && !ofWrites.Meets(l.Threshold):
		return "only the reads were served, and write.unavailable exceeds the limit"
	case l.Run.Running != nil && !l.holdsAt(l.observed()+float64(l.Run.Running.SilentHostWait)):
		return "a host was silent, and a driver also waits for its connect_timeout there; lower that in the connection string"
	case l.Metric.Name == "downtime" && l.Run.Latency.Commit.Count > 0 && !l.holdsAt(float64(longestCutOff(l.Run))):
		return "some clients were cut off for longer, and sent too few commands to show it; raise the load of their region"
	case l.Run.Commands.Errors > 0 && l.pauseEndedOutage():
		return "commands still failed when the load paused, so the end of that outage was not observed"
	}
	return ""
}

// hiddenStaleness returns the reason why a limit on staleness may be met only because of the load or the duration, or "".
func (l MetLimit) hiddenStaleness() string {
	r := l.Run
	oldest, _ := values.Of(r, "staleness.max")
	lagsAtEnd := r.Lag != nil && r.Lag.End != nil && *r.Lag.End > r.Lag.Allowance
	switch {
	case l.AtLeast || !strings.HasPrefix(l.Metric.Name, "staleness."):
		return ""
	case isClosedLoop(*l.Config) && len(outage.Of(r)) > 0:
		return "clients that wait in an outage stop reading; use --rate"
	case lagsAtEnd && oldest.Value > float64(*r.Lag.End)/2: // The reads came from the replica that lags.
		return "a replica that serves reads had not caught up when the run ended; end the fault earlier, or lower the load"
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
