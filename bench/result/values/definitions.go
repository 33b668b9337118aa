package values

import (
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// redefinition is a change in the meaning of some metrics.
type redefinition struct {
	version int // the first version of [measure.Definitions] that has the new meaning
	affects func(metric string) bool

	// only selects the runs that it affects, if those are special.
	only func(*result.Run) bool
	// except selects the runs that have the same value either way, if it affects runs in general.
	except func(*result.Run) bool
}

// redefinitions lists what each version changed.
var redefinitions = []redefinition{
	// The measurement of rates, latencies and quantiles was corrected.
	{version: 1, affects: inFamily("throughput", "goodput", "unavailable", "response", "service", "commit")},
	{version: 1, affects: isFirstPercentile},

	// The first commit after an election is that of the earliest region.
	{version: 2, affects: hasPrefix("election.first_commit")},

	// Commands, outages and failovers that did not finish count as lower bounds, and each election belongs to the fault
	// that caused it.
	{version: 3, affects: inFamily("response", "service"), except: answeredAll},
	{version: 3, affects: inFamily("unavailable", "needless_elections")},
	{version: 3, affects: isOfFailovers},

	// The entries that a replica has missed, and their acknowledgements, count as catch-up.
	{version: 4, affects: inFamily("messages/commit", "wire_bytes/commit", "catch_up/commit"), except: neverLagged},

	// An acknowledgement to any load generator of the process ends the gap of a group.
	{version: 5, affects: hasPrefix("unavailable", "read.unavailable", "write.unavailable", "operation.pause"), only: sharesGroupGaps},

	// A command that a fault or an operation interrupts belongs to the period of that event.
	{version: 6, affects: coversCommandsOfPeriod, only: hasEvents},

	// Faults that begin together have the same unavailability, and the drain no longer counts in commands/sync.
	{version: 7, affects: hasPrefix("election.unavailable"), only: HasSimultaneousFaults},
	{version: 7, affects: inFamily("commands/sync")},

	// Unanswered commands, and those of an unfinished outage, rank above all others. The default load of programs and
	// servers has separate times for reads and writes.
	{version: 8, affects: isTimeOfCommands, only: hasUnknownTimes},
	{version: 8, affects: isTimeOfOneKind, only: hasDefaultLoad},

	// The limit of an outage is measured, and downtime is that of the worst-served clients. Every region can have an
	// unfinished outage, and the commands that waited in one count as unanswered.
	{version: 9, affects: inFamily("downtime")},
	{version: 9, affects: isAvailability, only: hasUnknownTimes},
	{version: 9, affects: isAvailability, only: endsInRegionalOutage},
	{version: 9, affects: isTimeOfCommands, only: endsInRegionalOutage},
	{version: 9, affects: isOfPeriod, only: periodsDependOnLimit},

	// All clients have the same, higher limit of an outage, and the end of the load creates none. The clients of each
	// replica have their own gaps, and the pause of an operation is that of the worst-served clients. A removed replica
	// does not catch up.
	{version: 10, affects: inFamily("downtime")},
	{version: 10, affects: hasPrefix("operation.pause"), only: hasFurtherClientSets},
	{version: 10, affects: isOfPeriod, only: periodsDependOnFactor},
	{version: 10, affects: dependsOnFinalOutage, only: mayEndInLocalOutage},
	{version: 10, affects: hasPrefix("restart.catch_up"), only: changesMembers},

	// A short gap is no outage if the leader has lost only the quorum for elections.
	{version: 11, affects: inFamily("downtime"), only: mayLackOnlyElectionQuorum},

	// While commands fail one after another, the gap lasts until the next acknowledgement.
	{version: 12, affects: dependsOnGaps, only: mayHaveFailedInTurn},

	// The longest gaps are those of the worst-served clients. The idle time of the others does not count in the pause of
	// an operation while a region is cut off.
	{version: 13, affects: isLongestGap, only: hasSeveralClientSets},
	{version: 13, affects: hasPrefix("operation.pause"), only: mayHaveCutOffRegion},
	// The stall at the start of a fault is judged by the earlier limit of an outage.
	{version: 13, affects: inFamily("downtime"), only: mayHaveRaisedLimit},
	// A command that is waiting in an outage stays with that outage.
	{version: 13, affects: coversCommandsOfPeriod, only: mayHaveEventInOutage},

	// On the in-process network, the replicas share their entries instead of copying and verifying them.
	{version: 14, affects: inFamily("throughput", "goodput", "floor", "cpu/commit", "cpu/op"), only: isInProcess},
	{version: 14, affects: inFamily("response", "service", "commit", "execution", "read", "write"), only: isInProcess},
	// A gap continues after a failure if the next command has to wait too.
	{version: 14, affects: dependsOnGaps, only: mayHaveFailedCommands},
}

// Redefined reports whether a metric of r, which was recorded with the given version of
// [measure.Definitions], has another meaning than it has today. Such a value must not be compared
// with a current one.
func Redefined(r *result.Run, definitions int, metric string) bool {
	return slices.ContainsFunc(redefinitions, func(c redefinition) bool {
		return definitions < c.version && c.affects(metric) && (c.only == nil || c.only(r)) && (c.except == nil || !c.except(r))
	})
}

// RedefinedInGeneral is like [Redefined] if no run is at hand. It leaves out the changes that affect only special runs.
func RedefinedInGeneral(definitions int, metric string) bool {
	return slices.ContainsFunc(redefinitions, func(c redefinition) bool {
		return definitions < c.version && c.affects(metric) && c.only == nil
	})
}

// inFamily selects the metrics whose name up to the first dot is one of families.
func inFamily(families ...string) func(string) bool {
	return func(metric string) bool {
		metric, _ = measure.SplitRegion(metric)
		family, _, _ := strings.Cut(metric, ".")
		return slices.Contains(families, family)
	}
}

func hasPrefix(prefixes ...string) func(string) bool {
	return func(metric string) bool {
		return slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(metric, prefix) })
	}
}

