package finding

import (
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// MissingValue says why a run has no value for a metric.
type MissingValue struct {
	Cause MissingCause
	// Count and Needed are the samples or failovers that a percentile has and needs, if it has too few.
	Count, Needed uint64
}

// MissingCause identifies the reason for a [MissingValue].
type MissingCause uint8

// Causes of missing values.
const (
	NotMeasured        MissingCause = iota // the run does not record the metric, for none of the reasons below
	NoSuchPeriod                           // the metric names a period that the run does not have
	NoSuchRegion                           // the metric names a region without clients
	NoCommands                             // no command was offered
	NoOpenLoop                             // availability needs an open loop
	NoReads                                // the metric needs a workload with reads
	NoSamples                              // nothing was recorded in the histogram of a latency
	TooFewSamples                          // a percentile of a latency needs more samples
	CoarseClock                            // a latency is too short for the clock of the machine
	NoExecution                            // the protocol has no execution latency
	NoObservedFailover                     // no failover was observed up to the phase of the metric
	SeveralGroups                          // each group holds its own elections, which the run does not record
	TooFewFailovers                        // a percentile over failovers needs more of them
	NoOperation                            // the schedule has no operation
	NoOperationSamples                     // no operation has enough samples for its p99
	NoRestart                              // no replica restarted
	NoQuorumLoss                           // no client waited for a quorum to return
	NoObservedLag                          // the lag of the replicas was not observed
	NoEndState                             // the run has no end state, or that does not say who leads
	NoLossCount                            // the lost writes were not counted
	NoPreference                           // the schedule prefers no leader
)

// WhyMissing returns the reason why [values.Of] has no figure of r for a metric.
func WhyMissing(r *result.Run, metric string) MissingValue {
	name, scope := measure.SplitRegion(metric)
	family, _, _ := strings.Cut(name, ".")
	m, part := measure.Lookup(name), values.Scope(r, metric)
	needed := measure.Needs(name)
	isOfKind := family == "read" || family == "write" || family == "staleness" || name == "stale_reads"
	because := func(cause MissingCause) MissingValue { return MissingValue{Cause: cause} }
	switch {
	case family == "lost":
		return because(NoLossCount)
	case needed != nil && !needed.On(r.Backends()):
		return because(NotMeasured)
	case part == nil && measure.IsPeriod(scope):
		return because(NoSuchPeriod)
	case part == nil:
		return because(NoSuchRegion)
	case family == "lag" || family == "at_risk":
		return because(NoObservedLag)
	case name == "leader.away":
		return because(NoPreference)
	case family == "end":
		return because(NoEndState)
	case r.Groups != nil && (m.Kind == measure.PerFailover || name == "leader_changes"):
		return because(SeveralGroups)
	case m.Kind == measure.PerFailover:
		return whyNoFailoverValue(r, m)
	case family == "operation" && len(r.Operations) == 0:
		return because(NoOperation)
	case strings.HasPrefix(name, "operation.p99"):
		return because(NoOperationSamples)
	case (family == "restart" || family == "recovery") && len(r.Totals.Recoveries) == 0:
		return because(NoRestart)
	case name == "quorum.recovery":
		return because(NoQuorumLoss)
	case r.Commands.Offered == 0:
		return because(NoCommands)
	case name == "availability":
		return because(NoOpenLoop)
	case isOfKind && r.Reads == nil:
		return because(NoReads)
	case family == "execution" && r.Latency.Execution == nil && r.Totals.Commits > 0:
		return because(NoExecution)
	case family == "staleness" && r.Staleness != nil:
		return whyNoLatency(&r.Staleness.Age, m)
	}
	if l := part.NamedLatency(family); l != nil && m.Statistic != 0 {
		return whyNoLatency(l, m)
	}
	return because(NotMeasured)
}

// whyNoLatency returns the reason why l lacks the statistic m.
func whyNoLatency(l *result.Latency, m measure.Metric) MissingValue {
	switch {
	case l.Count == 0:
		return MissingValue{Cause: NoSamples}
	case m.Statistic == measure.Percentile && !measure.Enough(l.Count, m.Quantile):
		return MissingValue{Cause: TooFewSamples, Count: l.Count, Needed: measure.SamplesFor(m.Quantile)}
	case l.Min != nil && !l.Resolves(float64(*l.Min)):
		return MissingValue{Cause: CoarseClock}
	}
	return MissingValue{Cause: NotMeasured}
}

// whyNoFailoverValue returns the reason why r lacks m, which is a statistic over its failovers.
func whyNoFailoverValue(r *result.Run, m measure.Metric) MissingValue {
	family, statistic, _ := strings.Cut(m.Name, ".")
	phase, _, _ := strings.Cut(statistic, ".")
	count := uint64(len(values.OfFailovers(r, family+"."+phase)))
	switch {
	case count > 0 && m.Statistic == measure.Percentile:
		return MissingValue{Cause: TooFewFailovers, Count: count, Needed: measure.SamplesFor(m.Quantile)}
	case len(r.Failovers()) == 0:
		return MissingValue{Cause: NoObservedFailover}
	}
	return MissingValue{Cause: NotMeasured}
}

// missingTexts has the words for each cause that has no counts.
var missingTexts = map[MissingCause]string{
	NotMeasured:        "it was not measured in this run",
	NoSuchPeriod:       "the run has no such period",
	NoSuchRegion:       "the run has no clients in that region",
	NoCommands:         "no command was sent",
	NoOpenLoop:         "the clients of a closed loop send nothing during an outage; use --rate, or set a threshold on downtime",
	NoReads:            "the workload has no reads; add --read-ratio, or set a threshold on a metric of all commands",
	NoSamples:          "there were no samples",
	CoarseClock:        "the clock of this machine is too coarse for such short times",
	NoExecution:        "the protocol has only commit latency",
	NoObservedFailover: "no fault caused a failover that was observed",
	SeveralGroups:      "each group holds its own elections; set a threshold on groups.recovery.last instead",
	NoOperation:        "the run had no operation",
	NoOperationSamples: "no operation had 1,000 samples",
	NoRestart:          "no replica restarted",
	NoQuorumLoss:       "no client waited for a lost quorum to return",
	NoObservedLag:      "the lag was not observed",
	NoPreference:       "the schedule has no operation prefer",
	NoLossCount:        "it needs --allow-lost-writes, and a leader at the end of the run",
	NoEndState:         "it needs --server and a fault, and end.leaders also a status that names the leader",
}

// Text returns the reason as a clause that can follow "because", with advice if there is any.
func (v MissingValue) Text() string {
	counts := fmt.Sprintf("(%s of %s)", doc.Count(v.Count), doc.Count(v.Needed))
	switch v.Cause {
	case TooFewSamples:
		return "there were too few samples " + counts + "; run longer"
	case TooFewFailovers:
		return "there were too few failovers " + counts + "; repeat the fault, or use consbench elections"
	}
	return missingTexts[v.Cause]
}
