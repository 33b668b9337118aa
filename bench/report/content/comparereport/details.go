package comparereport

import (
	"fmt"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// conditionsOfCharts says what was measured, for charts that are shown without the report.
func conditionsOfCharts(c *result.Comparison) []string {
	conditions := lists.Map(sides(c), func(side doc.Fact) string { return side.Label + ": " + side.Text() })
	if len(c.Sides) == 0 {
		return nil
	}
	first := c.Sides[0].Config.Value() // The differences above cover the other sides.
	return append(conditions, wording.Schedule(&first)...)
}

// outagesOfSides plots the longest outage of each run of each side. It returns nil unless faults caused outages.
func outagesOfSides(c *result.Comparison, f *finding.Comparison) *doc.Figure {
	const metric = "unavailable"
	figure := &doc.Figure{
		Title: "Outages", Caption: "The share of the runs whose longest outage was at most this long. A line further left is better.",
		X: doc.Axis{Title: "longest outage of a run", Unit: doc.Nanoseconds},
	}
	panel := doc.Panel{Y: doc.Axis{Title: "share of runs", Unit: doc.Share, To: 1}}
	hasOutage, hasBound := false, false
	for i := range c.Sides {
		var lengths []float64
		for _, s := range c.Sides[i].Samples {
			if length, known := s.Values[metric]; known && s.Status == result.Good {
				lengths = append(lengths, length)
				hasOutage = hasOutage || s.Faults > 0 && length > float64(s.OrdinaryGap)
				hasBound = hasBound || slices.Contains(s.AtLeast, metric)
			}
		}
		if lengths == nil {
			continue
		}
		slices.Sort(lengths)
		curve := doc.Curve{Name: f.Sides[i].Name, Style: doc.Style(i + 1), Step: true, X: append(lengths[:1:1], lengths...)}
		for k := range curve.X {
			curve.Y = append(curve.Y, float64(k)/float64(len(lengths)))
		}
		panel.Curves = append(panel.Curves, curve)
	}
	if !hasOutage {
		return nil
	}
	if hasBound {
		figure.Caption += " An outage that had not ended counts with its length so far."
	}
	figure.Panels = []doc.Panel{panel}
	return figure
}

// chartsOfSides plots the outages of all sides over each other, and then their latencies by kind of operation.
func chartsOfSides(c *result.Comparison, f *finding.Comparison) (out []doc.Block) {
	if outages := outagesOfSides(c, f); outages != nil {
		out = append(out, outages)
	}
	for _, kind := range [][2]string{{"response", "Response time"}, {"read", "Read latency"}, {"write", "Write latency"}} {
		var all []wording.Distribution
		for i := range c.Sides {
			if h, err := hdrhistogram.Decode([]byte(c.Sides[i].Histograms[kind[0]])); err == nil && h.TotalCount() > 0 {
				all = append(all, wording.Distribution{Histogram: h, Latency: new(result.Latency), Curve: doc.Curve{Name: f.Sides[i].Name, Style: doc.Style(i + 1)}})
			}
		}
		if all != nil {
			out = append(out, wording.PercentileFigure(kind[1], "latency", "All valid runs of each side together.", all))
		}
	}
	return out
}

// regionCharts returns, for each kind of operation, the median latencies of the regions as bars on one scale.
func regionCharts(f *finding.Comparison) (out []doc.Block) {
	var t *doc.Table
	for _, r := range f.Rows {
		if r.Region == "" {
			t = nil
			continue
		}
		if t == nil {
			t = &doc.Table{Title: r.Metric.Name, Folded: true, Columns: wording.SideColumns("", f.Sides, false), Chart: doc.Chart{
				Kind: doc.ScaledBars, Title: wording.Title(wording.MetricOnChart(r.Metric.Name)) + " by region",
				File: r.Metric.Name + " by region", Caption: "The median latency of the clients in each region.",
			}}
			out = append(out, t)
		}
		row := []doc.Cell{doc.Words(r.Region)}
		for _, figure := range r.Cells {
			row = append(row, wording.FigureOf(r.Metric, figure, false))
		}
		t.Rows = append(t.Rows, row)
	}
	return out
}

// sides gives each side its letter, and describes it.
func sides(c *result.Comparison) (out doc.Facts) {
	for i := range c.Sides {
		s := &c.Sides[i]
		name := s.Name
		if s.File != "" && s.Protocol != "" {
			name += " (" + s.Protocol + ", recorded)"
		}
		parts := []string{name, doc.Plural(s.Good, "valid run")}
		cfg := s.Config.Value()
		switch {
		case s.Trials > 0:
			parts[1] = doc.Plural(s.Good, "election setting") + ", " + doc.Plural(s.Trials, "trial")
		case i == 0 && cfg.Nodes > 0:
			parts = append(parts, wording.Texts(wording.Headline(&cfg, &result.Run{Protocol: s.Protocol, Network: s.Network, Nodes: cfg.Nodes, Seed: cfg.Seed}), wording.AboutProtocol)...)
		}
		out.Add(result.Letter(i), append([]string{doc.List(parts...)}, s.Setup...)...)
	}
	return append(out, lists.Map(c.Differences, wording.Different)...)
}

// ratioTables returns a table for each comparison of two sides.
func ratioTables(c *result.Comparison, allMetrics bool) (out []doc.Block) {
	key := finding.KeyLines(c)
	for _, a := range lists.Pointers(c.Against) {
		lines := key[a]
		if allMetrics {
			lines = lists.Pointers(a.Lines)
		}
		if a.Setting != "" {
			out = append(out, doc.Text("Election timeout "+a.Setting+", "+doc.Plural(a.Pairs, "trial")))
		}
		if len(lines) > 0 {
			t := ratios(a, lines)
			t.Chart = doc.Chart{
				Kind: doc.Changes, Title: "Ratios",
				Caption: "Points show ratios and lines show their intervals. A ratio of 1 means no difference.",
			}
			out = append(out, t)
		}
	}
	return out
}

// ratios returns the table that compares two sides line by line.
func ratios(a *result.Against, lines []*result.Line) *doc.Table {
	base, side := result.Letter(a.Base), result.Letter(a.Side)
	t := &doc.Table{Title: side + " against " + base, ByRow: true, Columns: []doc.Column{
		{},
		{Name: doc.Keep(side + " is"), Words: true},
		{Name: base, Optional: 2},
		{Name: side, Optional: 1},
		{Name: side + "/" + base},
		{Name: "MDE", Optional: 3},
	}}
	for _, l := range lines {
		m, err := measure.Find(l.Metric)
		if err != nil {
			continue // written by a newer version
		}
		x, y := finding.Values(l)
		live, mde := l.Method != "exact", doc.Cell{}
		if l.Visible != nil {
			mde.Text = wording.Share(*l.Visible)
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(strings.TrimSpace(l.Metric + " " + l.Region)), verdictOf(l), wording.FigureOf(m, x, live), wording.FigureOf(m, y, live), ratio(l), mde})
	}
	t.Compact()
	return t
}

