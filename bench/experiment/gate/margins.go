package gate

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// judgedDetails are the details that can show a harm which no other metric shows.
var judgedDetails = []string{
	"goodput", "response.mean", "response.max", "stale_reads", "staleness.mean", "fast_path", "needless_elections",
	"heartbeats/commit", "operation.catch_up", "operation.catch_up_bytes", "recovery.bytes",
	"groups.recovery.median", "groups.recovery.last", "groups.idle_messages", "groups.idle_bytes",
	"lag.max", "at_risk", "downtime", "availability",
}

// timedByHeartbeats are the metrics that depend on when the next heartbeat is due.
var timedByHeartbeats = []string{"lag.max", "at_risk", "quorum.recovery"}

// judgedMetrics decide whether a simulated run is worse. The other metrics are their parts and variants, or
// have no direction.
var judgedMetrics = lists.Filter(measure.Metrics(), func(m measure.Metric) bool {
	repeatable := m.Exact || isAllocs(m.Name) || isHeap(m.Name)
	return repeatable && (m.Concern != measure.Detail || slices.Contains(judgedDetails, m.Name))
})

// regionalMean is also judged for the clients of each region, because a gain in most regions can hide a harm in one.
var regionalMean = measure.Lookup("response.mean")

// judgedMetricsOf returns the metrics that decide whether a run like r is worse.
func judgedMetricsOf(r *result.Run) []measure.Metric {
	return slices.Concat(judgedMetrics, inRegionsOf(r, regionalMean))
}

// inRegionsOf returns m for the clients in each region of r, or nil if there is only one.
func inRegionsOf(r *result.Run, m measure.Metric) []measure.Metric {
	if len(r.Regions) < 2 {
		return nil
	}
	return lists.Map(r.Regions, func(region result.Region) measure.Metric {
		regional := m
		regional.Name = measure.InRegion(m.Name, region.Name)
		return regional
	})
}

const (
	// faultTolerance replaces [stat.DefaultTolerance] in a workload with faults or loss. There, a gain in one
	// metric moves most others a little. For example, a shorter outage leaves fewer commands to share a batch.
	faultTolerance = 0.05
	// gapTolerance is the least change that counts in the longest of many waits, which every healthy run has.
	gapTolerance = float64(5 * time.Millisecond)
	// failedTolerance is the least share of the offered commands that counts as a change in failed commands.
	failedTolerance = 0.001

	// The margin of a metric is the larger of these multiples of its tolerance, and of its standard
	// deviation between the old side's seeds.
	marginTolerances = 3
	marginDeviations = 1.5

	// sufficientErrors is the margin, in standard errors of the change, within which a sample shows that a build with
	// other random numbers is equal. Two are for the confidence interval, and three for the chance difference itself.
	sufficientErrors = 5
)

// disturbed reports whether the runs of c have faults or lose messages.
func disturbed(c *bench.Config) bool { return len(c.Faults) > 0 || c.Loss > 0 }

// losesMessages reports whether the links of c drop messages at random.
func losesMessages(c *bench.Config) bool {
	schedule, _ := c.Schedule() // Validate reports its errors.
	return c.Loss > 0 || slices.ContainsFunc(schedule, func(f fault.Fault) bool { return f.Verb == fault.Loss })
}

// reference is the old side of a comparison over seeds. It determines which changes matter.
type reference struct {
	config  *bench.Config
	run     *result.Run // of the first seed
	samples []sample
}

// mean returns the mean of a metric, or 0 if it has no value.
func mean(samples []sample, metric string) float64 {
	if all := known(samples, metric); all != nil {
		return stat.Mean(all)
	}
	return 0
}

// judges reports whether a metric can be compared between runs in which events have another order.
func (r *reference) judges(m measure.Metric) bool {
	// After a fault, it depends on whether a buffer grows before or after the middle of the run.
	return m.Name != heapGrowth || !disturbed(r.config)
}

// tolerance returns the change of a mean that is too small to matter, in the unit of the metric.
func (r *reference) tolerance(m measure.Metric) float64 {
	share := stat.DefaultTolerance
	if disturbed(r.config) {
		share = faultTolerance
	}
	least := 0.0
	switch {
	case isAllocs(m.Name):
		least = allocLimit(r.run, m.Name)
	case isHeap(m.Name):
		least = heapSlack(r.run.Heap, m.Name)
	case m.Name == "heartbeats/commit" || m.Name == "catch_up/commit": // Both are rare, so their ratios mean little.
		least = share * mean(r.samples, "messages/commit")
	case m.Name == "availability": // What matters is the change in the share of commands that are not served.
		return max(failedTolerance, share*(1-mean(r.samples, m.Name)))
	case m.Name == "downtime": // It jumps when a gap becomes an outage, so its margin is the shortest outage.
		least = max(gapTolerance, float64(r.run.OrdinaryGap)/marginTolerances)
	case m.Kind == measure.FailureCount:
		least = failedTolerance * float64(r.run.Commands.Offered)
	case slices.Contains(timedByHeartbeats, m.Name):
		least = float64(r.config.Heartbeat)
	case m.Kind == measure.LongestGap || m.Statistic == measure.Maximum || m.Name == restartCatchUp:
		least = gapTolerance
	case m.Kind == measure.ClientLatency && m.Quantile > 0.5 && r.hasOutage():
		// It jumps when an outage affects a few more commands. The gaps of a healthy run have no such effect.
		least = share * mean(r.samples, "unavailable")
	}
	return max(least, share*math.Abs(mean(r.samples, m.Name)))
}

