package collect

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// farAbove is the factor by which a gap must exceed the healthy ones, and such gaps together the downtime, before a
// report says that the downtime leaves them out.
const farAbove = 2

// longestUncounted returns [result.Downtime.LongestUncounted] for a run with a measured limit and the given downtime.
func (r *Run) longestUncounted(downtime smr.Time) (longest smr.Time) {
	firstFault := smr.Never
	for _, d := range r.disturbances(r.Operations) {
		firstFault = min(firstFault, d.From)
	}
	if firstFault == smr.Never {
		return 0
	}
	least := max(farAbove*r.longestHealthyGap(firstFault), smr.Time(outage.LeastLimit))
	isLongUnderLoad := func(g measure.Gap) bool { return r.underLoad(g) > least }
	for clients, o := range r.gaps {
		long := lists.Filter(o.Gaps(least), isLongUnderLoad)
		if totalLength(outage.Joined(long)) <= farAbove*downtime {
			continue
		}
		outages := r.outagesOf(clients)
		for _, g := range long {
			if !liesWithin(outages, g) {
				longest = max(longest, g.Length())
			}
		}
	}
	return longest
}

// longestHealthyGap returns the longest gap of any clients before the first fault. That time may be too short to show
// the usual gaps, so the result is at least a round trip and a sync.
func (r *Run) longestHealthyGap(firstFault smr.Time) smr.Time {
	longest := smr.Time(r.Config.Trip() + r.Config.SyncLatency)
	for _, o := range r.gaps {
		for _, g := range o.Overlapping(0, firstFault) {
			if g.To <= firstFault {
				longest = max(longest, g.Length())
			}
		}
	}
	return longest
}
