package gatereport

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// maxHarms is the number of metrics in the table of the default report.
const maxHarms = 5

// EveryRow is the name of the sections that list all metrics of all runs.
const EveryRow = "All compared metrics"

// changes returns the table of the greatest harms, and the section with the other decisive rows and the gains.
func (g *report) changes() []doc.Section {
	shown := min(g.found.Leading, maxHarms)
	switch g.Verdict {
	case result.GatePass, result.GateIncorrect: // No figure explains these verdicts.
		shown = 0
	case result.GateInconclusive: // No harm is known, so no row stands for the related ones.
		shown = min(len(g.found.Decisive), maxHarms)
	}
	gains := lists.Filter(lists.Pointers(g.Rows), func(r *result.GateRow) bool {
		return r.Judgement == result.JudgedBetter && !g.found.Decides(r)
	})
	others := slices.Concat(g.found.Decisive[shown:], gains)
	others = slices.DeleteFunc(others, func(r *result.GateRow) bool { return r.Judgement == result.JudgedEqual })
	worst := doc.Section{Name: "Worst changes"}
	worst.Add(g.table(g.found.Decisive[:shown])...)
	further := doc.Section{Title: "Further changes", Level: doc.Verbose, Folded: true}
	further.Add(g.table(others)...)
	return lists.Filter([]doc.Section{worst, further}, func(s doc.Section) bool { return len(s.Blocks) > 0 })
}

// everyRow returns a section for each baseline or revision, with a line and a table for each of its runs.
func (g *report) everyRow() []doc.Section {
	return lists.Map(g.sources, func(runs source) doc.Section {
		s := doc.Section{Title: runs.first().Source, Name: EveryRow, Level: doc.Verbose, Folded: true}
		s.Add(g.overview(runs))
		if runs.first().Layer != result.LayerSource {
			s.Add(lists.FlatMap(runs, g.table)...)
		}
		return s
	})
}

// overview returns a line about a baseline or revision, followed by a line for each of its runs.
func (g *report) overview(runs source) doc.Facts {
	first := runs.first()
	if first.Layer == result.LayerSource {
		return outcomeTones[first.Outcome].Labeled("Source", first.Source+" is "+first.Note)
	}
	what := doc.Plural(len(runs), "simulated run")
	if first.Elections {
		what = doc.Plural(len(runs), "election setting")
	}
	label := "Exact"
	title := first.Source + ": the gate repeated " + what
	if first.Layer == result.LayerMeasured {
		label = "Measured"
	}
	switch {
	case g.comparesFiles():
		title = g.filesTitle(first)
	case first.Layer == result.LayerMeasured:
		title = "against " + first.Source + ": " + doc.Plural(first.Pairs, "pair") + " of interleaved live runs"
	case g.Against != "" && first.Source == g.Against:
		title = "against " + first.Source + ": " + what + " on both revisions"
	case g.Verdict == result.GateUpdated && !slices.Contains(g.Unchanged, first.Source):
		title += " and updated the file"
	}
	return append(doc.Labeled(label, title), lists.Map(runs, gateRun)...)
}