// hasOutage reports whether the runs have an outage. A baseline has only the longest gap of each later seed.
func (r *reference) hasOutage() bool {
	return r.run.LongestOutage > 0 || mean(r.samples, "unavailable") > float64(r.run.OrdinaryGap)
}

// lostBatching returns the rise in a cost per command that shorter outages explain, which adds to its tolerance. The
// commands that wait for an outage share a few batches, so a shorter one leaves more to send one by one.
func (r *reference) lostBatching(m measure.Metric, old, now []sample) float64 {
	perCommand := strings.HasSuffix(m.Name, "/commit") || strings.HasSuffix(m.Name, "/op")
	before, after := r.servingTime(old), r.servingTime(now)
	if !perCommand || after <= before {
		return 0
	}
	return (after/before - 1) * mean(old, m.Name)
}

// servingTime estimates the nanoseconds of a run that are not in an outage. Samples have only the longest outage, so
// it assumes that the others relate to that one as in the first run. It returns 0 if that run has no outage.
func (r *reference) servingTime(samples []sample) float64 {
	var all int64
	for _, f := range r.run.Faults {
		all += f.Unavailable
	}
	if all == 0 || r.run.Unavailable == 0 {
		return 0
	}
	perLongest := float64(all) / float64(r.run.Unavailable)
	duration := float64(r.config.Duration)
	return max(duration-perLongest*mean(samples, "unavailable"), duration/2) // The limit keeps the rise below 100%.
}

// shiftedLag returns the part of a change in the lag that an opposite change in the outage explains, and 0 for other
// metrics. A failed leader starts to lag when its successor commits, so a faster failover raises its lag by the time saved.
func (r *reference) shiftedLag(m measure.Metric, old, now []sample) float64 {
	if m.Name != "lag.max" || !r.hasOutage() || !failedReplicaRuns(r.config) {
		return 0
	}
	saved := meanOutage(old) - meanOutage(now)
	rise := mean(now, m.Name) - mean(old, m.Name)
	switch {
	case saved > 0 && rise > 0:
		return min(saved, rise)
	case saved < 0 && rise < 0:
		return max(saved, rise)
	}
	return 0
}

// meanOutage returns the mean of the longest outages. It includes those of the writes, because reads may continue.
func meanOutage(samples []sample) float64 {
	return max(mean(samples, "unavailable"), mean(samples, "write.unavailable"))
}

// failedReplicaRuns reports whether the target of a fault keeps running or returns. Only then does it have a lag.
func failedReplicaRuns(c *bench.Config) bool {
	schedule, _ := c.Schedule() // Validate reports its errors.
	return slices.ContainsFunc(schedule, func(f fault.Fault) bool {
		heals := f.For > 0 || f.UntilHealed
		return heals || !f.Verb.Stops()
	})
}

// margin returns the harm that the seeds must rule out for a metric to be equal, in the unit of the metric.
func (r *reference) margin(m measure.Metric) float64 {
	return max(r.leastMargin(m), marginDeviations*stat.Deviation(known(r.samples, m.Name)))
}

// leastMargin returns the margin of a metric that does not vary between seeds.
func (r *reference) leastMargin(m measure.Metric) float64 {
	margin := marginTolerances * r.tolerance(m)
	if heap := r.run.Heap; m.Name == heapGrowth && heap != nil { // With some seeds, a large buffer grows late.
		return max(margin, liveSlack/float64(max(heap.Operations, 1)))
	}
	return margin
}

// enough reports whether the seeds so far would show that a build with other random numbers is equal.
func (r *reference) enough() bool {
	// Fewer seeds often lack the rare, costly events, such as the loss of one particular message or a split vote.
	hasFailover := known(r.samples, "election.first_commit") != nil
	if (losesMessages(r.config) || hasFailover) && len(r.samples) < DefaultSeeds {
		return false
	}
	return !slices.ContainsFunc(judgedMetricsOf(r.run), func(m measure.Metric) bool {
		standardError := stat.Deviation(known(r.samples, m.Name)) * math.Sqrt(2/float64(len(r.samples)))
		return r.judges(m) && sufficientErrors*standardError > r.leastMargin(m)
	})
}