// isFirstPercentile reports whether a metric is a percentile that is older than version 1.
func isFirstPercentile(metric string) bool {
	_, statistic, _ := strings.Cut(metric, ".")
	isNewer := inFamily("read", "write", "staleness", "operation", "execution")
	return strings.HasPrefix(statistic, "p") && !isNewer(metric)
}

func isOfFailovers(metric string) bool {
	return strings.HasPrefix(metric, "election.") && metric != "election.split_votes"
}

// dependsOnGaps reports whether a metric is the length of gaps, or belongs to a period that an outage may end.
func dependsOnGaps(metric string) bool {
	return isLongestGap(metric) || hasPrefix("downtime", "operation.pause", "quorum.recovery")(metric) || isOfPeriod(metric)
}

var isLongestGap = hasPrefix("unavailable", "read.unavailable", "write.unavailable", "election.unavailable")

// hasSeveralClientSets reports whether r has gaps of other sets than all clients and their groups.
func hasSeveralClientSets(r *result.Run) bool { return hasFurtherClientSets(r) || r.Writes != nil }

func mayHaveCutOffRegion(r *result.Run) bool { return len(r.Regions) > 1 && len(r.Faults) > 0 }

// mayHaveRaisedLimit reports whether a fault of r may have raised the limit of an outage.
func mayHaveRaisedLimit(r *result.Run) bool {
	hadOneLimit := r.Downtime != nil && r.Downtime.Limit == r.Downtime.HighestLimit
	return len(r.Faults) > 0 && !hadOneLimit
}

// mayHaveEventInOutage reports whether a fault or an operation of r may have begun during the outage of another.
func mayHaveEventInOutage(r *result.Run) bool {
	hadNoOutage := r.Downtime != nil && r.Downtime.Outages == 0 && !mayHaveRaisedLimit(r)
	return len(r.Faults)+len(r.Operations) > 1 && !hadNoOutage
}

// mayHaveFailedCommands reports whether a command of r may have failed. Only programs and servers fail commands, and
// consbench cannot see inside those.
func mayHaveFailedCommands(r *result.Run) bool {
	return r.Commands.Unknown > 0 && !r.Covers(result.AspectInternals)
}

func mayHaveFailedInTurn(r *result.Run) bool {
	return r.Commands.Unknown > 1 && mayHaveFailedCommands(r)
}

func isAvailability(metric string) bool { return metric == "availability" }

func isOfPeriod(metric string) bool {
	_, scope := measure.SplitRegion(metric)
	return measure.IsPeriod(scope)
}

