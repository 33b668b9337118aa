package sweepreport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// plotter makes the charts of a sweep. It takes their values from the answer, so that they equal those of the table.
type plotter struct {
	*result.Sweep
	answer *finding.Sweep
}

// charts returns the figures of a sweep, or bar charts if its values have no order. The first is the main one, which a
// terminal draws by default. chosen are the metrics that the user chose, if any.
func (s plotter) charts(chosen []measure.Metric) (figures []*doc.Figure, bars []doc.Block) {
	usual := usualSeries(s.Sweep)
	peaks := peaksOf(s.Sweep).Figure()
	chosen = lists.Unique(slices.Concat(finding.MetricsNamed(s.ObjectiveMetrics()...), chosen))
	var blocks []doc.Block
	if len(chosen) == 0 {
		outages := lists.Map(finding.OutageMetrics(s.Sweep), seriesOf)
		blocks = []doc.Block{peaks, s.settingFigure(outages), s.loadFigure(usual[:1], 3), s.settingFigure(usual)}
		bars = s.wordCharts(slices.Concat(outages, usual))
	} else {
		all := lists.Map(chosen, seriesOf)
		others := lists.Filter(all, func(one series) bool { return one.metric != "throughput" })
		blocks = []doc.Block{s.settingFigure(all), s.loadFigure(usual[:1], 3), peaks}
		onlyLatencies := lists.Count(others, series.isLatency) == len(others)
		if overLoad := s.loadFigure(others, 2); onlyLatencies && overLoad != nil {
			blocks = []doc.Block{overLoad, s.settingFigure(all), peaks}
		}
		bars = s.wordCharts(all)
	}
	figures = doc.Only[*doc.Figure](blocks)
	for i, f := range figures {
		f.Extra = i > 0 || len(s.Objective) > 0
	}
	return figures, bars
}

// series is a metric and the axis that shows it.
type series struct {
	metric string
	axis   doc.Axis
	file   string // its part in the name of a chart's file
}

func seriesOf(m measure.Metric) series {
	axis := doc.Axis{Title: wording.MetricOnChart(m.Name), Unit: doc.Unit(m.Unit)}
	if m.Unit == measure.Nanoseconds {
		axis.Scale = doc.Log
	}
	return series{m.Name, axis, m.Name}
}

// isLatency reports whether the series is a time that commands take.
func (one series) isLatency() bool {
	family, _, _ := strings.Cut(one.metric, ".")
	ofCommands := slices.Contains([]string{"response", "service", "read", "write", "commit", "execution"}, family)
	return ofCommands && measure.Lookup(one.metric).Statistic != 0
}

// usualSeries returns the latency, and the throughput unless that only repeats the offered rate.
func usualSeries(s *result.Sweep) []series {
	latency := seriesOf(measure.Lookup(sweptLatency(s)))
	latency.file = latency.axis.Title
	if slices.ContainsFunc(allPoints(s), limitsThroughput) {
		return []series{latency, seriesOf(measure.Lookup("throughput"))}
	}
	return []series{latency}
}

// position returns the place of a point on the horizontal axis, if it has one.
type position func(*result.SweepPoint) (float64, bool)

// plot returns a figure with a panel for each series that has a curve of at least the given number of points. Its
// heading and its file name list those series.
func (s plotter) plot(all []series, x position, fewest int) *doc.Figure {
	f := &doc.Figure{Caption: pointsCaption(s.Sweep)}
	var drawn []series
	hasFaint := false
	for _, one := range all {
		panel := doc.Panel{Y: one.axis}
		for i := range s.Curves {
			panel.Curves = append(panel.Curves, s.sweptCurves(i, x, one.metric)...)
		}
		if slices.ContainsFunc(panel.Curves, func(c doc.Curve) bool { return len(c.X) >= fewest }) {
			hasFaint = hasFaint || slices.ContainsFunc(panel.Curves, func(c doc.Curve) bool { return c.Faint })
			panel.Curves = append(panel.Curves, s.limitLines(one.metric, panel.Curves)...)
			f.Panels = append(f.Panels, panel)
			drawn = append(drawn, one)
		} else {
			f.Caption += " There are too few values to draw " + one.axis.Title + "."
		}
	}
	curves := lists.FlatMap(f.Panels, func(p doc.Panel) []doc.Curve { return p.Curves })
	if hasFaint {
		f.Caption += " A line is dotted from its first overloaded or stalled point."
	}
	if slices.ContainsFunc(curves, func(c doc.Curve) bool { return slices.Contains(c.AtLeast, true) }) {
		f.Caption += " An arrow marks a lower bound."
	}
	f.Heading = wording.Title(doc.And(lists.Map(drawn, func(one series) string { return one.axis.Title })))
	f.File = doc.And(lists.Map(drawn, func(one series) string { return one.file }))
	return f
}

