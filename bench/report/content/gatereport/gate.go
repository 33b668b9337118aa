package gatereport

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/internal/harm"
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

// report holds a gate with its findings, and its rows grouped by source and run.
type report struct {
	*result.Gate
	found     *finding.Gate
	sources   []source
	positions map[finding.GateRun]int // of the first decisive row of each run
}

// source holds the runs that were compared with one baseline or revision in one layer.
type source []run

// run holds the rows of one run. It is never empty.
type run []*result.GateRow

func (s source) first() *result.GateRow { return s[0][0] }

func (s source) isExact() bool { return s.first().Layer == result.LayerExact }

func newReport(g *result.Gate) *report {
	g = withProgramName(g)
	var sources lists.Groups[[2]string, run]
	for _, rows := range lists.GroupBy(lists.Pointers(g.Rows), finding.RunOf) {
		sources.Add([2]string{rows.Key.Layer, rows.Key.Source}, rows.Values)
	}
	r := &report{Gate: g, found: finding.ExplainGate(g), positions: map[finding.GateRun]int{}}
	for i, row := range slices.Backward(r.found.Decisive) {
		r.positions[finding.RunOf(row)] = i
	}
	for _, s := range sources {
		r.sources = append(r.sources, s.Values)
	}
	return r
}

// Gate returns the report of a gate: its finding, the metrics that failed or were inconclusive, and the
// number that passed. If there are many of those or many runs, the report is a summary of the greatest harms.
// If all is set, it lists every run and every metric, however long that is.
func Gate(g *result.Gate, all bool) *doc.Document {
	r := newReport(g)
	if !all && r.needsSummary() {
		return r.summary()
	}
	return r.bySource(all)
}

// maxListed is the largest total of runs, decisive metrics, skipped comparisons and functions that did not run
// for which the default report has a section for each source.
const maxListed = 10

// needsSummary reports whether a report with a section for each source would bury the greatest harms.
func (g *report) needsSummary() bool {
	if len(g.Tests) > 0 {
		return false
	}
	runs := lists.SumOf(g.sources, func(s source) int { return len(s) })
	return g.passedWithChanges() || runs+len(g.found.Decisive)+len(g.Skipped)+len(g.Unjudged)+len(NotRun(g.Gate)) > maxListed
}

// passedWithChanges reports whether a gate passed although figures changed, because no harm is more than minor.
func (g *report) passedWithChanges() bool {
	isMinor := g.found.Harm != nil && g.found.Harm.Row.Judgement == result.JudgedMinor
	return g.Verdict == result.GatePass && (g.found.NotWorse || isMinor)
}

// bySource returns a report with a section for each baseline and revision.
func (g *report) bySource(all bool) *doc.Document {
	body := gateDefaults(g.Gate)
	sources := g.sources
	var passed doc.Facts
	if !all {
		sources, passed = g.countPassed()
	}
	defined := false
	for _, runs := range sources {
		s := g.section(runs, all)
		if runs.isExact() && !defined {
			s.Blocks = slices.Insert(s.Blocks, 1, doc.Block(g.exactNote()))
			defined = true
		}
		body = append(body, s)
	}
	if passed != nil {
		s := doc.Section{Name: "Other baselines"}
		s.Add(passed)
		if !defined {
			s.Name = "Baselines"
			s.Add(g.exactNote())
		}
		body = append(body, s)
	}
	if len(g.Tests) > 0 {
		body = append(body, selfTest(g.Tests))
	}
	if all {
		return g.document(body, append(wording.MinorWarnings(g.RunWarnings), g.allRemarks()...))
	}
	return g.document(body, g.allRemarks())
}

