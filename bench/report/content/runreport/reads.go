package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// kind is the reads or the writes of a run or a region.
type kind struct {
	name string // read or write, as in metric names
	*result.Kind
	latency *result.Latency
}

// present returns those of the kinds that a result has.
func present(kinds ...kind) []kind {
	return slices.DeleteFunc(kinds, func(k kind) bool { return k.Kind == nil || k.latency == nil })
}

func kindsOfRun(r *result.Run) []kind {
	return present(kind{"read", r.Reads, r.Latency.Read}, kind{"write", r.Writes, r.Latency.Write})
}

func kindsOfRegion(g *result.Region) []kind {
	return present(kind{"read", g.Reads, g.Read}, kind{"write", g.Writes, g.Write})
}

// allHaveReads reports whether the runs that measured anything all had reads.
func allHaveReads(runs []namedRun) bool {
	return slices.ContainsFunc(runs, func(r namedRun) bool { return r.Reads != nil }) &&
		!slices.ContainsFunc(runs, func(r namedRun) bool { return r.Reads == nil && r.Error == "" })
}

// outageCell returns the unavailability of k.
func (k *kind) outageCell() doc.Cell {
	return wording.FigureCell(values.Figure{Value: float64(k.Unavailable), AtLeast: k.UnavailableAtLeast}, k.Offered > 0)
}

// findingOfKinds gives the latencies of reads and writes, with a sentence for each.
func findingOfKinds(r *result.Run) (text string) {
	text = wording.Sentences(medianAndTail(r, "read", "Reads took"), medianAndTail(r, "write", "Writes took"))
	if share, known := values.OfRun(r, "stale_reads"); known {
		text = wording.Sentences(text, fmt.Sprintf("%s of the reads were stale.", wording.Share(share)))
	}
	return text
}

// outagesOfKinds gives the longest gap of reads and of writes, and says if a closed loop hid one.
func outagesOfKinds(r *result.Run) string {
	var parts []string
	for _, k := range kindsOfRun(r) {
		if f, known := values.Of(r, k.name+".unavailable"); known {
			parts = append(parts, wording.Time(f)+" for "+k.name+"s")
		}
	}
	if parts == nil {
		return ""
	}
	text := "The longest wait for any acknowledgement" + inOneGroup(r) + " was " + doc.And(parts) + finding.CauseOfOutage(r, 0, r.Measured) + "."
	for _, k := range kindsOfRun(r) {
		isClosedLoop := r.Availability == nil
		if isClosedLoop && k.UnavailableAtLeast && k.Unavailable < r.Unavailable {
			text = wording.Sentences(text, "All clients were blocked during the outage and sent no more "+k.name+"s; use --rate to keep sending.")
		}
	}
	return text
}

// readsAndWrites returns the counts, throughput and unavailability of reads and writes, and the
// staleness of reads. It returns nil for a run without reads.
func readsAndWrites(r *result.Run) []doc.Block {
	if r.Reads == nil {
		return nil
	}
	t := &doc.Table{Title: "Operations", Columns: []doc.Column{
		{}, {Name: "offered", Optional: 3}, {Name: "acknowledged", Optional: 2}, {Name: "throughput"}, {Name: "goodput", Optional: 1}, {Name: "longest gap"},
	}}
	for _, k := range kindsOfRun(r) {
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(k.name), {Value: float64(k.Offered), Unit: doc.Whole}, {Value: float64(k.Acknowledged), Unit: doc.Whole},
			doc.Words(rate(r, k.Throughput) + "/s"), doc.Words(rate(r, k.Goodput) + "/s"), k.outageCell(),
		})
	}
	return []doc.Block{t, doc.Labeled("Staleness", staleness(r)...)}
}

// readsAndWritesOfRuns is [readsAndWrites] for each run, with the median and p99 latencies, which a page
// otherwise shows only in charts.
func readsAndWritesOfRuns(runs []namedRun) (out []doc.Block) {
	for i := range runs {
		r := &runs[i]
		blocks := readsAndWrites(r.Run)
		if blocks == nil || r.AbortedInWarmup() {
			continue
		}
		t := blocks[0].(*doc.Table)
		t.Title, t.Folded = r.name, len(runs) > wording.MaxNamed
		t.Columns = slices.Insert(t.Columns, 1, doc.Column{Name: "p50"}, doc.Column{Name: "p99"})
		for row, k := range kindsOfRun(r.Run) {
			t.Rows[row] = slices.Insert(t.Rows[row], 1, latencyCell(k.latency, "p50"), latencyCell(k.latency, "p99"))
		}
		out = append(out, blocks...)
	}
	return out
}

// staleness says how many reads were stale and by how much. It returns nil if that was not measured.
func staleness(r *result.Run) []string {
	share, known := values.OfRun(r, "stale_reads")
	if !known {
		return nil
	}
	s := r.Staleness
	examined := doc.Plural(int(s.Age.Count), "read")
	if s.Sampled {
		examined = "a sample of " + examined
	}
	if s.Stale == 0 {
		return []string{"none of " + examined + " returned a replaced value"}
	}
	items := []string{fmt.Sprintf("%s of %s (%s) returned a replaced value", doc.Count(s.Stale), examined, wording.Share(share))}
	var ages []string
	for _, statistic := range []string{"p99", "p99.9", "max"} {
		if f, known := values.Of(r, "staleness."+statistic); known && f.Value > 0 {
			ages = append(ages, statistic+" "+wording.Time(f))
		}
	}
	return append(items, "out of date by "+doc.List(ages...))
}

// kindsByRegion returns the latencies of reads and writes in each region, and their unavailability
// if the run had faults.
func kindsByRegion(r *result.Run) *doc.Table {
	t := &doc.Table{Title: "Regions", Columns: []doc.Column{{}, {Name: "clients", Optional: 4}, {Name: distanceHeading(r), Optional: 3}}}
	faults := applied(r) > 0
	for _, k := range kindsOfRun(r) {
		t.Columns = append(t.Columns, doc.Column{Name: k.name + "s", Optional: doc.WideOnly}, doc.Column{Name: k.name + " p50"},
			doc.Column{Name: k.name + " p99", Optional: 1}, doc.Column{Name: k.name + " mean", Optional: 5})
		if faults {
			t.Columns = append(t.Columns, doc.Column{Name: k.name + " gap"})
		}
	}
	for i := range r.Regions {
		g := &r.Regions[i]
		row := []doc.Cell{doc.Words(g.Name), {Value: float64(g.Clients), Unit: doc.Whole}, distance(g)}
		for _, k := range kindsOfRegion(g) {
			row = append(row, doc.Cell{Value: float64(k.Acknowledged), Unit: doc.Whole},
				latencyCell(k.latency, "p50"), latencyCell(k.latency, "p99"), latencyCell(k.latency, "mean"))
			if faults {
				row = append(row, k.outageCell())
			}
		}
		if len(row) == len(t.Columns) { // it differs only in a damaged file
			t.Rows = append(t.Rows, row)
		}
	}
	t.Compact()
	return t
}
