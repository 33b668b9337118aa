package sweepreport

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// loadFigure plots latency against throughput for each curve of the sweep.
func loadFigure(s *result.Sweep) doc.Block {
	if len(s.Objective) > 0 || !isLoad(s.Over[0].Setting) {
		return nil // a search clusters its points, and other settings do not vary the load
	}
	latency, name := sweptLatency(s)
	f := &doc.Figure{
		Title: "Load", Heading: name + " against throughput",
		Caption: "Each point is one value of " + s.Over[0].Setting + ", and the line joins the values in order. " + pointsCaption(s),
		X:       doc.Axis{Title: "throughput", Unit: doc.PerSecond},
	}
	p := doc.Panel{Y: doc.Axis{Title: name, Unit: doc.Nanoseconds, Scale: doc.Log}}
	for i := range s.Curves {
		p.Curves = append(p.Curves, sweptCurves(s, i, plotted("throughput"), latency)...)
	}
	if !slices.ContainsFunc(p.Curves, func(c doc.Curve) bool { return len(c.X) >= 3 }) {
		return nil
	}
	f.Panels = []doc.Panel{p}
	return f
}

// figures returns the charts of a sweep. The first is the main one, which a terminal draws by default. metrics are
// those that the user chose, if any.
func figures(s *result.Sweep, metrics []measure.Metric) (all []*doc.Figure) {
	bySetting := settingFigure(s, metrics)
	if len(metrics) > 0 {
		all = doc.Only[*doc.Figure]([]doc.Block{bySetting, loadFigure(s), peaksOf(s).Figure()})
	} else {
		all = doc.Only[*doc.Figure]([]doc.Block{peaksOf(s).Figure(), loadFigure(s), bySetting})
	}
	for i, f := range all {
		f.Extra = i > 0 || len(s.Objective) > 0
	}
	return all
}

// series is a metric and the axis that shows it.
type series struct {
	metric string
	axis   doc.Axis
}

// seriesOf returns the series of metrics. Without any, it returns the latency, and the throughput unless that only
// repeats the offered rate.
func seriesOf(s *result.Sweep, metrics []measure.Metric) []series {
	if len(metrics) > 0 {
		return lists.Map(metrics, func(m measure.Metric) series {
			axis := doc.Axis{Title: m.Name, Unit: doc.Unit(m.Unit)}
			if m.Unit == measure.Nanoseconds {
				axis.Scale = doc.Log
			}
			return series{m.Name, axis}
		})
	}
	latency, name := sweptLatency(s)
	all := []series{{latency, doc.Axis{Title: name, Unit: doc.Nanoseconds, Scale: doc.Log}}}
	if slices.ContainsFunc(allPoints(s), limitsThroughput) {
		all = append(all, series{"throughput", doc.Axis{Title: "throughput", Unit: doc.PerSecond}})
	}
	return all
}

// settingFigure plots a panel for each series against the swept setting, if that is numeric.
func settingFigure(s *result.Sweep, metrics []measure.Metric) doc.Block {
	kinds := map[string]doc.Unit{"duration": doc.Nanoseconds, "rate": doc.PerSecond, "size": doc.Bytes, "share": doc.Share, "whole": doc.Whole, "bandwidth": doc.PerSecond}
	axis := &s.Over[0]
	f := &doc.Figure{
		Title: "Over " + axis.Setting, Caption: pointsCaption(s),
		X: doc.Axis{Title: axis.Setting, Unit: kinds[axis.Kind], Scale: doc.Log},
	}
	number := func(p *result.SweepPoint) (float64, bool) {
		if p.Number == nil {
			return 0, false
		}
		return *p.Number, true
	}
	for _, one := range seriesOf(s, metrics) {
		panel := doc.Panel{Y: one.axis}
		for i := range s.Curves {
			panel.Curves = append(panel.Curves, sweptCurves(s, i, number, one.metric)...)
		}
		if slices.ContainsFunc(panel.Curves, func(c doc.Curve) bool { return len(c.X) >= 2 }) {
			f.Panels = append(f.Panels, panel)
		} else {
			f.Caption += " There are too few values to draw " + one.axis.Title + "."
		}
	}
	if f.Panels == nil {
		return nil
	}
	f.Heading = doc.And(lists.Map(f.Panels, func(p doc.Panel) string { return p.Y.Title })) + " by " + axis.Setting
	return f
}

