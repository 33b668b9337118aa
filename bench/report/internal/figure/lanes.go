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

// maxLabeledLanes is the number of lanes beyond which none is added only to make room for a label.
const maxLabeledLanes = 4

// period is an event that lasts for some time, in the coordinates of the canvas.
type period struct {
	from, to           float64 // its bar
	label              string  // may be empty
	labelFrom, labelTo float64
}

// collides reports whether two periods need separate lanes. A label must not reach over the bar of another kind of
// event, because it would seem to name that.
func (a period) collides(b period) bool {
	if a.label == b.label {
		return a.from < b.to && b.from < a.to
	}
	return a.labelFrom < max(b.to, b.labelTo) && b.labelFrom < max(a.to, a.labelTo)
}

// periods arranges the events of a panel that last for some time in lanes, on a canvas of the given width. If there
// is no room for all labels, the longest events get them.
func (p *panel) periods(x *axis, width float64) (lanes [][]period) {
	const noteScale, gap = .86, 6
	var all []period
	for _, l := range p.lanes {
		for _, s := range l.Spans {
			if s.Sign == 0 && s.From < s.To && x.Shows(s.From) && x.Shows(s.To) && x.pos(s.From) <= x.to {
				e := period{from: max(x.pos(s.From), x.at), to: min(x.pos(s.To), x.to), label: fit(cmp.Or(s.Name, l.Name), width/noteScale)}
				length := textWidth(e.label) * noteScale
				e.labelFrom = min(e.from, width-length)
				e.labelTo = e.labelFrom + length + gap
				all = append(all, e)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b period) int { return cmp.Compare(math.Round(b.to-b.from), math.Round(a.to-a.from)) })
	for _, e := range all {
		hasRoom := func(lane []period) bool { return !slices.ContainsFunc(lane, e.collides) }
		if len(lanes) >= maxLabeledLanes && !slices.ContainsFunc(lanes[:maxLabeledLanes], hasRoom) && e.labelTo > e.to {
			e.label, e.labelFrom, e.labelTo = "", e.from, e.from
		}
		free := slices.IndexFunc(lanes, hasRoom)
		if free < 0 {
			free = len(lanes)
			lanes = append(lanes, nil)
		}
		lanes[free] = append(lanes[free], e)
	}
	slices.Reverse(lanes) // The longest events have the widest bands, so their labels go next to the panel.
	return lanes
}

// lane draws events as bars that end at height y. Events with the same label share it if they are close.
func (c *canvas) lane(events []period, y float64) {
	const thick = 4
	named := math.Inf(-1) // the right edge of the last label
	slices.SortFunc(events, func(a, b period) int { return cmp.Compare(a.from, b.from) })
	for _, e := range events {
		c.rect("lane", e.from, y-thick, max(e.to-e.from, 1.5), thick)
		if e.label != "" && e.labelFrom >= named {
			c.text("note", "start", e.labelFrom, y-thick-3, e.label)
			named = e.labelTo
		}
	}
}

// outages is a lane of outages, which may have been combined.
type outages struct {
	doc.Lane
	longest doc.Span // of the original ones
}

// outageLane draws outages as bars that end at height y, and labels the longest.
func (c *canvas) outageLane(l *outages, x *axis, y float64) {
	const thick = 4
	c.path("flag outage", outagePath(&l.Lane, x, y-thick, y))
	longest := l.longest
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
