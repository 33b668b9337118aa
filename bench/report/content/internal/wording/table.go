package wording

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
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
// of regions are indented below the row of their metric. If that row is missing, they name the metric themselves.
func (l Layout) Table(sides []finding.Side, rows []finding.Row) *doc.Table {
	t := &doc.Table{ByRow: true, Columns: SideColumns(l.Heading, sides, true)}
	previous := ""        // the latest heading, or the latest row without one
	var above finding.Row // the latest row that is not indented as a region
	for _, r := range rows {
		heading, name := l.Name(r)
		isBelowItsMetric := r.Region != "" && above.Region == "" && above.Metric.Name == r.Metric.Name
		if !isBelowItsMetric {
			above = r
		}
		switch {
		case isBelowItsMetric:
			name = r.Region
		case r.Region != "":
			name = measure.InRegion(r.Metric.Name, r.Region)
		case heading == "":
			previous = name
		case heading != previous:
			previous = heading
			t.Rows = append(t.Rows, append([]doc.Cell{doc.Words(heading)}, make([]doc.Cell, len(sides))...))
		}
		row := []doc.Cell{{Text: name, Nested: heading != "" || isBelowItsMetric}}
		if r.IsDetail {
			row[0].Level = doc.Verbose
		}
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

// Announced explains the one phase of an election whose name does not explain itself.
const Announced = "announced: all running replicas have heard from the new leader"

// Runs describes the runs behind each figure of a table.
type Runs struct {
	Fewest, Most int  // Fewest may be 0 if all figures have the same number of runs
	Live         bool // they ran in real time
	Means        bool // the figures that were not compared are means, not medians
}

// Legend says what the figures of rows are, such as "means of 6 seeds", and explains the rows that count failed
// commands.
func Legend(rows []finding.Row, runs Runs) string {
	text := sampleInWords(rows, runs)
	if sparse := sparsePercentiles(rows, runs); sparse != nil {
		text += "; some runs had too few commands for " + doc.And(sparse) + " and are left out there, so raise --duration"
	}
	for _, m := range lists.Distinct(rows, func(r finding.Row) measure.Metric { return r.Metric }) {
		if plain := plainNames[m.Name]; plain != "" && m.Kind == measure.FailureCount {
			text += "; " + m.Name + ": " + plain
		}
	}
	isUnranked := func(c finding.Cell) bool { return c.Line != nil && c.Line.Verdict == result.NotRanked }
	hidesCapacity := func(r finding.Row) bool {
		return r.Metric.Kind == measure.CommandRate && slices.ContainsFunc(r.Cells, isUnranked)
	}
	if slices.ContainsFunc(rows, hidesCapacity) {
		text += "; not ranked: this throughput is not the capacity"
	}
	isIncomparable := func(c finding.Cell) bool { return c.Line != nil && c.Line.Verdict == result.NotComparable }
	omitsTripToLeader := func(r finding.Row) bool {
		return r.Metric.Kind == measure.ReplicaLatency && slices.ContainsFunc(r.Cells, isIncomparable)
	}
	if slices.ContainsFunc(rows, omitsTripToLeader) {
		text += "; not comparable: this latency starts at a replica, so it would hide a client's trip to a distant leader"
	}
	return text
}

// sparsePercentiles names the latencies of rows whose means leave out runs that had too few commands for them.
func sparsePercentiles(rows []finding.Row, runs Runs) []string {
	lacksRuns := func(c finding.Cell) bool {
		l := c.Line
		isMean := l != nil && l.Ratio != nil && l.Arithmetic
		return isMean && min(l.A.Count, l.B.Count) < runs.Fewest
	}
	sparse := lists.Filter(rows, func(r finding.Row) bool {
		isPercentile := r.Metric.IsLatency() && r.Metric.Statistic == measure.Percentile
		return isPercentile && slices.ContainsFunc(r.Cells, lacksRuns)
	})
	return lists.Distinct(sparse, func(r finding.Row) string { return r.Metric.Name })
}

// DerivedSettings lists the settings that differ although the user did not set them.
func DerivedSettings(settings []string) doc.Facts {
	if len(settings) == 0 {
		return nil
	}
	return append(doc.Labeled("Derived", settings...),
		doc.Fact{Level: doc.Verbose, Items: []string{"(defaults that follow from the other settings)"}})
}

// sampleInWords names the statistic of the figures of rows, and the number of runs behind them.
func sampleInWords(rows []finding.Row, runs Runs) string {
	hasLine := func(is func(*result.Line) bool) bool {
		cells := lists.FlatMap(rows, func(r finding.Row) []finding.Cell { return r.Cells })
		return slices.ContainsFunc(cells, func(c finding.Cell) bool { return c.Line != nil && is(c.Line) })
	}
	statistic, noun, suffix := "medians", "seed", ""
	if runs.Live {
		noun = "run"
	}
	switch {
	case hasLine(func(l *result.Line) bool { return l.Arithmetic }):
		statistic = "means"
	case runs.Live && hasLine(func(*result.Line) bool { return true }):
		noun, suffix = "pair", " of runs; changes are estimated within the pairs"
	case hasLine(func(l *result.Line) bool { return l.MeanA != nil }): // an older file
		statistic = "geometric means"
	case runs.Means:
		statistic = "means"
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
