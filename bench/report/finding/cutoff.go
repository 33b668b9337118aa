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

// longestCutOff returns the longest time of the measured period for which one fault cut off the clients of a region, or
// those of any region if that is "".
func longestCutOff(r *result.Run, region string) (longest int64) {
	for _, f := range r.Faults {
		if f.CutOff != nil && (region == "" || slices.Contains(f.CutOff, region)) {
			longest = max(longest, min(*cmp.Or(f.Until, &r.Measured), r.Measured)-f.At)
		}
	}
	return longest
}

// stillCutOff returns the regions that were cut off at the end of a run, unless other clients were in an outage too.
func stillCutOff(r *result.Run) []string {
	regions := cutOffDuring(r, r.Measured-1, r.Measured)
	if len(regions) == len(r.Regions) {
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
