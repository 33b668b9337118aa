package sweepreport

import (
	"slices"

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
		Title: "Load", Caption: "Each point is one value of " + s.Over[0].Setting + ", and the line joins the values in order. A point with several runs shows their " + statistic(s) + ".",
		X: doc.Axis{Title: "throughput", Unit: doc.PerSecond},
	}
	p := doc.Panel{Y: doc.Axis{Title: name, Unit: doc.Nanoseconds, Scale: doc.Log}}
	for i := range s.Curves {
		p.Curves = append(p.Curves, sweptCurves(s, i, plotted("throughput"), plotted(latency))...)
	}
	if !slices.ContainsFunc(p.Curves, func(c doc.Curve) bool { return len(c.X) >= 3 }) {
		return nil
	}
	f.Panels = []doc.Panel{p}
	return f
}

// settingFigure plots latency against the swept setting, if it is numeric. It adds the throughput unless that
// only repeats the offered rate.
func settingFigure(s *result.Sweep) doc.Block {
	kinds := map[string]doc.Unit{"duration": doc.Nanoseconds, "rate": doc.PerSecond, "size": doc.Bytes, "share": doc.Share, "whole": doc.Whole, "bandwidth": doc.PerSecond}
	axis := &s.Over[0]
	latency, name := sweptLatency(s)
	f := &doc.Figure{
		Title: "Over " + axis.Setting, Extra: true, Caption: "A point with several runs shows their " + statistic(s) + ".",
		X: doc.Axis{Title: axis.Setting, Unit: kinds[axis.Kind], Scale: doc.Log},
	}
	number := func(p *result.SweepPoint) (float64, bool) {
		if p.Number == nil {
			return 0, false
		}
		return *p.Number, true
	}
	addPanel := func(metric string, y doc.Axis) {
		panel := doc.Panel{Y: y}
		for i := range s.Curves {
			panel.Curves = append(panel.Curves, sweptCurves(s, i, number, plotted(metric))...)
		}
		if slices.ContainsFunc(panel.Curves, func(c doc.Curve) bool { return len(c.X) >= 2 }) {
			f.Panels = append(f.Panels, panel)
		}
	}
	addPanel(latency, doc.Axis{Title: name, Unit: doc.Nanoseconds, Scale: doc.Log})
	if slices.ContainsFunc(allPoints(s), limitsThroughput) {
		addPanel("throughput", doc.Axis{Title: "throughput", Unit: doc.PerSecond})
	}
	if f.Panels == nil {
		return nil
	}
	return f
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
func sweptCurves(s *result.Sweep, i int, x, y func(*result.SweepPoint) (float64, bool)) []doc.Curve {
	c := &s.Curves[i]
	sure := doc.Curve{Name: s.CurveName(c), Style: doc.Style(i + 1), Texts: []string{}}
	over := sure
	over.Faint = true
	add := func(to *doc.Curve, x, y float64, text string) {
		to.X, to.Y, to.Texts = append(to.X, x), append(to.Y, y), append(to.Texts, text)
	}
	for j := range c.Points {
		p := &c.Points[j]
		px, known := x(p)
		py, both := y(p)
		if !known || !both {
			continue
		}
		text := pointText(s, p)
		if p.Overload == "" && len(over.X) == 0 {
			add(&sure, px, py, text)
			if k := c.Knee; k != nil && k.Edge == "" && k.Point == j {
				sure.Mark = len(sure.X)
				sure.Texts[sure.Mark-1] = "knee at " + text
			}
			continue
		}
		if n := len(sure.X); n > 0 && len(over.X) == 0 { // joined to the point before
			add(&over, sure.X[n-1], sure.Y[n-1], sure.Texts[n-1])
		}
		add(&over, px, py, text)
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

// pointText returns the tooltip of a point.
func pointText(s *result.Sweep, p *result.SweepPoint) string {
	text := s.Over[0].Setting + " " + p.Value
	if v, known := plotted("throughput")(p); known {
		text += ": " + doc.Number(doc.FourDigits(v)) + "/s"
	}
	if v, known := plotted("response.p99")(p); known {
		text += ", p99 " + doc.Duration(v)
	}
	if p.Overload != "" {
		text += ", " + p.Unsteadiness() + ": " + p.Overload
	}
	return text
}
