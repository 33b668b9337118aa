package runreport

import (
	"fmt"
	"math"
	"reflect"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// histogramKind is a latency that reports show as a histogram.
type histogramKind struct {
	title string
	name  string                            // in a chart
	of    func(*result.Run) *result.Latency // has no samples if the run did not measure it
}

var (
	commitLatency = histogramKind{"Commit", "Commit latency", func(r *result.Run) *result.Latency {
		if !measuresCommits(r) {
			return new(result.Latency)
		}
		return &r.Latency.Commit
	}}
	responseTime = histogramKind{"Response", "Response time", func(r *result.Run) *result.Latency { return &r.Latency.Response }}
)

// measuresCommits reports whether the backend of a run can measure the commit latency.
func measuresCommits(r *result.Run) bool {
	return r.Covers(result.AspectCommits) && r.Covers(result.AspectInternals)
}

// histograms returns the histograms of the commit latency and the response time, each with its own buckets. If they
// are equal, one table stands for both.
func histograms(runs ...namedRun) []doc.Block {
	blocks := []doc.Block{histogram(commitLatency, runs, fullLines), histogram(responseTime, runs, fullLines)}
	if areEqual(blocks[0], blocks[1]) {
		blocks[0].(*doc.Table).Title = "Commit and response"
		return blocks[:1]
	}
	return blocks
}

// areEqual reports whether both histograms exist, and have the same rows.
func areEqual(a, b doc.Block) bool {
	tables := doc.Only[*doc.Table]([]doc.Block{a, b})
	return len(tables) == 2 && reflect.DeepEqual(tables[0].Rows, tables[1].Rows)
}

// shortHistogram returns the histogram of a default report. It shows the response time unless all runs have commit times.
func shortHistogram(runs []namedRun) doc.Block {
	kind := commitLatency
	if slices.ContainsFunc(representative(runs), func(r namedRun) bool { return kind.of(r.Run).Count == 0 }) {
		kind = responseTime
	}
	return histogram(kind, runs, shortLines)
}

// mainLatency returns the response time, which alone includes outages and queues. If the commit latency has the same
// histogram, it returns that.
func mainLatency(runs []namedRun) histogramKind {
	if areEqual(histogram(commitLatency, runs, fullLines), histogram(responseTime, runs, fullLines)) {
		return commitLatency
	}
	return responseTime
}

// pooledLatencies returns a latency of the runs that represent a family.
func pooledLatencies(kind histogramKind, family []namedRun) []*result.Latency {
	return lists.Map(representative(family), func(r namedRun) *result.Latency { return kind.of(r.Run) })
}

// histogramFigure plots the histograms of the main latency of all runs on one axis. It returns nil if there are
// no samples.
func histogramFigure(runs []namedRun) doc.Block {
	kind, families := mainLatency(runs), groupByFamily(runs)
	distributions := lists.Map(families, func(g []namedRun) []*result.Latency { return pooledLatencies(kind, g) })
	rows, perDecade, err := fineBuckets(distributions)
	if err != nil || len(rows) == 0 { // The table of the histogram reports the error.
		return nil
	}
	p := doc.Panel{Y: doc.Axis{Title: "share of commands", Unit: doc.Share}}
	for k, family := range families {
		if total(rows, k) > 0 {
			c := outline(rows, k)
			c.Name, c.Style = runsName(family), family[0].style
			p.Curves = append(p.Curves, c)
		}
	}
	f := &doc.Figure{
		Title:   kind.name + " histogram",
		Caption: fmt.Sprintf("The share of commands in each bucket. The buckets are logarithmic, with %d for each factor of ten.", perDecade),
		X:       doc.Axis{Title: strings.ToLower(kind.name), Unit: doc.Nanoseconds, Scale: doc.Log},
		Panels:  []doc.Panel{p},
	}
	if slices.ContainsFunc(slices.Concat(distributions...), func(l *result.Latency) bool { return l.Incomplete() }) {
		f.Caption += " The times of unanswered commands, and of those in an unfinished outage, are lower bounds."
	}
	f.Values, _ = histogram(kind, runs, fullLines).(*doc.Table)
	return f
}

// outline returns the shares of distribution k as steps, with an empty margin on both sides.
func outline(rows []bucket, k int) doc.Curve {
	const margin = 1.25
	c := doc.Curve{Area: true}
	add := func(from, share float64) { c.X, c.Y = append(c.X, from), append(c.Y, share) }
	all := float64(total(rows, k))
	add(rows[0].from/margin, 0)
	for i, b := range rows {
		if gapBefore(rows, i) {
			add(rows[i-1].to, 0)
		}
		add(b.from, float64(b.counts[k])/all)
	}
	end := rows[len(rows)-1].to
	add(end, 0)
	add(end*margin, 0)
	return c
}

// dividerBefore returns the text of a line before rows[i], or "" if it needs none. The line marks omitted buckets, or the
// start of wider ones, whose longer bars could otherwise look like a second peak.
func dividerBefore(rows []bucket, i int) string {
	switch {
	case rows[i].widens && gapBefore(rows, i):
		return "... wider:"
	case rows[i].widens:
		return "wider:"
	case gapBefore(rows, i):
		return "..."
	}
	return ""
}

// histogram returns a latency as a table of about the given number of lines, or nil if it has no samples. Runs that
// differ only by seed share a column of bars.
func histogram(kind histogramKind, runs []namedRun, lines int) doc.Block {
	t := &doc.Table{Title: kind.title, Columns: []doc.Column{{}}}
	var distributions [][]*result.Latency
	for _, g := range groupByFamily(runs) {
		distributions = append(distributions, pooledLatencies(kind, g))
		t.Columns = append(t.Columns, doc.Column{Name: doc.Keep(runsName(g))}, doc.Column{})
	}
	if len(runs) == 1 {
		t.Columns = []doc.Column{{}, {Name: "share"}, {Name: "count", Optional: 1}, {}}
	}
	rows, err := buckets(lines, distributions...)
	if err != nil {
		return doc.Note("cannot decode the histogram: " + err.Error())
	}
	if len(rows) == 0 {
		return nil
	}
	totals := make([]int64, len(distributions))
	largest := 0.0 // the share that fills a column
	for k := range totals {
		totals[k] = max(1, total(rows, k))
		most := lists.MaxOf(rows, func(b bucket) int64 { return b.counts[k] })
		largest = max(largest, float64(most)/float64(totals[k]))
	}
	latencies := slices.Concat(distributions...)
	for i, b := range rows {
		if text := dividerBefore(rows, i); text != "" {
			divider := make([]doc.Cell, len(t.Columns))
			divider[0].Text = text
			t.Rows = append(t.Rows, divider)
		}
		atLeast := slices.ContainsFunc(latencies, func(l *result.Latency) bool { return l.AtLeast(b.to) })
		row := []doc.Cell{doc.Words(doc.Bound(b.label(), atLeast))}
		for k, n := range b.counts {
			share := doc.Words(wording.Percent(n, totals[k]))
			bar := doc.Bar.Cell(float64(n) / float64(totals[k]) / largest)
			switch {
			case len(runs) == 1:
				row = append(row, share, doc.Whole.Cell(n), bar)
			case n == 0:
				row = append(row, doc.Cell{}, doc.Cell{})
			default:
				row = append(row, share, bar)
			}
		}
		t.Rows = append(t.Rows, row)
	}
	return t
}

// label returns the range of b. The ends of a wide bucket have their own units.
func (b *bucket) label() string {
	if b.from > 0 && b.to > 10*b.from {
		return doc.Short(int64(math.Round(b.from))) + "-" + doc.Short(int64(math.Round(b.to)))
	}
	return doc.Range(b.from, b.to)
}