func coversCommandsOfPeriod(metric string) bool {
	return isOfPeriod(metric) && !strings.HasPrefix(metric, "throughput@")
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

// isInProcess leaves out programs, whose nodes have their own processes and so never share entries.
func isInProcess(r *result.Run) bool {
	return r.Network == config.NetworkInproc && r.Protocol != smr.ExecName
}

func answeredAll(r *result.Run) bool { return r.Commands.Acknowledged == r.Commands.Offered }

func hasEvents(r *result.Run) bool { return len(r.Faults)+len(r.Operations) > 0 }

func hasDefaultLoad(r *result.Run) bool { return r.WriteOutage != nil }

// neverLagged reports whether no replica of r can have had to catch up.
func neverLagged(r *result.Run) bool { return !hasEvents(r) && r.PerCommit.CatchUp == 0 }

// sharesGroupGaps reports whether r has groups with regions or with several load generators.
func sharesGroupGaps(r *result.Run) bool {
	return r.Groups != nil && (len(r.Regions) > 0 || r.Groups.Loops > 1)
}

// periodsDependOnLimit reports whether r has a gap that slow responses may explain. Only such a gap can end a period
// under one limit of an outage and not under another.
func periodsDependOnLimit(r *result.Run) bool {
	wasDismissed := func(g result.Gap) bool { return !g.Kind.Interrupts() && g.Length() > int64(50*time.Millisecond) }
	slows := func(f result.Fault) bool { return f.Amount != "" }
	mayBeSlow := len(r.Regions) > 0 || r.State.Unsteady() || len(r.Overloads) > 0 || slices.ContainsFunc(r.Faults, slows)
	hasOutagePeriod := slices.ContainsFunc(r.Periods, func(p result.Period) bool { return p.Outage })
	return mayBeSlow && hasOutagePeriod || slices.ContainsFunc(r.Gaps, wasDismissed)
}

// periodsDependOnFactor is like [periodsDependOnLimit] for a limit of five instead of three response times.
func periodsDependOnFactor(r *result.Run) bool {
	isUncertain := func(g result.Gap) bool {
		mayBeBelowLimit := r.Downtime != nil && 3*g.Length() <= 5*r.Downtime.HighestLimit
		return g.Kind.Interrupts() && (mayBeBelowLimit || g.Until > r.Measured && !g.AtLeast)
	}
	return periodsDependOnLimit(r) || slices.ContainsFunc(r.Gaps, isUncertain)
}

// hasFurtherClientSets reports whether r has sets of clients that the pause of an operation used to leave out.
func hasFurtherClientSets(r *result.Run) bool {
	return len(r.Regions) > 1 || !r.Routing().HasLeader() || hasDefaultLoad(r)
}

func dependsOnFinalOutage(metric string) bool {
	return isAvailability(metric) || isTimeOfCommands(metric)
}

// mayEndInLocalOutage reports whether r may have ended in an outage of one region or of the clients of one replica. Older
// files do not have the latter. It needs a lasting fault that slows replicas, or that is too recent for a failover.
func mayEndInLocalOutage(r *result.Run) bool {
	longest := r.Latency.Response.Max
	mayKeepWaiting := func(f result.Fault) bool {
		lasts := f.Skipped == "" && (f.Until == nil || *f.Until >= r.Measured)
		return lasts && longest != nil && (f.Amount != "" || r.Measured-f.At <= *longest)
	}
	hasLocalSets := len(r.Regions) > 1 || !r.Routing().HasLeader()
	return hasLocalSets && slices.ContainsFunc(r.Faults, mayKeepWaiting)
}

// mayLackOnlyElectionQuorum reports whether r counted a short gap as an outage, and lost a quorum that was large enough to
// allow a smaller one for commits.
func mayLackOnlyElectionQuorum(r *result.Run) bool {
	allowsSmallerQuorum := func(g result.Gap) bool { return 2*g.LostQuorum.Size > g.LostQuorum.Voters+1 }
	hasShortOutage := r.Downtime != nil && r.Downtime.BelowLimit > 0
	return hasShortOutage && r.Routing().HasLeader() && slices.ContainsFunc(r.Gaps, allowsSmallerQuorum)
}

func changesMembers(r *result.Run) bool {
	return slices.ContainsFunc(r.Operations, func(o result.Operation) bool { return len(o.Changes) > 0 })
}

// endsInRegionalOutage reports whether a region, its reads or its writes had an unfinished gap.
func endsInRegionalOutage(r *result.Run) bool {
	isUnfinished := func(k *result.Kind) bool { return k != nil && k.UnavailableAtLeast }
	return slices.ContainsFunc(r.Regions, func(g result.Region) bool {
		return g.UnavailableAtLeast || isUnfinished(g.Reads) || isUnfinished(g.Writes)
	})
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

// HasSimultaneousFaults reports whether two injected faults of r were scheduled for the same time.
func HasSimultaneousFaults(r *result.Run) bool {
	injected := lists.Filter(r.Faults, func(f result.Fault) bool { return f.Skipped == "" })
	return len(lists.Distinct(injected, func(f result.Fault) int64 { return f.Intended })) < len(injected)
}
