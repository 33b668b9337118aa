package sweepreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/content/internal/wording"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// ranking returns the ranking of a sweep with its limits. If unranked is not empty, it replaces the verdict.
func ranking(f *finding.Sweep, unranked string, limits ...doc.Facts) *wording.Ranking {
	r := &wording.Ranking{Comparison: f.Headline, Unranked: unranked}
	r.Limits = append(wording.DifferentGuarantees(f.Guaranteed), slices.Concat(limits...)...)
	if unranked == "" && f.Judged < len(f.Groups) {
		r.Limits = append(r.Limits, wording.Warning("Partial", fmt.Sprintf("Only %d of the %d values have verdicts.", f.Judged, len(f.Groups))))
	}
	return r
}

// lostWrites returns the sentence about the lost writes of the points, or "" if they were not counted.
func lostWrites(s *result.Sweep) string {
	var sides []result.Side
	var names []string
	for _, c := range lists.Pointers(s.Curves) {
		for _, p := range lists.Pointers(c.Points) {
			name := s.Over[0].Setting + " " + p.Value
			if len(s.Curves) > 1 {
				name = finding.CurveName(s, c) + " at " + name
			}
			sides, names = append(sides, p.Side()), append(names, name)
		}
	}
	return wording.LostWrites(sides, func(i int) string { return names[i] })
}

// sweepConclusion returns the sentences that state the result of a sweep, or "" if a ranking does. hasAsked says that a
// sentence about the user's own metric precedes them.
func sweepConclusion(s *result.Sweep, f *finding.Sweep, hasAsked bool) string {
	axis := s.Over[0].Setting
	switch finding.OutcomeOfSweep(s, f) {
	case finding.SweepEmpty:
		return "The sweep has no valid results."
	case finding.SweepEndedEmpty:
		return "The search was interrupted before it had a result."
	case finding.SweepIncorrect:
		return "No conclusion is drawn from the other runs."
	case finding.SweepRanked:
		return ""
	case finding.SweepOneSearch:
		return searchSentence(s, &s.Curves[0])
	case finding.SweepSearches:
		return searchesSentence(s)
	case finding.SweepLimitedCurve:
		return kneeAndOverload(s, &s.Curves[0])
	}
	why := whyUnranked(f)
	if f.Along && f.FewRuns == nil && f.Workload == nil {
		why = "The values of " + axis + " are not ranked."
	}
	if hasAsked {
		return why
	}
	return wording.Sentences(movements(s), why)
}

// kneeAndOverload says where a curve has its knee, and where it is overloaded.
func kneeAndOverload(s *result.Sweep, c *result.SweepCurve) string {
	var clauses []string
	if k := c.Knee; k != nil && k.Edge == "" {
		clauses = append(clauses, "has its knee at "+s.Over[0].Setting+" "+c.Points[k.Point].Value)
	}
	if where, _ := c.Overloaded(); where != "" {
		clauses = append(clauses, "is overloaded "+where)
	}
	return finding.CurveName(s, c) + " " + strings.Join(clauses, ", and ") + "."
}

// objectiveOf returns the objective of a search. It says so if only the average of the runs met it on one of the curves.
func objectiveOf(s *result.Sweep) string {
	objective := strings.Join(s.Objective, " and ")
	if slices.ContainsFunc(s.Curves, holdsOnAverage) {
		return objective + " on average"
	}
	return objective
}

// searchSentence states the result of a single search.
func searchSentence(s *result.Sweep, c *result.SweepCurve) string {
	d, found, axis := directionOf(s), c.Found, s.Over[0].Setting
	meets := finding.CurveName(s, c) + " meets " + objectiveOf(s)
	question := "the " + d.end + " " + axis + " at which " + meets
	hasValue := found != nil && found.Unfinished == "" && found.Value != ""
	switch {
	case !hasValue && s.Interrupted:
		return "The search was interrupted before it confirmed an answer. So far, " + question + " is " + boundsSoFar(s, c) + "."
	case !hasValue:
		return "The search did not find " + question + "."
	}
	at, held := axis+" "+found.Value, ""
	if fresh := found.Fresh; fresh != nil {
		held = fmt.Sprintf(" The threshold held there in %d of %s with fresh seeds.", fresh.Met, doc.Plural(fresh.Runs, "run"))
	}
	switch start := missedStart(s, c); {
	case found.IsUnconfirmed():
		return "Further runs did not confirm that " + meets + " at " + at + "." + held
	case found.Uncertain != nil:
		return meets + " at " + at + " in runs that may be too short (uncertain)."
	case start != nil:
		return fmt.Sprintf("%s at the %s %s of the range, %s, but not at the %s, %s. Use %s to find the limit between them.",
			meets, d.end, axis, found.Value, d.start, start.Value, d.opposite)
	case found.Missed() == "":
		return meets + " at the end of the range, so no limit was found." + held
	case found.Fresh != nil:
		return meets + " " + d.reach + " " + at + "." + held
	}
	return meets + " at " + at + ", but not at " + found.Missed() + "."
}

