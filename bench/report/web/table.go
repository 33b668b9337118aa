package web

import (
	"cmp"
	"html/template"
	"maps"
	"math"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/internal/figure"
	"github.com/consbench/consbench/bench/support/lists"
)

// table has one row of headings; the first column heads its rows.
type table struct {
	Caption, Class string
	Label          string // for screen readers
	Head           []cell
	Rows           [][]cell
}

// cell is a text with small print below or beside it.
type cell struct {
	Text, Small, Class string
	Link               string
	Span               int           // of how many columns; 0: one
	Marker             template.HTML // of the curves of what it names, or a bar
}

func newTable(d *doc.Table, class, label string) *table {
	t := &table{Caption: d.Title, Class: class, Label: label}
	for i := range d.Columns {
		c := &d.Columns[i]
		head := cell{Text: c.Name}
		if c.Words && i > 0 {
			head.Class = "words"
		}
		if c.Optional > 0 { // on a narrow screen, the script hides it behind a button
			head.Class = strings.TrimSpace(head.Class + " spare")
		}
		if class != "keys" && i > 0 && !c.Words && slices.ContainsFunc(d.Rows, func(row []doc.Cell) bool { return i < len(row) && row[i].Note != "" }) {
			head.Class = strings.TrimSpace(head.Class + " noted") // the values line up, whatever the length of their notes
		}
		t.Head = append(t.Head, head)
	}
	if t.Head[0].Text == "" && d.Title != "" { // as a heading of the first column
		t.Head[0].Text, t.Caption = d.Title, ""
	}
	for r, texts := range d.Texts() {
		var row []cell
		for c, text := range texts {
			x := &d.Rows[r][c]
			one := cell{Text: text, Small: x.SmallPrint(), Link: x.Link, Class: strings.TrimSpace(t.Head[c].Class + " " + classes[x.Tone])}
			if x.Nested {
				one.Class = strings.TrimSpace(one.Class + " nested")
			}
			if x.Void {
				one.Class = strings.TrimSpace(one.Class + " void")
			}
			if x.Style > 0 {
				one.Marker = figure.Marker(x.Style)
			}
			switch x.Unit {
			case doc.Bar:
				one.Marker = figure.Bar(x.Value)
			case doc.Sparkline:
				one.Marker = figure.Sparkline(x.Series)
			}
			row = append(row, one)
		}
		t.Rows = append(t.Rows, row)
		if r < len(d.Notes) && d.Notes[r] != "" {
			t.Rows = append(t.Rows, []cell{{Small: d.Notes[r], Span: len(row)}})
		}
	}
	return t
}

// points returns the table of a figure that has none of its own. It has a column for each curve, and a row for
// each of a few positions on the horizontal axis.
func points(f *doc.Figure) *doc.Table {
	const rows = 60
	t := &doc.Table{Columns: []doc.Column{{Name: f.X.Title}}}
	curves := lists.FlatMap(f.Panels, func(p doc.Panel) []doc.Curve { return p.Curves })
	if slices.ContainsFunc(curves, func(c doc.Curve) bool { return c.Texts != nil }) {
		return markedPoints(f)
	}
	if repeatsCurves(f.Panels) {
		return pointsByPanel(f)
	}
	rowAt := map[float64][]doc.Cell{}
	for _, p := range f.Panels {
		for _, c := range p.Curves {
			t.Columns = append(t.Columns, doc.Column{Name: cmp.Or(c.Name, p.Title, p.Y.Title)})
			figure.Reduce(&c, rows)
			for i, x := range c.X {
				if rowAt[x] == nil {
					rowAt[x] = make([]doc.Cell, 1+len(curves))
					rowAt[x][0] = doc.Cell{Value: x, Unit: cmp.Or(f.X.Unit, doc.One)}
				}
				if !math.IsNaN(c.Y[i]) {
					rowAt[x][len(t.Columns)-1] = doc.Cell{Value: c.Y[i], Unit: cmp.Or(p.Y.Unit, doc.One)}
				}
			}
		}
	}
	for _, x := range slices.Sorted(maps.Keys(rowAt)) {
		t.Rows = append(t.Rows, rowAt[x])
	}
	return t
}

// repeatsCurves reports whether there are several panels with titles, and all have several curves with the same names.
func repeatsCurves(panels []doc.Panel) bool {
	sameName := func(a, b doc.Curve) bool { return a.Name == b.Name }
	differs := func(p doc.Panel) bool {
		return p.Title == "" || !slices.EqualFunc(p.Curves, panels[0].Curves, sameName)
	}
	return len(panels) > 1 && len(panels[0].Curves) > 1 && !slices.ContainsFunc(panels, differs)
}

// pointsByPanel returns the [points] of each panel below each other, because their columns have the same names.
func pointsByPanel(f *doc.Figure) *doc.Table {
	t := &doc.Table{}
	for _, p := range f.Panels {
		part := points(&doc.Figure{X: f.X, Panels: []doc.Panel{p}})
		t.Columns = slices.Insert(part.Columns, 0, doc.Column{Name: "run"})
		for _, row := range part.Rows {
			t.Rows = append(t.Rows, slices.Insert(row, 0, doc.Words(p.Title)))
		}
	}
	return t
}

// markedPoints returns a row for each point of f, with its interval. Unlike [points], it suits curves that have
// different positions.
func markedPoints(f *doc.Figure) *doc.Table {
	t := &doc.Table{ByRow: true, Columns: []doc.Column{{Name: "curve"}, {Name: f.X.Title}, {Name: "quantity", Words: true}, {Name: "value"}}}
	for _, p := range f.Panels {
		for _, c := range p.Curves {
			for i, y := range c.Y {
				if math.IsNaN(y) {
					continue
				}
				value := doc.Cell{Value: y, Unit: cmp.Or(p.Y.Unit, doc.One), AtLeast: c.AtLeast != nil && c.AtLeast[i]}
				if c.Low != nil && c.Low[i] < c.High[i] {
					value.Low, value.High = c.Low[i], c.High[i]
				}
				at := doc.Words(f.X.Format(c.X[i]))
				t.Rows = append(t.Rows, []doc.Cell{doc.Words(c.Name), at, doc.Words(p.Y.Title), value})
			}
		}
	}
	return t
}
