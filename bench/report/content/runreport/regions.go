package runreport

import (
	"math"
	"slices"
	"strings"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/lists"
)

// haveDifferentWinners reports whether different regions won the elections of the runs.
func haveDifferentWinners(runs []namedRun) bool {
	won := lists.Distinct(runs, func(r namedRun) string {
		return strings.Join(finding.RegionsOfNodes(&r.file.config, r.Winners()), " ")
	})
	return lists.Count(won, func(regions string) bool { return regions != "" }) > 1
}

// roundTripsOfRuns is wording.RoundTrips for a report that compares several runs.
func roundTripsOfRuns(runs []namedRun) []doc.Block {
	regional := lists.Filter(runs, func(r namedRun) bool { return len(r.Regions) > 0 })
	return wording.RoundTrips(lists.Map(regional, func(r namedRun) *config.Config { return &r.file.config }))
}

// regions returns a row for each region, with the latencies and the longest outage of its clients.
func regions(r *result.Run) *doc.Table {
	t := &doc.Table{Title: "Regions"}
	for _, g := range lists.Pointers(r.Regions) {
		columns, row := []doc.Column{{}}, []doc.Cell{doc.Words(g.Name)}
		add := func(name string, level doc.Level, optional int, cell doc.Cell) {
			columns = append(columns, doc.Column{Name: name, Level: level, Optional: optional})
			row = append(row, cell)
		}
		add("clients", doc.Verbose, 4, doc.Whole.Cell(g.Clients))
		add(distanceHeading(r), doc.Verbose, 3, distance(g))
		for _, k := range kindsOfRegion(g) {
			add(k.name+"s", doc.Verbose, doc.WideOnly, doc.Whole.Cell(k.Acknowledged))
			add(k.name+" p50", doc.Always, 0, latencyCell(k.latency, "p50"))
			add(k.name+" p99", doc.Always, 1, latencyCell(k.latency, "p99"))
			add(k.name+" mean", doc.Verbose, 5, latencyCell(k.latency, "mean"))
			if applied(r) > 0 {
				add(k.name+" gap", doc.Verbose, 0, k.outageCell())
			}
		}
		if r.Reads == nil {
			add("acknowledged", doc.Verbose, 1, doc.Whole.Cell(g.Acknowledged))
			add("response min", doc.Verbose, 0, latencyCell(&g.Response, "min"))
			add("p50", doc.Always, 0, latencyCell(&g.Response, "p50"))
			add("p99", doc.Always, 5, latencyCell(&g.Response, "p99"))
			add("max", doc.Always, 0, latencyCell(&g.Response, "max"))
			add("mean", doc.Always, 6, latencyCell(&g.Response, "mean"))
		}
		if applied(r) > 0 || len(outage.Of(r)) > 0 {
			gap := doc.Time(g.Unavailable)
			gap.AtLeast = g.UnavailableAtLeast
			optional := 7
			if partialOutages(r) { // The other columns do not show such an outage.
				optional = 0
			}
			add("longest gap", doc.Verbose, optional, gap)
			if g.Downtime != nil && g.Downtime.Outages == 0 && !gap.AtLeast {
				gap = doc.Words("none")
			}
			add("outage", doc.Brief, 0, gap)
		}
		if t.Columns == nil || len(columns) == len(t.Columns) { // They differ only in a damaged file.
			t.Columns, t.Rows = columns, append(t.Rows, row)
		}
	}
	t.Compact()
	return t
}

// regionFigures plots the response times of each region as a line, over time and by percentile. Of several runs
// that differ only by seed, it shows the first.
func regionFigures(runs []namedRun) (figures []doc.Block) {
	course := &doc.Figure{
		Title:   "Response time of each region over time",
		Caption: "The median response time of the commands that were due in each interval.",
	}
	for _, family := range groupByFamily(runs) {
		r := representative(family)[0]
		if r.Error != "" || len(r.Regions) < 2 {
			continue
		}
		panel := doc.Panel{Title: r.name, Y: doc.Axis{Title: "median response time", Unit: doc.Nanoseconds, Scale: doc.Log}}
		var distributions []wording.Distribution
		for i, g := range lists.Pointers(r.Regions) {
			curve := doc.Curve{Name: g.Name, Style: doc.Style(i + 1)}
			if h, err := hdrhistogram.Decode([]byte(g.Response.HDR)); err == nil && h.TotalCount() > 0 {
				distributions = append(distributions, wording.Distribution{Histogram: h, Latency: &g.Response, Curve: curve})
			}
			for k, median := range g.Medians[:min(len(g.Medians), len(r.Series))] {
				y := math.NaN()
				if median != nil {
					y = float64(*median)
				}
				curve.X, curve.Y = append(curve.X, float64(r.Series[k].T)), append(curve.Y, y)
			}
			if lists.Count(curve.Y, func(y float64) bool { return !math.IsNaN(y) }) > 1 {
				panel.Curves = append(panel.Curves, curve)
			}
		}
		if events := timeline(r.Run); events != nil && panel.Curves != nil {
			panel.Lanes = events.Lanes
			course.X = doc.Axis{Title: events.X.Title, Unit: doc.Instant, To: max(course.X.To, events.X.To)}
			course.Panels = append(course.Panels, panel)
		}
		if distributions != nil {
			figures = append(figures, wording.PercentileFigure("Regions of "+r.name, "response time",
				"Each line is the response time of the clients in one region.", distributions))
		}
	}
	if course.Panels == nil {
		return figures
	}
	explainMarks(course, len(runs))
	return slices.Insert(figures, 0, doc.Block(course))
}
