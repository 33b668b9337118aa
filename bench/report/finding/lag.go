package finding

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// laggingReplica finds the voter that falls behind fastest. Its value is the growth of its lag in one second.
func laggingReplica(c *config.Config, r *result.Run) []Finding {
	all := r.Lag.FallingBehind()
	if len(all) == 0 {
		return nil
	}
	worst := slices.MaxFunc(all, func(a, b result.ReplicaLag) int { return cmp.Compare(a.Growth.Rate, b.Growth.Rate) })
	f := Finding{Subject: replicaName(c, worst.Node), Value: values.Figure{Value: worst.Growth.Rate * float64(time.Second)}}
	if worst.Growth.Reset {
		f.Detail = " between snapshots"
	} else if worst.End != nil {
		f.Detail = ", and was " + doc.Duration(*worst.End) + " at the end"
	}
	f.Detail += overGroups(r)
	if limit := worst.Growth.Limit; limit != nil {
		f.Detail += "; it is limited by " + LimitOfReplica(limit)
	}
	others := lists.Filter(all, func(other result.ReplicaLag) bool { return other.Node != worst.Node })
	if len(others) > 0 {
		names := lists.Map(others, func(other result.ReplicaLag) string { return replicaName(c, other.Node) })
		f.Detail += "; the lag of " + doc.And(names) + " grows too"
	}
	return []Finding{f}
}

func laggingReplicaText(f Finding) string {
	return fmt.Sprintf("replica %s keeps falling behind: its lag grows by %s per second%s", f.Subject, timeText(f.Value), f.Detail)
}

// overGroups qualifies the lag of a node with several groups, and is otherwise "".
func overGroups(r *result.Run) string {
	if r.Groups == nil {
		return ""
	}
	return " (on average over its groups, so some may be much further behind)"
}

// hasLaggingReplica reports whether a replica kept falling behind in some run of a side.
func hasLaggingReplica(side result.Side) bool {
	return slices.ContainsFunc(side.Samples, func(s result.Sample) bool { return s.Found(result.FindingLaggingReplica) })
}

// differsInRisk reports whether two sides differ notably in their time at risk.
func differsInRisk(a result.Against) bool {
	return slices.ContainsFunc(a.Lines, func(l result.Line) bool {
		return l.Metric == "at_risk" && l.Ranked() && math.Abs(l.A.Median-l.B.Median) >= float64(NotableLag)
	})
}

// NotableLag is the lag from which a report mentions it. A busy machine or a lost packet causes shorter ones.
const NotableLag = int64(time.Second)

// replicaWasBehind finds the voter that fell furthest behind for a while, although nothing kept it from replicating.
func replicaWasBehind(c *config.Config, r *result.Run) []Finding {
	if r.Lag == nil || len(r.Lag.Replicas) == 0 || len(r.Lag.FallingBehind()) > 0 {
		return nil
	}
	worst := slices.MaxFunc(r.Lag.Replicas, func(a, b result.ReplicaLag) int { return cmp.Compare(a.Slipped, b.Slipped) })
	if worst.Slipped < NotableLag || worst.Max == nil {
		return nil
	}
	f := Finding{Subject: replicaName(c, worst.Node), Value: values.Figure{Value: float64(*worst.Max), AtLeast: worst.MaxAtLeast}}
	if worst.End != nil && *worst.End >= NotableLag {
		f.Detail = ", and was " + doc.Duration(*worst.End) + " behind at the end"
	}
	f.Detail += overGroups(r)
	return []Finding{f}
}

// replicaName returns the name of a replica, with its region if it has one.
func replicaName(c *config.Config, node uint32) string {
	name := smr.NodeID(node).String()
	if regions := c.NodeRegions(); int(node) <= len(regions) && regions[node-1] != "" {
		name += " in " + regions[node-1]
	}
	return name
}

// resourcesOfReplica names the resources of [result.Growth.Limit].
var resourcesOfReplica = map[result.Resource]string{
	result.ResourceCPU:              "its CPU",
	result.ResourceInterface:        "its network interface",
	result.ResourceDisk:             "its disk",
	result.ResourceLink:             "the link to it",
	result.ResourceTCPCongestion:    "TCP's congestion control",
	result.ResourceTCPSendBuffer:    "TCP's send buffer",
	result.ResourceTCPReceiveWindow: "TCP's receive window",
}

// LimitOfReplica names a [result.Growth.Limit], with its evidence.
func LimitOfReplica(b *result.Bottleneck) string {
	name := cmp.Or(resourcesOfReplica[b.Resource], string(b.Resource))
	if b.Resource.IsTCP() {
		return fmt.Sprintf("%s (data waited %.0f%% of the time)", name, 100*b.Busy)
	}
	return fmt.Sprintf("%s (%.0f%% busy)", name, 100*b.Busy)
}

// HadEmptySnapshot reports whether a replica caught up by a snapshot that had no values.
func HadEmptySnapshot(r *result.Run) bool {
	return r.Lag != nil && slices.ContainsFunc(r.Lag.Recoveries, func(recovery result.LagRecovery) bool { return recovery.Stateless })
}
