package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// GroupGaps holds gaps in the acknowledgements of single groups.
type GroupGaps struct {
	List    []Gap
	stepEnd smr.Time // until then, a new gap competes with the last one
}

// Add records a gap in the acknowledgements of one of several groups. Gaps must be added in the
// order of their ends. Of those that end within one step, only the longest is kept, because it nearly
// contains the others. Memory therefore depends on neither the groups nor the rate. A step is a millisecond
// plus a 65,536th of the time so far.
func (a *GroupGaps) Add(g Gap) {
	if g.To >= a.stepEnd {
		a.List = append(a.List, g)
		a.stepEnd = g.To + smr.Time(time.Millisecond) + g.To>>16
	} else if last := &a.List[len(a.List)-1]; g.Length() > last.Length() {
		*last = g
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
