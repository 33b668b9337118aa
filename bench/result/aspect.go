package result

import "slices"

// Aspect is a part of a system that consbench observes or controls if it runs the replicas itself.
// Other systems hide some aspects, and their results then lack the data.
type Aspect string

// The aspects of a system.
const (
	AspectCommits   Aspect = "commits"   // what the replicas commit and apply, and its latency and cost
	AspectElections Aspect = "elections" // the events of elections
	AspectStorage   Aspect = "storage"   // the logs, which follow the run's storage settings
	AspectTimers    Aspect = "timers"    // the timeouts, which follow the run's settings
	AspectProcesses Aspect = "processes" // the processes of the replicas, including their CPU time
	AspectInternals Aspect = "internals" // what happens within a replica: commit latency, entries, log bytes and allocations
)

// Aspects is a set of aspects.
type Aspects []Aspect

// AllAspects returns every aspect.
func AllAspects() Aspects {
	return Aspects{AspectCommits, AspectElections, AspectStorage, AspectTimers, AspectProcesses, AspectInternals}
}

// Has reports whether a is in the set.
func (s Aspects) Has(a Aspect) bool { return slices.Contains(s, a) }

// Covers reports whether the run observed or controlled an aspect of its system.
func (r *Run) Covers(a Aspect) bool { return !r.Service && !r.Hidden.Has(a) }

// Hide records the aspects that the system hides.
func (r *Run) Hide(hidden Aspects) {
	r.Service, r.Hidden = true, nil
	for _, a := range AllAspects() {
		if !hidden.Has(a) {
			r.Service, r.Hidden = false, hidden
		}
	}
}