// countPassed counts the baselines in which every metric passed, if there are several. It returns the other sources.
func (g *report) countPassed() (others []source, count doc.Facts) {
	passes := func(s source) bool {
		return s.isExact() && s.first().Source != g.Against && worstOutcome(slices.Concat(s...)) == "pass"
	}
	others = slices.Clone(g.sources)
	passed := lists.Count(others, passes)
	if passed < 2 {
		return others, nil
	}
	outcome := " passed"
	if g.Verdict == result.GateUpdated {
		outcome = " kept their figures"
	}
	return slices.DeleteFunc(others, passes), doc.Labeled("Exact", doc.Plural(passed, "baseline")+outcome)
}

// allRemarks returns all code that a gate did not run, all that it skipped and its coverage.
func (g *report) allRemarks() doc.Facts {
	return slices.Concat(unjudged(g.Gate, true), notRunWarnings(g.Gate, math.MaxInt), g.listSkipped(g.Skipped), coverage(g.Coverage))
}

// exactNote defines the label of simulated runs.
func (g *report) exactNote() doc.Note {
	if g.comparesFiles() { // Their reports may say that the runs vary too much.
		return "an exact comparison uses simulated runs, whose figures vary with the seed"
	}
	return "an exact comparison uses simulated runs, which have no measurement noise"
}

// document puts the sections of body between the finding and the conclusion of a gate. The warnings follow the
// finding, and the remarks precede the conclusion.
func (g *report) document(body []doc.Section, remarks doc.Facts) *doc.Document {
	d := &doc.Document{Kind: "Gate"}
	d.Title, d.Tone = gateTitle(g.Gate)
	answer := wording.Sentences(g.missingRuns(), g.withOmissions(g.opening()))
	if g.Verdict == result.GateFail && !strings.HasPrefix(answer, d.Title) {
		answer = wording.Sentences(d.Title+".", answer)
	}
	top := wording.Opening(answer, g.possibleHarm())
	if paths := written(g.Gate); paths != nil {
		top.Add(doc.Text(commitAdvice(paths)))
	}
	for _, text := range changedScenarios(g.Gate) {
		top.Add(doc.Text(text))
	}
	if text := Outdated(g.Gate); text != "" {
		remarks = append(remarks, asWarning(text))
	}
	canRenew := len(g.Renew) > 1 && g.Renew[1] == "gate" // A stored file must not make the report recommend another command.
	if text := otherVersions(g.Gate); text != "" {
		top.Add(doc.Text(text))
		if canRenew {
			top.Add(doc.Facts{g.renewal()})
		}
	} else if canRenew && !g.missesOnlyLimits() {
		remarks = append(remarks, g.renewal())
	}
	top.Add(warnings(g.Gate))
	end := doc.Section{Summary: true}
	end.Add(slices.Concat(doc.Labeled("Revision", MergeBase(g.Gate)), remarks), g.advice())
	conclusion := Conclusion(g.Gate)
	if g.Why != "" { // the conclusion may wrap, and its last line must have the whole exit status
		conclusion = strings.Replace(conclusion, ": exit ", ": "+doc.Keep("exit "), 1)
	}
	end.Add(doc.Finding(conclusion))
	d.Sections = slices.Concat([]doc.Section{top}, g.violation(), body, g.reproduction(), []doc.Section{end})
	return d
}

// missesOnlyLimits reports whether the gate failed only because of absolute limits, which no new baseline can meet.
func (g *report) missesOnlyLimits() bool {
	return g.Failed > 0 && g.missedLimits() == g.Failed
}

// missedLimits counts the missed expectations and absolute thresholds.
func (g *report) missedLimits() int {
	return lists.Count(g.Rows, func(r result.GateRow) bool { return r.Outcome == "fail" && limitsValue(&r) })
}

// renewal returns the command that makes this build the baseline.
func (g *report) renewal() doc.Fact {
	label := "To renew"
	if g.Exit != 0 && len(g.OtherVersions) == 0 {
		label = "To accept"
	}
	return doc.Fact{Label: label, Items: lists.Map(g.Renew, doc.Clean), Command: true}
}

