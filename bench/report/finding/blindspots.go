package finding

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/workload"
)

// blindSpots are the ways in which a run can be too short or too lightly loaded for a limit, although nothing is wrong
// with its figures. They matter only to limits, so no report lists them as findings.
var blindSpots = []struct {
	flatters measure.Traits
	roles    result.Roles
	reason   func(metLimit) string // returns "" if the run has no such spot, or if the limit has room for it
}{
	{measure.OfOutages, 0, metLimit.hiddenOutage},
	{measure.OfOutages, 0, metLimit.omittedGaps},
	{measure.Sampled, 0, metLimit.hiddenSlowness},
	{measure.OfLatency, 0, metLimit.nearStep},
	{measure.OfStaleness, 0, metLimit.hiddenStaleness},
	{measure.OfElections | measure.OfOutages, 0, metLimit.rareElections},
	{measure.OfLatency | measure.OfFailures, result.AboutCapacity, metLimit.unsettledQueue},
}

// Random loss and stalls cause an election now and then, or a similar outage in a protocol without a leader. A run that
// is shorter than timeoutsForElections minimum election timeouts is assumed to have missed up to unseenElections, which
// is the 95% bound for a count of 0.
const (
	timeoutsForElections = 1000
	unseenElections      = 3
)

// rareElections returns the reason why a limit may be met only because no election happened to occur, or "".
func (l metLimit) rareElections() string {
	c := l.Config
	needed := timeoutsForElections * c.ElectionMin
	stallsLeader := c.Syncs().Stalls() && c.Syncs().Longest()+c.Heartbeat >= c.ElectionMin
	hasRandomCause := c.HasRandomLoss() || stallsLeader
	if !hasRandomCause || c.Nodes == 1 || time.Duration(l.Run.Measured) >= needed {
		return ""
	}
	worst := l.observed + unseenElections
	switch outages := unseenElections * float64(c.ElectionMax); {
	case l.Metric.Name == "needless_elections": // It counts them per hour.
		worst = l.observed + unseenElections*float64(time.Hour)/float64(l.Run.Measured)
	case l.Metric.IsTotal():
		worst = l.observed + outages
	case l.Metric.Unit == measure.Nanoseconds:
		worst = max(l.observed, outages)
	}
	if l.holdsAt(worst) {
		return ""
	}
	events := "outages"
	if l.Run.Routing().HasLeader() {
		events = "elections"
	}
	return fmt.Sprintf("random loss or stalls cause rare %s, which the run is too short to show; use %s",
		events, c.FlagFor(needed.Round(time.Second)))
}

// hiddenOutage returns the reason why a limit on outages may be met only because of the load, or "".
func (l metLimit) hiddenOutage() string {
	ofWrites, hasWrites := values.Of(l.Run, "write.unavailable")
	name, region := measure.SplitRegion(l.Metric.Name)
	coversWriters := slices.Contains([]string{"downtime", "unavailable", "write.unavailable"}, name)
	reconnects := l.Run.Running != nil && name != "connect.unavailable" // That metric includes the wait for a silent host.
	switch {
	case l.Run.Running != nil && l.Metric.Name == "unavailable" && hasWrites && !ofWrites.Meets(l.Threshold):
		return "only the reads were served, and write.unavailable exceeds the threshold" // before metric definitions 13
	case reconnects && l.Run.Running.SilentHostBlocks:
		return "a host was silent, and a driver would wait for it indefinitely; " +
			"give the connection string the timeouts of its driver"
	case reconnects && !l.holdsAt(l.observed+float64(l.Run.Running.SilentHostWait)):
		return "a host was silent, and a driver also waits for its timeout there; lower that in the connection string"
	case coversWriters && l.Run.Latency.Commit.Count > 0 && !l.holdsAt(float64(longestCutOff(l.Run, region))):
		return "some clients were cut off for longer, and sent too few commands to show it; raise the load of their region"
	case l.Run.Commands.Errors > 0 && l.pauseEndedOutage():
		return "commands still failed when the load paused, so the end of that outage was not observed"
	}
	return ""
}

// omittedGaps returns the reason why the downtime of a running cluster may meet a threshold only because it leaves out
// short gaps, or "".
func (l metLimit) omittedGaps() string {
	d := l.Run.Downtime
	if l.Metric.Name != "downtime" || d == nil || l.holdsAt(l.observed+float64(d.Omitted)) {
		return ""
	}
	return "it leaves out " + doc.Duration(d.Omitted) + " of gaps below 1s in which no request failed; " +
		"to say which gaps count, use --outage-limit"
}

// hiddenSlowness returns the reason why a closed loop may have missed a slow time that no finding names, or "". The
// stall of a disk or a retransmission is such a time, and so is a fault that begins with the measured period.
func (l metLimit) hiddenSlowness() string {
	name, scope := measure.SplitRegion(l.Metric.Name)
	family, _, _ := strings.Cut(name, ".")
	slowest, known := values.Of(l.Run, measure.InRegion(family+".max", scope))
	isUnsteady := len(l.Config.Faults) > 0 || l.Config.Syncs().Stalls() || l.Config.HasRandomLoss()
	if !known || !isUnsteady || slowest.Meets(l.Threshold) {
		return ""
	}
	return "some commands took longer, and a closed loop sends fewer while the cluster is slow; use --rate"
}

// nearStep returns the reason why a percentile may be met only by the chance share of slow commands, or "". That is so if
// a percentile within its sampling error is more than twice the limit, as the median is if half of the commands are slow.
func (l metLimit) nearStep() string {
	part := values.Scope(l.Run, l.Metric.Name)
	if l.Metric.Statistic != measure.Percentile || !l.Metric.IsLatency() || part == nil || part.Commands.Acknowledged == 0 {
		return ""
	}
	const deviations, step = 3, 2
	q := l.Metric.Quantile
	highest := q + float64(deviations*math.Sqrt(q*(1-q)/float64(part.Commands.Acknowledged)))
	name, scope := measure.SplitRegion(l.Metric.Name)
	family, _, _ := strings.Cut(name, ".")
	neighbour := family + ".p" + strconv.FormatFloat(math.Ceil(1e4*highest)/100, 'f', -1, 64)
	value, known := values.OfRun(l.Run, measure.InRegion(neighbour, scope))
	if !known || l.holdsAt(value/step) {
		return ""
	}
	return neighbour + " is over twice the threshold, so chance decides this percentile; set a threshold on the mean or a higher percentile"
}

// hiddenStaleness returns the reason why a limit on staleness may be met only because of the load or the duration, or "".
func (l metLimit) hiddenStaleness() string {
	r := l.Run
	oldest, _ := values.Of(r, "staleness.max")
	lagsAtEnd := r.Lag != nil && r.Lag.End != nil && *r.Lag.End > r.Lag.Allowance
	if lagsAtEnd && oldest.Value > float64(*r.Lag.End)/2 { // The reads came from the replica that lags.
		return "a replica that serves reads had not caught up when the run ended; end the fault earlier, or lower the load"
	}
	return ""
}

// pauseEndedOutage reports whether an outage began before a pause of the load, and ended during it.
func (l metLimit) pauseEndedOutage() bool {
	outages := outage.Of(l.Run)
	return slices.ContainsFunc(workload.Pauses(l.Config.Arrivals()), func(p workload.Interval) bool {
		return slices.ContainsFunc(outages, func(g result.Gap) bool {
			return g.From < int64(p.From) && int64(p.From) <= g.Until && g.Until < int64(p.To)
		})
	})
}
