package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	gutter   = 12 // columns before the drawing
	lowRows  = 4  // of each panel where there are several
	highRows = 14 // of a single one
)

// Draw draws a figure: its panels one above the other, their horizontal axis, and below it
// what happened. It returns nil if there is nothing to draw.
func Draw(f *doc.Figure, o Options) []string {
	o = o.complete()
	d := drawing{o: &o, frame: o.frame(), cols: o.Width - gutter - 1, rows: highRows}
	all := lists.FlatMap(f.Panels, func(p doc.Panel) []doc.Curve { return p.Curves })
	d.curves = all
	across, ok := extent(all, func(c *doc.Curve) []float64 { return c.X })
	across.most = max(across.most, f.X.To)
	if !ok || across.most <= 0 {
		return nil
	}
	if len(f.Panels) > 1 {
		d.rows = lowRows
	}
	if steps := len(all[0].X); all[0].Area && steps <= d.cols {
		d.cols = steps * (d.cols / steps) // all steps are equally wide
	}
	d.x = newAxis(&f.X, across, false)
	names := lists.Distinct(lists.Pointers(all), family)
	var lines []string
	drawings := (len(names) + maxCurves - 1) / maxCurves
	for part := range slices.Chunk(names, (len(names)+drawings-1)/drawings) {
		d.names, d.several = part, false
		lines = append(lines, d.draw(f, len(lines) == 0)...)
	}
	return lines
}

// draw draws the curves that have a letter; nil if they have no values.
func (d *drawing) draw(f *doc.Figure, first bool) (lines []string) {
	for i := range f.Panels {
		p := f.Panels[i]
		p.Curves = lists.Filter(p.Curves, func(c doc.Curve) bool { return slices.Contains(d.names, family(&c)) })
		panel := d.panel(f, &p)
		if panel == nil {
			continue
		}
		title := ""
		if len(lines) == 0 && first {
			title = f.Title
		}
		lines = append(append(lines, d.heading(title, f, &p)...), panel...)
	}
	if lines == nil {
		return nil
	}
	lines = append(lines, d.x.below(d.cols, gutter-1, d.frame)...)
	for _, l := range f.Lanes {
		lines = append(lines, trim(right(d.o.text(l.Name), gutter-2)+"  "+lane(&l, &d.x, d.cols)))
		if l.Outages {
			longest := l.Longest()
			lines = append(lines, strings.Repeat(" ", gutter)+columns.Clip(d.o.text(longest.Name+", "+longest.Text), d.o.Width-gutter))
		}
	}
	return slices.Concat(lines, d.signs(f), d.legend())
}

// signs returns a line that explains the signs in the bars of a figure, if it has any.
func (d *drawing) signs(f *doc.Figure) []string {
	var meanings []string
	for _, l := range f.Lanes {
		for _, s := range l.Spans {
			if text := string(s.Sign) + " " + d.o.text(s.Name); l.Bar && !slices.Contains(meanings, text) {
				meanings = append(meanings, text)
			}
		}
	}
	if meanings == nil {
		return nil
	}
	return []string{strings.Repeat(" ", gutter) + strings.Join(meanings, "  ")}
}

// family is what a curve is called, together with others that have its letter.
func family(c *doc.Curve) string { return cmp.Or(c.Family, c.Name) }

// drawing is what the panels of a figure have in common.
type drawing struct {
	o          *Options
	frame      frame
	cols, rows int
	x          axis
	curves     []doc.Curve // of all panels
	names      []string    // of curves: the first is drawn with the letter a
	several    bool        // somewhere stands a star
}

// heading is the title of the figure and what a panel shows.
func (d *drawing) heading(title string, f *doc.Figure, p *doc.Panel) []string {
	text := strings.TrimPrefix(p.Title+", "+p.Y.Title, ", ")
	if len(f.Panels) == 1 && f.X.Title != "" {
		text += " vs. " + f.X.Title
	}
	label := strings.ToUpper(title)
	pad := strings.Repeat(" ", max(1, gutter-columns.Width(label)))
	var lines []string
	for _, l := range columns.Wrap(d.o.text(text), d.o.Width-max(gutter, columns.Width(label)+1)) {
		lines = append(lines, trim(d.o.bold(label)+pad+l))
		label, pad = "", strings.Repeat(" ", gutter)
	}
	return lines
}

