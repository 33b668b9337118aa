package result

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/support/lists"
)

// Together returns the first of several resources, with the others in [Bottleneck.Also]. It returns nil if there are none.
func Together(all []Bottleneck) *Bottleneck {
	if len(all) == 0 {
		return nil
	}
	first := all[0]
	first.Also = Together(all[1:])
	return &first
}

// Candidates returns b and the resources that were nearly exhausted at the same time. b may be nil.
func (b *Bottleneck) Candidates() (all []*Bottleneck) {
	for ; b != nil; b = b.Also {
		all = append(all, b)
	}
	return all
}

// Names reports whether a resource is among the [Bottleneck.Candidates].
func (b *Bottleneck) Names(r Resource) bool { return b != nil && (b.Resource == r || b.Also.Names(r)) }

// SameKind reports whether b and other name the same kind of resource, on whichever replica.
func (b *Bottleneck) SameKind(other *Bottleneck) bool {
	if !b.Saturated && !other.Saturated && b.isModelled() && other.isModelled() { // Both only say that nothing is saturated.
		return true
	}
	return b.Resource == other.Resource && b.Saturated == other.Saturated &&
		b.WhileServing().Resource == other.WhileServing().Resource
}

// isModelled reports whether b has the utilizations of a cost model.
func (b *Bottleneck) isModelled() bool { return b.CPU > 0 || b.Interface > 0 }

// TypicalBottleneck summarizes bottlenecks, of which some may be nil. It returns the one with the median
// utilization among those of the most frequent kind, without the details in which they differ. If no resource
// was saturated, it returns the busiest. It returns nil if there are none.
func TypicalBottleneck(all []*Bottleneck) *Bottleneck {
	all = lists.Filter(all, func(b *Bottleneck) bool { return b != nil })
	if len(all) == 0 {
		return nil
	}
	frequent := slices.MaxFunc(all, func(a, b *Bottleneck) int {
		return cmp.Compare(lists.Count(all, a.SameKind), lists.Count(all, b.SameKind))
	})
	all = lists.Filter(all, frequent.SameKind)
	slices.SortStableFunc(all, func(a, b *Bottleneck) int { return cmp.Compare(a.Utilization(), b.Utilization()) })
	typical := *all[len(all)/2]
	if !typical.Saturated {
		const noise = 0.05 // of a utilization, between seeds
		typical = *all[len(all)-1]
		typical.BusyAtMost = typical.BusyAtMost || typical.Busy > all[0].Busy+noise
	}
	for _, b := range all {
		if b.Amount != typical.Amount {
			typical.Amount = 0
		}
		if b.Node != typical.Node {
			typical.Node = 0
		}
		typical.Leader = typical.Leader && b.Leader
		typical.FreeCPU = typical.FreeCPU && b.FreeCPU
		typical.Batches = typical.Batches && b.Batches
		typical.SyncBound = typical.SyncBound && b.SyncBound
		typical.From = min(typical.From, b.From)
		typical.Until = max(typical.Until, b.Until)
	}
	if slices.ContainsFunc(all, func(b *Bottleneck) bool { return b.Until == 0 }) {
		typical.From, typical.Until, typical.Length = 0, 0, 0
	}
	typical.Otherwise = TypicalBottleneck(lists.Map(all, func(b *Bottleneck) *Bottleneck { return b.Otherwise }))
	typical.Also = TypicalBottleneck(lists.Map(all, func(b *Bottleneck) *Bottleneck { return b.Also }))
	typical.AtOtherTimes = TypicalBottleneck(lists.Map(all, func(b *Bottleneck) *Bottleneck { return b.AtOtherTimes }))
	return &typical
}

// KnownLimit returns Limit or, for a run of an older file, the busiest resource of its cost model. It may return nil.
func (r *Run) KnownLimit() *Bottleneck { return cmp.Or(r.Limit, r.Bottleneck()) }

func (s *Sample) knownLimit() *Bottleneck { return cmp.Or(s.Limit, s.Bottleneck) }

// Limit returns what limited most good runs of s; see [TypicalBottleneck] and [Run.KnownLimit].
func (s *Side) Limit() *Bottleneck {
	return TypicalBottleneck(lists.Map(lists.Pointers(s.Samples), (*Sample).knownLimit))
}

// Limit is like [Side.Limit]. It returns nil if p is nil.
func (p *SweepPoint) Limit() *Bottleneck {
	if p == nil {
		return nil
	}
	return TypicalBottleneck(lists.Map(p.Samples, func(s SweepSample) *Bottleneck { return s.knownLimit() }))
}
