package result

import (
	"slices"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/smr"
)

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

// aspectNeeds maps each aspect to the capability without which a backend hides it. The aspect with the stored name
// "internals" needs only Commits: a library has it, and [Run.Opaque] says that it does not show its messages and logs.
var aspectNeeds = map[Aspect]*capability.Capability{
	AspectCommits:   capability.HostedReplicas,
	AspectElections: capability.HostedReplicas,
	AspectTimers:    capability.HostedReplicas,
	AspectStorage:   capability.OwnProcesses,
	AspectProcesses: capability.OwnProcesses,
	AspectInternals: capability.Commits,
}

// Aspects is a set of aspects.
type Aspects []Aspect

// AllAspects returns every aspect.
func AllAspects() Aspects {
	return Aspects{AspectCommits, AspectElections, AspectStorage, AspectTimers, AspectProcesses, AspectInternals}
}

// HiddenBy returns the aspects that every system on backend b hides.
func HiddenBy(b capability.Backend) Aspects {
	return slices.DeleteFunc(AllAspects(), func(a Aspect) bool { return aspectNeeds[a].On(b) })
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

// SetBackend derives Service, Hidden and Opaque from the capabilities of backend b. The other arguments add what
// the replicas of this run hide beyond that.
func (r *Run) SetBackend(b capability.Backend, alsoHidden Aspects, alsoOpaque bool) {
	r.Hide(slices.Concat(HiddenBy(b), alsoHidden))
	r.Opaque = alsoOpaque || !r.Service && !capability.Traffic.On(b)
	if b == capability.RunningServers && r.Running == nil {
		r.Running = new(Running)
	}
}

// Backends is the inverse of [Run.SetBackend]. It returns the set of backends whose capabilities fit the stored
// fields. A test ensures that all of them have the same metrics.
func (r *Run) Backends() capability.Backend {
	if r.Running != nil {
		return capability.RunningServers
	}
	fitting := capability.All &^ capability.RunningServers
	// narrow ignores a field that no remaining backend explains, because the replicas may hide more than their backend.
	narrow := func(c *capability.Capability, has bool) {
		rest := fitting &^ c.Backends()
		if has {
			rest = fitting & c.Backends()
		}
		if rest != 0 {
			fitting = rest
		}
	}
	hidesCommits := r.Hidden.Has(AspectInternals) || r.Protocol == smr.ExecName // Old results of --exec have no Hidden.
	narrow(capability.HostedReplicas, !r.Service)
	narrow(capability.Commits, !hidesCommits)
	narrow(capability.Traffic, !r.Opaque)
	narrow(capability.SimulatedTime, r.Network == config.NetworkSim)
	return fitting
}
