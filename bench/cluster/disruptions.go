package cluster

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
)

// DisruptionWatcher is implemented by a system whose user can cause a failover at any time.
type DisruptionWatcher interface {
	// Disruptions returns those that have been seen so far. The measured period must have begun.
	Disruptions() Disruptions
}

// Disruptions are the events that distinguish a short outage of a running cluster from a stall of a busy machine. Their
// times count from the start of the measured period.
type Disruptions struct {
	Failures []measure.Gap  // the times in which requests of the clients failed
	Changes  []ServerChange // in order of time, without those of the warm-up
}

// ServerChange says that another server has taken over within a time.
type ServerChange struct {
	measure.Gap
	Former, Successor string // their addresses or identities
}

// FailedDuring reports whether a request failed during a gap.
func (d *Disruptions) FailedDuring(g measure.Gap) bool {
	return slices.ContainsFunc(d.Failures, func(f measure.Gap) bool { return f.From <= g.To && g.From <= f.To })
}

// ChangedDuring reports whether the server may have changed during a gap.
func (d *Disruptions) ChangedDuring(g measure.Gap) bool {
	return slices.ContainsFunc(d.Changes, func(c ServerChange) bool { return c.From <= g.To && g.From <= c.To })
}
