package collect

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file finds the longest gaps of the worst-served clients; see "The worst-served clients" in docs/reports/metrics.md.

// setsIn returns the observed sets that lie within the given clients. The clients of a replica are not divided into
// readers and writers, so they count for each kind of command that passes through the log.
func (r *Run) setsIn(whole clientSet) []clientSet {
	usesLog := whole.kind != measure.OnlyReads || !r.Config.ReadMode.OutsideLog()
	return lists.Filter(r.observedSets(), func(s clientSet) bool {
		isInRegion := whole.region == anyRegion || whole.region == s.region
		isOfKind := whole.kind == measure.AllCommands || whole.kind == s.kind || s.replica != smr.None && usesLog
		return isInRegion && isOfKind
	})
}

// longestGap returns the longest gap of any set within the given clients. It is a lower bound if one of these sets has an
// unfinished gap.
func (r *Run) longestGap(whole clientSet) (longest int64, atLeast bool) {
	for _, s := range r.setsIn(whole) {
		longest = max(longest, int64(r.gaps[s].Longest()))
		atLeast = atLeast || r.endsInGap(s)
	}
	return longest, atLeast
}

// endsInGap reports whether the last gap of a set is unfinished. A local set has few gaps, and by chance its last one may
// be the longest. That one therefore counts only if it is an outage, or if the other clients were waiting too.
func (r *Run) endsInGap(s clientSet) bool {
	if !r.gaps[s].Unfinished(0, smr.Never) {
		return false
	}
	endsInOutage := slices.ContainsFunc(r.services, func(v service) bool { return v.clients == s && v.unfinished })
	return endsInOutage || r.gaps[clientSet{kind: s.kind}].Unfinished(0, smr.Never)
}

// connectedSets returns the observed sets that have no clients in the regions that are cut off. The commands of those
// regions always wait, so a set with their clients would also count the idle time of the others. If all regions are cut
// off, it returns all sets.
func (r *Run) connectedSets(cutOff []string) []clientSet {
	all := r.observedSets()
	if len(cutOff) == 0 {
		return all
	}
	connected := lists.Filter(all, func(s clientSet) bool {
		return s.region != anyRegion && !slices.Contains(cutOff, r.regionOf(s))
	})
	if len(connected) == 0 {
		return all
	}
	return connected
}