// missingRuns returns the sentences about failed runs and an interruption, which precede all other findings.
func (g *report) missingRuns() string {
	failed := wording.FailedRuns(g.FailedRuns)
	switch {
	case g.Verdict == result.GateIncorrect:
		return cmp.Or(failed, g.harm())
	case g.Verdict == result.GateInterrupted, g.Interrupted:
		return wording.Sentences(failed, "The gate was interrupted.")
	}
	return failed
}

// opening returns the finding of a gate, or "" if [report.missingRuns] has said everything.
func (g *report) opening() string {
	if written(g.Gate) != nil {
		return strings.TrimSpace(acceptance(g.Gate) + " " + g.harm())
	}
	if g.Verdict == result.GateIncorrect || g.Verdict == result.GateInterrupted && g.Failed == 0 {
		return ""
	}
	// A harmless change does not explain why a gate has no verdict.
	unexplained := g.found.NotWorse && !slices.Contains(
		[]string{result.GatePass, result.GateFail, result.GateUpdated, result.GateInconclusive}, g.Verdict)
	if harm := g.harm(); harm != "" && len(g.Tests) == 0 && !unexplained {
		return harm
	}
	title, _ := gateTitle(g.Gate)
	if g.Verdict == result.GatePass {
		return title + ": no compared metric is outside its limit."
	}
	return title + "."
}

// RunName returns the name of the run of a row, followed by its workload if it has one.
func RunName(r *result.GateRow) string { return strings.TrimSpace(r.Run + " " + r.Workload) }

// InFull returns what [Gate] omits, in folded sections. The long tables come last, because GitHub truncates a
// job summary. Unless everyRow is set, they have only the further rows that explain the verdict, and the gains.
func InFull(g *result.Gate, everyRow bool) []doc.Section {
	var out []doc.Section
	name := "Details"
	if everyRow {
		name = "All compared metrics"
	}
	add := func(title string, blocks ...doc.Block) {
		out = append(out, doc.Section{Title: title, Name: name, Folded: true, Blocks: blocks})
	}
	r := newReport(g)
	summarized := r.needsSummary()
	if remarks := r.allRemarks(); summarized && len(remarks) > 0 {
		add("Warnings and coverage", remarks)
	}
	if minor := wording.MinorWarnings(g.RunWarnings); len(minor) > 0 {
		add("Minor warnings", minor)
	}
	if summarized && len(g.Defaults) > maxDefaults {
		add("Changed defaults", gateDefaults(g)[0].Blocks...)
	}
	if !everyRow {
		if further := r.furtherChanges(); len(further) > 0 {
			add("Further changes", r.harmTable(further)...)
		}
		return out
	}
	for _, s := range r.sources {
		if !summarized && s.first().Layer == result.LayerMeasured { // a short report lists every measured metric
			continue
		}
		for _, w := range lists.GroupBy(s, func(rows run) string { return rows[0].Workload }) {
			add(strings.TrimSuffix(s.first().Source+": "+w.Key, ": "), r.section(w.Values, true).Blocks...)
		}
	}
	return out
}

// furtherChanges returns the decisive rows and the confirmed gains that the default report does not show.
func (g *report) furtherChanges() []*result.GateRow {
	shown := g.found.Decisive
	if g.needsSummary() {
		shown = g.greatestHarms()
	}
	gains := lists.Filter(lists.Pointers(g.Rows), func(r *result.GateRow) bool {
		return r.Judgement == result.JudgedBetter && !g.found.Decides(r)
	})
	hidden := lists.Filter(g.found.Decisive, func(r *result.GateRow) bool { return !slices.Contains(shown, r) })
	further := slices.Concat(hidden, gains)
	return slices.DeleteFunc(further, func(r *result.GateRow) bool { return r.Judgement == result.JudgedEqual })
}

