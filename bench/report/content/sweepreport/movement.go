package sweepreport

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file says how the figures of a sweep without verdicts moved from its first value to its last.

// movements describes the first and the last curve of s. It leaves out a curve that has fewer than two valid points.
func movements(s *result.Sweep) (text string) {
	var described []*result.SweepPoint
	for i, c := range lists.Pointers(s.Curves) {
		points := lists.Filter(lists.Pointers(c.Points), func(p *result.SweepPoint) bool { return p.Good > 0 })
		if isOuter := i == 0 || i == len(s.Curves)-1; !isOuter || len(points) < 2 {
			continue
		}
		first, last := points[0], points[len(points)-1]
		names := []string{"throughput", "response.p50", "response.p99"}
		if first.HasReads() && last.HasReads() {
			names = []string{"throughput", "read.p50", "write.p50"}
		}
		var clauses []string
		for _, m := range finding.MetricsNamed(names...) {
			if clause := movement(m, points, !s.Exact); clause != "" {
				clauses = append(clauses, clause)
			}
		}
		if clauses == nil {
			continue
		}
		opening := "From " + s.Over[0].Setting + " " + first.Value + " to " + last.Value
		if len(s.Curves) > 1 {
			opening += " with " + finding.CurveName(s, c)
		}
		text = wording.Sentences(text, opening+", "+doc.And(clauses)+".")
		described = append(described, first, last)
	}
	return wording.Sentences(text, wording.NotCapacity(lists.Map(described, (*result.SweepPoint).Limit)))
}

// movement returns a clause such as "throughput went from 525/s to 8,400/s", or "" if an end has no figure. The clause
// also names a point between the ends that lies clearly outside their range.
func movement(m measure.Metric, points []*result.SweepPoint, live bool) string {
	figure := func(p *result.SweepPoint) finding.Cell { return finding.CellOf(p.Average(m.Name)) }
	format := func(p *result.SweepPoint) string {
		text := wording.FigureOf(m, figure(p), live).Format()
		if m.IsLatency() && p.State.Unsteady() { // The figure depends on the length of the run.
			text += " (" + p.Unsteadiness() + ")"
		}
		return text
	}
	first, last := points[0], points[len(points)-1]
	if !figure(first).Known || !figure(last).Known {
		return ""
	}
	subject := wording.MetricInWords(m.Name)
	if m.IsLatency() {
		subject = "the " + subject
	}
	known := lists.Filter(points, func(p *result.SweepPoint) bool { return figure(p).Known })
	if len(lists.Distinct(known, format)) == 1 {
		return subject + " stayed at " + format(first)
	}
	byValue := func(a, b *result.SweepPoint) int { return cmp.Compare(figure(a).Value, figure(b).Value) }
	highest, lowest := slices.MaxFunc(known, byValue), slices.MinFunc(known, byValue)
	var extremes []string
	if figure(highest).Value > (1+result.RelevantChange)*max(figure(first).Value, figure(last).Value) {
		extremes = append(extremes, "a high of "+format(highest)+" at "+highest.Value)
	}
	if figure(lowest).Value < (1-result.RelevantChange)*min(figure(first).Value, figure(last).Value) {
		extremes = append(extremes, "a low of "+format(lowest)+" at "+lowest.Value)
	}
	text := subject + " went from " + format(first) + " to " + format(last)
	if extremes != nil {
		text += " (with " + doc.And(extremes) + ")"
	}
	return text
}
