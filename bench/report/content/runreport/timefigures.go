package runreport

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

// timeFigures plots throughput, response time and failed commands over time, with one panel per run.
func timeFigures(runs []namedRun) (out []doc.Block) {
	throughput := &doc.Figure{Title: "Throughput over time", Caption: "Commands acknowledged in each interval."}
	latency := &doc.Figure{
		Title: "Response time over time", File: "Longest response over time",
		Caption: "The longest response time of the commands acknowledged in each interval.",
	}
	failed := &doc.Figure{Title: "Failed commands over time", Caption: "The commands of each interval that were never answered."}
	tail := &doc.Figure{Title: "p99 over time", Caption: "The p99 response time of the commands acknowledged in each interval."}
	leaderless := &doc.Figure{
		Title:   "Groups without a leader",
		Caption: "The highest number of groups that had no serving leader at once in each interval, apart from planned handovers.",
	}
	byAxis := map[string]*doc.Figure{
		acknowledgedAxis: throughput, longestAxis: latency, failedAxis: failed, tailAxis: tail, leaderlessAxis: leaderless,
	}
	var loads []doc.Panel
	hasMedians, hasBounds := false, false
	hasManyRepetitions := isRepeated(runs) && len(runs) > mostPanels // Their medians would make the page heavy.
	for _, r := range lists.Pointers(runs) {
		f := timeline(r.Run)
		if r.Error != "" || f == nil {
			continue
		}
		addOutages(f, *r)
		hasBounds = hasBounds || r.Series[len(r.Series)-1].Unanswered > 0
		if addOfferedCurve(&f.Panels[0], r) {
			throughput.Key = offeredCaption
			loads = append(loads, loadPanel(r, &f.Panels[0].Curves[0]))
		}
		for k, p := range f.Panels {
			if k > 0 && !drawable(&p) {
				continue
			}
			figure := byAxis[p.Y.Title]
			figure.X = doc.Axis{Title: f.X.Title, Unit: doc.Instant, To: max(figure.X.To, f.X.To)}
			p.Title, p.Lanes, p.Curves[0].Style = r.name, f.Lanes, r.style
			if figure == latency && !hasManyRepetitions {
				hasMedians = addMedians(&p, r) || hasMedians
			}
			if r.file.Play != nil {
				p.Link = r.file.Play(r.Run)
			}
			figure.Panels = append(figure.Panels, p)
		}
	}
	if hasGaps(latency) {
		latency.Caption += " Gaps are intervals without an acknowledgement."
	}
	if hasGaps(tail) {
		tail.Caption += " Gaps are intervals with too few samples."
	}
	if hasMedians {
		latency.Key = " The dotted line is the median, in intervals with at least 20 commands."
	}
	if hasBounds {
		latency.Key += " If commands were never answered, the last point is a lower bound that includes their wait."
	}
	all := []*doc.Figure{throughput, latency, failed, tail, leaderless}
	if loads != nil && latency.Panels != nil {
		latency.File = ""
		addLoads(latency, loads)
		all[0], all[1] = latency, throughput
	}
	for _, f := range all {
		if len(f.Panels) > 0 {
			explainMarks(f, len(runs))
			out = append(out, f)
		}
	}
	return out
}

// addMedians draws the median response time below the longest one in p. It reports whether enough intervals have one.
func addMedians(p *doc.Panel, r *namedRun) bool {
	p.Y.Title = "response time"
	median := doc.Curve{X: p.Curves[0].X, Style: r.style, Faint: true}
	for _, interval := range r.Series[:len(median.X)] {
		y := math.NaN()
		if interval.P50 != nil {
			y = float64(*interval.P50)
		}
		median.Y = append(median.Y, y)
	}
	if !drawable(&doc.Panel{Curves: []doc.Curve{median}}) {
		return false
	}
	p.Curves = append(p.Curves, median)
	return true
}

// hasGaps reports whether the first curve of any panel is interrupted.
func hasGaps(f *doc.Figure) bool {
	return slices.ContainsFunc(f.Panels, func(p doc.Panel) bool { return slices.ContainsFunc(p.Curves[0].Y, math.IsNaN) })
}

// explainMarks completes the caption of a figure over time with the kinds of marks that its panels have.
func explainMarks(f *doc.Figure, runs int) {
	var shaded []string
	hasOutages, hasElections := false, false
	lasts := func(s doc.Span) bool { return s.Sign == 0 && s.From < s.To }
	for _, lane := range lists.FlatMap(f.Panels, func(p doc.Panel) []doc.Lane { return p.Lanes }) {
		switch {
		case lane.Outages:
			hasOutages = true
		case lane.Name == "elected" || lane.Name == "handover":
			hasElections = true
		case lane.Name == "operation":
			shaded = append(shaded, "operations")
		case slices.ContainsFunc(lane.Spans, lasts):
			shaded = append(shaded, "faults")
		}
	}
	if len(f.Panels) > 1 && runs > 1 {
		f.Caption += " All runs have the same scale."
	}
	if shaded != nil {
		slices.Sort(shaded)
		f.Key += " Shaded areas are " + doc.And(slices.Compact(shaded)) + "."
	}
	if hasOutages {
		f.Key += " Outages are red, and the longest is labeled."
	}
	if hasElections {
		f.Key += " A triangle marks the election of a leader."
	}
	f.Caption += f.Key
	if slices.ContainsFunc(f.Panels, func(p doc.Panel) bool { return p.Link != "" }) {
		f.Caption += " Click a point to replay the run from that time."
	}
}