// gateRun summarizes a run: its worst outcome, and how many of its metrics have that outcome.
func gateRun(rows run) doc.Fact {
	outcome := worstOutcome(rows)
	metrics := doc.Plural(len(rows), "metric")
	if outcome != "pass" {
		count := lists.Count(rows, func(r *result.GateRow) bool { return r.Outcome == outcome })
		metrics = strconv.Itoa(count) + " of " + metrics
	}
	return outcomeTones[outcome].Fact(" "+outcome, RunName(rows[0])+": "+metrics)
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

// table returns the table of rows, followed by its notes. The name of their run is its heading if they all share it,
// and otherwise a column.
func (g *report) table(rows run) []doc.Block {
	if len(rows) == 0 {
		return nil
	}
	isOneRun := len(lists.Distinct(rows, finding.RunOf)) == 1
	heading, limit := RunName(rows[0]), doc.Column{Name: "threshold", Optional: 1}
	if !isOneRun {
		heading, limit.Optional = "worst first", doc.WideOnly
	}
	// A table of several live runs has no room for such a long word in each row.
	sharesOutcome := !isOneRun && !slices.ContainsFunc(rows, func(r *result.GateRow) bool { return r.Outcome != "inconclusive" })
	if sharesOutcome {
		heading = "inconclusive"
	}
	if slices.ContainsFunc(rows, limitsValue) { // Such a row is judged by its limit alone.
		limit.Optional = 0
	}
	t := &doc.Table{
		Columns: []doc.Column{
			{Name: doc.Keep(heading)}, {Words: true}, {Name: "run", Words: true, Least: 16}, {Name: "before"}, {Name: "now"},
			{Name: "change"}, limit, {Name: "MDE", Optional: 2, Level: doc.Verbose},
		},
		Chart: doc.Chart{Kind: doc.Changes, Title: "Changes", Caption: "Points show changes, and any lines show their confidence intervals."},
	}
	legend, method := seedNotes(rows), confidenceNotes(rows)
	var noted lists.Groups[string, string] // the metrics that have each note
	for _, r := range rows {
		var outcome, name, visible doc.Cell
		if !sharesOutcome {
			outcome = outcomeCell(r)
		}
		if !isOneRun {
			name.Text = g.shortRunName(r)
		}
		if r.Visible != nil {
			visible.Text = wording.Share(*r.Visible)
			method = append(method, mdeNote)
		}
		if isPaired(r) {
			legend = append(legend, pairedNote)
		}
		before, now := Values(r)
		t.Rows = append(t.Rows, []doc.Cell{
			doc.Words(r.Metric), outcome, name, doc.Words(before), doc.Words(now), Change(r), gateLimit(r), visible,
		})
		for _, n := range gateNotes(r) {
			noted.Add(n, r.Metric)
		}
	}
	t.Compact()
	join := func(notes []string) doc.Note { return doc.Note(strings.Join(lists.Unique(notes), "; ")) }
	blocks := []doc.Block{t, join(legend), doc.Verbose.Of(join(method))}
	for _, n := range noted {
		blocks = append(blocks, doc.Note(strings.Join(lists.Unique(n.Values), ", ")+": "+n.Key))
	}
	return blocks
}

const mdeNote = "MDE is the minimum detectable effect, the smallest regression that would fail the gate 95% of the time"

// shortRunName returns the name of a row's run for a table. If the gate has several workloads, the workload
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

func gateLimit(r *result.GateRow) doc.Cell {
	if r.Margin != nil && r.Old != nil {
		return doc.Words(Margin(r))
	}
	return doc.Words(strings.ReplaceAll(r.Limit, "+-", "±"))
}

// WithinSeeds describes a row that failed, but that differs as much between runs with other seeds.
const WithinSeeds = "within the variation between seeds"

// gateNotes returns the notes for a row.
func gateNotes(r *result.GateRow) []string {
	var notes []string
	if r.Note != "" {
		notes = append(notes, r.Note)
	}
	if r.Redrawn {
		notes = append(notes, WithinSeeds)
	}
	if isWithinWideMargin(r) {
		notes = append(notes, "no regression is confirmed, but only one above the margin of "+Margin(r)+" is ruled out")
	}
	if r.Disturbed {
		notes = append(notes, "the runs were disturbed, and the interval includes the threshold")
	} else if r.Outcome == "inconclusive" && r.Judgement == "" && (r.Note == "" || r.Visible != nil) {
		s := "the measured pairs are not enough to decide"
		if r.Needs > 0 {
			s += "; about " + doc.Count(stat.TwoDigits(r.Needs)) + " pairs would detect a change as large as the threshold"
		}
		notes = append(notes, s)
	}
	return notes
}

// confidenceNotes states the confidence level of the intervals in rows, and names the metrics whose level
// differs from the first.
func confidenceNotes(rows run) (notes []string) {
	var levels lists.Groups[string, string] // the metrics at each level
	for _, r := range rows {
		if level := Confidence(r); level != "" && (r.Seeds == 0 || r.Judgement == result.JudgedInconclusive) {
			levels.Add(level, r.Metric)
		}
	}
	for i, g := range levels {
		if i == 0 {
			notes = append(notes, "confidence level of the intervals: "+g.Key)
		} else {
			notes = append(notes, g.Key+" for "+doc.And(g.Values))
		}
	}
	return notes
}

// Confidence formats the confidence level of a row's interval, such as "95%". It returns "" if the
// level is unknown.
func Confidence(r *result.GateRow) string {
	if r.Confidence <= 0 {
		return ""
	}
	return strings.TrimSuffix(strconv.FormatFloat(100*r.Confidence, 'f', 1, 64), ".0") + "%"
}

// selfTest returns the section that shows which injected regressions the gate detected.
func selfTest(tests []result.GateTest) []doc.Section {
	if len(tests) == 0 {
		return nil
	}
	t := &doc.Table{Columns: []doc.Column{{}, {Name: "layer", Words: true, Optional: 1}, {Name: "regression", Words: true}, {Name: "metric", Words: true}, {Name: "change"}, {Name: "limit", Optional: 2}}}
	for _, k := range lists.Pointers(tests) {
		outcome := doc.Cell{Text: k.Outcome(), Tone: doc.Good}
		if !k.Caught {
			outcome.Tone = doc.Bad
		}
		row := []doc.Cell{outcome, doc.Words(k.Layer), doc.Words(cmp.Or(k.Flaw, "none")), {}, {}, {}}
		if r := k.Row; r != nil {
			row[3], row[4], row[5] = doc.Words(r.Metric), Change(r), gateLimit(r)
		}
		t.Rows = append(t.Rows, row)
	}
	s := doc.Section{Name: "Self-test"}
	s.Add(doc.Labeled("Self-test", "the gate must fail on each injected regression and pass on the unchanged program"), t)
	return []doc.Section{s}
}
