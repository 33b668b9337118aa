package wording

import (
	"math"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Distribution is the histogram of one latency, with the curve that shows it.
type Distribution struct {
	*hdrhistogram.Histogram
	Latency *result.Latency // has the exact extremes, and says which values are lower bounds
	Curve   doc.Curve       // its name and style, without points
}

// quantile returns quantile q, clamped to the measured minimum and maximum.
func (d *Distribution) quantile(q float64) float64 {
	v := float64(measure.ValueAt(d.Histogram, q))
	if d.Latency.Min != nil {
		v = max(v, float64(*d.Latency.Min))
	}
	if d.Latency.Max != nil {
		v = min(v, float64(*d.Latency.Max))
	}
	return v
}

// figure returns quantile q, which may be a lower bound.
func (d *Distribution) figure(q float64) values.Figure {
	v := d.quantile(q)
	return values.Figure{Value: v, AtLeast: d.Latency.QuantileAtLeast(q, v)}
}

// known reports whether there are enough samples for quantile q.
func (d *Distribution) known(q float64) bool { return measure.Enough(uint64(d.TotalCount()), q) }

// boundsCaption returns the sentence that says from which latency the curves are lower bounds, or ""
// if there are none.
func boundsCaption(all []Distribution) string {
	from := math.Inf(1)
	for i := range all {
		if l := all[i].Latency; l.Incomplete() && l.ShortestWait != nil {
			from = min(from, float64(*l.ShortestWait))
		}
	}
	if math.IsInf(from, 1) {
		return ""
	}
	return " Latencies from " + doc.Duration(from) + " are lower bounds, because some commands were unanswered or waited in an unfinished outage."
}

// PercentileFigure plots distributions by percentile, as HdrHistogram does. A curve is faint where fewer
// than ten samples lie above it.
func PercentileFigure(title, y, from string, all []Distribution) *doc.Figure {
	const perDecade = 24
	p := doc.Panel{Y: doc.Axis{Title: y, Unit: doc.Nanoseconds, Scale: doc.Log}}
	for _, d := range lists.Pointers(all) {
		sure, rest := d.Curve, d.Curve
		rest.Faint = true
		for k := 0.0; math.Pow(10, k) <= float64(d.TotalCount())*(1+1e-9); k += 1. / perDecade {
			q := 1 - math.Pow(10, -k)
			v := d.quantile(q)
			if d.known(q) {
				sure.X, sure.Y = append(sure.X, q), append(sure.Y, v)
				rest.X, rest.Y = []float64{q}, []float64{v} // the faint curve starts at the last certain point
			} else {
				rest.X, rest.Y = append(rest.X, q), append(rest.Y, v)
			}
		}
		if len(sure.X) == 0 { // fewer than ten samples
			rest.Faint, sure = false, doc.Curve{}
		}
		for _, c := range []doc.Curve{sure, rest} {
			if len(c.X) > 0 {
				p.Curves = append(p.Curves, c)
			}
		}
	}
	if all[0].Curve.Family != "" {
		from += " Each seed has its own curve."
	}
	from += " The percentile axis is logarithmic to show the tail."
	if slices.ContainsFunc(p.Curves, func(c doc.Curve) bool { return c.Faint }) {
		from += " Dotted parts are based on fewer than ten samples."
	}
	return &doc.Figure{
		Title: title + " by percentile", Extra: true, Description: describeDistributions(all), Values: quantilesOf(all),
		X: doc.Axis{Title: "percentile", Unit: doc.Quantile, Scale: doc.Tail}, Panels: []doc.Panel{p},
		Caption: from + boundsCaption(all),
	}
}

// describeDistributions returns the text alternative of a distribution figure.
func describeDistributions(all []Distribution) string {
	var parts []string
	for _, d := range lists.Pointers(all) {
		part := d.Curve.Name + ": median " + Time(d.figure(.5))
		if d.known(.99) {
			part += ", 99th percentile " + Time(d.figure(.99))
		}
		parts = append(parts, part+", maximum "+Time(d.figure(1)))
	}
	return strings.Join(parts, "; ") + "."
}

// quantilesOf returns the table of quantiles. A cell is blank if fewer than ten samples lie above it.
func quantilesOf(all []Distribution) *doc.Table {
	t := &doc.Table{Columns: []doc.Column{{Name: "percentile"}}}
	for i := range all {
		t.Columns = append(t.Columns, doc.Column{Name: all[i].Curve.Name})
	}
	for _, q := range []float64{0, .01, .05, .1, .25, .5, .75, .9, .95, .99, .995, .999, .9995, .9999, .99999, 1} {
		cell := func(d Distribution) doc.Cell { return FigureCell(d.figure(q), d.known(q) || q == 0 || q == 1) }
		t.AddKnown(doc.Quantile.Cell(q), lists.Map(all, cell))
	}
	return t
}
