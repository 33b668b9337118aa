package lag

import (
	"sort"

	"github.com/consbench/consbench/bench/smr"
)

// curve is a count of entries that never decreases, with one point for each sample.
type curve []point

type point struct {
	at      smr.Time
	entries uint64
}

// extend adds a point, which is raised to the previous one if it is earlier or lower.
func (c *curve) extend(at smr.Time, entries uint64) {
	if n := len(*c); n > 0 {
		last := (*c)[n-1]
		at, entries = max(at, last.at), max(entries, last.entries)
	}
	*c = append(*c, point{at, entries})
}

// ahead returns for how long the curve has been above the given entries at the time now. It assumes that the entries
// between two points came at equal intervals. If the first point is already above them, the result is a lower bound.
func (c curve) ahead(now smr.Time, entries uint64) (since smr.Time, atLeast bool) {
	i := sort.Search(len(c), func(i int) bool { return c[i].entries > entries })
	switch i {
	case len(c):
		return 0, false
	case 0:
		return max(now-c[0].at, 0), true
	}
	before, after := c[i-1], c[i]
	share := (float64(entries-before.entries) + 0.5) / float64(after.entries-before.entries)
	passed := before.at + smr.Time(share*float64(after.at-before.at))
	return max(now-passed, 0), false
}