// loadFigure plots latencies against throughput, if some curve has at least the given number of points.
func (s plotter) loadFigure(latencies []series, fewest int) doc.Block {
	if len(s.Objective) > 0 || !isLoad(s.Over[0].Setting) {
		return nil // a search clusters its points, and other settings do not vary the load
	}
	throughput := func(p *result.SweepPoint) (float64, bool) {
		v := s.answer.Figure(p, "throughput")
		return v.Value, v.Known
	}
	f := s.plot(latencies, throughput, fewest)
	if f.Panels == nil {
		return nil
	}
	f.Title = "Load"
	f.Heading += " against throughput"
	f.File = f.Heading
	f.Key = f.Caption
	f.Caption = "Each point is one value of " + s.Over[0].Setting + ", and the line joins the values in order. " + f.Caption
	f.X = doc.Axis{Title: "throughput", Unit: doc.PerSecond}
	return f
}

// settingFigure plots a panel for each series against the swept setting, if its values are numbers or ranges.
func (s plotter) settingFigure(all []series) doc.Block {
	kinds := map[string]doc.Unit{"duration": doc.Nanoseconds, "rate": doc.PerSecond, "size": doc.Bytes, "share": doc.Share, "whole": doc.Whole, "bandwidth": doc.BitRate}
	axis := &s.Over[0]
	unit, perUnit := kinds[axis.Kind], 1.0
	if axis.Setting == "disk-bandwidth" {
		unit, perUnit = doc.ByteRate, 8
	}
	ticks := rangeTicks(axis)
	number := func(p *result.SweepPoint) (float64, bool) {
		if t := lists.Find(ticks, func(t doc.Tick) bool { return t.Text == p.Value }); t != nil {
			return t.Value, true
		}
		if p.Number == nil {
			return 0, false
		}
		return *p.Number / perUnit, true
	}
	f := s.plot(all, number, 2)
	if f.Panels == nil {
		return nil
	}
	f.Title = "Over " + axis.Setting
	f.Heading += " by " + s.settingName()
	f.File += " by " + axis.Setting
	f.X = doc.Axis{Title: axis.Setting, Unit: unit, Scale: doc.Log, Ticks: ticks}
	if slices.ContainsFunc(allPoints(s.Sweep), func(p *result.SweepPoint) bool { return p.Short }) {
		f.Caption += " Some points are from short runs, which only guided the search."
	}
	return f
}

// limitLines returns a horizontal line across the curves for each limit that the objective sets on a metric.
func (s plotter) limitLines(metric string, curves []doc.Curve) (lines []doc.Curve) {
	xs := lists.FlatMap(curves, func(c doc.Curve) []float64 { return c.X })
	for _, text := range s.Objective {
		if t, err := stat.ParseLimit(text); err == nil && t.Metric.Name == metric {
			lines = append(lines, doc.Curve{
				Name: "threshold " + t.Operator() + t.LimitString(), Style: doc.Style(len(s.Curves) + 1),
				X: []float64{slices.Min(xs), slices.Max(xs)}, Y: []float64{t.Limit, t.Limit},
			})
		}
	}
	return lines
}

// settingName returns the name of the swept setting for a title. It says what --loss drops, unless the curves differ
// in that.
func (s plotter) settingName() string {
	setting := s.Over[0].Setting
	sweepsPackets := len(s.Over) > 1 && s.Over[1].Setting == "packets"
	if setting != "loss" || sweepsPackets {
		return wording.SettingOnChart(setting)
	}
	if base := s.Config.Value(); base.Packets != "" {
		return "packet loss"
	}
	return "message loss"
}

// rangeTicks places values such as 150ms-300ms at their midpoints. It returns nil unless the axis has several ranges of
// times, each with its own midpoint.
func rangeTicks(axis *result.SweepAxis) (ticks []doc.Tick) {
	if axis.Kind != "word" {
		return nil
	}
	for _, text := range axis.Values {
		var low, high time.Duration
		if err := (&workload.Range{Min: &low, Max: &high}).Set(text); err != nil {
			return nil
		}
		ticks = append(ticks, doc.Tick{Value: float64(low+high) / 2, Text: text})
	}
	if len(lists.Distinct(ticks, func(t doc.Tick) float64 { return t.Value })) < max(len(ticks), 2) {
		return nil
	}
	slices.SortFunc(ticks, func(a, b doc.Tick) int { return cmp.Compare(a.Value, b.Value) })
	return ticks
}

