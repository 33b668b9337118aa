package gatereport

import (
	"cmp"
	"fmt"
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

// outcomes lists the outcomes of a row, worst first.
var outcomes = []string{"fail", "inconclusive", "changed", "pass"}

var outcomeTones = map[string]doc.Tone{"fail": doc.Bad, "inconclusive": doc.Doubt, "changed": doc.Doubt, "pass": doc.Good}

// Gate returns the report of a gate: its finding, the metrics that failed or were inconclusive, and the
// number that passed. If that does not fit on one screen, the report is a summary of the greatest harms.
// If all is set, it lists every run and every metric, however long that is.
func Gate(g *result.Gate, all bool) *doc.Document {
	if d := gateReport(g, all); all || len(g.Tests) > 0 || fitsScreen(d) {
		return d
	}
	return gateSummary(g)
}

// gateReport returns a report with a section for each baseline and revision.
func gateReport(g *result.Gate, all bool) *doc.Document {
	body := gateDefaults(g)
	defined := false
	for _, rows := range consecutive(g.Rows, sameSource) {
		s := gateSource(g, rows, all)
		if isExact(rows) && !defined {
			s.Blocks, defined = slices.Insert(s.Blocks, 1, doc.Block(exactNote)), true
		}
		body = append(body, s)
	}
	if len(g.Tests) > 0 {
		body = append(body, selfTest(g.Tests))
	}
	return gateDocument(g, body, gateSkipped(g.Skipped))
}

// exactNote defines the label of simulated runs.
const exactNote = doc.Note("an exact comparison uses simulated runs, which have no measurement noise")

func isExact(rows []result.GateRow) bool { return rows[0].Layer == result.LayerExact }

// gateDocument puts the sections of body between the finding and the conclusion of a gate.
func gateDocument(g *result.Gate, body []doc.Section, skipped doc.Facts) *doc.Document {
	d := &doc.Document{Kind: "Gate"}
	d.Title, d.Tone = gateTitle(g)
	top, end := wording.Opening(gateFinding(g), ""), doc.Section{Summary: true, Unwrapped: g.Coverage != nil}
	if cause := finding.ExplainGate(g).Cause; cause != nil {
		top.Add(doc.Finding("Possible cause: " + describeChange(cause)))
	}
	end.Add(skipped, gateAdvice(g), doc.Finding(Conclusion(g)))
	d.Sections = slices.Concat([]doc.Section{top}, body, []doc.Section{end})
	return d
}

// gateFinding returns the first sentence of the report of a gate.
func gateFinding(g *result.Gate) string {
	if harm := Harm(g); harm != "" && len(g.Tests) == 0 {
		return harm
	}
	title, _ := gateTitle(g)
	switch rows := finding.ExplainGate(g).Decisive; {
	case g.Verdict == result.GatePass:
		return title + ": no compared metric is outside its limit."
	case g.Verdict == result.GateInconclusive && len(rows) > 0:
		return "The gate could not decide whether " + rows[0].Metric + " of " + rows[0].Run + " is within its limit."
	}
	return title + "."
}

func sameSource(a, b *result.GateRow) bool { return a.Layer == b.Layer && a.Source == b.Source }

// InFull returns what [Gate] omits, in folded sections.
func InFull(g *result.Gate) []doc.Section {
	var out []doc.Section
	add := func(title string, blocks ...doc.Block) {
		out = append(out, doc.Section{Title: title, Name: "All compared metrics", Folded: true, Blocks: blocks})
	}
	summarized := !fitsScreen(gateReport(g, false))
	for _, rows := range consecutive(g.Rows, sameSource) {
		if summarized || rows[0].Layer != result.LayerMeasured { // a short report lists every measured metric
			add(rows[0].Source, gateSource(g, rows, true).Blocks...)
		}
	}
	if summarized && len(g.Defaults) > maxDefaults {
		add("Changed defaults", gateDefaults(g)[0].Blocks...)
	}
	if summarized && len(g.Skipped) > 0 {
		add("Skipped", gateSkipped(g.Skipped))
	}
	return out
}

// gateTitles gives the title and tone for each verdict.
var gateTitles = map[string]struct {
	title string
	tone  doc.Tone
}{
	"pass":         {"The gate passed", doc.Good},
	"fail":         {"The gate failed", doc.Bad},
	"inconclusive": {"The gate was inconclusive", doc.Doubt},
	"updated":      {"The baseline was updated", doc.Good},
	"incorrect":    {"A run was INCORRECT", doc.Bad},
	"broken":       {"The gate could not compare anything with the baseline", doc.Bad},
	"interrupted":  {"The gate was interrupted", doc.Doubt},
	"misused":      {"The gate was called with invalid arguments", doc.Doubt},
	"caught":       {"The gate passed its self-test", doc.Good},
	"missed":       {"The gate failed its self-test", doc.Bad},
}

func gateTitle(g *result.Gate) (string, doc.Tone) {
	if t, known := gateTitles[g.Verdict]; known {
		return t.title, t.tone
	}
	return "Gate verdict: " + g.Verdict, doc.Doubt
}

// consecutive splits list into groups of adjacent elements for which same is true.
func consecutive[T any](list []T, same func(a, b *T) bool) (parts [][]T) {
	for len(list) > 0 {
		n := 1
		for n < len(list) && same(&list[n-1], &list[n]) {
			n++
		}
		parts, list = append(parts, list[:n]), list[n:]
	}
	return parts
}

// gateSource returns the section for one baseline or revision: a line for each run, then a table of
// each run's relevant metrics.
func gateSource(g *result.Gate, rows []result.GateRow, all bool) doc.Section {
	first, s := &rows[0], doc.Section{Name: rows[0].Source}
	if first.Layer == result.LayerSource {
		s.Add(doc.Facts{{Label: "Source", Tone: outcomeTones[first.Outcome], Items: []string{first.Source + " is " + first.Note}}})
		return s
	}
	runs := consecutive(rows, func(a, b *result.GateRow) bool { return a.Run == b.Run })
	measured := first.Layer == result.LayerMeasured
	what := doc.Plural(len(runs), "simulated run")
	if strings.Contains(first.Run, "/elections ") {
		what = doc.Plural(len(runs), "election setting")
	}
	label, title := "Exact", first.Source+": the gate repeated "+what
	switch {
	case measured:
		label, title = "Measured", "against "+first.Source+": "+doc.Plural(first.Pairs, "pair")+" of interleaved live runs"
	case g.Against != "" && first.Source == g.Against:
		title = "against " + first.Source + ": " + what + " on both revisions"
	case g.Verdict == "updated":
		title += " and updated the file"
	}
	overview := doc.Facts{{Label: label, Items: []string{title}}}
	var tables []doc.Block
	f := finding.ExplainGate(g)
	for _, run := range runs {
		overview = append(overview, gateRun(run, f))
		var shown []result.GateRow
		for i := range run {
			if all || measured || slices.Contains(f.Decisive, &run[i]) {
				shown = append(shown, run[i])
			}
		}
		if !all {
			slices.SortStableFunc(shown, finding.CompareGateRows)
		}
		if len(shown) > 0 {
			tables = append(tables, gateTable(shown)...)
		}
	}
	s.Add(overview)
	s.Add(tables...)
	return s
}

// gateRun summarizes a run: its worst outcome, the number of metrics with that outcome, and how many
// of those are only side effects.
func gateRun(rows []result.GateRow, f *finding.Gate) doc.Fact {
	metrics := doc.Plural(len(rows), "metric")
	for _, outcome := range outcomes {
		n, notWorse, withinSeeds := f.Count(rows, outcome)
		if n == 0 {
			continue
		}
		if outcome != "pass" {
			metrics = strconv.Itoa(n) + " of " + metrics
		}
		items := []string{rows[0].Run + ": " + metrics}
		if notWorse > 0 {
			items = append(items, strconv.Itoa(notWorse)+" of them not worse")
		}
		if withinSeeds > 0 {
			items = append(items, strconv.Itoa(withinSeeds)+" within the variation between seeds")
		}
		return doc.Fact{Label: " " + outcome, Tone: outcomeTones[outcome], Items: items}
	}
	return doc.Fact{Label: " other", Items: []string{rows[0].Run + ": " + metrics}} // written by a newer version
}

var changesChart = doc.Chart{Kind: doc.Changes, Title: "Changes", Caption: "Points show changes and lines show their confidence intervals. Squares failed, triangles passed and diamonds are inconclusive."}

// gateTable returns the table of a run's metrics, followed by its notes.
func gateTable(rows []result.GateRow) []doc.Block {
	t := &doc.Table{
		Columns: []doc.Column{{Name: doc.Keep(rows[0].Run)}, {Words: true}, {Name: "before", Optional: 3}, {Name: "now", Optional: 2}, {Name: "change"}, {Name: "limit"}, {Name: "MDE", Optional: 1}},
		Chart:   changesChart,
	}
	var remarks []string
	var noted lists.Groups[string, string] // the metrics that have each note
	for i := range rows {
		r := &rows[i]
		before, now := Values(r)
		sees := doc.Cell{}
		if r.Visible != nil {
			sees.Text = wording.Share(*r.Visible)
			remarks = append(remarks, "MDE is the minimum detectable effect, the smallest regression that would fail the gate 95% of the time")
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(r.Metric), {Text: strings.ToUpper(r.Outcome), Tone: outcomeTones[r.Outcome]},
			doc.Words(before), doc.Words(now), Change(r), gateLimit(r), sees})
		for _, n := range gateNotes(r) {
			noted.Add(n, r.Metric)
		}
	}
	if note := confidenceNote(rows); note != "" {
		remarks = append(remarks, note)
	}
	if slices.ContainsFunc(rows, mediansOppose) {
		remarks = append(remarks, "the change is computed within pairs of runs, so the medians can move in the opposite direction")
	}
	t.Compact()
	blocks := []doc.Block{t, doc.Note(strings.Join(lists.Unique(remarks), "; "))}
	for _, g := range noted {
		blocks = append(blocks, doc.Note(strings.Join(lists.Unique(g.Values), ", ")+": "+g.Key))
	}
	return blocks
}

