package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// observation is what a group of workers saw of the availability of the cluster.
type observation struct {
	gaps     []*measure.Availability
	shortest smr.Time // the shortest response time, or Never
	ended    smr.Time // when the last worker stopped waiting, since the start of the period
	together bool     // several groups count as one, so an acknowledgement from any of them ends a gap
}

// within returns the gaps in a period.
func (seen observation) within(period measure.Gap) *measure.Outages {
	o := measure.NewOutages(period, seen.gaps...)
	if !seen.together {
		o.AddGroups(period, seen.gaps...)
	}
	return o
}

// outagesIn returns the gaps in an observation. The section "Gaps at the ends of a run" of
// docs/contributing/validation.md defines how the two ends of the period are treated.
func (r *Run) outagesIn(seen observation) *measure.Outages {
	length := r.To - r.From
	all, shortest, ended := seen.gaps, seen.shortest, seen.ended
	first := smr.Never
	for _, a := range all {
		first = min(first, a.FirstAcknowledged())
	}
	if first >= length { // nothing was acknowledged in the period
		o := seen.within(measure.Gap{To: length})
		o.MarkUnfinished(length)
		return o
	}
	if shortest == smr.Never { // only the probe of an external cluster had responses
		shortest = 0
	}

	observed := measure.Gap{To: ended + 1} // only a gap that never ended reaches past ended
	if r.startedNormally(first) {
		observed.From = shortest
		// Groups that are led from a remote region give their first responses later.
		slowest := measure.SlowestNode(all...)
		if r.Config.Topology != "" && slowest < length && r.startedNormally(slowest) {
			observed.From = max(shortest, slowest)
		}
	}
	o := seen.within(observed)
	end := min(length+shortest, ended)
	last, open := o.At(length)
	switch {
	case open && last.To > ended:
		o.End(end)
		o.MarkUnfinished(length)
	case open && r.endedByHealing(o, last, shortest):
		// No commands arrive after the period, so the last gap may also have lasted until the slowest one was answered.
		o.End(end)
		if underLoad, _ := o.At(length); r.faultSince(underLoad.From) || r.endedByHealing(o, underLoad, shortest) {
			o.MarkUnfinished(length)
		}
	default:
		o.End(max(end, last.To))
	}
	return o
}

// startedNormally reports whether the wait for the first acknowledgement, which arrived at first, is
// only the result of starting the period with no commands in flight.
func (r *Run) startedNormally(first smr.Time) bool {
	faults := r.injected()
	return !r.Config.Cold && first <= smr.Time(r.Config.ElectionMax) && (len(faults) == 0 || smr.Time(faults[0].Record.At) >= first) &&
		(len(r.Operations) == 0 || smr.Time(r.Operations[0].Start()) >= first)
}

// endedByHealing reports whether last, the gap that was open at the end of the period, may have ended
// only because all faults were healed then. A gap is taken for the ordinary wait between two responses
// if it is no longer than twice the shortest response time, or than another gap since the latest fault.
func (r *Run) endedByHealing(o *measure.Outages, last measure.Gap, shortest smr.Time) bool {
	faults := r.injected()
	if !r.endsWithFault() {
		return false
	}
	ordinary := 2 * shortest
	if latest := smr.Time(faults[len(faults)-1].Record.At); latest < last.From {
		ordinary = max(ordinary, o.During(latest, last.From))
	}
	return last.Length() > ordinary
}

// isDisturbed reports whether the run had a fault, an operation or a cold start.
func (r *Run) isDisturbed() bool { return len(r.injected())+len(r.Operations) > 0 || r.Config.Cold }

// endsWithFault reports whether a fault was in force at the end of the period.
func (r *Run) endsWithFault() bool { return slices.ContainsFunc(r.injected(), r.lastsUntilEnd) }

func (r *Run) lastsUntilEnd(f *inject.Applied) bool { return f.Until >= r.To-r.From }

