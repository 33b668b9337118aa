package runreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// inOneGroup qualifies a statement about an outage if the run has several groups.
func inOneGroup(r *result.Run) string {
	if r.Groups == nil {
		return ""
	}
	return " in the worst group"
}

// groupTables describes a run with several groups. It returns nil for other runs.
func groupTables(r *result.Run) []doc.Block {
	g := r.Groups
	if g == nil {
		return nil
	}
	t := &doc.Table{Title: "Groups", ByRow: true, Columns: []doc.Column{{}, {Name: "value"}}}
	add := func(name string, value doc.Cell) { t.AddKnown(doc.Words(name), []doc.Cell{value}) }
	if s := g.Slowest; s.Offered > 0 {
		name := fmt.Sprintf("slowest group (number %d): ", s.Group)
		add(name+"mean response", doc.Cell{Value: s.Mean, Unit: doc.Nanoseconds, AtLeast: r.Latency.Response.Incomplete()})
		add(name+"longest response", doc.Cell{Value: float64(s.Max), Unit: doc.Nanoseconds, AtLeast: r.Latency.Response.Incomplete()})
		add(name+"share of commands", doc.Words(doc.Number(100*float64(s.Offered)/float64(max(r.Commands.Offered, 1)))+"%"))
	}
	for _, row := range []struct{ metric, name string }{
		{"groups.messages", "protocol messages"}, {"groups.frames", "network frames"},
		{"groups.idle_messages", "messages of one idle group"}, {"groups.idle_bytes", "bytes of one idle group"},
	} {
		if v, known := values.OfRun(r, row.metric); known {
			add(row.name, doc.Words(rate(r, v)+"/s"))
		}
	}
	if _, known := values.Of(r, "needless_elections"); known {
		add("needless elections", doc.Whole.Cell(g.NeedlessElections))
	}
	leaders := &doc.Table{Title: "Groups led", Columns: []doc.Column{{}, {Name: "start"}, {Name: "end"}}}
	for i, led := range g.Leaders {
		leaders.Rows = append(leaders.Rows, []doc.Cell{doc.Words(fmt.Sprintf("n%d", i+1)), doc.Whole.Cell(led.Start), doc.Whole.Cell(led.End)})
	}
	return []doc.Block{t, leaders}
}

// groupFaults returns a table of how the groups recovered from each fault, or from the worst of many.
func groupFaults(r *result.Run) []doc.Block {
	t := &doc.Table{Title: "Faults", Columns: []doc.Column{{}, {Name: "at"}, {Name: "leaders lost"}, {Name: "not recovered"},
		{Name: "first", Optional: 1}, {Name: "median"}, {Name: "last"}, {Name: "longest gap"}}}
	out, shown := []doc.Block{t}, lists.Filter(r.Faults, wasApplied)
	if len(shown) > listed {
		out = append(out, doc.Note(fmt.Sprintf("these are the worst %d of %d faults; use --output to save them all", listed, len(shown))))
		slices.SortStableFunc(shown, func(a, b result.Fault) int {
			return cmp.Or(b.GroupRecovery.Never-a.GroupRecovery.Never, cmp.Compare(max(b.GroupRecovery.Max, b.Unavailable), max(a.GroupRecovery.Max, a.Unavailable)))
		})
		shown = shown[:listed]
	}
	for _, f := range shown {
		s := f.GroupRecovery
		row := []doc.Cell{doc.Words(faultName(&f)), doc.Instant.Cell(f.At), {}, {}}
		if !r.Opaque {
			row[2], row[3] = doc.Whole.Cell(s.Count+s.Never), doc.Whole.Cell(s.Never)
		}
		for _, v := range []int64{s.Min, s.P50, s.Max} {
			row = append(row, wording.FigureCell(values.Figure{Value: float64(v), AtLeast: s.AtLeast(v)}, s.Count+s.Never > 0))
		}
		t.Rows = append(t.Rows, append(row, wording.FigureCell(values.Outage(&f), r.Commands.Offered > 0)))
	}
	if r.Opaque { // A library does not report its elections.
		t.Compact()
		return out
	}
	out = append(out, doc.Note("first, median and last are the times until those groups had a serving leader again"))
	if last, _ := values.Of(r, "groups.recovery.last"); last.AtLeast {
		out = append(out, unfinishedNote)
	}
	return out
}
