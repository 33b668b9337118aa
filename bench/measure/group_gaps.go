package measure

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/smr"
)

// AddGroupGap records a gap in the acknowledgements of one of several groups. Gaps must be added in the
// order of their ends. Of those that end within one step, only the longest is kept, because it nearly
// contains the others. Memory therefore depends on neither the groups nor the rate. A step is a millisecond
// plus a 65,536th of the time so far.
func (a *Availability) AddGroupGap(g Gap) {
	if g.To >= a.stepEnd {
		a.OfGroups, a.stepEnd = append(a.OfGroups, g), g.To+smr.Time(time.Millisecond)+g.To>>16
	} else if last := &a.OfGroups[len(a.OfGroups)-1]; g.Length() > last.Length() {
		*last = g
	}
}

// AddGroups adds the gaps that the workers saw in single groups, clipped to a period. The gaps of o may
// then overlap.
func (o *Outages) AddGroups(period Gap, workers ...*Availability) {
	for _, a := range workers {
		o.gaps = appendClipped(o.gaps, a.OfGroups, period)
		o.ofGroups = o.ofGroups || len(a.OfGroups) > 0
	}
	slices.SortStableFunc(o.gaps, func(a, b Gap) int { return cmp.Compare(a.From, b.From) })
}
