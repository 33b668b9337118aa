package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// keptPerStep limits the gaps that [GroupGaps] keeps of those that end at about the same time.
const keptPerStep = 4

// GroupGaps holds gaps in the acknowledgements of single groups.
type GroupGaps struct {
	List      []Gap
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

// AddGroups adds the gaps that the workers saw in single groups, clipped to a period. The gaps of o may
// then overlap. workers must be one worker or all of them.
func (o *Outages) AddGroups(period Gap, workers ...*Availability) {
	for _, a := range workers {
		gaps := a.OfGroups.List
		if len(workers) > 1 {
			gaps = a.Shared.List
		}
		o.gaps = appendClipped(o.gaps, gaps, period)
		o.ofGroups = o.ofGroups || len(gaps) > 0
	}
	slices.SortStableFunc(o.gaps, func(a, b Gap) int { return cmp.Compare(a.From, b.From) })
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
