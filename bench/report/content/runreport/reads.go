package runreport

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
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

// readsAndWrites returns the counts, throughput and unavailability of reads and writes. It returns nil for a run
// without reads.
func readsAndWrites(r *result.Run) *doc.Table {
	if r.Reads == nil {
		return nil
	}
	t := &doc.Table{Title: "Operations", Columns: []doc.Column{
		{}, {Name: "offered", Optional: 3}, {Name: "acknowledged", Optional: 2}, {Name: "throughput"}, {Name: "goodput", Optional: 1}, {Name: "longest gap"},
	}}
	for _, k := range kindsOfRun(r) {
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(k.name), doc.Whole.Cell(k.Offered), doc.Whole.Cell(k.Acknowledged),
			doc.Words(rate(r, k.Throughput) + "/s"), doc.Words(rate(r, k.Goodput) + "/s"), k.outageCell(),
		})
	}
	return t
}

// staleness says how many reads were stale and by how much. It returns nil if that was not measured.
func staleness(r *result.Run) []string {
	share, known := values.OfRun(r, "stale_reads")
	if !known {
		return nil
	}
	s := r.Staleness
	examined := doc.Plural(s.Age.Count, "read")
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