// Values formats the old and new values of a row in the same unit, with enough digits to
// distinguish them. It marks lower bounds.
func Values(r *result.GateRow) (before, now string) {
	unit := doc.Unit(r.Unit)
	value := func(v *float64) float64 {
		if r.Layer == result.LayerMeasured && unit == doc.PerSecond {
			return doc.FourDigits(*v)
		}
		return *v
	}
	if r.Old != nil || r.New != nil {
		before, now = unit.Alike(value(cmp.Or(r.Old, r.New)), value(cmp.Or(r.New, r.Old)))
	}
	if r.Old == nil {
		before = "-"
	}
	if r.New == nil {
		now = "-"
	}
	return doc.Bound(before, r.OldAtLeast), doc.Bound(now, r.NewAtLeast)
}

// Change returns the relative change of a row with its confidence interval. If a value is missing,
// redefined or a lower bound, or if the old one is zero, the cell has a word instead.
func Change(r *result.GateRow) doc.Cell {
	switch {
	case r.Old == nil && r.New == nil:
		return doc.Cell{}
	case r.Redefined:
		return doc.Words("redefined")
	case r.Old == nil:
		return doc.Words("new")
	case r.New == nil:
		return doc.Words("gone")
	case r.OldAtLeast || r.NewAtLeast:
		return doc.Words("unknown")
	case r.Change == nil:
		return doc.Words("from 0")
	}
	c := doc.Cell{Value: *r.Change, Unit: doc.Change}
	switch {
	case r.Low != nil && r.High != nil:
		c.Low, c.High = *r.Low, *r.High
	case r.Layer == result.LayerMeasured:
		c.Note = "no interval"
	}
	return c
}

