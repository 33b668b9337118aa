package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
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
	numbered   bool // each row starts with its number
}

// add appends rows to t.
func (t *table) add(rows ...row) { t.rows = append(t.rows, rows...) }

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
	notThrifty bool   // it is from three replicas of EPaxos with conflicts, and refers to thriftyNote
}

// thriftyNote follows every table in which three replicas of EPaxos meet conflicts.
const thriftyNote = "† Our EPaxos is not thrifty: it asks both peers, so a conflict can cost a second round trip. With three replicas,\n" +
	"the paper's version asks one peer and commits in one round trip despite conflicts.\n"

// text returns the median and, if its ends differ as shown, the range. Throughput is modelled or
// varies between live runs, so it has two significant digits.
func (c cell) text(unit doc.Unit) string {
	format, between := unit.Format, unit.Between
	if unit == doc.PerSecond {
		millions := func(v float64) string { return strings.TrimSuffix(fmt.Sprintf("%#.2g", v/1e6), ".") }
		format = func(v float64) string { return millions(v) + "M/s" }
		between = func(low, high float64) string { return millions(low) + "-" + format(high) }
	}
	return c.formatted(format, between)
}

// formatted is like text, with the given formats for a value and for a range.
func (c cell) formatted(format func(float64) string, between func(low, high float64) string) string {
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

// allBeat reports whether each of the first columns is clearly better than each of the second.
func (r *row) allBeat(better, worse []int) bool {
	for _, a := range better {
		for _, b := range worse {
			if !r.beats(r.cells[a], r.cells[b]) {
				return false
			}
		}
	}
	return true
}

// wins reports whether a column is clearly better than all others.
func (r *row) wins(column int) bool {
	beaten := lists.Count(r.cells, func(other cell) bool { return r.beats(r.cells[column], other) })
	return beaten == len(r.cells)-1
}

// winners returns the column that is clearly better than all others in r, if there is one. Raft and
// Multi-Paxos have the same design and usually tie, so they can also win together.
func (t *table) winners(r row) []int {
	if t.unranked || len(r.cells) < 2 {
		return nil
	}
	for k := range r.cells {
		if r.wins(k) {
			return []int{k}
		}
	}
	if slices.Equal(t.contenders, protocols) && r.allBeat(singleLeader, multiLeader) {
		return singleLeader
	}
	return nil
}

// markdown returns t with the winners of each row in bold.
func (t *table) markdown() string {
	var b strings.Builder
	b.WriteString("| " + t.heading + " |")
	for _, c := range t.contenders {
		b.WriteString(" " + c.name + " |")
	}
	b.WriteString("\n|---|" + strings.Repeat("---:|", len(t.contenders)) + "\n")
	footnote := ""
	for i, r := range t.rows {
		if t.numbered {
			r.name = fmt.Sprintf("(%d) %s", i+1, r.name)
		}
		b.WriteString("| " + r.name + " |")
		winners := t.winners(r)
		for k, c := range r.cells {
			text := c.text(r.unit)
			if slices.Contains(winners, k) {
				text = "**" + text + "**"
			}
			if c.notThrifty {
				text += " †"
				footnote = "\n" + thriftyNote
			}
			if c.bottleneck != "" {
				text += ", " + c.bottleneck
			}
			b.WriteString(" " + text + " |")
		}
		b.WriteString("\n")
	}
	return b.String() + footnote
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
