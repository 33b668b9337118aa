package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file finds the regions whose clients a fault has cut off; see [result.Fault.CutOff].

// cutOffDuring returns the regions whose clients were cut off at some time between from and until.
func cutOffDuring(r *result.Run, from, until int64) (regions []string) {
	for _, f := range r.Faults {
		if f.At < until && (f.Until == nil || from < *f.Until) {
			regions = append(regions, f.CutOff...)
		}
	}
	return lists.Unique(regions)
}

// cutBehind returns the fault that had cut off the region of a gap in the middle of that gap, or nil.
func cutBehind(r *result.Run, gap result.Gap) *result.Fault {
	middle := gap.From + gap.Length()/2
	return lists.Find(r.Faults, func(f result.Fault) bool {
		return slices.Contains(f.CutOff, gap.Region) && f.At <= middle && (f.Until == nil || middle < *f.Until)
	})
}

// longestCutOff returns the longest time of the measured period for which one fault cut off clients.
func longestCutOff(r *result.Run) (longest int64) {
	for _, f := range r.Faults {
		if f.CutOff != nil {
			longest = max(longest, min(*cmp.Or(f.Until, &r.Measured), r.Measured)-f.At)
		}
	}
	return longest
}

// areAllCutOff reports whether the clients of all regions were cut off at a time.
func areAllCutOff(r *result.Run, at int64) bool {
	return len(r.Regions) > 0 && len(cutOffDuring(r, at, at+1)) == len(r.Regions)
}

// stillCutOff returns the regions that were cut off at the end of a run, unless other clients were in an outage too.
func stillCutOff(r *result.Run) []string {
	regions := cutOffDuring(r, r.Measured-1, r.Measured)
	if areAllCutOff(r, r.Measured-1) {
		return regions
	}
	isOpenElsewhere := func(g result.Gap) bool {
		return g.AtLeast && g.Kind.Interrupts() && !slices.Contains(regions, g.Region)
	}
	if slices.ContainsFunc(r.Gaps, isOpenElsewhere) {
		return nil
	}
	return regions
}