// panel draws the curves of p with the vertical axis beside them; nil if they have no values.
func (d *drawing) panel(f *doc.Figure, p *doc.Panel) []string {
	var sharing []doc.Curve // the vertical axis
	for i := range f.Panels {
		if other := &f.Panels[i]; len(f.Panels) == 1 || p.Y.Title != "" && other.Y.Title == p.Y.Title {
			sharing = append(sharing, other.Curves...)
		}
	}
	if sharing == nil {
		sharing = p.Curves
	}
	values := func(c *doc.Curve) []float64 { return c.Y }
	up, ok := extent(sharing, values)
	if _, some := extent(p.Curves, values); !ok || !some || up.most == 0 {
		return nil
	}
	if p.Curves[0].Area {
		up.most = max(up.most, p.Y.To)
	}
	y, rows := newAxis(&p.Y, up, true), d.rows
	if y.shares != nil {
		rows = int(y.Most) + 1
	}
	labels := y.beside(rows)
	if rows == lowRows {
		labels = make([]string, rows)
		labels[0], labels[rows-1] = y.name(doc.Significant(up.most, 3)), "0"
		if up.least > 0 && y.Kind == doc.Log {
			labels[rows-1] = y.name(doc.Significant(up.least, 3))
		}
	}
	content := d.content(p, &y, up.most, rows)
	lines := make([]string, rows)
	for row := range lines {
		side := d.frame.side
		if y.shares != nil && y.shares[rows-1-row] > tailFrom {
			side = d.frame.tail
		}
		lines[row] = trim(right(labels[row], gutter-2) + " " + string(side) + content[row])
	}
	return lines
}

// content is what stands right of the vertical axis.
func (d *drawing) content(p *doc.Panel, y *axis, most float64, rows int) []string {
	alone := len(p.Curves) == 1
	if alone && p.Curves[0].Area {
		return bars(resample(&p.Curves[0], &d.x, d.cols, false), most, rows, d.o)
	}
	c := newCanvas(d.o, d.cols, rows)
	c.curves = len(d.names)
	if alone && c.curves == 1 && d.o.ASCII && rows == lowRows && p.Curves[0].Texts == nil {
		for col, v := range resample(&p.Curves[0], &d.x, d.cols, true) { // a joined line would be a blot
			if drawable(v) {
				c.put((float64(col)+.5)/float64(d.cols), y.at(v), '*', 0)
			}
		}
		return c.lines()
	}
	for i := range p.Curves {
		c.curve(&p.Curves[i], slices.Index(d.names, family(&p.Curves[i])), &d.x, y)
	}
	for i := range p.Curves { // over whatever else is there
		if curve := &p.Curves[i]; marked(curve) {
			k := slices.Index(d.names, family(curve))
			c.put(d.x.at(curve.X[curve.Mark-1]), y.at(curve.Y[curve.Mark-1]), letter(k)-'a'+'A', k)
		}
	}
	lines := c.lines()
	d.several = d.several || c.curves > 1 && strings.Contains(strings.Join(lines, ""), "*")
	return lines
}

// marked reports whether a curve has a point that stands out, and that can be drawn.
func marked(c *doc.Curve) bool {
	return c.Mark > 0 && c.Mark <= len(c.X) && drawable(c.X[c.Mark-1]) && drawable(c.Y[c.Mark-1])
}

// curve joins the points of a curve. Letters tell it from others: on its points if these are
// marked, else along the line. The points of a single one are marked with o.
func (c *canvas) curve(k *doc.Curve, number int, x, y *axis) {
	c.path = c.path[:0]
	last := -1
	for j := range k.Y {
		if !drawable(k.X[j]) || !drawable(k.Y[j]) {
			last = -1
			continue
		}
		if last < 0 {
			last = j
		}
		c.line(x.at(k.X[last]), y.at(k.Y[last]), x.at(k.X[j]), y.at(k.Y[j]), number)
		last = j
	}
	switch {
	case k.Texts != nil:
		point := letter(number)
		if c.curves == 1 {
			point = 'o'
		}
		for j := range k.Y {
			sign := point
			if k.AtLeast != nil && k.AtLeast[j] {
				sign = '^'
			}
			if drawable(k.X[j]) && drawable(k.Y[j]) {
				c.put(x.at(k.X[j]), y.at(k.Y[j]), sign, number)
			}
		}
	case c.curves == 1:
	case !c.o.ASCII:
		every := 16 // cells; no multiple of 5, so that letters of others stand elsewhere
		if c.curves > every {
			every = maxCurves + 1
		}
		for i := min(3+5*number%every, len(c.path)/2); i < len(c.path); i += every {
			if cell := &c.cells[c.path[i]]; cell.char == 0 {
				cell.char, cell.whose = letter(number), number
			}
		}
	}
}

