package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
)

// contender is a column of a table.
type contender struct {
	name     string // as shown
	protocol string // the value of --protocol
}

// style gives a protocol the same colour in every plot.
func (c contender) style() doc.Style {
	return doc.Style(1 + slices.IndexFunc(protocols, func(p contender) bool { return p.protocol == c.protocol }))
}

// table compares contenders in several situations.
type table struct {
	metric     string // such as "Median response time"
	heading    string // of the column of situations
	contenders []contender
	rows       []row
	unranked   bool // no cell is bold
}

// row holds one metric in one situation.
type row struct {
	name  string
	x     float64 // the position in a plot with curves
	unit  doc.Unit
	cells []cell // by contender
}

// cell summarizes a metric over the seeds.
type cell struct {
	stat.Summary
	bottleneck string // of a modelled throughput
}

// text returns the median and, if its ends differ as shown, the range. Throughput is modelled or
// varies between live runs, so it has two significant digits.
func (c cell) text(unit doc.Unit) string {
	format, between := unit.Format, unit.Between
	if unit == doc.PerSecond {
		millions := func(v float64) string { return strings.TrimSuffix(fmt.Sprintf("%#.2g", v/1e6), ".") }
		format = func(v float64) string { return millions(v) + "M/s" }
		between = func(low, high float64) string { return millions(low) + "-" + format(high) }
	}
	if format(c.Min) == format(c.Max) {
		return format(c.Median)
	}
	return format(c.Median) + " (" + between(c.Min, c.Max) + ")"
}

// beats reports whether a is clearly better than b. Modelled throughput needs a wider margin, because
// of the error of the model.
func (r *row) beats(a, b cell) bool {
	if r.unit == doc.PerSecond {
		return a.Min > b.Max && a.Median >= 2*b.Median
	}
	return a.Max < b.Min && a.Median*1.05 <= b.Median
}

// markdown returns t with the unbeaten cells of each row in bold.
func (t *table) markdown() string {
	var b strings.Builder
	b.WriteString("| " + t.heading + " |")
	for _, c := range t.contenders {
		b.WriteString(" " + c.name + " |")
	}
	b.WriteString("\n|---|" + strings.Repeat("---:|", len(t.contenders)) + "\n")
	for _, r := range t.rows {
		b.WriteString("| " + r.name + " |")
		for _, c := range r.cells {
			text := c.text(r.unit)
			if len(r.cells) > 1 && !t.unranked && !slices.ContainsFunc(r.cells, func(other cell) bool { return r.beats(other, c) }) {
				text = "**" + text + "**"
			}
			if c.bottleneck != "" {
				text += ", " + c.bottleneck
			}
			b.WriteString(" " + text + " |")
		}
		b.WriteString("\n")
	}
	return b.String()
}

// chart returns t as bars with one scale.
func (t *table) chart() *doc.Table {
	d := &doc.Table{Columns: []doc.Column{{Name: t.heading}}, Chart: doc.Chart{Kind: doc.ScaledBars, Title: t.metric, Caption: t.metric + " by " + t.heading}}
	for _, c := range t.contenders {
		d.Columns = append(d.Columns, doc.Column{Name: c.name, Style: c.style()})
	}
	for _, r := range t.rows {
		cells := []doc.Cell{doc.Words(r.name)}
		for _, c := range r.cells {
			cells = append(cells, doc.Cell{Value: c.Median, Unit: r.unit, Text: strings.TrimSuffix(c.text(r.unit)+", "+c.bottleneck, ", ")})
		}
		d.Rows = append(d.Rows, cells)
	}
	return d
}

// panel returns t as one curve of medians for each contender.
func (t *table) panel() doc.Panel {
	p := doc.Panel{Y: doc.Axis{Title: t.metric, Unit: t.rows[0].unit}}
	for k, c := range t.contenders {
		curve := doc.Curve{Name: c.name, Style: cmp.Or(c.style(), doc.Style(k+1))}
		for _, r := range t.rows {
			curve.X, curve.Y, curve.Texts = append(curve.X, r.x), append(curve.Y, r.cells[k].Median), append(curve.Texts, r.name)
		}
		p.Curves = append(p.Curves, curve)
	}
	return p
}