// gateTitles gives the title and tone for each verdict.
var gateTitles = map[string]struct {
	title string
	tone  doc.Tone
}{
	result.GatePass:         {"The gate passed", doc.Good},
	result.GateFail:         {"The gate failed", doc.Bad},
	result.GateInconclusive: {"The gate was inconclusive", doc.Doubt},
	result.GateUpdated:      {"The baseline was updated", doc.Good},
	result.GateIncorrect:    {"A run was INCORRECT", doc.Bad},
	result.GateBroken:       {"The gate could not compare anything with the baseline", doc.Bad},
	result.GateInterrupted:  {"The gate was interrupted", doc.Doubt},
	result.GateMisused:      {"The gate was called with invalid arguments", doc.Doubt},
	result.GateCaught:       {"The gate passed its self-test", doc.Good},
	result.GateMissed:       {"The gate failed its self-test", doc.Bad},
}

func gateTitle(g *result.Gate) (string, doc.Tone) {
	if g.Verdict == result.GateUpdated && len(g.Unchanged) > 0 && len(g.Unchanged) == len(g.Baselines) {
		return "Nothing changed, so no baseline was written", doc.Good
	}
	if g.Violation != nil {
		return "A protocol is INCORRECT", doc.Bad
	}
	if g.Verdict == result.GateBroken && len(g.Rows) > 0 {
		return "The gate could not finish its comparisons", doc.Bad
	}
	if t, known := gateTitles[g.Verdict]; known {
		return t.title, t.tone
	}
	return "Gate verdict: " + g.Verdict, doc.Doubt
}

// section returns the section for one baseline or revision: a line for each run, then a table of
// each run's relevant metrics.
func (g *report) section(runs source, all bool) doc.Section {
	s := doc.Section{Name: runs.first().Source}
	s.Add(g.overview(runs))
	if runs.first().Layer == result.LayerSource {
		return s
	}
	for _, rows := range runs {
		shown := lists.Filter(rows, func(r *result.GateRow) bool {
			return all || r.Layer == result.LayerMeasured || g.found.Decides(r)
		})
		if !all {
			slices.SortStableFunc(shown, harm.CompareRows)
		}
		if len(shown) > 0 {
			s.Add(gateTable(shown)...)
		}
	}
	return s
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
	facts := doc.Labeled(label, title)
	for _, rows := range runs {
		facts = append(facts, gateRun(rows, g.found))
	}
	return facts
}

// gateRun summarizes a run: its worst outcome, and how many metrics of its table have that outcome. It counts the
// changes that the table omits separately.
func gateRun(rows run, f *finding.Gate) doc.Fact {
	outcome := worstOutcome(rows)
	decisive := lists.Count(rows, func(r *result.GateRow) bool { return r.Outcome == outcome && f.Decides(r) })
	others := lists.Count(rows, func(r *result.GateRow) bool { return r.Outcome != "pass" && !f.Decides(r) })
	metrics := doc.Plural(len(rows), "metric")
	var remark []string
	switch {
	case decisive > 0 && others > 0:
		remark = []string{strconv.Itoa(others) + " more changed without deciding the verdict"}
		fallthrough
	case decisive > 0:
		metrics = strconv.Itoa(decisive) + " of " + metrics
	case others > 0:
		metrics = strconv.Itoa(others) + " of " + metrics + " changed without deciding the verdict"
	}
	items := append([]string{RunName(rows[0]) + ": " + metrics}, remark...)
	return doc.Fact{Label: " " + outcome, Tone: outcomeTones[outcome], Items: items}
}

var changesChart = doc.Chart{Kind: doc.Changes, Title: "Changes", Caption: "Points show changes, and any lines show their confidence intervals."}

