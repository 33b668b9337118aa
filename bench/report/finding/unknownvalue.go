package finding

import (
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// WhyUnknown returns a clause that can follow "because", if r has missed x only because its figure is a lower bound.
// Otherwise it returns "". r may be nil.
func WhyUnknown(r *result.Run, x *result.Expectation) string {
	t, err := stat.ParseLimit(x.Threshold)
	if r == nil || err != nil || !x.IsMissed() || x.Value == nil || !x.AtLeast {
		return ""
	}
	exceedsMaximum := !t.AtLeast && !values.Figure{Value: *x.Value}.Meets(t)
	if exceedsMaximum && !IsPlaceholder(r, x.Metric) {
		return ""
	}
	return whyLowerBound(r, x.Metric)
}

// IsPlaceholder reports whether the figure of r for a metric is not a measured time. An operation that is not done counts
// with the rest of the run, however soon it failed.
func IsPlaceholder(r *result.Run, metric string) bool {
	hasEndedUndone := func(o result.Operation) bool {
		return o.Status != result.OperationDone && o.Status != result.OperationUnfinished
	}
	return metric == "operation.duration" && lists.Count(r.Operations, hasEndedUndone) > 0
}

// whyLowerBound returns the reason why the figure of r for a metric is only a lower bound.
func whyLowerBound(r *result.Run, metric string) string {
	name, _ := measure.SplitRegion(metric)
	family, _, _ := strings.Cut(name, ".")
	notDone := lists.Find(r.Operations, func(o result.Operation) bool { return o.Status != result.OperationDone })
	var latency *result.Latency
	if part := values.Scope(r, metric); part != nil && measure.Lookup(name).Statistic != 0 {
		latency = part.NamedLatency(family)
	}
	switch {
	case name == "end.missing" && r.EndState != nil:
		return WhyMembershipIsUnknown(r.EndState)
	case name == "end.leaders" && r.EndState != nil:
		return doc.And(r.EndState.Names(result.NodeSilent)) + " did not answer the request status"
	case family == "lost" && r.FaultWithoutTakeover() != nil:
		return NoTakeover
	case family == "lost":
		return "some of the acknowledged keys could not be read back"
	case family == "operation" && notDone != nil:
		return "the operation (" + OperationAt(notDone) + ") " + HowItEnded(notDone)
	case strings.HasSuffix(name, "unavailable") || name == "downtime":
		return "the end of an outage was not observed"
	case name == "availability":
		return "the run ended before the timeout of an unanswered command"
	case latency != nil && latency.Incomplete():
		return "some commands were never answered, or were waiting in an outage when the run ended"
	}
	return "the run observed only a part of what this metric measures"
}

// WhyMembershipIsUnknown names the running nodes of which e does not say whether they have joined, and what would tell.
// It returns "" if there are none.
func WhyMembershipIsUnknown(e *result.EndState) string {
	names := e.Names(result.NodeNotLeading, result.NodeUnknown)
	if len(names) == 0 {
		return ""
	}
	return "the server config needs the key joined for " + doc.And(names) + " to tell who is in the cluster"
}