// searchesSentence introduces the table of several searches, which it does not rank.
func searchesSentence(s *result.Sweep) string {
	d := directionOf(s)
	subject := "the " + d.end + " " + s.Over[0].Setting + " that met " + objectiveOf(s) + "."
	startedWrongly := func(c result.SweepCurve) bool { return c.Found != nil && missedStart(s, &c) != nil }
	switch {
	case s.Interrupted:
		return "The search was interrupted. The table shows the bounds so far for " + subject
	case slices.ContainsFunc(s.Curves, startedWrongly):
		return "The table shows " + subject + " The " + d.start + " value of the range missed it, so use " + d.opposite + " to find the limit."
	}
	return "The table shows " + subject + " Searches have no confidence intervals, so they are not ranked."
}

// holdsOnAverage reports whether some runs with fresh seeds missed the objective at the value that a search found.
func holdsOnAverage(c result.SweepCurve) bool {
	return c.Found != nil && c.Found.Fresh != nil && c.Found.Fresh.Met < c.Found.Fresh.Runs
}

// boundsSoFar says what a search without a result knows about its answer.
func boundsSoFar(s *result.Sweep, c *result.SweepCurve) string {
	f, d := c.Found, directionOf(s)
	switch {
	case f != nil && f.Unfinished == "", hasIncorrect(c):
		return "none"
	case f == nil, f.Value == "" && f.Missed() == "":
		return "unknown"
	case f.Missed() == "":
		return d.metSoFar + " " + f.Value
	case f.Value == "":
		return d.before + " " + f.Missed()
	case s.FindMin:
		return f.Below + " to " + f.Value
	}
	return f.Value + " to " + f.Above
}

func hasIncorrect(c *result.SweepCurve) bool {
	return slices.ContainsFunc(c.Points, func(p result.SweepPoint) bool { return p.Incorrect > 0 })
}

// whyUnranked says why the sides are not ranked. It returns "" if they are.
func whyUnranked(f *finding.Sweep) string {
	switch {
	case f.Judged > 0:
		return ""
	case f.Workload != nil:
		return "The workloads differ (--" + strings.Join(f.Workload, ", --") + "), so nothing is ranked."
	case f.FewRuns != nil:
		return "There are too few runs for a verdict, so nothing is ranked."
	case f.NotStored:
		return "The file is from a version without verdicts, so nothing is ranked."
	}
	return "Nothing is ranked, because no two curves have valid runs with the same workload."
}

// sweepLayout returns the layout with a column for each curve, and below each metric a row for each value. axis
// is the heading of the values.
func sweepLayout(f *finding.Sweep, axis string, live bool) wording.Layout {
	name := func(r finding.Row) (heading, name string) {
		if r.Setting == "" { // there is only one group
			return "", r.Metric.Name
		}
		return r.Metric.Name, strings.TrimPrefix(r.Setting, axis+"=")
	}
	markProblems := func(r finding.Row, side int, cell *doc.Cell) {
		switch p := f.Points[r.Setting][side]; {
		case p == nil:
		case finding.LacksSamples(p, r.Metric.Name):
			cell.Note = result.LacksSamples
		case p.Incorrect > 0 || cell.Tone == doc.Plain || cell.Tone == doc.Doubt:
			cell.Note = cmp.Or(strings.Join(pointProblems(p), ", "), cell.Note)
		}
	}
	return wording.Layout{Heading: axis, Live: live, Name: name, Amend: markProblems}
}

