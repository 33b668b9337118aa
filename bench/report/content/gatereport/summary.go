package gatereport

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/report/term"
	"github.com/consbench/consbench/bench/result"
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
	return err == nil && strings.Count(text.String(), "\n") <= screenLines
}

// runDetail is how much the summary of a gate says about its runs.
type runDetail uint8

const (
	noRuns     runDetail = iota
	countRuns            // the number of runs, and the workloads that did not pass
	failedRuns           // each source, and each run that did not pass
	allRuns              // each source and each run
)

// summaryDetail is how much the summary of a gate shows. It always shows all warnings, and the names of all
// features that were not covered.
type summaryDetail struct {
	rows       int // metrics in the table
	runs       runDetail
	notRun     int  // lines for the changed functions that did not run
	skipped    bool // the reasons for skipping
	byProtocol bool // the protocols for which each feature was not covered
}

// summaryLevels lists the summaries from the most detailed to the least detailed.
var summaryLevels = []summaryDetail{
	{rows: 6, runs: allRuns, notRun: 10, skipped: true, byProtocol: true},
	{rows: 6, runs: failedRuns, notRun: 10, skipped: true, byProtocol: true},
	{rows: 6, runs: failedRuns, notRun: 10, byProtocol: true},
	{rows: 4, runs: failedRuns, notRun: 10, byProtocol: true},
	{rows: 6, runs: countRuns, notRun: 10, skipped: true, byProtocol: true},
	{rows: 6, runs: countRuns, notRun: 10, byProtocol: true},
	{rows: 6, runs: countRuns, notRun: 6, byProtocol: true},
	{rows: 4, runs: countRuns, notRun: 4, byProtocol: true},
	{rows: 4, runs: countRuns, notRun: 4},
	{rows: 3, runs: countRuns, notRun: 2},
	{rows: 3, runs: noRuns, notRun: 2},
	{rows: 1, runs: noRuns, notRun: 2},
	{rows: 1, runs: noRuns, notRun: 1},
	{rows: 0, runs: noRuns, notRun: 1},
}

// summary returns the most detailed summary of a gate that fits on one screen. If the warnings leave no room
// for any, it returns the shortest.
func (g *report) summary() (d *doc.Document) {
	for _, level := range summaryLevels {
		d = g.summarize(level)
		if fitsScreen(d) {
			break
		}
	}
	return d
}

func (g *report) summarize(level summaryDetail) *doc.Document {
	body := gateDefaults(g.Gate)
	if len(g.Defaults) > maxDefaults {
		names := lists.Map(g.Defaults, func(d result.GateDefault) string { return d.Setting })
		body[0].Blocks = []doc.Block{doc.Doubt.Labeled("Default", doc.And(names)+" changed, and the gate measured the effect")}
	}
	if shown := g.found.Decisive[:min(g.found.Leading, level.rows)]; len(shown) > 0 {
		body = append(body, doc.Section{Name: "Most harmful changes", Blocks: g.harmTable(shown)})
	}
	runs := doc.Section{Name: "Runs"}
	switch level.runs {
	case countRuns:
		runs.Add(g.runCounts())
	case failedRuns, allRuns:
		runs.Add(g.runList(level.runs == allRuns))
	}
	if level.runs != noRuns && slices.ContainsFunc(g.sources, source.isExact) {
		runs.Add(exactNote)
	}
	runs.Add(doc.Note("this is a summary; --verbose lists every run and every metric"))
	skipped := briefSkipped(g.Skipped)
	if level.skipped {
		skipped = gateSkipped(g.Skipped)
	}
	remarks := slices.Concat(warnings(g.Gate, level.notRun), skipped, coverage(g.Coverage, level.byProtocol))
	return g.document(append(body, runs), remarks)
}

// rank returns the position of the most harmful row of the runs among the decisive rows. Runs without such a
// row rank last.
func (g *report) rank(runs ...run) int {
	best := len(g.found.Decisive)
	for _, rows := range runs {
		if position, decisive := g.positions[finding.RunOf(rows[0])]; decisive {
			best = min(best, position)
		}
	}
	return best
}

// runList returns a line for each source and for its runs, the source with the greatest harm first. It omits
// the runs that passed unless withPassed is set.
func (g *report) runList(withPassed bool) (facts doc.Facts) {
	sources := slices.Clone(g.sources)
	slices.SortStableFunc(sources, func(a, b source) int { return cmp.Compare(g.rank(a...), g.rank(b...)) })
	for _, s := range sources {
		for i, f := range g.overview(s) {
			if i == 0 || withPassed || f.Tone != doc.Good {
				f.Items = f.Items[:1]
				facts = append(facts, f)
			}
		}
	}
	return facts
}

