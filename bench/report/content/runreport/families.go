package runreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// groupByFamily groups the runs that differ only by seed. Every other run is a group of its own.
func groupByFamily(runs []namedRun) [][]namedRun {
	groups := lists.GroupBy(runs, func(r namedRun) string { return cmp.Or(r.family, r.name) })
	return lists.Map(groups, func(g lists.Group[string, namedRun]) []namedRun { return g.Values })
}

// isRepeated reports whether some runs differ only by seed.
func isRepeated(runs []namedRun) bool { return len(groupByFamily(runs)) < len(runs) }

// repeatsSeeds reports whether all protocols ran with the same seeds, and with more than one (--repeat).
func repeatsSeeds(runs []namedRun) bool {
	seeds := func(runs []namedRun) []uint64 {
		return slices.Sorted(slices.Values(lists.Map(runs, func(r namedRun) uint64 { return r.Seed })))
	}
	all := slices.Compact(seeds(runs))
	for _, g := range lists.GroupBy(runs, namedRun.protocol) { // after an interruption, the last protocol has fewer seeds
		if own := seeds(g.Values); len(own) > len(all) || !slices.Equal(own, all[:len(own)]) {
			return false
		}
	}
	return len(all) > 1
}

// runsName returns the name of a group.
func runsName(g []namedRun) string {
	if len(g) > 1 {
		return g[0].family
	}
	return g[0].name
}

// someOf names a subset of all runs. It names a complete group once, and only counts the runs if there
// are many.
func someOf(some, all []namedRun) string {
	var names []string
	groups := groupByFamily(all)
	for _, g := range groupByFamily(some) {
		if slices.ContainsFunc(groups, func(whole []namedRun) bool { return len(whole) == len(g) && whole[0].name == g[0].name }) {
			names = append(names, runsName(g))
			continue
		}
		for i := range g {
			names = append(names, g[i].name)
		}
	}
	if len(names) > wording.MaxNamed {
		return fmt.Sprintf("%d of %d runs", len(some), len(all))
	}
	return doc.And(names)
}

// representative returns the runs of a group without the invalid and interrupted ones, unless it has no others.
func representative(g []namedRun) []namedRun {
	if good := lists.Filter(g, func(r namedRun) bool { return r.valid() && !r.Interrupted }); len(good) > 0 {
		return good
	}
	return g
}

// figuresOf returns the figures for a metric of those runs that have one, and their values.
func figuresOf(runs []namedRun, m measure.Metric) (figures []values.Figure, all []float64) {
	for _, r := range runs {
		if f, known := values.Of(r.Run, m.Name); known {
			all, figures = append(all, f.Value), append(figures, f)
		}
	}
	return figures, all
}

// meanCell returns the mean of a metric over the same runs as [groupCell].
func meanCell(g []namedRun, m measure.Metric) doc.Cell {
	figures, all := figuresOf(representative(g), m)
	if len(all) == 0 {
		return doc.Cell{}
	}
	cell := wording.Cell(m, stat.Mean(all), g[0].Network != config.NetworkSim)
	cell.AtLeast = values.AnyAtLeast(figures)
	return cell
}

// groupCell returns the median and range of a metric over the representative runs of a group. It says so if only some of
// them have the metric, as only runs with an election have a failover time.
func groupCell(g []namedRun, m measure.Metric) doc.Cell {
	good := representative(g)
	figures, all := figuresOf(good, m)
	if len(all) == 0 {
		return doc.Cell{}
	}
	live := g[0].Network != config.NetworkSim
	s := stat.Summarize(all)
	if m.Name == boundShare && s.Max > 1 {
		return doc.Words("bound mismeasured")
	}
	cell, least, most := wording.Cell(m, s.Median, live), wording.Cell(m, s.Min, live), wording.Cell(m, s.Max, live)
	if least.Unit.Format(least.Value) != most.Unit.Format(most.Value) {
		cell.Low, cell.High, cell.HighAtLeast = least.Value, most.Value, values.AnyAtLeast(figures)
	}
	cell.AtLeast = values.Median(figures).AtLeast
	cell.Note = wording.InSomeRuns(len(all), len(good))
	if len(good) == 1 {
		switch m.Name {
		case "unavailable":
			cell.Link = good[0].outage()
		case "response.max":
			at, _ := good[0].Slowest()
			cell.Link = good[0].link(at)
		}
	}
	return cell
}

// groupVerdict returns the verdict of a group, with the number of invalid runs if there are any.
func groupVerdict(g []namedRun) doc.Cell {
	bad := slices.IndexFunc(g, func(r namedRun) bool { return !r.valid() })
	lossy := slices.IndexFunc(g, func(r namedRun) bool { return finding.LostWrites(r.Run) > 0 })
	shown := g[max(lossy, 0)].Run
	if bad >= 0 {
		shown = g[bad].Run
	}
	word := verdictWord(shown)
	if shown.Outcome() == result.OutcomeIncorrect {
		word.Link = g[bad].failure()
	}
	if n := len(g) - lists.Count(g, namedRun.valid); len(g) > 1 && n > 0 {
		word.Text = fmt.Sprintf("%d of %d %s", n, len(g), word.Text)
	}
	return word
}

