package runreport

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// latencyColumns are the columns of the latency table. The names of a row and a column form a metric
// name, such as response.p50.
var latencyColumns = []doc.Column{
	{Name: "min", Optional: doc.WideOnly, Level: doc.Verbose},
	{Name: "p50"},
	{Name: "p90", Optional: 2},
	{Name: "p95", Optional: 3},
	{Name: "p99"},
	{Name: "p99.9", Level: doc.Verbose},
	{Name: "p99.99", Level: doc.Verbose},
	{Name: "max"},
	{Name: "mean", Optional: 1},
}

// latency returns the table of the percentiles of a run, with its notes.
func latency(named namedRun) []doc.Block {
	r, response := named.Run, &named.Latency.Response
	if response.Count == 0 {
		return []doc.Block{doc.Labeled("Latency", "no command was acknowledged")}
	}
	t := &doc.Table{Title: "Latency", Tight: true, Columns: append([]doc.Column{{}}, latencyColumns...)}
	t.Columns = append(t.Columns, doc.Column{Name: "samples", Optional: doc.WideOnly, Level: doc.Verbose})
	var notes []doc.Block
	lacksP99 := false
	add := func(name string, l *result.Latency, level doc.Level) {
		row := []doc.Cell{{Text: name, Level: level}}
		for _, column := range latencyColumns {
			row = append(row, latencyCell(l, column.Name))
		}
		t.Rows = append(t.Rows, append(row, doc.Whole.Cell(l.Count)))
		lacksP99 = lacksP99 || level == doc.Always && !measure.Enough(l.Count, 0.99)
		if l.Overflow > 0 {
			notes = append(notes, doc.Note(name+": "+doc.Count(l.Overflow)+" samples exceeded the range of the histogram"))
		}
	}
	if r.Latency.Read == nil || r.Latency.Write != nil { // otherwise it would repeat the reads
		add("response", response, doc.Always)
	}
	for _, kind := range []string{"read", "write"} {
		if l := r.NamedLatency(kind); l != nil && finding.KindsDiffer(r) {
			add(kind, l, doc.Always)
		}
	}
	if r.Latency.Service.Count > 0 && serviceDiffers(r) {
		add("service", &r.Latency.Service, doc.Verbose)
		notes = append(notes, doc.Verbose.Of(doc.Note("service is the response time without the wait before a command was sent")))
	}
	if measuresCommits(r) && (r.Reads == nil || r.Latency.Commit.Count > 0) { // reads may commit nothing
		add("commit", &r.Latency.Commit, doc.Always)
	}
	if l := r.Latency.Execution; l != nil {
		add("execution", l, doc.Verbose)
	}
	if r.Storage != nil && r.Storage.Sync.Count > 0 {
		add("sync", &r.Storage.Sync, doc.Verbose)
	}
	notes = append(notes, verboseUnless(lacksP99).Of(doc.Note("a percentile is blank if it has too few samples; p99 needs 1,000")))
	if response.Incomplete() {
		notes = append(notes, doc.Note("> marks a lower bound, because "+unknownTimes(response)))
	}
	return append([]doc.Block{t}, notes...)
}

// unknownTimes explains how the commands whose time is unknown enter l.
func unknownTimes(l *result.Latency) string {
	unanswered := doc.Plural(l.Unanswered, "unanswered command")
	if l.RankedLast == 0 { // The file has older definitions.
		return "the latencies include " + unanswered + ", each with the time that it had waited"
	}
	var kinds []string
	if l.Unanswered > 0 {
		kinds = append(kinds, unanswered)
	}
	if waiting := l.RankedLast - l.Unanswered; waiting > 0 {
		kinds = append(kinds, doc.Plural(waiting, "command")+" that waited in the unfinished outage")
	}
	return "the true response time is unknown for " + doc.And(kinds)
}

// serviceDiffers reports whether service times differ visibly from response times. They are never
// exactly equal in a live run, because even a closed-loop client takes a few nanoseconds to send.
func serviceDiffers(r *result.Run) bool {
	const seen = .005 // the smallest relative difference that three digits show
	return r.Latency.Response.Count != r.Latency.Service.Count || slices.ContainsFunc(latencyColumns, func(c doc.Column) bool {
		a, _ := values.OfRun(r, "response."+c.Name)
		b, _ := values.OfRun(r, "service."+c.Name)
		return math.Abs(a-b) > seen*a
	})
}
