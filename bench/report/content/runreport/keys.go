package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
)

// keysOfRuns returns the key figures of each run, or nil if there are too many runs. Runs that differ
// only by seed share a row of medians and ranges.
func keysOfRuns(runs []namedRun) *doc.Table {
	groups := groupByFamily(runs)
	if len(groups) == 0 || len(groups) > wording.MaxKeyRows {
		return nil
	}
	k := &doc.Table{Columns: []doc.Column{{Name: "run"}}}
	for _, g := range groups {
		word := groupVerdict(g)
		k.Rows = append(k.Rows, []doc.Cell{{Text: runsName(g), Note: word.Text, Tone: word.Tone, Link: word.Link, Style: g[0].style}})
		if len(g) > 1 {
			k.Title = fmt.Sprintf("Medians of %d seeds. The small numbers are the minimum and maximum.", len(g))
		}
	}
	last := "response.max"
	if slices.ContainsFunc(runs, func(r namedRun) bool { return applied(r.Run) > 0 }) {
		last = "unavailable"
	} else if slices.ContainsFunc(runs, func(r namedRun) bool { return len(r.Operations) > 0 }) {
		last = "operation.pause"
	}
	names := []string{"throughput", "response.p50", "response.p99", last}
	if allHaveReads(runs) {
		names = []string{"throughput", "read.p50", "read.p99", "write.p50", "write.p99"}
		if last == "unavailable" {
			names = []string{"throughput", "read.p50", "write.p50", "read.unavailable", "write.unavailable"}
		}
	}
	if slices.ContainsFunc(runs, namedRun.isDrill) {
		names, last = slices.Clone(figuresOfDrills), "unavailable"
	}
	if last == "unavailable" && slices.ContainsFunc(runs, func(r namedRun) bool { return r.WriteOutage != nil }) {
		names = append(names, "write.unavailable")
	}
	if slices.ContainsFunc(runs, hadRegionalOutage) {
		names = append(names, "downtime")
	}
	if slices.ContainsFunc(runs, func(r namedRun) bool { return partialOutages(r.Run) }) {
		names = append(names, "response.max")
	}
	for _, m := range finding.MetricsNamed(names...) {
		k.Columns = append(k.Columns, doc.Column{Name: wording.Spaced(m.Name)})
		for i, g := range groups {
			cell := groupCell(g, m)
			cell.Void = !cell.Empty() && !slices.ContainsFunc(g, namedRun.valid)
			k.Rows[i] = append(k.Rows[i], cell)
		}
	}
	k.Compact()
	if len(k.Columns) == 1 {
		return nil
	}
	return k
}
