package figure

import (
	"cmp"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// end is the last point of a curve, with the position and the text of its label.
type end struct {
	x, y, label float64
	name, of    string // the names of its family and of the curve itself
	style       int
}

// curve draws curve k, with markers if the panel has several curves. ok is false if none of its points
// can be shown.
func (p *panel) curve(c *canvas, k int, x, y *axis) (e end, ok bool) {
	v := &p.curves[k]
	var values, places []string
	var points [][2]float64
	var pieces lists.Groups[int, [2]float64] // connected points, by the number of points omitted before them
	for i := range v.X {
		if !x.Shows(v.X[i]) || !y.Shows(v.Y[i]) {
			continue
		}
		at := [2]float64{x.pos(v.X[i]), y.pos(v.Y[i])}
		pieces.Add(i-len(points), at)
		points = append(points, at)
		if v.Low != nil && v.Low[i] < v.High[i] && y.Shows(v.High[i]) {
			c.interval(v.style, at[0], v.Low[i], v.High[i], y)
		}
		if v.AtLeast != nil && v.AtLeast[i] { // an arrow that points up
			c.path(class("interval", v.style), "M"+u(at[0])+" "+u(at[1])+"v-16m-4 5l4-5l4 5")
		}
		if v.Texts != nil {
			values = append(values, strings.ReplaceAll(v.Texts[i], "|", "/"))
		} else {
			values = append(values, y.of.Format(v.Y[i]))
		}
		places = append(places, x.of.Format(v.X[i]))
	}
	if len(points) == 0 {
		return e, false
	}
	var line, area, dots string
	for _, piece := range pieces {
		d, first := trace(piece.Values, v.Step || v.Area), piece.Values[0]
		line += d
		area += d + "V" + u(y.at) + "H" + u(first[0]) + "Z"
		if len(piece.Values) == 1 && v.Texts == nil { // an isolated point would be invisible
			dots += marker(0, first[0], first[1], 2.5)
		}
	}
	if v.Area && !v.Faint {
		c.path(class("area", v.style), area)
	}
	kind := "curve"
	if v.Faint {
		kind = "curve faint"
	}
	where, sameAs := c.labelPlaces(strings.Join(places, "|"))
	c.Items = append(c.Items, item{
		Kind: "curve", Class: class(kind, v.style), D: line, Text: v.Name, Label: strings.Join(values, "|"), XLabel: where, SameAs: sameAs,
	})
	switch {
	case v.Texts != nil:
		for _, at := range points { // enlarge a marker that later markers would cover
			c.markers(v.style, [][2]float64{at}, 3.5+1.5*float64(p.above(k, at, x, y)))
		}
	case !v.Faint && !v.Area && (p.mainCurves() > 1 || v.Name != "" && len(p.curves) > 1):
		c.markers(v.style, p.spaced(v.style, points, x), 3)
	}
	c.path(class("dot", v.style), dots)
	last := points[len(points)-1]
	return end{last[0], last[1], last[1], v.family(), v.Name, v.style}, true
}

// interval draws a vertical error bar at x. A lower end that the axis cannot show extends to its bottom.
func (c *canvas) interval(style int, x, low, high float64, y *axis) {
	bottom, top := y.at, y.pos(high)
	if y.Shows(low) {
		bottom = y.pos(low)
	}
	caps := "M" + u(x-4) + " " + u(bottom) + "h8M" + u(x-4) + " " + u(top) + "h8"
	c.path(class("interval", style), "M"+u(x)+" "+u(bottom)+"V"+u(top)+caps)
}

// above counts the other styles that are drawn after curve k and have a point near at.
func (p *panel) above(k int, at [2]float64, x, y *axis) int {
	const near = 3
	styles := map[int]bool{}
	for _, o := range p.curves[k+1:] {
		for i := range o.X {
			if o.style != p.curves[k].style && math.Abs(x.pos(o.X[i])-at[0]) < near && math.Abs(y.pos(o.Y[i])-at[1]) < near {
				styles[o.style] = true
			}
		}
	}
	return len(styles)
}

// spaced selects at least one point of a curve for its markers. Each style has its own offset, so that
// markers of different styles do not overlap.
func (p *panel) spaced(style int, points [][2]float64, x *axis) (out [][2]float64) {
	styles := lists.Distinct(p.curves, func(v curve) int { return v.style })
	const room = 22 // the width that a marker needs
	every := min(max(130, room*float64(len(styles))), x.to-x.at-12)
	place := slices.Index(styles, style)
	next := x.at + 12 + every*float64(place)/float64(len(styles))
	for _, at := range points {
		if at[0] >= next {
			out = append(out, at)
			next = at[0] + every
		}
	}
	if len(out) == 0 { // the curve ends before its first marker
		out = append(out, points[len(points)*place/len(styles)])
	}
	return out
}

// labels writes the names of curves at their ends, without overlaps.
func (c *canvas) labels(ends []end, right, top, bottom float64) {
	slices.SortStableFunc(ends, func(a, b end) int { return cmp.Compare(a.y, b.y) })
	const gap = row - 1
	for i := range ends { // push down, then back up from the bottom
		ends[i].label = max(ends[i].label, top+4)
		if i > 0 {
			ends[i].label = max(ends[i].label, ends[i-1].label+gap)
		}
	}
	low := max(bottom, top+gap*float64(len(ends)))
	for i := len(ends) - 1; i >= 0; i-- {
		ends[i].label = min(ends[i].label, low)
		low = ends[i].label - gap
	}
	for _, e := range ends {
		if right-e.x > 4 || math.Abs(e.label-e.y) > 2 {
			c.path("leader", "M"+u(e.x+3)+" "+u(e.y)+"L"+u(max(right+2, e.x+3))+" "+u(e.y)+"L"+u(right+12)+" "+u(e.label))
		}
		c.text(class("name", e.style), "start", right+15, e.label+4, clip(e.name, longestName))
	}
}

// legend names the curves above the panels.
func (c *canvas) legend(names []name, y float64) float64 {
	x := 0.0
	y += row
	letters := int((c.W - 30) / letter / bold)
	short := shortNames(textsOf(names), letters)
	for _, n := range names {
		text := clip(cmp.Or(short[n.text], n.text), letters)
		width := 30 + bold*textWidth(text) + 14
		if x > 0 && x+width > c.W {
			x, y = 0, y+row+2
		}
		c.path(class("curve", n.style), "M"+u(x)+" "+u(y-4)+"h24")
		c.markers(n.style, [][2]float64{{x + 12, y - 4}}, 3)
		c.text(class("name", n.style), "start", x+30, y, text)
		x += width
	}
	return y + 4
}

// xAxis draws the horizontal axis at height y.
func (c *canvas) xAxis(x *axis, y float64) {
	from := x.at
	if x.Shows(0) && x.Kind == doc.Log { // draw an axis break between 0 and the other values
		gap := (x.pos(0) + x.pos(x.Least)) / 2
		c.line("frame", from, y, gap-2, y)
		from = gap + 2
		for _, at := range []float64{gap - 2, gap + 2} {
			c.line("frame", at-2, y+4, at+2, y-4)
		}
	}
	c.line("frame", from, y, x.to, y)
	free := math.Inf(-1)
	for _, t := range x.ticks(c.ticks + 1) {
		half := textWidth(t.text) / 2
		c.line("frame", t.pos, y, t.pos, y+4)
		at := min(t.pos, c.W-half)
		if at-half >= free {
			c.text("tick", "middle", at, y+row+2, t.text)
			free = at + half + 6
		}
	}
	c.text("axis", "start", x.at, y+2*row+2, x.title)
}

// extend adds a final point to an area, so that its last value continues up to x = to.
func extend(v *doc.Curve, to float64) {
	if n := len(v.X); v.Area && n > 0 && v.X[n-1] < to {
		v.X, v.Y = append(v.X[:n:n], to), append(v.Y[:n:n], v.Y[n-1])
	}
}

// applyZero adds steps to an area, so that it is 0 in the intervals of v.Zero.
func applyZero(v *doc.Curve) {
	if len(v.Zero) == 0 || len(v.X) == 0 {
		return
	}
	steps := slices.Clone(v.X)
	for _, s := range v.Zero {
		steps = append(steps, s.From, s.To)
	}
	steps = lists.Filter(steps, func(x float64) bool { return v.X[0] <= x && x <= v.X[len(v.X)-1] })
	slices.Sort(steps)
	steps = slices.Compact(steps)
	values := make([]float64, len(steps))
	remaining := v.Zero
	for i, x := range steps {
		for len(remaining) > 0 && remaining[0].To <= x {
			remaining = remaining[1:]
		}
		if len(remaining) == 0 || x < remaining[0].From {
			next := sort.Search(len(v.X), func(k int) bool { return v.X[k] > x })
			values[i] = v.Y[max(next-1, 0)]
		}
	}
	v.X, v.Y = steps, values
}

// Reduce downsamples v to no more than most points. It merges neighbouring points into their mean for
// an area, and into their maximum otherwise. It returns the new spacing, or 0 if v is unchanged.
func Reduce(v *doc.Curve, most int) float64 {
	n := len(v.X)
	if n <= most || v.Texts != nil {
		return 0
	}
	each := (n + most - 1) / most
	x, y := make([]float64, 0, most), make([]float64, 0, most)
	for i := 0; i < n; i += each {
		sum, width, high := 0.0, 0.0, math.NaN()
		for j := i; j < min(i+each, n); j++ {
			if one := v.Y[j]; !math.IsNaN(one) {
				lasts := 1.0
				if j+1 < n {
					lasts = v.X[j+1] - v.X[j]
				} else if j > 0 {
					lasts = v.X[j] - v.X[j-1]
				}
				sum, width = sum+one*lasts, width+lasts
				if !(high >= one) {
					high = one
				}
			}
		}
		if v.Area {
			high = sum / width // NaN if all values are NaN
		}
		x, y = append(x, v.X[i]), append(y, high)
	}
	v.X, v.Y = x, y
	return x[1] - x[0]
}

// labelPlaces returns [item.XLabel] and [item.SameAs] for the next curve, which has the given formatted x values.
func (c *canvas) labelPlaces(places string) (label string, sameAs int) {
	const worthSharing = 100 // bytes
	earlier := slices.Index(c.places, places)
	isAsPrevious := earlier >= 0 && c.places[len(c.places)-1] == places // That curve may be in another panel.
	c.places = append(c.places, places)
	switch {
	case isAsPrevious:
		return "", 0
	case earlier >= 0 && len(places) > worthSharing:
		return "", earlier + 1
	}
	return places, 0
}
