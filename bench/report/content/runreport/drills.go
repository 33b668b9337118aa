package runreport

import (
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
)

// This file has what is particular to drills, whose question is how long clients waited and which writes were lost.

// isDrill reports whether r is a run on a running cluster, or one that counts lost writes.
func (r namedRun) isDrill() bool { return r.Running != nil || r.LostWrites != nil }

// drillTable returns a row for each of several drills, with its longest outage. It has no rows for other runs.
func drillTable(runs []namedRun) *doc.Table {
	t := &doc.Table{Title: "Failovers", Columns: []doc.Column{
		{}, {Name: doc.Keep("began (UTC)")}, {Name: "outage"}, {Name: doc.Keep("lost writes")}, {Name: "verdict", Words: true},
	}}
	if !slices.ContainsFunc(runs, namedRun.isDrill) {
		return t
	}
	for _, r := range runs {
		var began, length, lost doc.Cell
		if gaps := outage.Of(r.Run); len(gaps) > 0 {
			longest := outage.Longest(gaps)
			began = doc.Words(finding.TimeOfDay(r.Run, longest.From))
			length = wording.FigureCell(finding.GapLength(longest), true)
		} else if r.valid() {
			length = doc.Words("none")
		}
		if count, known := values.Of(r.Run, "lost.writes"); known {
			lost = doc.Words(wording.LostCount(count.Value, count.AtLeast))
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(r.name), began, length, lost, verdictWord(r.Run)})
	}
	t.Compact()
	return t
}

// figuresOfDrills are the metrics that summarize drills, the most important first.
var figuresOfDrills = []string{"unavailable", "lost.writes", "response.p50"}

// endedBadly reports whether a finding refers to the end state of r.
func (r namedRun) endedBadly() bool {
	return slices.ContainsFunc(r.findings, func(f finding.Finding) bool { return f.Code.Has(result.AboutEndState) })
}
