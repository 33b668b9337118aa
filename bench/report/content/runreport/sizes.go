package runreport

import (
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// sizeColumns are the statistics of the response time that are shown for each size.
var sizeColumns = []doc.Column{
	{Name: "min", Optional: doc.WideOnly},
	{Name: "p50"},
	{Name: "p90", Optional: doc.WideOnly},
	{Name: "p99"},
	{Name: "p99.9", Optional: doc.WideOnly},
	{Name: "max"},
	{Name: "mean"},
}

// responseBySize returns the table of the response times of each weighted size, if a run has such sizes. Runs that
// differ only by seed share rows of medians.
func responseBySize(runs ...namedRun) []doc.Block {
	weighted := lists.Filter(runs, func(r namedRun) bool { return len(r.Sizes) > 0 })
	if len(weighted) == 0 {
		return nil
	}
	t := &doc.Table{Title: "Response by size", Columns: append([]doc.Column{{}, {Name: "writes"}}, sizeColumns...)}
	for _, family := range groupByFamily(weighted) {
		classes := lists.FlatMap(representative(family), func(r namedRun) []result.SizeClass { return r.Sizes })
		for _, class := range lists.GroupBy(classes, sizeName) {
			name := class.Key
			if len(runs) > 1 {
				name = runsName(family) + " " + name
			}
			t.Rows = append(t.Rows, sizeRow(name, class.Values))
		}
	}
	t.Compact()
	if isRepeated(weighted) {
		return []doc.Block{t, doc.Note("the times are medians over the runs, and the writes are their total")}
	}
	return []doc.Block{t}
}

func sizeName(c result.SizeClass) string { return workload.SizeClass{Min: c.Min, Max: c.Max}.Name() }

// sizeRow returns the row of one size, given its results in one or more runs.
func sizeRow(name string, results []result.SizeClass) []doc.Cell {
	writes := lists.SumOf(results, func(c result.SizeClass) uint64 { return c.Response.Count })
	row := []doc.Cell{doc.Words(name), doc.Whole.Cell(writes)}
	for _, column := range sizeColumns {
		var figures []values.Figure
		for i := range results {
			if f, known := values.OfLatency(&results[i].Response, column.Name); known {
				figures = append(figures, f)
			}
		}
		var cell doc.Cell
		if len(figures) > 0 {
			cell = wording.FigureCell(values.Median(figures), true)
			cell.Note = wording.InSomeRuns(len(figures), len(results))
		}
		row = append(row, cell)
	}
	return row
}
