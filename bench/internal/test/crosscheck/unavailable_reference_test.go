package crosscheck

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// This file recomputes the longest gaps from the section "The worst-served clients" of docs/reports/metrics.md.

// everybody is the audience that includes all others.
var everybody = audience{worker: everyWorker, reads: true, writes: true}

// partsOf returns the audiences that count towards the figures of a larger one.
func (r *recording) partsOf(whole audience) []audience {
	if len(r.run.Regions) == 1 {
		whole.worker = everyWorker
	}
	return slices.DeleteFunc(r.audiences(), func(a audience) bool {
		if whole.worker != everyWorker && a.worker != whole.worker {
			return true
		}
		if a.replica != smr.None {
			return !whole.writes && r.bypass
		}
		return a.reads && !whole.reads || a.writes && !whole.writes
	})
}

// gapsOf returns the gaps of an audience.
func (r *recording) gapsOf(a audience) []gap {
	if r.gapsByAudience == nil {
		r.gapsByAudience = map[audience][]gap{}
	}
	if _, known := r.gapsByAudience[a]; !known {
		r.gapsByAudience[a] = r.seenBy(a).gaps()
	}
	return r.gapsByAudience[a]
}

// endsInGap reports whether the last gap of an audience makes its figures lower bounds for certain, or possibly.
func (r *recording) endsInGap(a audience) (must, may bool) {
	isUnfinished := func(g gap) bool { return g.unfinished }
	if !slices.ContainsFunc(r.gapsOf(a), isUnfinished) {
		return false, false
	}
	must = slices.ContainsFunc(r.gapsOf(audience{worker: everyWorker, reads: a.reads, writes: a.writes}), isUnfinished)
	for _, v := range r.verdicts() {
		must = must || v.audience == a && v.unfinished
		may = may || v.audience == a && v.mayBeUnfinished
	}
	return must, must || may
}

// unavailable returns the longest gap of any part of an audience.
func (r *recording) unavailable(whole audience) figure {
	f := figure{known: len(r.seenBy(whole).offered()) > 0}
	for _, a := range r.partsOf(whole) {
		for _, g := range r.gapsOf(a) {
			f.value = max(f.value, float64(g.length()))
		}
		must, may := r.endsInGap(a)
		f.mustBeBound, f.mayBeBound = f.mustBeBound || must, f.mayBeBound || may
	}
	return f
}

// connectedAt returns the audiences whose gaps are charged to a fault. They have no clients that an earlier one has cut off.
func (r *recording) connectedAt(f fault) []audience {
	var cutOff []string
	for _, earlier := range r.faults {
		if earlier.from < f.from && earlier.has(f.from) {
			cutOff = append(cutOff, r.run.Faults[earlier.index].CutOff...) // checkFaults checks these regions.
		}
	}
	connected := slices.DeleteFunc(r.audiences(), func(a audience) bool {
		return a.worker == everyWorker || slices.Contains(cutOff, r.run.Regions[a.worker].Name)
	})
	if cutOff == nil || len(connected) == 0 {
		return r.audiences()
	}
	return connected
}

// unavailableAfter returns the unavailability that is charged to fault i.
func (r *recording) unavailableAfter(i int) (longest sample) {
	from, next := r.faults[i].from, never
	if later := slices.IndexFunc(r.faults, func(f fault) bool { return f.from > from }); later >= 0 {
		next = r.faults[later].from
	}
	for _, a := range r.connectedAt(r.faults[i]) {
		must, may := r.endsInGap(a)
		// Only the result can tell whether a possible interruption was one.
		isBound := must || may && r.run.Faults[r.faults[i].index].UnavailableAtLeast
		for _, g := range r.gapsOf(a) {
			if g.from >= next || g.to <= from {
				continue
			}
			if g.to > next && next-g.from < g.from-from {
				g.to, g.unfinished = next, false
			}
			longest = sample{max(longest.value, g.length()), longest.unfinished || g.unfinished && isBound}
		}
	}
	return longest
}