// unfinishedOutages says which commands were still in an outage when the faults were healed at the end of the period.
// Their responses in the drain do not show how long the outage would have lasted.
type unfinishedOutages struct{ reads, writes bool }

func (u unfinishedOutages) any() bool { return u.reads || u.writes }

// findUnfinished returns the unfinished outages that may have delayed the clients in the region of a set. That of another
// region has not, if only that region is cut off. A local set has few gaps, and by chance its last one
// may be the longest, so that one counts only if it is an outage.
func (r *Run) findUnfinished(of clientSet) (u unfinishedOutages) {
	if !r.endsWithFault() {
		return u
	}
	cutOff := lists.FlatMap(lists.Filter(r.injected(), r.lastsUntilEnd), r.cutOffBy)
	isApart := func(clients clientSet) bool {
		inOtherRegion := of.region != anyRegion && clients.region != anyRegion && clients.region != of.region
		return inOtherRegion && slices.Contains(cutOff, r.regionOf(clients)) && !slices.Contains(cutOff, r.regionOf(of))
	}
	add := func(clients clientSet, isUnfinished bool) {
		u.reads = u.reads || isUnfinished && clients.kind != measure.OnlyWrites
		u.writes = u.writes || isUnfinished && clients.kind != measure.OnlyReads
	}
	for clients, o := range r.gaps {
		add(clients, !clients.isLocal() && o.Unfinished(0, smr.Never))
	}
	for _, s := range r.services {
		add(s.clients, s.unfinished && !isApart(s.clients))
	}
	return u
}

// faultSince reports whether a fault began at t or later.
func (r *Run) faultSince(t smr.Time) bool {
	return slices.ContainsFunc(r.injected(), func(f *inject.Applied) bool { return smr.Time(f.Record.At) >= t })
}

// injected returns the faults that were not skipped.
func (r *Run) injected() []*inject.Applied {
	return lists.Filter(r.Faults, func(f *inject.Applied) bool { return f.Record.Skipped == "" })
}

// faultRecords returns the faults, each with the longest gap of any clients between it and the next injected fault. Faults
// that were scheduled for the same time share that gap, because nothing shows which of them caused it.
func (r *Run) faultRecords(gaps map[clientSet]*measure.Outages) []result.Fault {
	out := make([]result.Fault, len(r.Faults))
	next := smr.Never
	var following *result.Fault
	for i, s := range slices.Backward(r.Faults) {
		f := &out[i]
		if *f = s.Record; f.Skipped != "" {
			continue
		}
		if following != nil && following.Intended != f.Intended {
			next = smr.Time(following.At)
		}
		at := smr.Time(f.At)
		until := max(next, at+1)
		earlier := lists.Filter(r.events().inForce.At(at), func(other *inject.Applied) bool {
			return other.Record.Intended < f.Intended
		})
		for _, clients := range r.connectedSets(lists.FlatMap(earlier, r.cutOffBy)) {
			o := gaps[clients]
			f.Unavailable = max(f.Unavailable, int64(o.During(at, until)))
			f.UnavailableAtLeast = f.UnavailableAtLeast || o.Unfinished(at, until) && r.endsInGap(clients)
		}
		f.Resumed, f.CutOff = r.resumed(s, gaps[allClients], until), r.cutOffBy(s)
		following = f
	}
	return out
}

// resumed returns [result.Fault.Resumed]. next is the time of the next fault.
func (r *Run) resumed(f *inject.Applied, o *measure.Outages, next smr.Time) *int64 {
	if f.Leader == smr.None || !r.Hidden.Has(result.AspectElections) || r.Config.Network == config.NetworkSim {
		return nil
	}
	var longest measure.Gap
	for _, gap := range o.Overlapping(smr.Time(f.Record.At), min(f.Until, next)) {
		if gap.Length() > longest.Length() && !gap.BelongsToNext(smr.Time(f.Record.At), next) {
			longest = gap
		}
	}
	if longest.Length() == 0 || o.IsUnfinished(longest) {
		return nil
	}
	return new(int64(longest.To))
}