// runCounts counts the simulated runs of all sources and those that did not pass. The other sources keep their
// own lines.
func (g *report) runCounts() doc.Facts {
	var exact []source
	var others doc.Facts
	for _, s := range g.sources {
		if s.isExact() {
			exact = append(exact, s)
		} else {
			others = append(others, g.overview(s)[0])
		}
	}
	if len(exact) == 0 {
		return others
	}
	runs := slices.Concat(exact...)
	facts := g.overview(exact[0])[:1]
	if len(exact) > 1 {
		facts = doc.Labeled("Exact", doc.Plural(len(runs), "simulated run")+" of "+doc.Plural(len(exact), "workload"))
		if g.Verdict == result.GateUpdated {
			facts[0].Items[0] += "; the gate updated " + doc.Plural(len(g.Baselines)-len(g.Unchanged), "file")
		}
	}
	slices.SortStableFunc(runs, func(a, b run) int {
		return slices.Index(outcomes, worstOutcome(a)) - slices.Index(outcomes, worstOutcome(b))
	})
	for _, group := range lists.GroupBy(runs, worstOutcome) {
		if group.Key != "pass" {
			text := doc.Plural(len(group.Values), "run") + g.workloadsOf(group.Values)
			facts = append(facts, outcomeTones[group.Key].Labeled(" "+group.Key, text)...)
		}
	}
	return append(facts, others...)
}

// worstOutcome returns the worst outcome among the rows of a run.
func worstOutcome(rows run) string {
	for _, outcome := range outcomes {
		if slices.ContainsFunc(rows, func(r *result.GateRow) bool { return r.Outcome == outcome }) {
			return outcome
		}
	}
	return "other" // written by a newer version
}

// workloadsOf names the workloads of runs in a phrase such as " in failover, disk and 3 more workloads". Those
// with the greatest harm come first. It returns "" if the runs have no named workload.
func (g *report) workloadsOf(runs []run) string {
	const named = 2
	runs = slices.Clone(runs)
	slices.SortStableFunc(runs, func(a, b run) int { return cmp.Compare(g.rank(a), g.rank(b)) })
	names := lists.Distinct(runs, func(rows run) string { return workloadOf(rows[0]) })
	names = slices.DeleteFunc(names, func(name string) bool { return name == "" })
	if len(names) == 0 {
		return ""
	}
	if len(names) > named+1 {
		names = append(names[:named], doc.Plural(len(names)-named, "more workload"))
	}
	return " in " + doc.And(names)
}

// harmTable returns a table of rows from any run and source, followed by its notes.
func (g *report) harmTable(rows []*result.GateRow) []doc.Block {
	t := &doc.Table{
		Columns: []doc.Column{
			{Name: doc.Keep("worst first")}, {Words: true}, {Name: "run", Words: true, Least: 16},
			{Name: "before"}, {Name: "now"}, {Name: "change"}, {Name: "limit", Optional: doc.WideOnly},
		},
		Chart: changesChart,
	}
	notes := seedNotes(rows)
	if g.found.NotWorse {
		t.Columns[0].Name = doc.Keep("largest first")
	}
	if rows[0].Judgement == result.JudgedEqual {
		t.Columns[len(t.Columns)-1].Optional = 0
	}
	for _, r := range rows {
		outcome := outcomeCell(r)
		if r.Redrawn {
			outcome.Text += "*"
			notes = append(notes, "* "+WithinSeeds)
		}
		if isPaired(r) {
			notes = append(notes, pairedNote)
		}
		before, now := Values(r)
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(r.Metric), outcome, doc.Words(g.shortRunName(r)),
			doc.Words(before), doc.Words(now), Change(r), gateLimit(r),
		})
	}
	t.Compact()
	var s doc.Section
	s.Add(t, doc.Note(strings.Join(lists.Unique(notes), "; ")))
	return s.Blocks
}

// shortRunName returns the name of a row's run for the summary. If the gate has several workloads, the workload
// replaces the number of nodes and the network.
func (g *report) shortRunName(r *result.GateRow) string {
	switch {
	case g.place(r) == "":
		return r.Run
	case strings.Contains(r.Run, " "): // a seed or settings distinguish it from the workload's other runs
		return r.Run + " " + workloadOf(r)
	}
	return finding.ProtocolOf(r) + " " + workloadOf(r)
}

// briefSkipped counts what was not compared. Only a missing valgrind, missing figures of retained memory and
// the checks after a regression keep their own lines, because they weaken the whole gate.
func briefSkipped(skipped []result.GateSkip) doc.Facts {
	affectsAll := func(s result.GateSkip) bool {
		return s.Reason == result.SkipNoValgrind || s.Reason == result.SkipNoHeap || s.Reason == result.SkipAfterRegression
	}
	out := gateSkipped(lists.Filter(skipped, affectsAll))
	skipped = slices.DeleteFunc(slices.Clone(skipped), affectsAll)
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