// wordCharts returns a bar chart for each series, if the values of the swept setting are words that give no curve.
func (s plotter) wordCharts(all []series) (out []doc.Block) {
	axis := &s.Over[0]
	if axis.Kind != "word" || s.settingFigure(all) != nil {
		return nil
	}
	for _, one := range all {
		t := &doc.Table{Title: one.axis.Title, Folded: true, Columns: []doc.Column{{}}}
		t.Chart = doc.Chart{
			Kind: doc.ScaledBars, Title: wording.Title(one.axis.Title) + " by " + s.settingName(),
			Caption: pointsCaption(s.Sweep), File: one.file + " by " + axis.Setting,
		}
		for i := range s.Curves {
			t.Columns = append(t.Columns, doc.Column{Name: finding.CurveName(s.Sweep, &s.Curves[i]), Style: doc.Style(i + 1)})
		}
		for _, value := range axis.Values {
			t.AddKnown(doc.Words(value), lists.Map(s.Curves, func(c result.SweepCurve) doc.Cell {
				return s.cell(c.PointAt(value), one.metric)
			}))
		}
		out = append(out, t)
	}
	return out
}

// cell returns the value of a metric at p with its interval. It has no unit if p is nil or lacks the metric.
func (s plotter) cell(p *result.SweepPoint, metric string) doc.Cell {
	if p == nil {
		return doc.Cell{}
	}
	v := s.answer.Figure(p, metric)
	if !v.Known {
		return doc.Cell{}
	}
	c := doc.Cell{Value: v.Value, AtLeast: v.AtLeast, Unit: doc.Unit(measure.Lookup(metric).Unit)}
	if low, high := interval(s.Sweep, p, metric); low < high && !v.AtLeast {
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
	return text
}

// limitsThroughput reports whether the cluster, and not the offered rate, determined the throughput of p.
func limitsThroughput(p *result.SweepPoint) bool {
	closedLoop := p.Good > 0 && p.Offered == nil
	unanswered := average(p, "acknowledged") < average(p, "offered")
	return closedLoop || unanswered || p.State.Unsteady()
}

// average returns the average of a metric over the runs of p, or 0 if they have no value for it.
func average(p *result.SweepPoint, metric string) float64 {
	v, _ := p.Average(metric)
	return v.Value
}

// sweptLatency chooses the latency metric to plot: response.p99, or the mean if most points have too
// few samples for p99.
func sweptLatency(s *result.Sweep) string {
	good := lists.Filter(allPoints(s), func(p *result.SweepPoint) bool { return p.Good > 0 })
	known := lists.Count(good, func(p *result.SweepPoint) bool { return p.Values["response.p99"].Count > 0 })
	if 2*known < len(good) {
		return "response.mean"
	}
	return "response.p99"
}

// sweptCurves converts curve i of a sweep for plotting. The points from the first overload onward form
// a second, faint curve.
func (s plotter) sweptCurves(i int, x position, metric string) []doc.Curve {
	c := &s.Curves[i]
	sure := doc.Curve{Name: finding.CurveName(s.Sweep, c), Style: doc.Style(i + 1), Texts: []string{}}
	over := sure
	over.Faint = true
	add := func(to *doc.Curve, x float64, y doc.Cell, text string) {
		to.X, to.Y, to.Texts = append(to.X, x), append(to.Y, y.Value), append(to.Texts, text)
		to.Low, to.High = append(to.Low, y.Low), append(to.High, y.High)
		to.AtLeast = append(to.AtLeast, y.AtLeast)
	}
	points := lists.Pointers(c.Points)
	if ticks := rangeTicks(&s.Over[0]); ticks != nil { // Ranges are stored in the order in which they were given.
		points = lists.Map(ticks, func(t doc.Tick) *result.SweepPoint { return c.PointAt(t.Text) })
	}
	for j, p := range points {
		y := s.cell(p, metric)
		if y.Unit == "" {
			continue
		}
		px, known := x(p)
		if !known {
			continue
		}
		text := s.pointText(p, metric)
		if !p.State.Unsteady() && len(over.X) == 0 {
			add(&sure, px, y, text)
			if k := c.Knee; k != nil && k.Edge == "" && k.Point == j {
				sure.Mark = len(sure.X)
				sure.Texts[sure.Mark-1] = "knee at " + text
			}
			continue
		}
		if n := len(sure.X); n > 0 && len(over.X) == 0 { // joined to the point before
			add(&over, sure.X[n-1], doc.Cell{Value: sure.Y[n-1], AtLeast: sure.AtLeast[n-1]}, sure.Texts[n-1])
		}
		add(&over, px, y, text)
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
func (s plotter) pointText(p *result.SweepPoint, metric string) string {
	text := s.Over[0].Setting + " " + p.Value
	if v := s.answer.Figure(p, "throughput"); v.Known {
		text += ": " + doc.Number(doc.FourDigits(v.Value)) + "/s"
	}
	if v := s.answer.Figure(p, "response.p99"); v.Known {
		text += ", p99 " + v.Time()
	}
	if v := s.cell(p, metric); metric != "throughput" && metric != "response.p99" {
		text += ", " + metric + " " + v.Format()
	}
	if p.Short {
		text += ", short run"
	}
	if p.State.Unsteady() {
		text += ", " + p.Unsteadiness() + ": " + p.Overload
	}
	return text
}
