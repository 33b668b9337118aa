package measure

import (
	"cmp"
	"iter"
	"slices"
	"sort"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Outages is the unavailability of a run.
type Outages struct {
	gaps       []Gap
	labeled    []GroupGap // see [Outages.ByGroup]
	ofGroups   bool       // the gaps include those of single groups, so their ends are not sorted
	reach      []smr.Time // with ofGroups: for each gap, a time by which it and all earlier ones have ended
	unfinished Gap        // the gap that is only a lower bound; empty if there is none
	// Resolution is the length above which all gaps are known. Shorter gaps may have been dropped
	// to save memory. It is 0 if none were dropped.
	Resolution smr.Time
}

// NewOutages merges the records of the workers for a period. A gap lies between two
// acknowledgements to any worker, while at least one worker was waiting. Gaps are clipped to the
// period.
func NewOutages(period Gap, workers ...*Availability) *Outages {
	o := &Outages{}
	all := slices.Values([]quiet(nil))
	for i, a := range workers {
		o.Resolution = max(o.Resolution, a.dropped)
		if i == 0 {
			all = a.within(period)
		} else {
			all = intersect(all, a.within(period))
		}
	}
	o.gaps = slices.Grow(o.gaps, lists.SumOf(workers, (*Availability).count))
	var spans []Gap
	for q := range all {
		spans = q.appendSpans(spans[:0])
		o.gaps = appendClipped(o.gaps, union(spans), q.Gap)
	}
	return o
}

// appendSpans appends the waiting spans of q.
func (q quiet) appendSpans(dst []Gap) []Gap { return append(append(dst, q.first), q.more...) }

// within returns the quiet intervals in a period. The last one extends to the end of the period.
func (a *Availability) within(period Gap) iter.Seq[quiet] {
	last := quiet{Gap{a.last, max(period.To, a.last)}, a.first, slices.Clone(a.more)}
	if a.asking {
		last.more = append(last.more, Gap{max(a.since, a.last), max(period.To, a.last)})
	}
	return func(yield func(quiet) bool) {
		yieldClipped := func(q quiet) bool {
			q.Gap = clip(q.Gap, period)
			return q.Length() <= 0 || yield(q)
		}
		for q := range a.stored() {
			if !yieldClipped(q) {
				return
			}
		}
		yieldClipped(last)
	}
}

// intersect returns the intervals in which both workers are quiet, with the waiting spans of both. The spans of an
// interval are valid only until the next one.
func intersect(a, b iter.Seq[quiet]) iter.Seq[quiet] {
	return func(yield func(quiet) bool) {
		next, stop := iter.Pull(b)
		defer stop()
		var spans []Gap
		other, exists := next()
		for q := range a {
			for ; exists; other, exists = next() {
				if both := clip(q.Gap, other.Gap); both.Length() > 0 {
					spans = other.appendSpans(q.appendSpans(spans[:0]))
					spans = union(appendClipped(spans[:0], spans, both))
					if !yield(quiet{Gap: both, more: spans}) {
						return
					}
				}
				if q.To < other.To {
					break
				}
			}
		}
	}
}

// union joins spans that overlap or touch, in place.
func union(spans []Gap) []Gap {
	slices.SortFunc(spans, func(a, b Gap) int { return cmp.Compare(a.From, b.From) })
	out := spans[:0]
	for _, g := range spans {
		if n := len(out); n > 0 && g.From <= out[n-1].To {
			out[n-1].To = max(out[n-1].To, g.To)
		} else if g.Length() > 0 {
			out = append(out, g)
		}
	}
	return out
}

// clip returns the part of g inside frame. Its length is negative if they do not overlap.
func clip(g, frame Gap) Gap { return Gap{max(g.From, frame.From), min(g.To, frame.To)} }

// appendClipped appends the parts of the gaps that lie within the frame.
func appendClipped(dst, gaps []Gap, frame Gap) []Gap {
	for _, g := range gaps {
		if g = clip(g, frame); g.Length() > 0 {
			dst = append(dst, g)
		}
	}
	return dst
}

// At returns the longest gap that was open just before t, if there is one.
func (o *Outages) At(t smr.Time) (longest Gap, open bool) {
	for _, g := range o.Overlapping(t-1, t) {
		if g.Length() > longest.Length() {
			longest, open = g, true
		}
	}
	return longest, open
}

// End drops everything after t.
func (o *Outages) End(t smr.Time) {
	o.gaps = slices.DeleteFunc(o.gaps, func(g Gap) bool { return g.From >= t })
	for i := range o.gaps {
		o.gaps[i].To = min(o.gaps[i].To, t)
	}
	for i := range o.labeled {
		o.labeled[i].To = min(o.labeled[i].To, t)
	}
}

// MarkUnfinished marks the gap that was open just before t as an outage that had not ended.
func (o *Outages) MarkUnfinished(t smr.Time) { o.unfinished, _ = o.At(t) }

// Unfinished reports whether an outage that had not ended counts towards During(from, to), which is
// then a lower bound.
func (o *Outages) Unfinished(from, to smr.Time) bool {
	g := o.unfinished
	return g.Length() > 0 && g.From < to && g.To > from && !g.BelongsToNext(from, to)
}

// IsUnfinished reports whether g, one of the gaps of o, is an outage that had not ended.
func (o *Outages) IsUnfinished(g Gap) bool { return o.unfinished.Length() > 0 && g == o.unfinished }

// BelongsToNext reports whether g extends past to and starts nearer to to than to from.
func (g Gap) BelongsToNext(from, to smr.Time) bool { return g.To > to && to-g.From < g.From-from }

// Overlapping returns the gaps that overlap [from, to), sorted by time. The caller must not change them.
func (o *Outages) Overlapping(from, to smr.Time) []Gap {
	end := sort.Search(len(o.gaps), func(i int) bool { return o.gaps[i].From >= to })
	if o.ofGroups {
		first := sort.Search(end, func(i int) bool { return o.reach[i] > from })
		return lists.Filter(o.gaps[first:end], func(g Gap) bool { return g.To > from })
	}
	first := sort.Search(end, func(i int) bool { return o.gaps[i].To > from })
	return o.gaps[first:end]
}

// setReach must be called after gaps were added or removed anywhere but at the end.
func (o *Outages) setReach() {
	if !o.ofGroups {
		return
	}
	o.reach = make([]smr.Time, len(o.gaps))
	latest := -smr.Never
	for i, g := range o.gaps {
		latest = max(latest, g.To)
		o.reach[i] = latest
	}
}

// Without returns a copy of o without the gaps that drop selects.
func (o *Outages) Without(drop func(Gap) bool) *Outages {
	rest := &Outages{gaps: slices.DeleteFunc(slices.Clone(o.gaps), drop), ofGroups: o.ofGroups, Resolution: o.Resolution}
	rest.setReach()
	if slices.Contains(rest.gaps, o.unfinished) {
		rest.unfinished = o.unfinished
	}
	return rest
}

// Longest returns the length of the longest gap, or 0 if there was none.
func (o *Outages) Longest() smr.Time { return o.During(-smr.Never, smr.Never) }

// During returns the length of the longest gap that overlaps [from, to). For a fault at from and
// the next fault at to, that is the gap from the last acknowledgement before the fault to the
// first one after it. The next fault's gap starts slightly before to and must not be attributed to
// this fault. A gap that extends past to and starts nearer to to than to from is therefore cut off
// at to.
func (o *Outages) During(from, to smr.Time) smr.Time {
	var longest smr.Time
	for _, g := range o.Overlapping(from, to) {
		if g.BelongsToNext(from, to) {
			g.To = to
		}
		longest = max(longest, g.Length())
	}
	return longest
}

// Gaps returns the gaps of at least the given length, sorted by time.
func (o *Outages) Gaps(atLeast smr.Time) []Gap {
	return lists.Filter(o.gaps, func(g Gap) bool { return g.Length() >= atLeast })
}
