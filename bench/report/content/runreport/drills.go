package runreport

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file has what is particular to drills, whose question is how long clients waited and which writes were lost.

func (r namedRun) isDrill() bool {
	return slices.ContainsFunc(r.findings, func(f finding.Finding) bool { return f.AnswersDrill })
}

// areDrills reports whether there are several runs, and one of them is a drill.
func areDrills(runs []namedRun) bool {
	return len(runs) > 1 && slices.ContainsFunc(runs, namedRun.isDrill)
}

// drillAnswer returns the sentences about the outages and the lost writes of drills.
func drillAnswer(runs []namedRun) []string {
	outages := sentences(runs, func(f finding.Finding) bool { return f.AnswersDrill && f.Code == result.FindingOutage })
	losses := sentences(runs, func(f finding.Finding) bool { return f.AnswersDrill && f.Code != result.FindingOutage })
	if areDrills(runs) {
		return slices.Concat([]string{outagesOfRuns(representative(runs))}, losses, []string{faultsOfDrills(runs)})
	}
	return append(outages, losses...)
}

// faultsOfDrills names the schedule that all drills share, or returns "" if there is none.
func faultsOfDrills(runs []namedRun) string {
	schedules := lists.Distinct(runs, func(r namedRun) string { return strings.Join(r.file.config.Faults, "; ") })
	if len(schedules) > 1 || schedules[0] == "" {
		return ""
	}
	return "The schedule of each drill was '" + schedules[0] + "'."
}

// drillTable returns a row for each of several drills, with its longest outage. It has no rows for other runs.
func drillTable(runs []namedRun) *doc.Table {
	t := &doc.Table{Title: "Drills", Columns: []doc.Column{
		{}, {Name: doc.Keep("began (UTC)")}, {Name: "outage"}, {Name: doc.Keep("lost writes")}, {Name: "verdict", Words: true},
	}}
	if !areDrills(runs) {
		return t
	}
	for _, r := range runs {
		var began, length, lost doc.Cell
		if gaps := outage.Of(r.Run); len(gaps) > 0 {
			longest := outage.Longest(gaps)
			began = doc.Words(finding.TimeOfDay(r.Run, longest.From))
			length = wording.FigureCell(values.Figure{Value: float64(longest.Length()), AtLeast: longest.AtLeast}, true)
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

// keepFiguresOfDrills removes all other rows from the side-by-side table.
func keepFiguresOfDrills(t *doc.Table) {
	t.Rows = lists.Filter(t.Rows, func(row []doc.Cell) bool { return slices.Contains(figuresOfDrills, row[0].Text) })
}

// endedBadly reports whether a finding refers to the end state of r.
func (r namedRun) endedBadly() bool {
	return slices.ContainsFunc(r.findings, finding.Finding.IsAboutEndState)
}

// outagesOfDrills returns the table of several drills, or that of the outages of a single one.
func outagesOfDrills(runs []namedRun) []doc.Block {
	if len(runs) == 1 {
		return outagesByTimeOfDay(runs[0].Run)
	}
	return []doc.Block{drillTable(runs)}
}
