package topology

import (
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/support/sheet"
)

// Bounds on the longest round trip of a table whose times are plausibly in milliseconds.
const (
	surprisinglyLong  = time.Second      // no two places on Earth are that far apart
	surprisinglyShort = time.Millisecond // no two regions are that close
)

// checkScale adds a note if the times are probably not in milliseconds, although they were read so.
func (p *parser) checkScale(m *Matrix) {
	if p.unit != time.Millisecond {
		return
	}
	hasUnit := func(e entry) bool {
		n, ok := sheet.SplitNumber(e.rtt.Text)
		return ok && n.Unit != ""
	}
	switch longest := m.Longest(len(m.Regions)); {
	case longest > surprisinglyLong:
		p.note("the longest round trip is %v; if that is wrong, add a unit to each time, as in 220us", longest)
	case longest > 0 && longest < surprisinglyShort && !slices.ContainsFunc(p.entries, hasUnit):
		p.note("the longest round trip is only %v, so the times may be in seconds; add a unit to each time, as in 0.22s or 0.22ms", longest)
	}
}

// asymmetry describes the pairs of regions whose two directions differ by more than a factor of two,
// which is usually a typing error. It returns "" if there are none.
func (m *Matrix) asymmetry() string {
	pairs, from, to, widest := 0, 0, 0, time.Duration(0)
	for i, row := range m.RTT {
		for j, rtt := range row {
			if back := m.RTT[j][i]; rtt > 2*back {
				pairs++
				if rtt-back > widest {
					from, to, widest = i, j, rtt-back
				}
			}
		}
	}
	if pairs == 0 {
		return ""
	}
	which := ""
	if pairs > 1 {
		which = fmt.Sprintf(" for %d pairs of regions", pairs)
	}
	there, back := m.RTT[from][to], m.RTT[to][from]
	return fmt.Sprintf("the two directions differ by more than a factor of two%s: %s to %s has a round trip of %v and %s to %s has %v, so their mean of %v is used",
		which, m.Regions[from], m.Regions[to], there, m.Regions[to], m.Regions[from], back, (there+back)/2)
}