// gateTable returns the table of a run's metrics, followed by its notes.
func gateTable(rows run) []doc.Block {
	heading := strings.TrimSpace(doc.Keep(rows[0].Run) + " " + doc.Keep(rows[0].Workload))
	old, limit := doc.Column{Name: "before"}, doc.Column{Name: "limit", Optional: 1}
	if slices.ContainsFunc(rows, limitsValue) { // Such a row is judged without its old value.
		old.Optional, limit.Optional = 1, 0
	}
	t := &doc.Table{
		Columns: []doc.Column{
			{Name: heading}, {Words: true}, old, {Name: "now"}, {Name: "change"},
			limit, {Name: "MDE", Optional: 2},
		},
		Chart: changesChart,
	}
	var remarks []string
	var noted lists.Groups[string, string] // the metrics that have each note
	for _, r := range rows {
		before, now := Values(r)
		sees := doc.Cell{}
		if r.Visible != nil {
			sees.Text = wording.Share(*r.Visible)
			remarks = append(remarks, "MDE is the minimum detectable effect, the smallest regression that would fail the gate 95% of the time")
		}
		t.Rows = append(t.Rows, []doc.Cell{doc.Words(r.Metric), outcomeCell(r),
			doc.Words(before), doc.Words(now), Change(r), gateLimit(r), sees})
		for _, n := range gateNotes(r) {
			noted.Add(n, r.Metric)
		}
	}
	if note := confidenceNote(rows); note != "" {
		remarks = append(remarks, note)
	}
	if slices.ContainsFunc(rows, isPaired) {
		remarks = append(remarks, pairedNote)
	}
	remarks = append(remarks, seedNotes(rows)...)
	t.Compact()
	blocks := []doc.Block{t, doc.Note(strings.Join(lists.Unique(remarks), "; "))}
	for _, g := range noted {
		blocks = append(blocks, doc.Note(strings.Join(lists.Unique(g.Values), ", ")+": "+g.Key))
	}
	return blocks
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
	if r.Disturbed {
		notes = append(notes, "the runs were disturbed, and the interval includes the limit")
	} else if r.Outcome == "inconclusive" && r.Judgement == "" && (r.Note == "" || r.Visible != nil) {
		s := "the measured pairs are not enough to decide"
		if r.Needs > 0 {
			s += "; about " + doc.Count(uint64(stat.TwoDigits(r.Needs))) + " pairs would detect a change as large as the limit"
		}
		notes = append(notes, s)
	}
	return notes
}

// confidenceNote states the confidence level of the intervals in rows, and names the metrics whose level
// differs from the first.
func confidenceNote(rows run) string {
	var levels lists.Groups[string, string] // the metrics at each level
	for _, r := range rows {
		if level := Confidence(r); level != "" && (r.Seeds == 0 || r.Judgement == result.JudgedInconclusive) {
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

// listSkipped lists what was not compared. Single metrics are grouped by why and where they were skipped.
func (g *report) listSkipped(skipped []result.GateSkip) (out doc.Facts) {
	type reason struct{ why, where string }
	runs := map[result.GateSkip][]string{} // by metric and reason
	for _, s := range skipped {
		key := result.GateSkip{Metric: s.Metric, Why: s.Why}
		runs[key] = append(runs[key], s.Run)
	}
	var metrics lists.Groups[reason, string]
	add := func(text string) { out = append(out, wording.Warning("Skipped", text)) }
	for _, s := range skipped {
		switch {
		case s.Reason == result.SkipAfterRegression:
		case s.Reason == result.SkipNoValgrind, s.Reason == result.SkipSavedSuite:
			add(s.Why)
		case s.Metric == "":
			add(s.Source + ": " + s.Run + ": " + s.Why)
		default:
			metrics.Add(reason{s.Why, g.skippedIn(runs[result.GateSkip{Metric: s.Metric, Why: s.Why}])}, s.Metric)
		}
	}
	if text := skippedChecks(skipped); text != "" {
		add(text)
	}
	for _, group := range metrics {
		add(strings.Join(lists.Unique(group.Values), ", ") + " " + group.Key.where + ": " + group.Key.why)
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
	if g.Verdict == result.GateUpdated {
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
		if g.Why == "" && (len(g.Rows) > 0 || g.Verdict != result.GateBroken) {
			parts = append(parts, g.Verdict)
		}
	}
	if g.Why != "" {
		parts = append(parts, g.Why)
	}
	return fmt.Sprintf("%s: exit %d", strings.Join(parts, ", "), g.Exit)
}