// wordCharts returns a bar chart for each series, if the values of the swept setting are words.
func wordCharts(s *result.Sweep, metrics []measure.Metric) (out []doc.Block) {
	axis := &s.Over[0]
	if axis.Kind != "word" {
		return nil
	}
	for _, one := range seriesOf(s, metrics) {
		title := one.axis.Title + " by " + axis.Setting
		t := &doc.Table{Title: one.axis.Title, Folded: true, Columns: []doc.Column{{}}}
		t.Chart = doc.Chart{Kind: doc.ScaledBars, Title: title, Caption: pointsCaption(s)}
		for i := range s.Curves {
			t.Columns = append(t.Columns, doc.Column{Name: s.CurveName(&s.Curves[i]), Style: doc.Style(i + 1)})
		}
		for _, value := range axis.Values {
			t.AddKnown(doc.Words(value), lists.Map(s.Curves, func(c result.SweepCurve) doc.Cell {
				return one.cell(s, c.PointAt(value))
			}))
		}
		out = append(out, t)
	}
	return out
}

// cell returns the value of a series at p with its interval. p may be nil.
func (one series) cell(s *result.Sweep, p *result.SweepPoint) doc.Cell {
	if p == nil {
		return doc.Cell{}
	}
	v, known := p.Average(one.metric)
	if !known {
		return doc.Cell{}
	}
	c := doc.Cell{Value: v.Value, AtLeast: v.AtLeast, Unit: one.axis.Unit}
	if low, high := interval(s, p, one.metric); low < high && !v.AtLeast {
		c.Low, c.High = low, high
	}
	return c
}

// hasConfidenceIntervals reports whether the points with several runs show means of enough runs for an interval.
func hasConfidenceIntervals(s *result.Sweep) bool {
	tooFew := func(p *result.SweepPoint) bool { return p.Good > 1 && (p.Good < stat.MinPairs || p.Means == nil) }
	return !slices.ContainsFunc(allPoints(s), tooFew)
}

// interval returns the confidence interval of the mean of a metric at p, or else the range of its runs. Both ends
// are 0 if p has too few values.
func interval(s *result.Sweep, p *result.SweepPoint, metric string) (low, high float64) {
	var runs []float64
	for _, sample := range p.Samples {
		if v, known := sample.Values[metric]; known && sample.Status == result.Good {
			runs = append(runs, v)
		}
	}
	if len(runs) < 2 || slices.Min(runs) == slices.Max(runs) {
		return 0, 0
	}
	if !hasConfidenceIntervals(s) {
		return slices.Min(runs), slices.Max(runs)
	}
	mean := stat.MeanDifference(make([]float64, len(runs)), runs, stat.DefaultConfidence)
	if math.IsInf(mean.HalfWidth, 1) {
		return 0, 0
	}
	return max(mean.Mean-mean.HalfWidth, 0), mean.Mean + mean.HalfWidth
}

// pointsCaption explains the points and intervals of a chart.
func pointsCaption(s *result.Sweep) string {
	points := allPoints(s)
	text := "Each value is from one run."
	if slices.ContainsFunc(points, func(p *result.SweepPoint) bool { return p.Good > 1 }) {
		bars := "their range"
		if hasConfidenceIntervals(s) {
			bars = fmt.Sprintf("its %.0f%% confidence interval", 100*stat.DefaultConfidence)
		}
		text = "A value from several runs is their " + statistic(s) + ", and its error bar shows " + bars + "."
	}
	if s.Over[0].Kind != "word" && slices.ContainsFunc(points, func(p *result.SweepPoint) bool { return p.Overload != "" }) {
		text += " A line is dotted from its first overloaded or stalled point, and lower bounds are not drawn."
	}
	return text
}

