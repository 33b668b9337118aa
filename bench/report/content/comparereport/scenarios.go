package comparereport

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/columns"
	"github.com/consbench/consbench/bench/support/lists"
)

// scenarioReport builds the report of a comparison in several scenarios.
type scenarioReport struct {
	*result.Comparison
	results  [][]finding.ScenarioResult // by side and then by row; nil for the first side
	findings []*finding.Comparison      // by row; nil for a scenario that did not run
}

// addScenarios adds the answer of a comparison in several scenarios to d. The verbose report of each scenario follows.
func addScenarios(d *doc.Document, c *result.Comparison, allMetrics bool, rerun []string) {
	c = withLabels(c)
	r := scenarioReport{Comparison: c, results: make([][]finding.ScenarioResult, len(c.Sides))}
	for side := 1; side < len(c.Sides); side++ {
		r.results[side] = finding.InScenarios(c, side)
	}
	var details []doc.Section
	for _, row := range c.Scenarios {
		var f *finding.Comparison
		if row.Comparison != nil && len(row.Comparison.Sides) > 0 {
			f = finding.Compare(row.Comparison)
			s := doc.Section{Title: row.Scenario, Level: doc.Verbose, Folded: true}
			s.Add(doc.Text(row.Doc))
			s.Add(append(answer(row.Comparison, f, nil).Blocks, ratioTables(row.Comparison, allMetrics)...)...)
			details = append(details, s)
		}
		r.findings = append(r.findings, f)
	}
	legend, method := r.legend()
	top := doc.Section{Name: "Answer"}
	top.Add(r.conclusion()...)
	top.Add(r.table(), doc.Note(legend), doc.Verbose.Of(doc.Note(method)))
	top.Add(slices.Concat(r.otherLosses(), r.omissions(), r.qualifications(),
		doc.Verbose.Facts(r.commands()), doc.Command("Rerun", rerun).OrVerbose(nil)))
	d.Sections, d.Conditions = append([]doc.Section{top}, details...), []string{legend, method}
}

// labelWidth is the room for the name of a scenario in a table with two sides.
const labelWidth = 26

