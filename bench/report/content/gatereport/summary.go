package gatereport

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// The summary of a gate names at most this many items of each kind, and counts the others. It always shows all
// warnings, and all features that were not covered.
const (
	maxDefaults = 2  // changed defaults, with their values
	maxHarms    = 6  // metrics in the table
	maxRunLines = 8  // sources, and runs that did not pass
	maxNotRun   = 10 // changed functions that did not run
	maxSkipped  = 2  // reasons for skipping
)

// summary returns the report of a gate that has too many runs or changes to list them all.
func (g *report) summary() *doc.Document {
	body := gateDefaults(g.Gate)
	if len(g.Defaults) > maxDefaults {
		names := lists.Map(g.Defaults, func(d result.GateDefault) string { return d.Setting })
		body[0].Blocks = []doc.Block{doc.Doubt.Labeled("Default", doc.And(names)+" changed, and the gate measured the effect")}
	}
	if g.Verdict == result.GatePass { // The opening names the greatest change, and no other needs the reader's attention.
		mayHideChange := func(s result.GateSkip) bool { return s.Reason != result.SkipLowerBounds }
		skipped := g.briefSkipped(lists.Filter(g.Skipped, mayHideChange))
		return g.document(body, slices.Concat(g.runCounts(), notRunWarnings(g.Gate, maxNotRun), skipped, coverage(g.Coverage)))
	}
	if shown := g.greatestHarms(); len(shown) > 0 {
		body = append(body, doc.Section{Name: "Most harmful changes", Blocks: g.harmTable(shown)})
	}
	runs := doc.Section{Name: "Runs"}
	if list := g.runList(); len(list) <= maxRunLines {
		runs.Add(list)
	} else {
		runs.Add(g.runCounts())
	}
	if slices.ContainsFunc(g.sources, source.isExact) {
		runs.Add(g.exactNote())
	}
	runs.Add(doc.Note("this is a summary; --verbose lists every run and every metric"))
	skipped := g.briefSkipped(g.Skipped)
	if len(g.Skipped) <= maxSkipped {
		skipped = g.listSkipped(g.Skipped)
	}
	remarks := slices.Concat(unjudged(g.Gate, false), notRunWarnings(g.Gate, maxNotRun), skipped, coverage(g.Coverage))
	return g.document(append(body, runs), remarks)
}

// greatestHarms returns the rows that a summary shows. That of a pass has none.
func (g *report) greatestHarms() []*result.GateRow {
	if g.Verdict == result.GatePass {
		return nil
	}
	return g.found.Decisive[:min(g.found.Leading, maxHarms)]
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

// runList returns a line for each source and for each of its runs that did not pass, the source with the
// greatest harm first. It only counts the baselines that passed.
func (g *report) runList() (facts doc.Facts) {
	sources, passed := g.countPassed()
	slices.SortStableFunc(sources, func(a, b source) int { return cmp.Compare(g.rank(a...), g.rank(b...)) })
	for _, s := range sources {
		for i, f := range g.overview(s) {
			if i == 0 || f.Tone != doc.Good {
				f.Items = f.Items[:1]
				facts = append(facts, f)
			}
		}
	}
	return append(facts, passed...)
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
	}
	if g.Verdict == result.GatePass {
		if changed := lists.Count(runs, func(rows run) bool { return worstOutcome(rows) != "pass" }); changed > 0 {
			facts[0].Items[0] += "; " + strconv.Itoa(changed) + " changed (see --verbose)"
		}
		return append(facts, others...)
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
	if len(names) == 0 || g.comparesFiles() {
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
			{Name: doc.Keep("worst first")}, {Words: true}, {Name: "run", Words: true, Least: leastRunWidth},
			{Name: "before"}, {Name: "now"}, {Name: "change"}, {Name: "limit", Optional: doc.WideOnly},
		},
		Chart: changesChart,
	}
	notes := seedNotes(rows)
	if g.found.NotWorse {
		t.Columns[0].Name = doc.Keep("largest first")
	}
	if rows[0].Judgement == result.JudgedEqual || slices.ContainsFunc(rows, limitsValue) {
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
	footnotes := shortenRuns(t, rows)
	t.Compact()
	var s doc.Section
	s.Add(t, doc.Note(strings.Join(lists.Unique(notes), "; ")))
	for i, text := range footnotes {
		s.Add(doc.Note(footnoteMark(i) + " " + text))
	}
	return s.Blocks
}

// The index of the names of the runs in a table of harms, and the width up to which a terminal never cuts them.
const runColumn, leastRunWidth = 2, 16

// shortenRuns replaces all but the protocol with a mark in the names that do not fit a table of 80 columns, and returns
// the replaced texts. Such names often differ only at the end, so they must not be cut.
func shortenRuns(t *doc.Table, rows []*result.GateRow) (footnotes []string) {
	const gap, spare = 2, 3 // A change can be wider than its heading.
	room := 80 - spare
	for i, column := range t.Columns {
		if i != runColumn && column.Optional == 0 {
			room -= gap + max(len(column.Name), lists.MaxOf(t.Rows, func(row []doc.Cell) int { return len(row[i].Text) }))
		}
	}
	for i, r := range rows {
		name := &t.Rows[i][runColumn].Text
		if len(*name) <= max(room, leastRunWidth) {
			continue
		}
		kept := r.Protocol + " "
		if len(kept+footnoteMark(len(footnotes))) > leastRunWidth {
			kept = ""
		}
		footnote := strings.TrimPrefix(*name, kept)
		footnotes = lists.Unique(append(footnotes, footnote))
		*name = kept + footnoteMark(slices.Index(footnotes, footnote))
	}
	return footnotes
}

func footnoteMark(index int) string { return "[" + strconv.Itoa(index+1) + "]" }

// shortRunName returns the name of a row's run for the summary. If the gate has several workloads, the workload
// replaces the number of nodes and the network.
func (g *report) shortRunName(r *result.GateRow) string {
	switch {
	case g.place(r) == "":
		return r.Run
	case strings.Contains(r.Run, " "): // a seed or settings distinguish it from the workload's other runs
		return r.Run + " " + workloadOf(r)
	}
	return r.Protocol + " " + workloadOf(r)
}

// briefSkipped counts what was not compared. Only a missing valgrind, missing figures of retained memory,
// live faults and the checks after a regression keep their own lines, because they weaken the whole gate.
func (g *report) briefSkipped(skipped []result.GateSkip) doc.Facts {
	affectsAll := func(s result.GateSkip) bool {
		return slices.Contains([]string{result.SkipNoValgrind, result.SkipNoHeap, result.SkipSavedSuite, result.SkipAfterRegression}, s.Reason)
	}
	out := g.listSkipped(lists.Filter(skipped, affectsAll))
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