// limitsThroughput reports whether the cluster, and not the offered rate, determined the throughput of p.
func limitsThroughput(p *result.SweepPoint) bool {
	closedLoop := p.Good > 0 && p.Offered == nil
	unanswered := average(p, "acknowledged") < average(p, "offered")
	return closedLoop || unanswered || p.Overload != ""
}

// average returns the average of a metric over the runs of p, or 0 if they have no value for it.
func average(p *result.SweepPoint, metric string) float64 {
	v, _ := p.Average(metric)
	return v.Value
}

// sweptLatency chooses the latency metric to plot: response.p99, or the mean if most points have too
// few samples for p99.
func sweptLatency(s *result.Sweep) (metric, name string) {
	good := lists.Filter(allPoints(s), func(p *result.SweepPoint) bool { return p.Good > 0 })
	known := lists.Count(good, func(p *result.SweepPoint) bool { return p.Values["response.p99"].Count > 0 })
	if 2*known < len(good) {
		return "response.mean", "mean response time"
	}
	return "response.p99", "p99 response time"
}

// plotted returns a function that reads the average of a metric at a point. A lower bound is not
// plotted, because it would look like a measurement.
func plotted(metric string) func(*result.SweepPoint) (float64, bool) {
	return func(p *result.SweepPoint) (float64, bool) {
		v, known := p.Average(metric)
		return v.Value, known && !v.AtLeast
	}
}

// sweptCurves converts curve i of a sweep for plotting. The points from the first overload onward form
// a second, faint curve.
func sweptCurves(s *result.Sweep, i int, x func(*result.SweepPoint) (float64, bool), metric string) []doc.Curve {
	c := &s.Curves[i]
	sure := doc.Curve{Name: s.CurveName(c), Style: doc.Style(i + 1), Texts: []string{}}
	over := sure
	over.Faint = true
	add := func(to *doc.Curve, x, y, low, high float64, text string) {
		to.X, to.Y, to.Texts = append(to.X, x), append(to.Y, y), append(to.Texts, text)
		to.Low, to.High = append(to.Low, low), append(to.High, high)
	}
	for j := range c.Points {
		p := &c.Points[j]
		px, known := x(p)
		py, both := plotted(metric)(p)
		if !known || !both {
			continue
		}
		text := pointText(s, p, metric)
		low, high := interval(s, p, metric)
		if p.Overload == "" && len(over.X) == 0 {
			add(&sure, px, py, low, high, text)
			if k := c.Knee; k != nil && k.Edge == "" && k.Point == j {
				sure.Mark = len(sure.X)
				sure.Texts[sure.Mark-1] = "knee at " + text
			}
			continue
		}
		if n := len(sure.X); n > 0 && len(over.X) == 0 { // joined to the point before
			add(&over, sure.X[n-1], sure.Y[n-1], 0, 0, sure.Texts[n-1])
		}
		add(&over, px, py, low, high, text)
	}
	switch {
	case len(over.X) == 0:
		return []doc.Curve{sure}
	case len(sure.X) == 0:
		over.Faint = false
		return []doc.Curve{over}
	}
	return []doc.Curve{sure, over}
}

// pointText returns the tooltip of a point in a plot of metric.
func pointText(s *result.Sweep, p *result.SweepPoint, metric string) string {
	text := s.Over[0].Setting + " " + p.Value
	if v, known := plotted("throughput")(p); known {
		text += ": " + doc.Number(doc.FourDigits(v)) + "/s"
	}
	if v, known := plotted("response.p99")(p); known {
		text += ", p99 " + doc.Duration(v)
	}
	if v, known := plotted(metric)(p); known && metric != "throughput" && metric != "response.p99" {
		text += ", " + metric + " " + doc.Unit(measure.Lookup(metric).Unit).Format(v)
	}
	if p.Overload != "" {
		text += ", " + p.Unsteadiness() + ": " + p.Overload
	}
	return text
}
