package finding

import (
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file adds rows to the default table, so that it has every metric that the headline can name.

// headlineChanges returns the gains and the losses of all sides.
func (f *Comparison) headlineChanges() []*Change {
	return lists.FlatMap(lists.Pointers(f.Sides), (*Side).Changes)
}

// addHeadlineRows gives each gain and loss a row in the default table of c.
func (f *Comparison) addHeadlineRows(c *result.Comparison) {
	for _, change := range f.headlineChanges() {
		named := change.Line
		if f.Shows(named) {
			continue
		}
		isNamed := func(l result.Line) bool { return l.Metric == named.Metric && l.Region == named.Region }
		row := Row{Metric: change.Metric, Region: named.Region, Cells: make([]Cell, len(f.Sides))}
		for _, a := range lists.Pointers(c.Against) {
			lines := a.Lines
			if named.Region != "" {
				lines = a.Regions
			}
			if a.Setting == "" { // Election trials have a row for each key metric.
				row.Cells[a.Side].Line = lists.Find(lines, isNamed)
			}
		}
		if row.has(named) {
			row.setValues()
			f.Rows = append(f.Rows, row)
		}
	}
	f.sortRows()
	for _, change := range f.headlineChanges() {
		for _, r := range lists.Pointers(f.Rows) {
			r.IsDetail = r.IsDetail && !r.has(change.Line)
		}
	}
	f.dropShownLosses()
}

// addHeadlineMetrics gives each gain and loss of the headline rows in the default table of a sweep.
func (f *Sweep) addHeadlineMetrics() {
	for _, change := range f.Headline.headlineChanges() {
		if f.Shows(change.Line) {
			continue
		}
		name := measure.InRegion(change.Line.Metric, change.Line.Region)
		for _, m := range MetricsNamed(name) {
			for _, group := range f.Groups {
				f.Rows = append(f.Rows, f.row(m, group))
			}
		}
		f.Omitted = lists.Filter(f.Omitted, func(omitted string) bool { return omitted != name })
	}
	f.dropShownLosses()
}

// dropShownLosses removes the lines that have a row from [Side.Hidden].
func (f *Comparison) dropShownLosses() {
	for _, s := range lists.Pointers(f.Sides) {
		s.Hidden = slices.DeleteFunc(s.Hidden, f.Shows)
	}
}

// has reports whether a cell of r has the line.
func (r Row) has(l *result.Line) bool {
	return slices.ContainsFunc(r.Cells, func(c Cell) bool { return c.Line == l })
}
