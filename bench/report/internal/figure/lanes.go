package figure

import (
	"cmp"
	"math"
	"slices"
	"strings"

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
		text := clip(s.Name, 40)
		width := textWidth(text) * noteScale
		if at := min(from, c.W-width); at > named {
			c.text("note", "start", at, y-thick-3, text)
			named = at + width + 6
		}
	}
}

// outageLane draws outages as bars that end at height y, and labels the longest.
func (c *canvas) outageLane(l *doc.Lane, x *axis, y float64) {
	const thick = 4
	c.path("flag outage", outagePath(l, x, y-thick, y))
	longest := l.Longest()
	left := min(x.pos(longest.From), c.W-bold*textWidth(longest.Name))
	c.text("name outage", "start", max(left, 0), y-thick-3, longest.Name)
}

// outagePath returns a rectangle between two heights for each outage. It widens those that would be hard to see.
func outagePath(l *doc.Lane, x *axis, top, bottom float64) string {
	// Many short outages must not merge into what looks like a long one.
	narrowest := min(4, (x.to-x.at)/float64(4*len(l.Spans)))
	var path strings.Builder
	for _, s := range l.Spans {
		from, to := max(x.pos(s.From), x.at), min(x.pos(s.To), x.to)
		extra := max(narrowest-(to-from), 0) / 2
		path.WriteString("M" + u(from-extra) + " " + u(top) + "H" + u(to+extra) + "V" + u(bottom) + "H" + u(from-extra) + "Z")
	}
	return path.String()
}
