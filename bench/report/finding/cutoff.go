package finding

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file describes the two sides of a fault that cut off the clients of some regions; see [result.Fault.CutOff].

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

// sidesOfCut says who waited for how long around an outage of clients that were cut off. It returns "" for another outage.
func sidesOfCut(r *result.Run, gap result.Gap) string {
	middle := gap.From + gap.Length()/2
	cutOff := cutOffDuring(r, middle, middle+1)
	if !slices.Contains(cutOff, gap.Region) {
		return ""
	}
	outages := lists.Filter(r.Gaps, func(g result.Gap) bool {
		return g.Region != "" && g.Kind.Interrupts() && g.From < gap.Until && gap.From < g.Until
	})
	inside := func(of string) []result.Gap {
		return lists.Filter(outages, func(g result.Gap) bool { return g.Of == of && slices.Contains(cutOff, g.Region) })
	}
	all, writes, reads := inside(""), inside("writes"), inside("reads")
	// In a closed loop, a client that waits for a write sends no reads. Under a light load, short gaps of all commands are
	// only the times between two reads.
	gotNothing := 2*lists.MaxOf(all, result.Gap.Length) > lists.MaxOf(writes, result.Gap.Length)
	var text string
	switch {
	case writes != nil && reads != nil:
		text = clientsIn(writes) + " could not write for " + longestOf(writes) + ", and "
		if clientsIn(reads) != clientsIn(writes) {
			text += clientsIn(reads) + " "
		}
		text += "could not read for " + longestOf(reads)
	case gotNothing:
		text = clientsIn(all) + " got no response for " + longestOf(all)
	case writes != nil:
		text = clientsIn(writes) + " could not write for " + longestOf(writes) + ", but could still read"
	default:
		return ""
	}
	outside := lists.Filter(outages, func(g result.Gap) bool { return !slices.Contains(cutOff, g.Region) })
	switch {
	case areAllCutOff(r, middle):
		return text
	case len(outside) == 0:
		return text + ". The other clients had no outage"
	}
	return text + ". The longest outage of the other clients took " + lengthOf(outage.Longest(outside))
}

// clientsIn names the clients in the regions of some gaps.
func clientsIn(gaps []result.Gap) string {
	return "the clients in " + doc.And(lists.Distinct(gaps, func(g result.Gap) string { return g.Region }))
}

// longestOf returns the length of the longest gap, which is an upper limit for the other regions.
func longestOf(gaps []result.Gap) string {
	longest := outage.Longest(gaps)
	if slices.ContainsFunc(gaps, func(g result.Gap) bool { return g.Region != longest.Region }) && !longest.AtLeast {
		return "up to " + lengthOf(longest)
	}
	return lengthOf(longest)
}

func lengthOf(g result.Gap) string {
	return timeText(values.Figure{Value: float64(g.Length()), AtLeast: g.AtLeast})
}
