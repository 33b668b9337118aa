package outage

import (
	"cmp"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Limits of the outages that divide a run into periods.
const (
	// certain is long enough to end a period, whatever the election timeout is.
	certain = smr.Time(100 * time.Millisecond)
	// A gap that occurs usualRank times under the same conditions is usual.
	usualRank = 4
)

// Shortest returns the length from which an outage can end a period.
func Shortest(c *config.Config) smr.Time { return min(smr.Time(c.ElectionMin)/2, certain) }

// Dividing returns the outages that end a period. They have at least the given length, and stand out from the gaps of the
// same clients. The overlapping outages of several groups are joined, so the result is sorted by both ends.
func Dividing(outages []measure.Gap, gaps *measure.Outages, scheduled []smr.Time, least smr.Time) []measure.Gap {
	usual := usualGaps(Outermost(gaps.Gaps(least/2)), scheduled)
	return Joined(lists.Filter(outages, func(g measure.Gap) bool { return g.Length() >= least && g.Length() > usual(g) }))
}

// usualGaps returns a function that gives the length up to which a gap does not stand out from the others, either in the
// interval of the schedule in which it begins or in the one in which it ends. A slow disk, for example, makes all gaps
// long, and its last gap ends after the fault. scheduled holds the ascending boundaries of the
// intervals.
func usualGaps(gaps []measure.Gap, scheduled []smr.Time) func(measure.Gap) smr.Time {
	intervalBefore := func(t smr.Time) int {
		n, _ := slices.BinarySearch(scheduled, t)
		return n
	}
	usual := map[int]smr.Time{}
	for _, group := range lists.GroupBy(gaps, func(g measure.Gap) int { return intervalBefore(g.To) }) {
		usual[group.Key] = usualGap(group.Values)
	}
	return func(g measure.Gap) smr.Time {
		return 2 * max(usual[intervalBefore(g.From)], usual[intervalBefore(g.To)])
	}
}

// Joined sorts gaps, and joins those that overlap.
func Joined(gaps []measure.Gap) []measure.Gap {
	outer := Outermost(gaps)
	joined := outer[:0]
	for _, g := range outer {
		if last := len(joined) - 1; last >= 0 && g.From < joined[last].To {
			joined[last].To = g.To
		} else {
			joined = append(joined, g)
		}
	}
	return joined
}

// Outermost sorts gaps, and returns those that do not lie within another. Only several groups have nested gaps. They
// must not affect the outages, because the workers do not keep all of them.
func Outermost(gaps []measure.Gap) (outer []measure.Gap) {
	slices.SortFunc(gaps, func(a, b measure.Gap) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(b.To, a.To)) })
	outer = slices.Grow(outer, len(gaps))
	for _, g := range gaps {
		if len(outer) == 0 || g.To > outer[len(outer)-1].To {
			outer = append(outer, g)
		}
	}
	return outer
}

// usualGap returns the length of the gap of rank [usualRank], or 0 if there are fewer. It skips a gap that overlaps
// a longer one, because that is the same event in another group.
func usualGap(gaps []measure.Gap) smr.Time {
	longerFirst := func(a, b measure.Gap) int { return cmp.Compare(b.Length(), a.Length()) }
	var longest []measure.Gap
	for _, g := range slices.SortedStableFunc(slices.Values(gaps), longerFirst) {
		if slices.ContainsFunc(longest, func(other measure.Gap) bool { return g.From < other.To && other.From < g.To }) {
			continue
		}
		if longest = append(longest, g); len(longest) == usualRank {
			return g.Length()
		}
	}
	return 0
}