func verdictOf(l *result.Line) doc.Cell {
	c := doc.Cell{Text: wording.Verdict(l), Tone: wording.ToneOf(l)}
	switch hasStall := l.A.Stalled || l.B.Stalled; {
	case hasStall && l.Ranked():
		c.Text, c.Note = c.Text+":", "a side "+result.Stalled
	case hasStall:
		c.Text = result.Stalled
	case l.Needed > 0 && measure.Lookup(l.Metric).Kind == measure.PerFailover:
		c.Text, c.Note = c.Text+":", fmt.Sprintf("needs ~%d failovers", stat.TwoDigits(l.Needed))
	case l.Needed > 0:
		c.Text, c.Note = c.Text+":", fmt.Sprintf("needs ~%d pairs", stat.TwoDigits(l.Needed))
	case l.Lacks != "":
		c.Text, c.Note = c.Text+":", l.Lacks
	}
	return c
}

// ratio returns the ratio of the two sides with its interval.
func ratio(l *result.Line) doc.Cell {
	c := doc.Cell{Unit: doc.Ratio}
	switch {
	case l.A.AtLeast || l.B.AtLeast:
		return doc.Cell{}
	case l.Ratio != nil:
		c.Value = *l.Ratio
	case l.A.Count > 0 && l.B.Count > 0 && l.A.Median == 0:
		c.Text = "from 0"
	default:
		return doc.Cell{}
	}
	if l.Low != nil && l.High != nil {
		c.Low, c.High = *l.Low, *l.High
	}
	return c
}