func gateLimit(r *result.GateRow) doc.Cell {
	return doc.Words(strings.ReplaceAll(r.Limit, "+-", "±"))
}

// gateNotes returns the notes for a row.
func gateNotes(r *result.GateRow) []string {
	var notes []string
	if r.Note != "" {
		notes = append(notes, r.Note)
	}
	if r.Outcome == "inconclusive" && (r.Note == "" || r.Visible != nil) {
		s := "the measured pairs are not enough to decide"
		if r.Needs > 0 {
			s += "; about " + doc.Count(uint64(stat.TwoDigits(r.Needs))) + " pairs would detect a change as large as the limit"
		}
		notes = append(notes, s)
	}
	return notes
}

// mediansOppose reports whether the paired change of a row and the difference of its medians have
// opposite signs.
func mediansOppose(r result.GateRow) bool {
	return r.Layer == result.LayerMeasured && r.Old != nil && r.New != nil && r.Change != nil && !r.OldAtLeast && !r.NewAtLeast && (*r.New-*r.Old)**r.Change < 0
}

// confidenceNote states the confidence level of the intervals in rows, and names the metrics whose level
// differs from the first.
func confidenceNote(rows []result.GateRow) string {
	var levels lists.Groups[string, string] // the metrics at each level
	for _, r := range rows {
		if level := Confidence(&r); level != "" {
			levels.Add(level, r.Metric)
		}
	}
	if levels == nil {
		return ""
	}
	text := "confidence level of the intervals: " + levels[0].Key
	for _, g := range levels[1:] {
		text += ", " + g.Key + " for " + doc.And(g.Values)
	}
	return text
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
func selfTest(tests []result.GateTest) doc.Section {
	t := &doc.Table{Columns: []doc.Column{{}, {Name: "layer", Words: true, Optional: 1}, {Name: "regression", Words: true}, {Name: "metric", Words: true}, {Name: "change"}, {Name: "limit", Optional: 2}}}
	for i := range tests {
		k := &tests[i]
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
	s.Add(doc.Facts{{Label: "Self-test", Items: []string{"the gate must fail on each injected regression and pass on the unchanged program"}}}, t)
	return s
}

// gateSkipped lists what was not compared. Single metrics are grouped by reason and number of runs.
func gateSkipped(skipped []result.GateSkip) (out doc.Facts) {
	type reason struct {
		why  string
		runs int
	}
	runs := map[result.GateSkip]int{} // by metric and reason
	for _, s := range skipped {
		runs[result.GateSkip{Metric: s.Metric, Why: s.Why}]++
	}
	var metrics lists.Groups[reason, string]
	add := func(text string) { out = append(out, wording.Warning("Skipped", text)) }
	for _, s := range skipped {
		switch {
		case s.Reason == result.SkipNoValgrind:
			add(s.Why)
		case s.Metric == "":
			add(s.Source + ": " + s.Run + ": " + s.Why)
		default:
			metrics.Add(reason{s.Why, runs[result.GateSkip{Metric: s.Metric, Why: s.Why}]}, s.Metric)
		}
	}
	for _, g := range metrics {
		add(strings.Join(lists.Unique(g.Values), ", ") + " in " + doc.Plural(g.Key.runs, "run") + ": " + g.Key.why)
	}
	return out
}

// Conclusion summarizes a gate in one line, such as "1 metric failed, 41 passed: exit 99".
func Conclusion(g *result.Gate) string {
	if len(g.Tests) > 0 {
		right := lists.Count(g.Tests, func(t result.GateTest) bool { return t.Caught })
		return fmt.Sprintf("%d of %s passed: exit %d", right, doc.Plural(len(g.Tests), "test"), g.Exit)
	}
	passed := "passed"
	if g.Verdict == "updated" {
		passed = "unchanged"
	}
	var parts []string
	for _, c := range []struct {
		n    int
		word string
	}{{g.Failed, "failed"}, {g.Changed, "changed"}, {g.Passed, passed}, {g.Inconclusive, "inconclusive"}} {
		switch {
		case c.n > 0 && len(parts) == 0:
			parts = append(parts, doc.Plural(c.n, "metric")+" "+c.word)
		case c.n > 0:
			parts = append(parts, strconv.Itoa(c.n)+" "+c.word)
		}
	}
	if len(parts) == 0 {
		parts = []string{"nothing was compared"}
	}
	switch g.Verdict {
	case "pass", "fail", "inconclusive", "updated":
	default:
		if g.Why == "" && (len(g.Rows) > 0 || g.Verdict != "broken") {
			parts = append(parts, g.Verdict)
		}
	}
	if g.Why != "" {
		parts = append(parts, g.Why)
	}
	return fmt.Sprintf("%s%s: exit %d", strings.Join(parts, ", "), gateCoverage(g.Coverage), g.Exit)
}
