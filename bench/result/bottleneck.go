package result

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Resource is something whose capacity a cost model limits.
type Resource string

// The resources of a cost model.
const (
	ResourceCPU        Resource = "cpu"         // the CPU of a replica
	ResourceInterface  Resource = "interface"   // the network interface of a replica, in its busier direction
	ResourceSharedCPUs Resource = "shared_cpus" // all CPUs of --cores together
)

// Saturation is the utilization from which a resource counts as saturated.
const Saturation = 0.95

// Bottleneck describes the busiest resource of a run with a cost model. A utilization is the share of
// the measured period in which a resource was busy.
type Bottleneck struct {
	Resource  Resource `json:"resource"`
	Node      uint32   `json:"node,omitempty"`   // the replica that has the resource; 0 for shared CPUs
	Leader    bool     `json:"leader,omitempty"` // that replica was the leader throughout the period
	Saturated bool     `json:"saturated"`        // the utilization of the resource is at least [Saturation]
	CPU       float64  `json:"cpu"`              // utilization of that replica's CPU, or of the shared CPUs
	Interface float64  `json:"interface"`        // utilization of that replica's interface; for shared CPUs, of the busiest one

	Bypassed int `json:"bypassed,omitempty"` // the number of saturated followers that a quorum does not need, which are left out
}

// Utilization returns the utilization of the busiest resource. It is 0 if b is nil.
func (b *Bottleneck) Utilization() float64 {
	if b == nil {
		return 0
	}
	return max(b.CPU, b.Interface)
}

// String returns a phrase such as "the leader's interface (100%; CPU 42%)".
func (b *Bottleneck) String() string {
	cpu, nic := fmt.Sprintf("%.0f%%", 100*b.CPU), fmt.Sprintf("%.0f%%", 100*b.Interface)
	whose := fmt.Sprintf("n%d's", b.Node)
	if b.Leader {
		whose = "the leader's"
	}
	switch {
	case !b.Saturated && b.Bypassed > 0:
		return fmt.Sprintf("no CPU or interface of the quorum is saturated (at most %.0f%%)", max(1, 100*b.Utilization()))
	case !b.Saturated:
		return fmt.Sprintf("no CPU or interface is saturated (at most %.0f%%)", max(1, 100*b.Utilization()))
	case b.Resource == ResourceSharedCPUs:
		return "the shared CPUs (" + cpu + "; interface " + nic + ")"
	case b.Resource == ResourceInterface:
		return whose + " interface (" + nic + "; CPU " + cpu + ")"
	}
	return whose + " CPU (" + cpu + "; interface " + nic + ")"
}

// Bottleneck returns the busiest resource of r, or nil if r has no cost model.
func (r *Run) Bottleneck() *Bottleneck {
	if r.Cost == nil {
		return nil
	}
	return r.Cost.Bottleneck
}

// Bottleneck returns the bottleneck of the good run with the median utilization, or nil if there is none.
func (s *Side) Bottleneck() *Bottleneck {
	return medianBottleneck(s.Samples, func(s Sample) *Bottleneck { return s.Bottleneck })
}

// Bottleneck is like [Side.Bottleneck]. It returns nil if p is nil.
func (p *SweepPoint) Bottleneck() *Bottleneck {
	if p == nil {
		return nil
	}
	return medianBottleneck(p.Samples, func(s SweepSample) *Bottleneck { return s.Bottleneck })
}

// Bottleneck returns the point that shows what limits the throughput of c, and its bottleneck. That is
// the result of a search, or else the point with the highest throughput.
func (c *SweepCurve) Bottleneck() (at *SweepPoint, b *Bottleneck) {
	if c.Found != nil && c.Found.Value != "" {
		at = c.PointAt(c.Found.Value)
	} else if len(c.Points) > 0 {
		at = new(slices.MaxFunc(c.Points, func(a, b SweepPoint) int {
			return cmp.Compare(a.Values["throughput"].Median, b.Values["throughput"].Median)
		}))
	}
	return at, at.Bottleneck()
}

func medianBottleneck[S any](samples []S, of func(S) *Bottleneck) *Bottleneck {
	all := lists.Filter(lists.Map(samples, of), func(b *Bottleneck) bool { return b != nil })
	if all == nil {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *Bottleneck) int { return cmp.Compare(a.Utilization(), b.Utilization()) })
	return all[len(all)/2]
}
