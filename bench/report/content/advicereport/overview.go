package advicereport

import (
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
)

// overview returns the table of the default report. It has a row for each option, with the reason against it.
func (t *report) overview() []doc.Block {
	aspects := []finding.Aspect{{Metric: "response.p50"}, {Metric: "response.p99"}, {Metric: t.f.Outage, Crash: true}}
	table := &doc.Table{Title: "Option", Columns: []doc.Column{
		{}, {Name: "p50"}, {Name: "p99", Optional: 1}, {Name: doc.Keep("crash outage")}, {Name: doc.Keep("why not"), Words: true},
	}}
	add := func(o *finding.Option, objection string) {
		row := []doc.Cell{runName(o.Name(), o.Usual)}
		for _, aspect := range aspects {
			var cell doc.Cell
			if figure := o.Cell(aspect); figure.Known {
				cell.Text = figure.Time()
			}
			row = append(row, cell)
		}
		table.Rows = append(table.Rows, append(row, doc.Words(objection)))
	}
	add(&t.f.Options[0], "")
	for _, r := range t.f.Reasons {
		add(&t.f.Options[r.Option], t.briefReason(r))
	}
	table.Compact()
	return []doc.Block{table, doc.Note(t.sample() + "; --verbose has the verdicts")}
}

// briefReason says in a few words why an option is not recommended. For a slower one, it names the figure and the
// other protocol, unless those are the median and the first row.
func (t *report) briefReason(r finding.Reason) string {
	if t.f.Options[r.Option].Usual.Stalled {
		return "stopped responding"
	}
	text := objections[r.Objection].brief
	if r.Objection != finding.Slower {
		return text
	}
	if r.Aspect != (finding.Aspect{Metric: "response.p50"}) {
		text += " " + strings.TrimPrefix(aspectName(r.Aspect), "response.")
	}
	if r.Against != 0 {
		text += " than " + t.f.Options[r.Against].Protocol
	}
	return text
}
