package runreport

import (
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/outage"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// periodBlocks returns the table of the periods of a run, with its notes. If there are many periods, it shows the first
// ones and the last.
func periodBlocks(named namedRun) []doc.Block {
	const limit = 50
	c, r := &named.file.config, named.Run
	shown := r.Periods
	if len(shown) == 0 {
		return nil
	}
	if len(shown) > limit {
		shown = append(slices.Clone(shown[:limit-1]), shown[len(shown)-1])
	}
	latencies := periodLatencies(r)
	t := periodTable("Periods", latencies)
	t.Columns = append(t.Columns, doc.Column{Name: "limited by", Words: true, Optional: 1})
	sampled := false
	for _, p := range lists.Pointers(shown) {
		label, note := periodLabel(c, r, p)
		t.Notes = append(t.Notes, note)
		row, isSampled := periodRow(doc.Words(label), r, p, latencies)
		sampled = sampled || isSampled
		t.Rows = append(t.Rows, append(row, doc.Words(wording.PeriodLimit(p))))
	}
	t.Compact()
	named.linkRows(t)
	out := []doc.Block{t, notShown(len(r.Periods) - len(shown))}
	if sampled {
		out = append(out, doc.Note("the run had too many commands to keep them all, so the periods rest on a random sample"))
	}
	return append(out, versionBlocks(r, latencies)...)
}

// periodTable returns an empty table with the columns of [periodRow].
func periodTable(title string, latencies []periodColumn) *doc.Table {
	t := &doc.Table{Title: title, Columns: []doc.Column{
		{}, {Name: "from"}, {Name: "length"}, {Name: "achieved rate"},
	}}
	for _, l := range latencies {
		t.Columns = append(t.Columns, l.Column)
	}
	return t
}

// periodRow returns the figures of a period after its name, and whether they rest on a sample.
func periodRow(name doc.Cell, r *result.Run, p *result.Period, latencies []periodColumn) (row []doc.Cell, sampled bool) {
	var throughput doc.Cell
	if p.Throughput != nil {
		throughput = doc.Words(rate(r, *p.Throughput) + "/s")
	}
	row = []doc.Cell{
		name, doc.Instant.Cell(p.From), doc.Words(doc.Duration(p.Length)),
		throughput,
	}
	for _, column := range latencies {
		var cell doc.Cell
		if l := p.NamedLatency(column.latency); l != nil {
			cell = latencyCell(l, column.statistic)
			sampled = sampled || l.Sampled
		}
		row = append(row, cell)
	}
	return row, sampled
}

// versionBlocks returns the table of the periods of an upgrade, or nothing if the run had none.
func versionBlocks(r *result.Run, latencies []periodColumn) []doc.Block {
	t := periodTable("Versions", latencies)
	for _, name := range measure.VersionPeriods {
		if p := r.NamedPeriod(name); p != nil {
			row, _ := periodRow(doc.Words(name), r, p, latencies)
			t.Rows = append(t.Rows, row)
		}
	}
	if len(t.Rows) == 0 {
		return nil
	}
	t.Compact()
	return []doc.Block{t, doc.Note("mixed includes the restarts themselves")}
}

// periodColumn is a column of the table of periods that shows a statistic of a latency.
type periodColumn struct {
	doc.Column
	latency, statistic string
}

// periodLatencies returns the columns of latencies. With reads, those of reads and writes replace the response time.
func periodLatencies(r *result.Run) []periodColumn {
	column := func(latency, statistic string, optional int) periodColumn {
		return periodColumn{doc.Column{Name: latency + " " + statistic, Optional: optional}, latency, statistic}
	}
	commits := []periodColumn{column("commit", "p50", 2), column("commit", "p99", doc.WideOnly+1)}
	if r.Reads != nil {
		return append([]periodColumn{
			column("read", "p50", 0), column("read", "p99", doc.WideOnly+2),
			column("write", "p50", 0), column("write", "p99", doc.WideOnly+2), column("response", "max", doc.WideOnly+3),
		}, commits...)
	}
	responses := []periodColumn{column("response", "p50", 0), column("response", "p99", 1), column("response", "max", 3)}
	fillsAllColumns := func(p result.Period) bool { return p.Limit != nil && p.Latencies().Response.P99 != nil }
	if slices.ContainsFunc(r.Periods, fillsAllColumns) {
		responses[2].Optional += doc.WideOnly // 80 columns have room for one figure of the tail.
	}
	for i := 1; i < len(responses); i++ {
		responses[i].Name = responses[i].statistic // as in the table of regions
	}
	return append(responses, commits...)
}

// periodLabelWidth is the widest label that leaves room for the figures in 80 columns.
const periodLabelWidth = 19

// periodLabel returns the first cell of a period's row. It has the names that select the period in a metric, and
// what was in force. If that is too long, it moves to a note.
func periodLabel(c *config.Config, r *result.Run, p *result.Period) (label, note string) {
	names := lists.Filter(p.Names, func(name string) bool { return !slices.Contains(measure.VersionPeriods, name) })
	mostlyServed := p.Throughput != nil && *p.Throughput > r.Throughput/2
	down := timeInOutages(r, p)
	hasBriefOutages := p.InOutage() && 0 < down && 2*down <= p.Length
	switch {
	case hasBriefOutages: // A period is named for most of its time.
	case p.InOutage() && mostlyServed: // The outage affected only some groups or clients.
		names = append(names, "partial outage")
	case p.InOutage():
		names = append(names, "outage")
	}
	if p.Overload {
		names = append(names, "overload")
	}
	var conditions []string
	if 0 < p.Phase && p.Phase <= len(c.Phases) {
		load, _, _ := strings.Cut(c.Phases[p.Phase-1], " for ")
		conditions = append(conditions, load)
	}
	conditions = append(conditions, p.InForce...)
	if len(names)+len(conditions) == 0 {
		conditions = []string{"no fault"}
		if c.RateTrace != nil {
			conditions = []string{"no overload"}
		}
	}
	title := strings.Join(names, ", ")
	if title == "" {
		title = columns.Clip(conditions[len(conditions)-1], periodLabelWidth) // the one that began last
	}
	if p.Occurrences > 1 { // Outages can divide one fault, so this is not the number of its repetitions.
		conditions = append(conditions, "the total of "+doc.Plural(p.Occurrences, "span")+", the first from "+doc.Seconds(p.From))
	}
	if hasBriefOutages {
		conditions = append(conditions, "including "+doc.Duration(down)+" of outages")
	}
	details := strings.Join(conditions, ", ")
	label = details
	if len(names) > 0 {
		label = strings.TrimSuffix(title+": "+details, ": ")
	}
	if len(label) <= periodLabelWidth || details == "" {
		return label, ""
	}
	return title, details
}

// timeInOutages returns the nanoseconds of p in which any clients had an outage. It is 0 if an older file does not say.
func timeInOutages(r *result.Run, p *result.Period) (down int64) {
	if p.Limit.Is(result.ResourceOutage) { // Unlike the sum below, it leaves out the time between the occurrences of p.
		return p.Limit.Length
	}
	for _, g := range outage.Joined(lists.Map(outage.Of(r), outage.TimeOf)) {
		down += max(min(int64(g.To), p.Until)-max(int64(g.From), p.From), 0)
	}
	return down
}

// periodMedians returns the metrics of periods that a table of several runs shows.
func periodMedians(reads bool) (metrics []measure.Metric) {
	latencies := []string{"response"}
	if reads {
		latencies = []string{"read", "write"}
	}
	for _, latency := range latencies {
		for _, period := range []string{measure.Before, measure.After} {
			m, _ := measure.Find(measure.InRegion(latency+".p50", period))
			metrics = append(metrics, m)
		}
	}
	return metrics
}
