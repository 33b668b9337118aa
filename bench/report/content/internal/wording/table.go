package wording

import (
	"fmt"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
)

// Layout holds what differs between the main tables of compare, sweep and advise.
type Layout struct {
	Heading string // of the first column
	Live    bool   // the figures were measured in real time

	// Name returns the name of a row over all clients, and the heading below which the row is indented, if any.
	Name func(finding.Row) (heading, name string)

	// Amend, if not nil, may change the cell of a side.
	Amend func(r finding.Row, side int, cell *doc.Cell)
}

// Table returns a table with a column for each side, in which each figure is followed by its verdict. The rows
// of regions are indented below the row of their metric.
func (l Layout) Table(sides []finding.Side, rows []finding.Row) *doc.Table {
	t := &doc.Table{ByRow: true, Columns: SideColumns(l.Heading, sides, true)}
	previous := "" // the latest heading, or the latest row without one
	for _, r := range rows {
		heading, name := l.Name(r)
		switch {
		case r.Region != "":
			name = r.Region
		case heading == "":
			previous = name
		case heading != previous:
			previous = heading
			t.Rows = append(t.Rows, append([]doc.Cell{doc.Words(heading)}, make([]doc.Cell, len(sides))...))
		}
		row := []doc.Cell{{Text: name, Nested: heading != "" || r.Region != ""}}
		for side := range sides {
			cell := JudgedFigure(r.Metric, r.Cells[side], l.Live)
			if l.Amend != nil {
				l.Amend(r, side, &cell)
			}
			row = append(row, cell)
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// Runs describes the runs behind each figure of a table.
type Runs struct {
	Fewest, Most int  // Fewest may be 0 if all figures have the same number of runs
	Live         bool // they ran in real time
	Means        bool // the figures that were not compared are means, not medians
}

// Legend says what the figures of rows are, such as "means of 6 seeds".
func Legend(rows []finding.Row, runs Runs) string {
	statistic, compared := "medians", false
	if runs.Means {
		statistic = "means"
	}
	for _, r := range rows {
		for _, c := range r.Cells {
			compared = compared || c.Line != nil
			if c.Line != nil && !runs.Live {
				statistic = "geometric means"
			}
		}
	}
	noun, suffix := "seed", ""
	switch {
	case runs.Live && compared:
		noun, suffix = "pair", " of runs, adjusted for drift"
	case runs.Live:
		noun = "run"
	}
	if runs.Most == 1 {
		return "one " + noun
	}
	count := doc.Plural(runs.Most, noun)
	if 0 < runs.Fewest && runs.Fewest < runs.Most {
		count = fmt.Sprint(runs.Fewest, " to ", count)
	}
	return statistic + " of " + count + suffix
}
