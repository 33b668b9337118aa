package figure

import (
	"cmp"
	"html/template"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// Styles is the number of distinct colours for curves. The next Styles curves reuse them with thinner
// lines and hollow markers. Any further curves have numbers as markers.
const Styles = 6

// Drawing is a figure in both sizes, ready for a page.
type Drawing struct {
	Wide, Narrow template.HTML
	Note         string // explains any omitted or downsampled data; may be empty

	in func(size) *canvas // draws it again
}

// size has the properties that differ between the two drawings of a figure.
type size struct {
	Size    string  // its CSS class
	W       float64 // the width in SVG user units; text is 12 units high
	narrow  bool
	printed bool // curves get a legend with their dashes and markers, because there may be no color
	ticks   int  // how many fit on the horizontal axis of a chart
}

var wideSize = size{Size: "wide", W: 800, ticks: 7}

// Draw draws f. id must be unique on the page and consist of letters, digits and dashes.
func Draw(f *doc.Figure, id string) Drawing {
	return draw(id, cmp.Or(f.Heading, f.Title), cmp.Or(f.Description, f.Caption, f.Title), func(c *canvas) { newPlot(f, c).draw(c) })
}

// draw makes both sizes of a drawing.
func draw(id, title, description string, onto func(*canvas)) Drawing {
	in := func(s size) *canvas {
		c := &canvas{size: s, ID: id + "-" + s.Size, Title: title, Desc: description}
		onto(c)
		return c
	}
	wide := in(wideSize)
	narrow := in(size{Size: "narrow", W: 400, narrow: true, ticks: 4})
	return Drawing{wide.html(), narrow.html(), wide.note, in}
}

// styleOf returns s as a zero-based style. Without one, the kth curve or bar gets style k.
func styleOf(s doc.Style, k int) int { return cmp.Or(int(s), k+1) - 1 }

// Marker draws the marker of a style, for use next to a name outside a figure.
func Marker(s doc.Style) template.HTML {
	i := int(s) - 1
	mark := `<path class="` + class("dot", i) + `" d="` + marker(i, 0, 0, 4.5) + `"/>`
	if numbered(i) {
		mark = `<text class="` + class("number name", i) + `" y="4" text-anchor="middle">` + strconv.Itoa(i+1) + `</text>`
	}
	return template.HTML(`<svg class="marker" viewBox="-7 -7 14 14" aria-hidden="true">` + mark + `</svg>`)
}

// Bar draws a bar for a fraction from 0 to 1, for a table cell.
func Bar(share float64) template.HTML {
	bar := `<rect class="bar s0" width="` + u(max(100*share, .5)) + `%" height="100%"/>`
	return template.HTML(`<svg class="inline" aria-hidden="true">` + bar + `</svg>`)
}

// Sparkline draws values as a small curve, for the cell of a table.
func Sparkline(values []float64) template.HTML {
	least, most := math.Inf(1), math.Inf(-1)
	for _, v := range values {
		least, most = min(least, v), max(most, v)
	}
	var points [][2]float64
	for i, v := range values {
		height := .5 // used if all values are equal
		if most > least {
			height = (v - least) / (most - least)
		}
		if !math.IsNaN(height) {
			points = append(points, [2]float64{1 + 98*float64(i)/float64(max(len(values)-1, 1)), 7 - 6*height})
		}
	}
	curve := `<path class="curve s0" d="` + trace(points, false) + `"/>`
	return template.HTML(`<svg class="inline" viewBox="0 0 100 8" preserveAspectRatio="none" aria-hidden="true">` + curve + `</svg>`)
}

// plot is a figure that is being drawn.
type plot struct {
	*doc.Figure
	panels []panel
	legend bool // curves are named in a legend above the panels
}

// panel is a panel of a plot, with downsampled curves.
type panel struct {
	*doc.Panel
	height  float64
	curves  []curve
	lanes   []doc.Lane // without those of outages
	outages []outages
}

// curve is a curve of a panel, with a zero-based style.
type curve struct {
	doc.Curve
	style int
}

// extent returns the values and the ends of the intervals, which the vertical axis must cover. A lower end of 0 is
// left out, because it would break a logarithmic axis.
func (v *curve) extent() []float64 {
	ends := lists.Filter(slices.Concat(v.Low, v.High), func(end float64) bool { return end > 0 })
	return slices.Concat(v.Y, ends)
}

func (v *curve) family() string { return cmp.Or(v.Family, v.Name) }

// maxPoints returns how many points of a curve are drawn. It is lower for many panels and for the
// narrow size, to keep pages small.
func maxPoints(panels int, narrow bool) int {
	most := min(600, max(300, 2400/max(panels, 1)))
	if narrow {
		most /= 2
	}
	return most
}

// newPlot prepares f for c, and notes there if it downsamples a curve or combines events.
func newPlot(f *doc.Figure, c *canvas) *plot {
	p := &plot{Figure: f, legend: c.printed}
	most := maxPoints(len(f.Panels), c.narrow)
	mostEvents, combined := most/2, false
	for _, d := range lists.Pointers(f.Panels) {
		n := panel{Panel: d, height: panelHeight(f)}
		if c.printed && len(f.Panels) == 1 {
			n.height = fullHeight
		}
		for _, l := range slices.Concat(f.Lanes, d.Lanes) {
			drawn := l
			drawn.Spans = combine(l.Spans, mostEvents)
			combined = combined || len(drawn.Spans) < len(l.Spans)
			if l.Outages {
				n.outages = append(n.outages, outages{drawn, l.Longest()})
			} else {
				n.lanes = append(n.lanes, drawn)
			}
		}
		for k, v := range d.Curves {
			extend(&v, f.X.To)
			if step := Reduce(&v, most); step > 0 {
				unit := f.X.Unit
				if unit == doc.Instant {
					unit = doc.Nanoseconds
				}
				c.note = "The data is downsampled to one point every " + unit.Format(step) + ". Areas show the mean and lines show the maximum."
			}
			extend(&v, f.X.To) // Downsampling may have merged the last point.
			v.Zero = combine(v.Zero, mostEvents)
			applyZero(&v)
			n.curves = append(n.curves, curve{v, styleOf(v.Style, k)})
		}
		// Curves of shares all end at the same height, so labels at their ends would overlap.
		p.legend = p.legend || len(d.Curves) > 1 && (d.Y.Unit == doc.Share || d.Y.Unit == doc.Quantile)
		p.panels = append(p.panels, n)
	}
	if combined {
		c.note = strings.TrimSpace(c.note + " Events that are too close to tell apart are drawn as one, with their total length.")
	}
	p.legend = p.legend || float64(len(p.names()))*row > panelHeight(f)+row
	isCut := func(n name) bool { return clip(n.text, longestName) != n.text }
	p.legend = p.legend || slices.ContainsFunc(p.names(), isCut) // A legend has more room.
	return p
}

// fullHeight is the height of a panel that is the subject of its figure.
const fullHeight = 260

// panelHeight returns the height of each panel of f. A single panel is usually the tallest.
func panelHeight(f *doc.Figure) float64 {
	switch {
	case len(f.Panels) > 1 && len(f.Panels[0].Curves) > 1:
		return 170
	case len(f.Panels) > 1 || f.X.Unit == doc.Instant:
		return 120
	}
	return fullHeight
}

type name struct {
	text  string
	style int
}

func textsOf(names []name) []string { return lists.Map(names, func(n name) string { return n.text }) }

// names returns the distinct names and styles of the curves, in legend order.
func (p *plot) names() []name {
	all := lists.Distinct(curvesOf(p.panels), func(v curve) name { return name{v.family(), v.style} })
	return lists.Filter(all, func(n name) bool { return n.text != "" })
}

// curvesOf returns the curves of all panels.
func curvesOf(panels []panel) []curve {
	return lists.FlatMap(panels, func(p panel) []curve { return p.curves })
}

// longestName is the maximum number of letters in the label of a curve.
const longestName = 20

// panelGap is the vertical space between panels.
const panelGap = 14

// maxAnnotated is the number of panels up to which each one labels its events. With more panels,
// labels that repeat those of the previous panel are omitted.
const maxAnnotated = 4

func (p *plot) draw(c *canvas) {
	names := p.names()
	ys := p.verticals()
	left, right := 24.0, 16.0 // room for the ticks, and for names at the ends of curves
	for i, y := range ys {
		for _, t := range y.ticks(maxYTicks(p.panels[i].height)) {
			left = max(left, textWidth(t.text)+10)
		}
	}
	if !c.narrow && !p.legend {
		for _, n := range names {
			right = max(right, bold*textWidth(clip(n.text, longestName))+20)
		}
	}
	y := 6.0
	if (c.narrow || p.legend) && len(names) > 0 {
		y = c.legend(names, y)
	}
	x := newAxis(p.X, false, lists.Map(curvesOf(p.panels), func(v curve) []float64 { return v.X })...)
	if p.X.Scale == doc.Linear && p.X.To == 0 {
		x.Cover(tickRoom(c.ticks + 1))
	}
	hasIntervals := slices.ContainsFunc(curvesOf(p.panels), func(v curve) bool { return v.Low != nil })
	startsAtZero := x.At(0) == 0
	padding := 0.0
	if hasIntervals && !startsAtZero {
		padding = .03 // keeps markers and intervals away from the labels of the vertical axis
	}
	if p.X.Ticks != nil {
		padding = .12 // makes room for the outermost names
	}
	x.lay(left, c.W-right, padding, padding)
	for i := range p.panels {
		panel := &p.panels[i]
		y += row
		after := 0.0
		if panel.Title != "" {
			title := clip(panel.Title, int((c.W-textWidth(ys[i].title))/letter/bold)-2)
			c.text("panel", "start", 0, y-2, title)
			after = textWidth(title)*bold + 10
		}
		if i == 0 || ys[i].title != ys[i-1].title {
			c.text("axis", "start", after, y-2, ys[i].title)
		}
		repeatsLanes := i > 0 && len(p.panels) > maxAnnotated && sameSpans(panel.lanes, p.panels[i-1].lanes)
		if !repeatsLanes {
			for _, events := range panel.periods(x, c.W) {
				y += laneHeight
				c.lane(events, y+2)
			}
		}
		for _, l := range panel.outages {
			y += laneHeight
			c.outageLane(&l, x, y+2)
		}
		y += 8
		ys[i].at, ys[i].to = y+panel.height, y
		panel.draw(c, x, ys[i], len(names) > 0 && !p.legend)
		y += panel.height + panel.bars(c, x, y+panel.height) + panelGap
	}
	c.xAxis(x, y-panelGap)
	c.H = y - panelGap + 2*row + 12
}

// verticals returns the vertical axes. Axes with the same title have the same scale.
func (p *plot) verticals() []*axis {
	var out []*axis
	for _, one := range p.panels {
		sharing := lists.Filter(p.panels, func(other panel) bool { return other.Y.Title == one.Y.Title })
		y := newAxis(one.Y, true, lists.Map(lists.Pointers(curvesOf(sharing)), (*curve).extent)...)
		y.Cover(tickRoom(maxYTicks(one.height)))
		low := 0.0
		if y.Kind == doc.Log {
			low = .04
		}
		y.lay(1, 0, low, .04)
		out = append(out, y)
	}
	return out
}

// maxYTicks returns how many ticks fit on a vertical axis.
func maxYTicks(height float64) int { return max(3, int(height/45)) }

// sameSpans reports whether two panels have the same lanes, and can therefore share their labels.
func sameSpans(a, b []doc.Lane) bool {
	return slices.EqualFunc(a, b, func(a, b doc.Lane) bool {
		return a.Name == b.Name && slices.EqualFunc(a.Spans, b.Spans, func(a, b doc.Span) bool { return a.From == b.From && a.To == b.To && a.Name == b.Name })
	})
}

// mainCurves counts the curves of p, apart from the faint ones that continue or accompany another.
func (p *panel) mainCurves() int {
	return lists.Count(p.curves, func(v curve) bool { return !v.Faint })
}

func (p *panel) draw(c *canvas, x, y *axis, named bool) {
	group := "panel"
	if p.Title != "" && p.mainCurves() == 1 {
		group = "panel strip" // a single curve needs no dash pattern
	}
	c.open(group, p.Title, "")
	c.Items[len(c.Items)-1].Link = p.Link
	p.background(c, x, y)
	var ends []end
	for i, v := range p.curves {
		e, ok := p.curve(c, i, x, y)
		if !ok || v.Name == "" {
			continue
		}
		switch at := slices.IndexFunc(ends, func(o end) bool { return o.name == e.name && o.style == e.style }); {
		case at < 0:
			ends = append(ends, e)
		case v.Faint && ends[at].of == v.Name: // the faint curve continues the earlier one
			ends[at] = e
		}
	}
	if named && !c.narrow {
		c.labels(ends, x.to, y.to, y.at)
	}
	c.close()
}

// bars draws the lanes that are bars below the panel, which ends at top, and returns their height.
func (p *panel) bars(c *canvas, x *axis, top float64) (height float64) {
	const gap, step, thick = 10, 13, 8
	for _, l := range p.lanes {
		if !l.Bar {
			continue
		}
		height = max(height, gap)
		y := top + height
		c.text("note", "end", x.at-6, y+thick, l.Name)
		for _, s := range l.Spans {
			from := x.pos(s.From)
			c.marks("flag", "M"+u(from)+" "+u(y)+"H"+u(max(x.pos(s.To), from+1.5))+"V"+u(y+thick)+"H"+u(from)+"Z", []string{l.Name + " " + s.Name + ", " + s.Text})
		}
		height += step
	}
	return height
}

// background draws the lanes and the grid of a panel, behind its curves. Intervals become bands, and
// instants become vertical lines with a triangle at the bottom.
func (p *panel) background(c *canvas, x, y *axis) {
	top, bottom := y.to, y.at
	var shades, lines, feet strings.Builder
	var lasted, instants []string
	for _, l := range p.lanes {
		for _, s := range l.Spans {
			if s.Sign != 0 || !x.Shows(s.From) || !x.Shows(s.To) {
				continue
			}
			label := cmp.Or(s.Name, l.Name)
			if s.Text != "" {
				label += ", " + s.Text
			}
			from, to := max(x.pos(s.From), x.at), min(x.pos(s.To), x.to)
			if from > x.to+.1 || to < x.at {
				continue
			}
			if s.To <= s.From {
				lines.WriteString("M" + u(from) + " " + u(top) + "V" + u(bottom))
				feet.WriteString("M" + u(from-4) + " " + u(bottom+6) + "h8L" + u(from) + " " + u(bottom) + "Z")
				instants = append(instants, label)
				continue
			}
			shades.WriteString("M" + u(from) + " " + u(top) + "H" + u(max(to, from+1.5)) + "V" + u(bottom) + "H" + u(from) + "Z")
			lasted = append(lasted, label)
		}
	}
	c.marks("band", shades.String(), lasted)
	for _, l := range p.outages {
		labels := lists.Map(l.Spans, func(s doc.Span) string { return s.Name + ", " + s.Text })
		c.marks("band outage", outagePath(&l.Lane, x, top, bottom), labels)
	}
	grid := ""
	for _, t := range y.ticks(maxYTicks(p.height)) {
		grid += "M" + u(x.at) + " " + u(t.pos) + "H" + u(x.to)
		c.text("tick", "end", x.at-6, t.pos+4, t.text)
	}
	c.path("grid", grid)
	c.marks("event", lines.String(), instants)
	c.path("flag", feet.String())
}