// withLabels returns a copy of c in which long paths of scenarios are shortened to what tells them apart. The commands
// of the report still have the whole paths.
func withLabels(c *result.Comparison) *result.Comparison {
	paths := lists.Map(c.Scenarios, func(row result.ScenarioRow) string { return row.Scenario })
	fileName := func(path string) string { return path[strings.LastIndexAny(path, `/\`)+1:] }
	labels := lists.Map(paths, func(path string) string {
		namesakes := lists.Count(paths, func(other string) bool { return fileName(other) == fileName(path) })
		if columns.Width(path) > labelWidth && namesakes == 1 {
			return fileName(path)
		}
		return path
	})
	labeled := *c
	labeled.Scenarios = slices.Clone(c.Scenarios)
	for i, label := range columns.ClipApart(labels, labelWidth) {
		labeled.Scenarios[i].Scenario = label
	}
	return &labeled
}

// conclusion names the failed runs. A paragraph for each later side then says where it wins and loses against the
// first one.
func (r *scenarioReport) conclusion() (blocks []doc.Block) {
	failed := wording.FailedRuns(finding.FailedRuns(r.Comparison))
	if failed != "" {
		failed = wording.Sentences(failed, wording.OnlyOtherRuns)
	}
	blocks = append(blocks, doc.Finding(wording.Sentences(failed, interruption(r.Comparison))))
	for side := 1; side < len(r.Sides); side++ {
		blocks = append(blocks, r.summary(side)...)
	}
	return append(blocks, doc.Text(classicPaxos(r.Comparison)))
}

// summary names the scenarios that a side and the first one each win, and counts the others.
func (r *scenarioReport) summary(side int) []doc.Block {
	where := func(standing finding.Standing) []string {
		matching := lists.Filter(r.results[side], func(s finding.ScenarioResult) bool { return s.Standing == standing })
		return lists.Map(matching, func(s finding.ScenarioResult) string { return s.Row.Scenario })
	}
	wins := func(side int, scenarios []string) string {
		if len(scenarios) == 0 {
			return r.SideName(side) + " wins in no scenario."
		}
		if len(scenarios) == 1 {
			return r.SideName(side) + " wins in the scenario " + r.described(scenarios[0]) + "."
		}
		return r.SideName(side) + " wins in the scenarios " + doc.And(lists.Map(scenarios, strconv.Quote)) + "."
	}
	var counts []string
	count := func(word string, standing finding.Standing) {
		if n := len(where(standing)); n > 0 {
			counts = append(counts, fmt.Sprint(word, " in ", n))
		}
	}
	count("equal", finding.Same)
	count("inconclusive", finding.Undecided)
	count("not compared", finding.Unranked)
	text := wording.Sentences(wins(side, where(finding.Better)), wins(0, where(finding.Worse)))
	both := r.SideName(side) + " and " + r.SideName(0)
	hasWinner := len(where(finding.Better))+len(where(finding.Worse)) > 0
	switch {
	case hasWinner:
	case len(where(finding.Unranked)) == len(r.Scenarios):
		return []doc.Block{doc.Finding(both + " could not be compared in any scenario.")}
	case len(where(finding.Same))+len(where(finding.Mixed)) == 0:
		text = both + " may differ."
	default:
		text = "Neither " + r.SideName(side) + " nor " + r.SideName(0) + " wins in any scenario."
	}
	text = wording.Sentences(text, r.shorterOutages(side))
	if counts != nil {
		text += " They are " + doc.And(counts) + " of " + doc.Plural(len(r.Scenarios), "scenario") + "."
	}
	if hasWinner {
		return []doc.Block{doc.Finding(text), doc.Verbose.Of(doc.Text(r.ruledOut(side)))}
	}
	return []doc.Block{doc.Finding(wording.Sentences(text, r.ruledOut(side)))}
}

// ruledOut says how large the difference can be in the inconclusive scenarios. It returns "" if that is unknown in all.
func (r *scenarioReport) ruledOut(side int) string {
	var bounds, unbounded []string
	for _, s := range r.results[side] {
		switch {
		case s.Standing != finding.Undecided:
		case s.Within() == nil:
			unbounded = append(unbounded, strconv.Quote(s.Row.Scenario))
		default:
			bounds = append(bounds, wording.Within(*s.Within())+" in "+strconv.Quote(s.Row.Scenario))
		}
	}
	if bounds == nil {
		return ""
	}
	text := "Any difference is " + doc.And(bounds)
	if unbounded != nil {
		text += ", but its size is unknown in " + doc.And(unbounded)
	}
	return text + "."
}

// described quotes the name of a scenario, and adds the first sentence of its description.
func (r *scenarioReport) described(scenario string) string {
	row := lists.Find(r.Scenarios, func(row result.ScenarioRow) bool { return row.Scenario == scenario })
	sentence, _, _ := strings.Cut(row.Doc+" ", ". ")
	if sentence = strings.TrimSpace(sentence); sentence == "" {
		return strconv.Quote(scenario)
	}
	return strconv.Quote(scenario) + " (" + sentence + ")"
}

// SideName returns the name of a side in the report.
func (r *scenarioReport) SideName(side int) string { return finding.SideName(r.Comparison, side) }

// shorterOutages names the scenarios in which a shorter outage is not a win, or returns "".
func (r *scenarioReport) shorterOutages(side int) (text string) {
	var scenarios lists.Groups[int, string] // by the side with the shorter outage
	for _, s := range r.results[side] {
		switch {
		case s.Standing != finding.Mixed:
		case s.Change.Side.Value < s.Change.Base.Value:
			scenarios.Add(side, s.Row.Scenario)
		default:
			scenarios.Add(0, s.Row.Scenario)
		}
	}
	for _, g := range scenarios {
		text = wording.Sentences(text, fmt.Sprintf("In %s, %s has the shorter outage, but the longest wait of its clients "+
			"is not significantly shorter.", doc.And(g.Values), r.SideName(g.Key)))
	}
	return text
}

// table returns the table with a row for each outcome of a scenario, and a column for each side.
func (r *scenarioReport) table() *doc.Table {
	t := &doc.Table{ByRow: true, Columns: []doc.Column{{Name: "scenario"}, {Name: "outcome", Words: true}}}
	t.Chart = doc.Chart{
		Kind: doc.Bars, Title: "The outcome of each scenario", InWords: wording.MetricOnChart,
		Caption: "Each scenario has its own scale, which starts at 0. A longer bar is worse, except for throughput. " +
			"The bar of an outage that lasted until the fault was healed shows only the length of the fault.",
	}
	for side := range r.Sides {
		t.Columns = append(t.Columns, doc.Column{Name: r.SideName(side), Style: doc.Style(side + 1), Annotated: true})
	}
	for i := range r.Scenarios {
		var outcomes lists.Groups[string, sideResult]
		for side := 1; side < len(r.Sides); side++ {
			s := r.results[side][i]
			outcomes.Add(s.Outcome, sideResult{side, s})
			if s.Wait != nil {
				wait := finding.ScenarioResult{Row: s.Row, Ran: true, Change: s.Wait, Pairs: s.Pairs}
				outcomes.Add(s.Wait.Line.Metric, sideResult{side, wait})
			}
		}
		for _, g := range outcomes {
			t.Rows = append(t.Rows, r.row(g.Key, g.Values))
		}
	}
	return t
}

// sideResult is the result of a later side in one scenario.
type sideResult struct {
	side int
	finding.ScenarioResult
}

// row returns the row for one outcome of a scenario. The cells of the sides with other outcomes stay empty.
func (r *scenarioReport) row(outcome string, results []sideResult) []doc.Cell {
	cells := make([]doc.Cell, len(r.Sides))
	cells[0] = doc.Words("not run")
	for _, s := range results {
		cells[s.side] = judgedOutcome(&s.ScenarioResult)
		if s.Change != nil && s.Change.Base.Known {
			cells[0] = outcomeFigure(&s.ScenarioResult, 0, s.Change.Base)
		} else if s.Row.Comparison != nil && cells[0].Unit == "" {
			cells[0] = doc.Words("no value")
		}
	}
	return append([]doc.Cell{doc.Words(results[0].Row.Scenario), doc.Words(outcome)}, cells...)
}

// outcomeFigure returns the cell for the figure of the first side (0) or the other side (1) of s.
func outcomeFigure(s *finding.ScenarioResult, side int, figure finding.Cell) doc.Cell {
	cell := wording.JudgedFigure(s.Change.Metric, figure, !s.Row.Comparison.Exact)
	if s.MostlyHealed(side) { // The cell keeps its value, so that a chart draws its bar.
		cell.Text, cell.Note, cell.Tone = "until healed", "", doc.Plain
	} else if !figure.Known {
		cell.Text = "no value"
	}
	return cell
}

// judgedOutcome returns the cell for the figure and the verdict of a later side.
func judgedOutcome(s *finding.ScenarioResult) doc.Cell {
	switch {
	case !s.Ran:
		return doc.Words("not run")
	case s.Change == nil:
		return doc.Words("no value")
	}
	cell := outcomeFigure(s, 1, s.Change.Side)
	switch l := s.Change.Line; {
	case s.Healed == [2]int{}:
	case s.Standing == finding.Same:
		cell.Note = "same"
	default: // a ratio would only reflect the length of the fault
		cell.Tone, cell.Note = wording.ToneOf(l), wording.Verdict(l)
	}
	return cell
}

// legend says what the figures of the table are, and how they were measured and judged.
func (r *scenarioReport) legend() (text, method string) {
	var rows []finding.Row
	var pairs []int
	healed, replaced := false, false
	for _, s := range slices.Concat(r.results...) {
		if s.Change != nil {
			rows = append(rows, finding.Row{Metric: s.Change.Metric, Cells: []finding.Cell{s.Change.Side}})
			pairs = append(pairs, s.Pairs)
			replaced = replaced || s.Outcome != s.Row.Outcome
			healed = healed || s.MostlyHealed(0) || s.MostlyHealed(1)
		}
	}
	if rows == nil {
		return "", ""
	}
	method = "verdicts are against " + r.SideName(0) + ", and allow for the number of scenarios"
	text = wording.Legend(rows, wording.Runs{Fewest: slices.Min(pairs), Most: slices.Max(pairs), Live: !r.Exact})
	if replaced {
		method += "; response.mean decides where neither side had an outage"
	}
	if healed {
		text += "; until healed: the outage lasted as long as the fault"
	}
	isShortened := func(row result.ScenarioRow) bool { return row.Comparison != nil && row.Comparison.WholePairs() > 0 }
	if shortened := lists.Filter(r.Scenarios, isShortened); len(shortened) > 0 {
		names := lists.Map(shortened, func(row result.ScenarioRow) string { return row.Scenario })
		method += fmt.Sprintf("; in %s, only %d seeds run on after the failover",
			doc.And(names), shortened[0].Comparison.WholePairs())
	}
	if r.Exact {
		text = "simulated; " + text
	}
	return text, method
}

// otherLosses names the significant losses to clients that the table does not show. The default report omits those of a
// side that has lost the scenario anyway.
func (r *scenarioReport) otherLosses() doc.Facts {
	var lines, ofLosers []string
	for side := 1; side < len(r.Sides); side++ {
		names := [2]string{r.SideName(0), r.SideName(side)}
		if len(r.Sides) > 2 {
			names[0] += " against " + names[1]
		}
		for _, s := range r.results[side] {
			for i, losses := range s.OtherLosses {
				line := names[i] + " in " + s.Row.Scenario + ": " + wording.Losses(losses)
				switch hasLost := s.Standing == [2]finding.Standing{finding.Better, finding.Worse}[i]; {
				case len(losses) == 0:
				case hasLost:
					ofLosers = append(ofLosers, line)
				default:
					lines = append(lines, line)
				}
			}
		}
	}
	return wording.LabeledLines("Also worse", doc.Bad, append(lines, ofLosers...)).VerboseFrom(len(lines))
}

// omissions says which sides did not run a scenario and why, which loads were scaled, and which runs were left out.
func (r *scenarioReport) omissions() doc.Facts {
	var notRun, scaled, excluded lists.Groups[string, string] // the scenarios, by what is said about them
	for _, row := range r.Scenarios {
		var sides lists.Groups[string, string] // by reason
		for side, reason := range row.Unable {
			if reason != "" {
				sides.Add(reason, r.SideName(side))
			}
		}
		for _, g := range sides {
			if len(g.Values) < len(r.Sides) {
				g.Key = doc.And(g.Values) + ": " + g.Key
			}
			notRun.Add(g.Key, row.Scenario)
		}
		if row.Comparison == nil {
			continue
		}
		if row.Scaled != "" {
			scaled.Add(row.Scaled, row.Scenario)
		}
		for i := range row.Comparison.Sides {
			if text := leftOut(&row.Comparison.Sides[i]); text != "" {
				excluded.Add(finding.SideName(row.Comparison, i)+": "+text, row.Scenario)
			}
		}
	}
	return slices.Concat(
		wording.LabeledLines("Not run", doc.Doubt, r.byScenario(notRun)),
		wording.LabeledLines("Scaled", doc.Doubt, r.byScenario(scaled)),
		wording.LabeledLines("Left out", doc.Bad, r.byScenario(excluded)))
}

// qualifications returns what limits the verdicts of the scenarios, and their serious warnings. Each text appears once.
func (r *scenarioReport) qualifications() (out doc.Facts) {
	type statement struct{ text, scenario string }
	var labels lists.Groups[string, statement]
	for i, row := range r.Scenarios {
		f, label := r.findings[i], ""
		if f == nil {
			continue
		}
		if measure.Lookup(row.Outcome).Kind == measure.CommandRate { // such a scenario is meant to saturate the cluster
			f.Warnings = lists.Filter(f.Warnings, func(w result.CountedWarning) bool { return w.Code != result.WarnSaturated })
		}
		for _, fact := range slices.Concat(wording.Limits(f), wording.Qualifications(f)) {
			label = cmp.Or(fact.Label, label)
			labels.Add(label, statement{fact.Text(), row.Scenario})
		}
	}
	for _, g := range labels {
		var texts lists.Groups[string, string]
		for _, s := range g.Values {
			texts.Add(s.text, s.scenario)
		}
		out = append(out, wording.LabeledLines(g.Key, doc.Doubt, r.byScenario(texts))...)
	}
	return out
}

// byScenario returns a line for each text, which starts with the scenarios that it applies to.
func (r *scenarioReport) byScenario(texts lists.Groups[string, string]) []string {
	return lists.Map(texts, func(g lists.Group[string, string]) string {
		if len(g.Values) == len(r.Scenarios) && len(g.Values) > 1 {
			return "all scenarios: " + g.Key
		}
		return strings.Join(g.Values, ", ") + ": " + g.Key
	})
}

// commands returns the command that shows the details of each row.
func (r *scenarioReport) commands() (out doc.Facts) {
	for _, c := range r.PerScenario() {
		out = append(out, doc.Fact{Items: c.Rerun, Command: true})
	}
	if len(out) > 0 {
		out[0].Label = "Details"
	}
	return out
}
