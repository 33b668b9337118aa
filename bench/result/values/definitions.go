package values

import (
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// answeredOnly is the last version of [measure.Definitions] in which latencies left out the commands
// that were never answered.
const answeredOnly = 2

// missedAsCatchUp is the first version of [measure.Definitions] in which all entries that a replica has
// missed count as catch-up.
const missedAsCatchUp = 4

// sharedGroupGaps is the first version of [measure.Definitions] in which the load generators of a process
// measure the gaps of a group together.
const sharedGroupGaps = 5

// interruptedCommands is the first version of [measure.Definitions] in which a command that a fault interrupts
// belongs to the period of that fault.
const interruptedCommands = 6

// sharedFaultGaps is the first version of [measure.Definitions] in which faults that begin together have the same
// unavailability.
const sharedFaultGaps = 7

// rankedLast is the first version of [measure.Definitions] in which the unanswered commands, and those of an unfinished
// outage, rank above all others.
const rankedLast = 8

// measuredOutageLimit is the first version of [measure.Definitions] in which the limit of an outage is measured, every
// region can have an unfinished outage, and availability leaves out the commands that waited in one.
const measuredOutageLimit = 9

// separateKinds is the first version of [measure.Definitions] in which the default load of programs and servers has the
// latencies of reads and of writes.
const separateKinds = 8

// Redefined reports whether a metric of r, which was recorded with the given version of
// [measure.Definitions], has another meaning than it has today. Such a value must not be compared
// with a current one.
func Redefined(r *result.Run, definitions int, metric string) bool {
	if definitions < sharedGroupGaps && usesSharedGaps(r, metric) {
		return true
	}
	if definitions < interruptedCommands && dependsOnInterruptions(r, metric) {
		return true
	}
	if definitions < sharedFaultGaps && strings.HasPrefix(metric, "election.unavailable") && HasSimultaneousFaults(r) {
		return true
	}
	if definitions < measuredOutageLimit && dependsOnOutageLimit(r, metric) {
		return true
	}
	if definitions < separateKinds && r.WriteOutage != nil && isTimeOfOneKind(metric) {
		return true
	}
	if definitions < rankedLast && isTimeOfCommands(metric) && hasUnknownTimes(r) {
		return true
	}
	latency := strings.HasPrefix(metric, "response.") || strings.HasPrefix(metric, "service.")
	if latency && definitions == answeredOnly && r.Commands.Acknowledged == r.Commands.Offered {
		definitions++ // no command was left out, so the next version gives the same value
	}
	if strings.HasSuffix(metric, "/commit") && !mayHaveLagged(r) {
		definitions = max(definitions, missedAsCatchUp) // the earlier versions give the same value
	}
	return measure.Corrected(metric, definitions)
}

// dependsOnOutageLimit reports whether a metric of r may change with the rules for outages.
func dependsOnOutageLimit(r *result.Run, metric string) bool {
	if metric == "availability" {
		return hasUnknownTimes(r) || endsInRegionalOutage(r)
	}
	if isTimeOfCommands(metric) && endsInRegionalOutage(r) {
		return true
	}
	// Only a gap that slow responses may explain can end a period under one limit and not under the other.
	_, scope := measure.SplitRegion(metric)
	wasDismissed := func(g result.Gap) bool { return !g.Kind.Interrupts() && g.Length() > int64(50*time.Millisecond) }
	slows := func(f result.Fault) bool { return f.Amount != "" }
	mayBeSlow := len(r.Regions) > 0 || r.State.Unsteady() || len(r.Overloads) > 0 || slices.ContainsFunc(r.Faults, slows)
	hasOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage })
	return measure.IsPeriod(scope) && (mayBeSlow && hasOutagePeriod || slices.ContainsFunc(r.Gaps, wasDismissed))
}

// endsInRegionalOutage reports whether a region, its reads or its writes had an unfinished gap.
func endsInRegionalOutage(r *result.Run) bool {
	isUnfinished := func(k *result.Kind) bool { return k != nil && k.UnavailableAtLeast }
	return slices.ContainsFunc(r.Regions, func(g result.Region) bool {
		return g.UnavailableAtLeast || isUnfinished(g.Reads) || isUnfinished(g.Writes)
	})
}

// isTimeOfCommands reports whether a metric summarizes the times for which clients waited for their commands.
func isTimeOfCommands(metric string) bool {
	metric, _ = measure.SplitRegion(metric)
	family, _, _ := strings.Cut(metric, ".")
	switch family {
	case "response", "service", "read", "write":
		return measure.Lookup(metric).Statistic != 0
	}
	return strings.HasPrefix(metric, "operation.p99") || metric == "operation.max_during" || metric == "groups.slowest"
}

func isTimeOfOneKind(metric string) bool {
	return isTimeOfCommands(metric) && (strings.HasPrefix(metric, "read.") || strings.HasPrefix(metric, "write."))
}

// hasUnknownTimes reports whether r has unanswered commands, or faults and an outage that had not ended.
func hasUnknownTimes(r *result.Run) bool {
	isUnfinished := func(metric string) bool {
		f, _ := Of(r, metric)
		return f.AtLeast
	}
	endsInOutage := slices.ContainsFunc([]string{"unavailable", "read.unavailable", "write.unavailable"}, isUnfinished)
	return r.Commands.Acknowledged < r.Commands.Offered || len(r.Faults) > 0 && endsInOutage
}

// mayHaveLagged reports whether a replica of r may have had to catch up.
func mayHaveLagged(r *result.Run) bool {
	return len(r.Faults) > 0 || len(r.Operations) > 0 || r.PerCommit.CatchUp > 0
}

// usesSharedGaps reports whether a metric of r rests on the gaps of groups with regions or several load generators.
func usesSharedGaps(r *result.Run, metric string) bool {
	metric, _ = measure.SplitRegion(metric)
	switch metric {
	case "unavailable", "read.unavailable", "write.unavailable", "operation.pause":
		return r.Groups != nil && (len(r.Regions) > 0 || r.Groups.Loops > 1)
	}
	return false
}

// dependsOnInterruptions reports whether a metric of r covers the commands of a period, and r may have interrupted some.
func dependsOnInterruptions(r *result.Run, metric string) bool {
	metric, scope := measure.SplitRegion(metric)
	return measure.IsPeriod(scope) && metric != "throughput" && len(r.Faults)+len(r.Operations) > 0
}

// HasSimultaneousFaults reports whether two injected faults of r were scheduled for the same time.
func HasSimultaneousFaults(r *result.Run) bool {
	injected := lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" })
	return len(lists.Distinct(injected, func(f result.Fault) int64 { return f.Intended })) < len(injected)
}
