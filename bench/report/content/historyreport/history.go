package historyreport

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/store"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// minute is the layout of timestamps.
const minute = "2006-01-02 15:04"

// revision abbreviates a revision and adds "+" if it had uncommitted changes. It returns "" if the
// revision is unknown.
func revision(name string, modified bool) string {
	if name == "" {
		return ""
	}
	name = name[:min(len(name), 7)]
	if modified {
		name += "+"
	}
	return name
}

// throughputHeading names the unit of throughput, which includes any reads.
func throughputHeading(entries []store.Entry) string {
	for i := range entries {
		if c := entries[i].Config.Value(); c.Operations().HasReads() {
			return "ops/s"
		}
	}
	return "commits/s"
}

// History lists stored results with one row per run. Correct runs that differ only by seed share a
// row.
func History(entries []store.Entry) *doc.Document {
	t := &doc.Table{List: true, Columns: []doc.Column{{Name: "ID"}, {Name: doc.Keep("started (UTC)"), Words: true}, {Name: "revision", Words: true, Optional: 1}, {Name: "run", Words: true, Least: 19},
		{Name: throughputHeading(entries)}, {Name: "p99"}, {Name: "unavailable", Optional: doc.WideOnly}, {Name: "file", Words: true, Optional: doc.WideOnly + 1}}}
	add := func(note string, cells ...doc.Cell) {
		t.Rows, t.Notes = append(t.Rows, cells), append(t.Notes, note)
	}
	for _, e := range lists.Pointers(entries) {
		lead := []doc.Cell{doc.Words(e.Short()), doc.Words(e.Started.Format(minute)), doc.Words(revision(e.Revision, e.Modified))}
		path := doc.Words(e.Path)
		if len(e.Runs) == 0 {
			add(e.About, append(lead, doc.Words(string(e.Kind)), doc.Words(e.Verdict), doc.Cell{}, doc.Cell{}, path)...)
			continue
		}
		runs := mergeSeeds(e.Runs)
		for j := range runs {
			note := ""
			if j == len(runs)-1 {
				note = e.About
			}
			add(note, slices.Concat(lead, medians(runs[j].Values), []doc.Cell{path})...)
			lead, path = make([]doc.Cell, len(lead)), doc.Cell{}
		}
	}
	return &doc.Document{Title: "History", Sections: []doc.Section{{Blocks: []doc.Block{t}}}}
}

// medians returns the name and the median values of runs that share a row. For a run that is not correct, the
// verdict replaces the values.
func medians(runs []store.Head) []doc.Cell {
	name := runName(&runs[0])
	if !runs[0].IsCorrect() {
		return []doc.Cell{doc.Words(name), {Text: runs[0].Verdict, Tone: doc.Bad}, {}, {}}
	}
	if len(runs) > 1 {
		name += fmt.Sprintf(" ×%d", len(runs))
	}
	rate := stat.Summarize(lists.Map(runs, func(r store.Head) float64 { return r.Throughput })).Median
	if runs[0].Network != config.NetworkSim {
		rate = doc.FourDigits(rate)
	}
	var outages, tails []values.Figure
	for _, r := range runs {
		outages = append(outages, values.Figure{Value: float64(r.Unavailable), AtLeast: r.UnavailableAtLeast})
		if r.P99 != nil {
			tails = append(tails, values.Figure{Value: float64(*r.P99), AtLeast: r.P99AtLeast})
		}
	}
	var p99 doc.Cell
	if tails != nil {
		p99 = wording.FigureCell(values.Median(tails), true)
		p99.Note = wording.InSomeRuns(len(tails), len(runs))
	}
	return []doc.Cell{doc.Words(name), doc.One.Cell(rate), p99, wording.FigureCell(values.Median(outages), true)}
}

// runName returns the name of a run for a reader. The nodes of a program are processes of their own, so it does not
// call them inproc.
func runName(h *store.Head) string {
	named := *h
	if h.Protocol == smr.ExecName && h.Network == config.NetworkInproc {
		named.Network = "live"
	}
	return named.Name()
}

// mergeSeeds groups the correct runs with the same name. The key of a group is the index of its first run.
func mergeSeeds(runs []store.Head) (rows lists.Groups[int, store.Head]) {
	for i, r := range runs {
		if r.IsCorrect() {
			i = slices.IndexFunc(runs, func(o store.Head) bool { return o.IsCorrect() && o.Name() == r.Name() })
		}
		rows.Add(i, r)
	}
	return rows
}

// WithOrigins adds a section to d, a comparison of a and b. The section identifies both
// results and lists the differences between their environments.
func WithOrigins(a, b *store.Entry, d *doc.Document) *doc.Document {
	var facts doc.Facts
	for i, e := range []*store.Entry{a, b} {
		parts := []string{e.Short(), e.Path, e.Started.Format(minute) + " UTC"}
		for j := range e.Runs {
			parts = append(parts, runName(&e.Runs[j]))
		}
		if len(e.Runs) == 0 {
			parts = append(parts, string(e.Kind)+" "+e.About)
		}
		facts.Add(result.Letter(i), doc.List(parts...))
	}
	var parts []string
	differ := func(name, u, v string) {
		if u != v {
			parts = append(parts, fmt.Sprintf("%s %s and %s", name, cmp.Or(u, "none"), cmp.Or(v, "none")))
		}
	}
	x, y := &a.Environment, &b.Environment
	differ("version", x.Version, y.Version)
	differ("revision", revision(a.Revision, a.Modified), revision(b.Revision, b.Modified))
	differ("Go", x.Go, y.Go)
	differ("GOGC", wording.GCPercent(x), wording.GCPercent(y))
	parts = append(parts, store.Unlike(x, y)...)
	facts.Add("Environment", cmp.Or(doc.List(parts...), "identical"))
	if x.Definitions != y.Definitions {
		facts = append(facts, wording.OtherDefinitions("A", "B", x.Definitions, y.Definitions))
	}
	d.Sections = append(d.Sections, doc.Section{Name: "Results", Blocks: []doc.Block{facts}})
	return d
}

// NotCompared returns the sentences that name the protocols of the results A and B that no comparison covers, or "" if
// there are none.
func NotCompared(inA, inB []string, compared []*result.Comparison) (text string) {
	omitted := lists.Filter(lists.Unique(slices.Concat(inA, inB)), func(protocol string) bool {
		return !slices.ContainsFunc(compared, func(c *result.Comparison) bool { return c.Sides[0].Protocol == protocol })
	})
	reason := func(protocol string) string {
		switch {
		case !slices.Contains(inB, protocol):
			return "B has no such runs"
		case !slices.Contains(inA, protocol):
			return "A has no such runs"
		}
		return "A and B have no setting in common there"
	}
	for _, g := range lists.GroupBy(omitted, reason) {
		verb := " was"
		if len(g.Values) > 1 {
			verb = " were"
		}
		text = wording.Sentences(text, doc.And(g.Values)+verb+" not compared, because "+g.Key+".")
	}
	return text
}