// legend names curves by their letters, and their emphasized points.
func (d *drawing) legend() []string {
	room := d.o.Width - gutter
	var entries []string
	add := func(curve int, text string) {
		entries = append(entries, d.o.paint(curve, columns.Clip(d.o.text(text), room)))
	}
	for i, name := range d.names {
		mark := ""
		for j := range d.curves {
			if c := &d.curves[j]; family(c) == name && marked(c) && len(c.Texts) >= c.Mark && mark == "" {
				mark = strings.ToUpper(string(letter(i))) + " " + c.Texts[c.Mark-1]
			}
		}
		switch {
		case len(d.names) > 1 && mark != "":
			add(i, string(letter(i))+" "+name+", "+mark)
		case len(d.names) > 1:
			add(i, string(letter(i))+" "+name)
		case mark != "":
			add(i, mark)
		}
	}
	if slices.ContainsFunc(d.curves, func(c doc.Curve) bool { return slices.Contains(c.AtLeast, true) }) {
		add(nobody, "^ lower bound")
	}
	if d.several {
		add(nobody, "* overlapping curves")
	}
	return lists.Map(columns.Pack(entries, "   ", room), func(line string) string { return strings.Repeat(" ", gutter) + line })
}

// span is from where to where values go.
type span struct {
	least, most float64
	positive    float64 // the least above 0
}

// extent is the span of the points that can be drawn; ok is false if there is none.
func extent(curves []doc.Curve, of func(*doc.Curve) []float64) (s span, ok bool) {
	s.least, s.positive = math.Inf(1), math.Inf(1)
	for i := range curves {
		for j := range curves[i].X {
			if v := of(&curves[i])[j]; drawable(curves[i].X[j]) && drawable(curves[i].Y[j]) {
				s.least, s.most, ok = min(s.least, v), max(s.most, v), true
				if v > 0 {
					s.positive = min(s.positive, v)
				}
			}
		}
	}
	return s, ok
}

// resample is a curve by column: the highest of the points in each, or their mean. Where there
// are none the value before them holds; NaN before the first.
func resample(k *doc.Curve, x *axis, cols int, highest bool) []float64 {
	out := make([]float64, cols)
	for col, j := 0, 0; col < cols; col++ {
		sum, most, n := 0.0, math.NaN(), 0
		for ; j < len(k.X) && x.at(k.X[j])*float64(cols) < float64(col+1)-1e-6; j++ {
			sum, n = sum+k.Y[j], n+1
			if !(most >= k.Y[j]) {
				most = k.Y[j]
			}
		}
		switch {
		case n == 0 && col > 0:
			out[col] = out[col-1]
		case highest:
			out[col] = most
		default:
			out[col] = sum / float64(n)
		}
	}
	return out
}

// bars draws values as columns of blocks, most being as high as all rows.
func bars(values []float64, most float64, rows int, o *Options) []string {
	levels := []rune(" ▁▂▃▄▅▆▇█")
	if o.ASCII {
		levels = []rune(" .:#")
	}
	fine := len(levels) - 1
	lines := make([]string, rows)
	for r := range lines {
		b := make([]rune, len(values))
		for col, v := range values {
			filled := int(math.Ceil(v/most*float64(rows*fine) - 1e-9))
			b[col] = levels[min(max(filled-(rows-1-r)*fine, 0), fine)]
		}
		lines[r] = o.paint(0, trim(string(b)))
	}
	return lines
}

// lane writes > where something began, = for as long as it lasted, ^ for an instant.
func lane(l *doc.Lane, x *axis, cols int) string {
	b := []rune(strings.Repeat(" ", cols))
	at := func(v float64) int { return min(max(int(x.at(v)*float64(cols)+1e-9), 0), cols-1) }
	for _, s := range l.Spans {
		last := s.To - min(1, (s.To-s.From)/1000) // To is exclusive, and an axis of shares has no whole units.
		from, to := at(s.From), at(last)
		switch {
		case s.Sign != 0:
			for c := from; c <= to; c++ {
				b[c] = s.Sign
			}
		case s.To <= s.From:
			b[from] = '^'
		default:
			for c := from + 1; c <= to; c++ {
				if b[c] == ' ' {
					b[c] = '='
				}
			}
			b[from] = '>'
		}
	}
	return string(b)
}
