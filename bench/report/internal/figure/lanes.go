package figure

import (
	"cmp"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
)

// laneHeight is the height of a lane above a panel, with its labels.
const laneHeight = 19

// periods arranges the events of a panel that last for some time in lanes, so that none overlaps another in its
// lane.
func (p *panel) periods(x *axis) (lanes [][]doc.Span) {
	var all []doc.Span
	for _, l := range p.lanes {
		for _, s := range l.Spans {
			if s.Sign == 0 && s.From < s.To && x.Shows(s.From) && x.Shows(s.To) && x.pos(s.From) <= x.to {
				s.Name = cmp.Or(s.Name, l.Name)
				all = append(all, s)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b doc.Span) int { return cmp.Compare(a.From, b.From) })
	for _, s := range all {
		free := slices.IndexFunc(lanes, func(lane []doc.Span) bool { return lane[len(lane)-1].To <= s.From })
		if free < 0 {
			free = len(lanes)
			lanes = append(lanes, nil)
		}
		lanes[free] = append(lanes[free], s)
	}
	return lanes
}

// lane draws events as bars that end at height y. It labels those that have room.
func (c *canvas) lane(events []doc.Span, x *axis, y float64) {
	const thick, noteScale = 4, .86
	named := math.Inf(-1) // the right edge of the last label
	for _, s := range events {
		from, to := max(x.pos(s.From), x.at), min(x.pos(s.To), x.to)
		c.rect("lane", from, y-thick, max(to-from, 1.5), thick)
		text := clip(s.Name, 24)
		width := textWidth(text) * noteScale
		if at := min(from, c.W-width); at > named {
			c.text("note", "start", at, y-thick-3, text)
			named = at + width + 6
		}
	}
}
