package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// keptPerStep limits the gaps that [GroupGaps] keeps of those that end at about the same time.
const keptPerStep = 4

// keptOrdinary is the number of gaps after which [GroupGaps.Keep] drops those that are too short for an outage.
const keptOrdinary = 1 << 14

// GroupGap is a gap in the acknowledgements of one group.
type GroupGap struct {
	Gap
	Group uint32
}

// GroupGaps holds gaps in the acknowledgements of single groups.
type GroupGaps struct {
	Labeled []GroupGap // the gaps that may be outages

	List      []Gap    // the longest gaps at each time
	stepEnd   smr.Time // until then, a new gap competes with those of the current step
	stepStart int      // the index of the first of those; their lengths do not increase
}

// Add records a gap in the acknowledgements of one of several groups. Gaps must be added in the
// order of their ends. Of those that end within one step, the longest is kept, because it nearly
// contains the others. So are a few later ones above [alwaysKept], because the last of them may end an outage.
// Memory therefore depends on neither the groups nor the rate. A step is a millisecond plus a 65,536th of the
// time so far.
func (a *GroupGaps) Add(g Gap) {
	if g.To >= a.stepEnd {
		a.stepStart = len(a.List)
		a.stepEnd = g.To + smr.Time(time.Millisecond) + g.To>>16
	}
	end := len(a.List)
	for end > a.stepStart && a.List[end-1].Length() < g.Length() {
		end--
	}
	longer := end - a.stepStart
	mayEndOutage := longer > 0 && g.Length() > alwaysKept && g.To > a.List[end-1].To
	if longer == 0 || mayEndOutage && longer < keptPerStep {
		a.List = append(a.List[:end], g)
	}
}

// Keep records a gap that may count towards the downtime of its group. A gap of at most the length ordinary counts only if
// it met the end of a failover, so a long run drops it.
func (a *GroupGaps) Keep(g GroupGap, ordinary smr.Time) {
	if g.Length() > ordinary || g.Length() > 0 && len(a.Labeled) < keptOrdinary {
		a.Labeled = append(a.Labeled, g)
	}
}

func (a *GroupGaps) bytes() int64 { return SliceBytes(a.List) + SliceBytes(a.Labeled) }

// AddGroups adds the gaps that the workers saw in single groups, clipped to a period. The gaps of o may
// then overlap. workers must be one worker or all of them.
func (o *Outages) AddGroups(period Gap, workers ...*Availability) {
	for _, a := range workers {
		gaps := &a.OfGroups
		if len(workers) > 1 {
			gaps = &a.Shared
		}
		o.gaps = appendClipped(o.gaps, gaps.List, period)
		o.ofGroups = o.ofGroups || len(gaps.List) > 0
		for _, g := range gaps.Labeled {
			g.Gap = clip(g.Gap, period)
			o.labeled = append(o.labeled, g)
		}
	}
	slices.SortStableFunc(o.gaps, func(a, b Gap) int { return cmp.Compare(a.From, b.From) })
	o.setReach()
}

// ByGroup returns the gaps of each group that may be outages, in the order of their starts. Those of a run with a single
// group belong to group 0.
func (o *Outages) ByGroup() map[int][]Gap {
	if !o.ofGroups {
		return map[int][]Gap{0: o.gaps}
	}
	slices.SortStableFunc(o.labeled, func(a, b GroupGap) int { return cmp.Compare(a.From, b.From) })
	byGroup := map[int][]Gap{}
	for _, g := range o.labeled {
		if g.Length() > 0 {
			byGroup[int(g.Group)] = append(byGroup[int(g.Group)], g.Gap)
		}
	}
	return byGroup
}

// SlowestNode returns the highest of the nodes' shortest response times to any worker, or 0 with a single group.
func SlowestNode(workers ...*Availability) (slowest smr.Time) {
	byNode := map[int]smr.Time{}
	for _, a := range workers {
		for node, shortest := range a.Shortest {
			if other, ok := byNode[node]; !ok || shortest < other {
				byNode[node] = shortest
			}
		}
	}
	for _, shortest := range byNode {
		if shortest != smr.Never {
			slowest = max(slowest, shortest)
		}
	}
	return slowest
}
