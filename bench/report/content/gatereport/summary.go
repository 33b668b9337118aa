package gatereport

import (
	"path"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// The size of the screen that the summary of a gate fits on.
const (
	screenLines   = 24
	screenColumns = 80
)

// maxDefaults is the largest number of changed defaults for which a summary gives the values.
const maxDefaults = 2

// fitsScreen reports whether the text of d fits on one screen. The screen has a fixed size, so that a
// gate has the same summary on every terminal and in every format.
func fitsScreen(d *doc.Document) bool {
	var text strings.Builder
	err := term.Write(&text, d, term.Options{Width: screenColumns})
	lines := 0
	for line := range strings.Lines(text.String()) { // the terminal wraps the last line if it is long
		lines += 1 + max(0, columns.Width(strings.TrimSuffix(line, "\n"))-1)/screenColumns
	}
	return err == nil && lines <= screenLines
}

// summaryDetail is how much the summary of a gate shows.
type summaryDetail struct {
	rows    int  // metrics in the table
	passed  bool // the runs that passed
	skipped bool // the reasons for skipping
	runs    bool // the runs that did not pass
	sources int  // baselines and revisions
}

// gateSummary returns the most detailed summary of a gate that fits on one screen.
func gateSummary(g *result.Gate) (d *doc.Document) {
	for _, level := range []summaryDetail{
		{6, true, true, true, screenLines},
		{6, false, true, true, screenLines},
		{6, false, false, true, screenLines},
		{4, false, false, true, screenLines},
		{6, false, false, false, screenLines},
		{4, false, false, false, 6},
		{3, false, false, false, 3},
		{1, false, false, false, 1},
	} {
		if d = summarize(g, level); fitsScreen(d) {
			break
		}
	}
	return d
}

func summarize(g *result.Gate, level summaryDetail) *doc.Document {
	body := gateDefaults(g)
	if len(g.Defaults) > maxDefaults {
		names := lists.Map(g.Defaults, func(d result.GateDefault) string { return d.Setting })
		body[0].Blocks = []doc.Block{doc.Facts{{Label: "Default", Tone: doc.Doubt, Items: []string{doc.And(names) + " changed, and the gate measured the effect"}}}}
	}
	found := finding.ExplainGate(g)
	if shown := found.Decisive[:min(found.Leading, level.rows)]; len(shown) > 0 {
		body = append(body, doc.Section{Name: "Most harmful changes", Blocks: []doc.Block{harmTable(shown)}})
	}
	var overview doc.Facts
	sources := consecutive(g.Rows, sameSource)
	rank := func(source []result.GateRow) int { // the position of its most harmful row
		return slices.IndexFunc(append(slices.Clip(found.Decisive), &source[0]), func(r *result.GateRow) bool { return sameSource(r, &source[0]) })
	}
	slices.SortStableFunc(sources, func(a, b []result.GateRow) int { return rank(a) - rank(b) })
	sources = sources[:min(len(sources), level.sources)]
	for _, rows := range sources {
		for i, f := range gateSource(g, rows, false).Blocks[0].(doc.Facts) {
			if i == 0 || level.passed || level.runs && f.Tone != doc.Good {
				f.Items = f.Items[:1]
				overview = append(overview, f)
			}
		}
	}
	runs := doc.Section{Name: "Runs"}
	runs.Add(overview)
	if slices.ContainsFunc(sources, isExact) {
		runs.Add(exactNote)
	}
	runs.Add(doc.Note("this is a summary; --verbose lists every run and every metric"))
	skipped := gateSkipped(g.Skipped)
	if !level.skipped {
		skipped = briefSkipped(g.Skipped)
	}
	return gateDocument(g, append(body, runs), skipped)
}

// harmTable returns a table of rows from any run and source.
func harmTable(rows []*result.GateRow) *doc.Table {
	t := &doc.Table{
		Columns: []doc.Column{{Name: doc.Keep("worst first")}, {Words: true}, {Name: "run", Words: true, Least: 16}, {Name: "before", Optional: 2}, {Name: "now", Optional: 1}, {Name: "change"}, {Name: "limit", Optional: doc.WideOnly}},
		Chart:   changesChart,
	}
	for _, r := range rows {
		before, now := Values(r)
		run := r.Run
		if source, isFile := strings.CutSuffix(path.Base(r.Source), ".json"); isFile {
			run += " " + source
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(r.Metric), {Text: strings.ToUpper(r.Outcome), Tone: outcomeTones[r.Outcome]},
			doc.Words(run), doc.Words(before), doc.Words(now), Change(r), gateLimit(r)})
	}
	t.Compact()
	return t
}

// briefSkipped counts what was not compared. Only a missing valgrind keeps its own line, because it
// weakens the whole gate.
func briefSkipped(skipped []result.GateSkip) (out doc.Facts) {
	if i := slices.IndexFunc(skipped, func(s result.GateSkip) bool { return s.Reason == result.SkipNoValgrind }); i >= 0 {
		out, skipped = gateSkipped(skipped[i:i+1]), slices.Concat(skipped[:i], skipped[i+1:])
	}
	if len(skipped) > 0 {
		out = append(out, doc.Fact{Label: "Skipped", Tone: doc.Doubt, Items: []string{countSkipped(skipped)}})
	}
	return out
}

// countSkipped says how many runs and single metrics were not compared.
func countSkipped(skipped []result.GateSkip) string {
	runs := lists.Count(skipped, func(s result.GateSkip) bool { return s.Metric == "" })
	var parts []string
	if runs > 0 {
		parts = append(parts, doc.Plural(runs, "run"))
	}
	if metrics := len(skipped) - runs; metrics > 0 {
		parts = append(parts, doc.Plural(metrics, "metric"))
	}
	return doc.And(parts) + "; --verbose gives the reasons"
}
