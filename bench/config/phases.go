package config

import (
	"math"

	"github.com/consbench/consbench/bench/workload"
)

// Load returns the parsed phases of the open loop, or nil if there are none.
func (c *Config) Load() (out []workload.Phase) {
	for _, s := range c.Phases {
		p, err := workload.ParsePhase(s)
		if err != nil {
			return nil // Validate reports the error
		}
		out = append(out, p)
	}
	return out
}

// FollowPhases sets Duration to the total length of the phases and Rate to their mean rate. It does
// nothing if there are no phases.
func (c *Config) FollowPhases() {
	if phases := c.Load(); len(phases) > 0 {
		c.Duration = workload.Length(phases)
		c.Rate = float64(workload.MeanRate(phases))
	}
}

// OpeningRate returns the arrival rate of the warm-up. With phases or a trace, this is the rate of the first
// phase or row in which commands arrive.
func (c *Config) OpeningRate() workload.Rate {
	if c.RateTrace != nil {
		return c.RateTrace.OpeningRate()
	}
	if phases := c.Load(); len(phases) > 0 {
		return workload.OpeningRate(phases)
	}
	return workload.Rate(c.Rate)
}

func (c *Config) validatePhases() (errs []error) {
	if c.RateTrace != nil {
		return Flatten(c.validateTrace())
	}
	if len(c.Phases) > workload.MaxPhases {
		return []error{wrong("phase", "%d phases exceed the limit of %d", len(c.Phases), workload.MaxPhases)}
	}
	for _, s := range c.Phases {
		if _, err := workload.ParsePhase(s); err != nil {
			errs = append(errs, wrong("phase", "%v", err))
		}
	}
	phases := c.Load()
	if len(errs) > 0 || len(phases) == 0 {
		return errs
	}
	length, mean := workload.Length(phases), float64(workload.MeanRate(phases))
	switch {
	case mean == 0:
		errs = append(errs, wrong("phase", "no commands arrive in any phase"))
	case c.Duration != length:
		errs = append(errs, wrong("duration", "%s differs from the total length of the phases, %s; remove this setting", workload.FormatDuration(c.Duration), workload.FormatDuration(length)))
	case math.Abs(c.Rate-mean) > 1e-9*mean:
		errs = append(errs, wrong("rate", "the phases already define the rate; remove this setting"))
	}
	return errs
}
