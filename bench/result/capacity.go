package result

import "github.com/consbench/consbench/bench/support/lists"

// Capacity is the result of the search of --clients max. The figures of a result come from later runs with the
// chosen clients, and not from the probes.
type Capacity struct {
	Clients int `json:"clients"` // the fewest that came close to the highest throughput
	// AtLeast says what came before the limit of the cluster, if anything did. The throughput is then only a
	// lower bound on the capacity.
	AtLeast string          `json:"at_least,omitempty"`
	Probes  []CapacityProbe `json:"probes"` // ascending by clients; empty if the first one failed
}

// CapacityProbe is a short, correct run without faults.
type CapacityProbe struct {
	Clients    int      `json:"clients"`
	Measured   int64    `json:"measured_ns"`
	Throughput float64  `json:"throughput_per_s"`
	Response   float64  `json:"response_mean_ns"` // a mean, because a probe may have too few samples for percentiles
	Limit      Resource `json:"limit"`
	Busy       float64  `json:"busy"` // the highest utilization or share of waiting in [Run.Limit]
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

// ExpectSaturation removes the warnings about saturation from a run that was meant to saturate the cluster.
func (r *Run) ExpectSaturation() {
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
