package collect

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// cost returns the work of the processors, or nil if it was not counted.
func (r *Run) cost(measured int64) *result.Cost {
	replicas, clients := r.Outcome.ReplicaWork, r.Outcome.ClientWork
	if replicas == nil {
		return nil
	}
	c := &result.Cost{Replicas: lists.Map(replicas, workOf), Clients: lists.Map(clients, workOf)}
	if r.Config.Network != config.NetworkSim {
		c.CPU = int64(r.CPU)
	} else if measured > 0 {
		c.Bottleneck = r.bottleneck(c, float64(measured), r.onlyLeader(), func(i int) bool {
			return r.Replicas[i].Live && c.Replicas[i].Done.Turns > 0
		})
	}
	return c
}

func workOf(w cluster.ProcessorWork) result.Work {
	return result.Work{Busy: int64(w.Busy), Sending: int64(w.Sending), Receiving: int64(w.Receiving), Done: w.Work}
}

// bottleneck finds the busiest resource that commands wait for in a simulated run. A leader does not wait
// for the slowest followers, unless they serve clients or the others are too few for a quorum. tookPart reports
// whether the replica with an index counts towards a quorum.
func (r *Run) bottleneck(c *result.Cost, period float64, leader smr.NodeID, tookPart func(int) bool) *result.Bottleneck {
	share := func(ns int64) float64 { return min(1, float64(ns)/period) } // an interruption shortens the period
	_, quorum := r.Config.Quorums()
	var all []result.Bottleneck
	spare, anyInterface := -quorum, 0.0
	for i, w := range c.Replicas {
		b := result.Bottleneck{Resource: result.ResourceCPU, Node: uint32(i + 1), CPU: share(w.Busy), Interface: share(max(w.Sending, w.Receiving))}
		if b.Interface >= b.CPU {
			b.Resource = result.ResourceInterface
		}
		if all, anyInterface = append(all, b), max(anyInterface, b.Interface); tookPart(i) {
			spare++
		}
	}
	slices.SortStableFunc(all, func(a, b result.Bottleneck) int { return cmp.Compare(b.Utilization(), a.Utilization()) })
	i := 0
	follows := func(node uint32) bool { return smr.NodeID(node) != leader && c.Replicas[node-1].Done.Proposed == 0 }
	for r.Protocol.Routing().HasLeader() && i < spare && all[i].Utilization() >= result.Saturation && follows(all[i].Node) {
		i++
	}
	b := all[i]
	b.Bypassed = i
	b.Leader = smr.NodeID(b.Node) == leader
	if cores := int64(r.Config.Cores); cores > 0 {
		busy := lists.SumOf(slices.Concat(c.Replicas, c.Clients), func(w result.Work) int64 { return w.Busy })
		if share(busy/cores) > b.Utilization() {
			b = result.Bottleneck{Resource: result.ResourceSharedCPUs, CPU: share(busy / cores), Interface: anyInterface}
		}
	}
	b.Saturated = b.Utilization() >= result.Saturation
	return &b
}

// onlyLeader returns the replica that was the leader for the whole measured period, or None.
func (r *Run) onlyLeader() smr.NodeID {
	replaced := slices.ContainsFunc(r.Leaders, func(id smr.NodeID) bool { return id != r.Leader })
	if replaced || !r.Protocol.Routing().HasLeader() {
		return smr.None
	}
	return r.Leader
}

// saturation returns a warning if a resource was busy all the time, and "" otherwise. That need not be
// the limit of the cluster, because commands that wait share messages, and then cost less.
func (r *Run) saturation(run *result.Run) string {
	b := run.Bottleneck()
	if b == nil || !b.Saturated || r.Config.Cost == "" || time.Duration(run.Measured) < time.Millisecond {
		return ""
	}
	if limit := run.Limit.WhileServing(); limit.Is(result.ResourceRate) && limit.Batches {
		return "" // The CPU kept up, and may have much room left.
	}
	return fmt.Sprintf("the load saturates %v under --cost %s: throughput can grow only through larger batches, if at all", b, r.Config.Cost)
}
