package result

import (
	"time"

	"github.com/consbench/consbench/bench/support/lists"
)

// Capacity is the result of the search of --clients max. The figures of a result come from later runs with the
// chosen clients, and not from the probes.
type Capacity struct {
	Clients int `json:"clients"` // the fewest that came close to the highest throughput
	// AtLeast says what came before the limit of the cluster, if anything did. The throughput is then only a
	// lower bound on the capacity.
	AtLeast string          `json:"at_least,omitempty"`
	Probes  []CapacityProbe `json:"probes"` // ascending by clients; empty if the first one failed

	Need    Need          `json:"need,omitzero"` // the peak of a shorter run is uncertain; older files have none
	Planned time.Duration `json:"-"`             // the part of that duration that the budget of the search allows
}

// Need is the duration that a run needs for its throughput to hold in longer runs and with other seeds.
type Need struct {
	Duration time.Duration `json:"duration_ns"`
	Cause    NeedCause     `json:"cause"`
}

// NeedCause says what a run that is too short fails to represent.
type NeedCause string

// The causes of a [Need].
const (
	NeedSizes     NeedCause = "sizes"     // the mix of sizes
	NeedSnapshots NeedCause = "snapshots" // the snapshots that share a disk with the log
	NeedDatabase  NeedCause = "database"  // the commits of the database
	NeedSyncs     NeedCause = "syncs"     // the distribution of the sync latency
	NeedRounds    NeedCause = "rounds"    // the rounds in which clients get their responses
	NeedVariation NeedCause = "variation" // a variation that was measured, whatever its cause is
	NeedSeeds     NeedCause = "seeds"     // a difference between seeds that longer runs do not remove

	NeedCongestion   NeedCause = "congestion"   // the slow changes of TCP's congestion windows
	NeedConfirmation NeedCause = "confirmation" // whatever kept a much longer run from confirming the result
)

// IsUnmet reports whether the throughput of a run of the given duration is uncertain. A need is an estimate that
// changes a little with each search, so three quarters of it are enough.
func (n Need) IsUnmet(duration time.Duration) bool {
	return n.Cause == NeedSeeds || duration < n.Duration/4*3
}

// CapacityProbe is a short, correct run without faults.
type CapacityProbe struct {
	Clients    int      `json:"clients"`
	Measured   int64    `json:"measured_ns"`
	Throughput float64  `json:"throughput_per_s"`
	Response   float64  `json:"response_mean_ns"` // a mean, because a probe may have too few samples for percentiles
	Limit      Resource `json:"limit"`
	Busy       float64  `json:"busy"`                  // the highest utilization or share of waiting in [Run.Limit]
	CrowdedOut bool     `json:"crowded_out,omitempty"` // see [CPUUsers.CrowdedOut]
}

// Chosen returns the probe with the chosen clients. It returns nil if there is none, or if c is nil.
func (c *Capacity) Chosen() *CapacityProbe {
	if c == nil {
		return nil
	}
	return lists.Find(c.Probes, func(p CapacityProbe) bool { return p.Clients == c.Clients })
}

// IsLowerBound reports whether the search ended before the cluster was saturated. It returns false if c is nil.
func (c *Capacity) IsLowerBound() bool { return c != nil && c.AtLeast != "" }

// CrowdedOutFirst is the [Capacity.AtLeast] of a peak that was measured while other programs took the CPUs.
const CrowdedOutFirst = "other programs took most of the CPUs"

// After returns the result of the search in view of the limit of the runs that followed it. If other programs crowded
// those out, that is a copy of c that is a lower bound. c and limit may be nil.
func (c *Capacity) After(limit *Bottleneck) *Capacity {
	if c == nil || c.IsLowerBound() || !limit.CrowdedOut() {
		return c
	}
	bounded := *c
	bounded.AtLeast = CrowdedOutFirst
	return &bounded
}

// CrowdedOut reports whether unrelated programs took the CPUs while the cluster was serving. b may be nil.
func (b *Bottleneck) CrowdedOut() bool { return b != nil && b.WhileServing().Users.CrowdedOut() }

// ExpectSaturation removes the warnings about saturation from a run that was meant to saturate the cluster. If other
// programs crowded the run out instead, its Capacity becomes a lower bound.
func (r *Run) ExpectSaturation() {
	r.Capacity = r.Capacity.After(r.Limit)
	all := r.CodedWarnings()
	r.Warnings, r.WarningCodes = []string{}, nil
	for _, w := range all {
		if w.Code != WarnSaturated {
			r.Warn(w.Code, w.Text)
		}
	}
}

// CapacityMargin returns the share by which the chosen probe may fall short of the best one. Live probes get a
// wider margin, because they are noisy.
func CapacityMargin(simulated bool) float64 {
	if simulated {
		return 0.03
	}
	return 0.05
}