// sweepTable returns the main table of a sweep. That of a single curve has a row for each value and a column for each
// metric, because there may be too many values for a column each.
func sweepTable(s *result.Sweep, f *finding.Sweep) *doc.Table {
	wide := sweepLayout(f, s.Over[0].Setting, !s.Exact).Table(f.Sides, f.Rows)
	if !f.Along {
		return wide
	}
	t := &doc.Table{Columns: []doc.Column{{Name: doc.Keep(finding.CurveName(s, &s.Curves[0]) + ", " + s.Over[0].Setting)}}}
	t.Rows = lists.Map(f.Points[""], func(p *result.SweepPoint) []doc.Cell { return []doc.Cell{doc.Words(p.Value)} })
	for _, metric := range wide.Rows {
		t.Columns = append(t.Columns, doc.Column{Name: metric[0].Text, Annotated: true})
		for i := range t.Rows {
			t.Rows[i] = append(t.Rows[i], metric[i+1])
		}
	}
	return t
}

// searchTable returns the table of the values that the searches found, with the figures at those values.
func searchTable(s *result.Sweep, f *finding.Sweep) *doc.Table {
	t := sweepLayout(f, "", !s.Exact).Table(f.Sides, f.Rows)
	row := []doc.Cell{doc.Words(directionOf(s).end + " " + s.Over[0].Setting)}
	held := make([]doc.Cell, len(t.Columns))
	for i, p := range f.Points[""] {
		if p == nil {
			row = append(row, doc.Words(boundsSoFar(s, &s.Curves[i])))
			continue
		}
		row = append(row, doc.Words(p.Value))
		if fresh := s.Curves[i].Found.Fresh; fresh != nil {
			held[0] = doc.Words("met in fresh runs")
			held[i+1] = doc.Words(fmt.Sprintf("%d of %d", fresh.Met, fresh.Runs))
		}
	}
	if held[0].Text != "" {
		t.Rows = slices.Insert(t.Rows, 0, held)
	}
	if f.Runs[1] == 0 { // no search found a value, so there are no figures
		t.Rows = nil
	}
	t.Rows = slices.Insert(t.Rows, 0, row)
	return t
}

// sweepLegend says what the figures of the table are.
func sweepLegend(f *finding.Sweep, exact bool) doc.Block {
	if f.Runs[1] == 0 {
		return nil
	}
	text := wording.Legend(f.Rows, wording.Runs{Fewest: f.Runs[0], Most: f.Runs[1], Live: !exact, Means: f.Means})
	if f.Omitted == nil {
		return doc.Note(text)
	}
	return doc.Always.Of(doc.Brief.Of(doc.Note(text+"; --verbose adds "+doc.And(f.Omitted))), doc.Verbose.Of(doc.Note(text)))
}

// sweepNotes returns the notes that limit the verdicts, followed by further ones.
func sweepNotes(f *finding.Sweep, further ...string) doc.Facts {
	var notes []string
	if f.FewRuns != nil {
		text := fmt.Sprintf("A verdict needs --repeat %d or more.", stat.MinPairs)
		if f.Judged > 0 && !f.Along {
			text = "There are too few runs at " + doc.And(wording.FewOrCount(f.FewRuns, 3, "value")) + ". " + text
		}
		notes = append(notes, text)
	}
	switch {
	case isAlone(f): // The note of its table says it.
	case f.FewSamples && f.Unsampled != nil:
		notes = append(notes, "There are too few samples for "+doc.And(f.Unsampled)+"; raise --duration.")
	case f.FewSamples:
		notes = append(notes, wording.CaveatText(&f.Comparison, finding.Caveat{Kind: finding.FewSamples}))
	}
	return wording.CaveatNotes(&f.Comparison, append(notes, further...)...)
}

// hiddenLosses returns the table of the significant losses that the answer only names.
func hiddenLosses(f *finding.Sweep, axis string) doc.Block {
	t := &doc.Table{ByRow: true, Title: "Also worse", Columns: []doc.Column{{}, {Name: axis, Words: true}, {Name: "metric", Words: true}, {Name: "region", Words: true}, {Name: "change"}}}
	for _, side := range f.Sides {
		for _, l := range side.Hidden {
			t.Rows = append(t.Rows, []doc.Cell{doc.Words(side.Name), doc.Words(strings.TrimPrefix(f.GroupOf[l], axis+"=")), doc.Words(l.Metric), doc.Words(l.Region), doc.Words(wording.PercentChange(l))})
		}
	}
	t.Compact()
	return t
}