// columnsOfGroups returns a column for row names and one for each group.
func columnsOfGroups(groups [][]namedRun) []doc.Column {
	out := []doc.Column{{}}
	for _, g := range groups {
		out = append(out, doc.Column{Name: doc.Keep(runsName(g)), Style: g[0].style})
	}
	return out
}

// mainMetrics are the rows of [sideBySide] in a default report.
var mainMetrics = []string{
	"response.p50", "response.p95", "response.p99", "read.p50", "read.p99", "write.p50", "write.p99", "commit.p50",
	"stale_reads", "downtime", "lost.writes", "leader.away", "operation.duration", "operation.pause",
}

// sideBySide returns the table that compares runs. Runs that differ only by seed share a column of
// medians. If that is the only column, the means follow it, because those are what compare, sweep and advise show.
func sideBySide(runs []namedRun) *doc.Table {
	groups := groupByFamily(runs)
	t := &doc.Table{Title: "Side by side", Columns: columnsOfGroups(groups), ByRow: true}
	if len(groups) < len(runs) {
		t.Title = "Medians"
	}
	hasMeans := len(groups) == 1 && len(runs) > 1
	if hasMeans {
		t.Columns = append(t.Columns, doc.Column{Name: "mean", Level: doc.Verbose})
	}
	addRow := func(name doc.Cell, m measure.Metric) {
		cells := lists.Map(groups, func(g []namedRun) doc.Cell { return groupCell(g, m) })
		if hasMeans {
			cells = append(cells, meanCell(runs, m))
		}
		t.AddKnown(name, cells)
	}
	reads := allHaveReads(runs)
	metrics := measure.SideBySide()
	metrics = slices.Insert(metrics, slices.Index(metrics, measure.Lookup("response.p99")), measure.Lookup("response.p95"))
	if slices.ContainsFunc(runs, func(r namedRun) bool { return lagIsNotable(r.Run) }) {
		metrics = append(metrics, finding.MetricsNamed("lag.max", "at_risk")...)
	}
	afterLongestGap := slices.Index(metrics, measure.Lookup("unavailable")) + 1
	if slices.ContainsFunc(runs, func(r namedRun) bool { return hasLostAvailability(r.Run) }) {
		metrics = slices.Insert(metrics, afterLongestGap, measure.Lookup("availability"))
	}
	if slices.ContainsFunc(runs, func(r namedRun) bool { return r.Downtime != nil && r.Downtime.Outages > 0 }) {
		metrics = slices.Insert(metrics, afterLongestGap, measure.Lookup("downtime"))
	}
	for _, m := range metrics {
		if reads && strings.HasSuffix(m.Name, "/commit") { // the costs per operation replace them
			continue
		}
		addRow(doc.Cell{Text: m.Name, Level: verboseUnless(slices.Contains(mainMetrics, m.Name))}, m)
		for _, region := range regionsBelow(m, runs) {
			regional := m
			regional.Name = measure.InRegion(m.Name, region)
			addRow(doc.Cell{Text: region, Nested: true}, regional)
		}
	}
	for _, m := range periodMedians(reads) {
		addRow(doc.Cell{Text: m.Name, Level: doc.Verbose}, m)
	}
	verdicts := lists.Map(groups, groupVerdict)
	if hasMeans {
		verdicts = append(verdicts, doc.Cell{})
	}
	isDoubtful := slices.ContainsFunc(verdicts, func(c doc.Cell) bool { return c.Tone > doc.Good })
	t.AddKnown(doc.Cell{Text: "verdict", Level: verboseUnless(isDoubtful)}, verdicts)
	return t
}

// regionsBelow returns the regions that have rows of their own below that of m.
func regionsBelow(m measure.Metric, runs []namedRun) []string {
	byRegion := []string{"response.p50", "downtime"}
	if allHaveReads(runs) {
		byRegion = []string{"read.p50", "write.p50", "downtime"}
	}
	all := lists.FlatMap(runs, func(r namedRun) []result.Region { return r.Regions })
	regions := lists.Distinct(all, func(r result.Region) string { return r.Name })
	if len(regions) < 2 || !slices.Contains(byRegion, m.Name) {
		return nil
	}
	return regions
}

// definitions returns the definitions of the metrics in the rows of t.
func definitions(t *doc.Table) *doc.Table {
	meanings := &doc.Table{Title: "Metric definitions", Folded: true, Columns: []doc.Column{{Name: "metric"}, {Name: "definition", Words: true}}}
	for _, row := range t.Rows {
		if m, err := measure.Find(row[0].Text); err == nil {
			meanings.Rows = append(meanings.Rows, []doc.Cell{doc.Words(m.Name), doc.Words(m.Doc)})
		}
	}
	return meanings
}

// rangeOf returns the lowest and the highest figure for a metric, or "" if a run has none.
func rangeOf(runs []namedRun, metric string, format func(values.Figure) string) string {
	var figures []values.Figure
	for _, r := range runs {
		f, known := values.Of(r.Run, metric)
		if !known {
			return ""
		}
		figures = append(figures, f)
	}
	slices.SortFunc(figures, func(a, b values.Figure) int { return cmp.Compare(a.Value, b.Value) })
	return doc.FromTo(format(figures[0]), format(figures[len(figures)-1]))
}
