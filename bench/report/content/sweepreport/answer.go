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

// headline returns the blocks that open a report: a sentence, whatever limits the ranking, and the largest
// changes. If unranked is not empty, it is the sentence, and no changes follow.
func headline(f *finding.Sweep, unranked string, overloads doc.Facts) []doc.Block {
	limits := append(wording.DifferentGuarantees(f.Guaranteed), overloads...)
	if unranked != "" {
		return []doc.Block{doc.Finding(unranked), slices.Concat(limits, wording.Limits(f.Headline), wording.LeaderHits(f.Headline.Sides), wording.Qualifications(f.Headline))}
	}
	if f.Judged < len(f.Groups) {
		limits = append(limits, wording.Warning("Partial", fmt.Sprintf("Only %d of the %d values have verdicts.", f.Judged, len(f.Groups))))
	}
	return wording.Conclusion(f.Headline, limits...)
}

// missingRuns returns the sentences about failed runs and an interruption, which precede any conclusion.
func missingRuns(s *result.Sweep, f *finding.Sweep) string {
	failed := wording.FailedRuns(f.FailedRuns)
	if s.Interrupted && len(s.Objective) == 0 { // The conclusion of a search says how far it came.
		return wording.Sentences(failed, "The sweep was interrupted.")
	}
	return failed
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
	good := lists.SumOf(allPoints(s), func(p *result.SweepPoint) int { return p.Good })
	switch {
	case good == 0 && s.Interrupted && len(s.Objective) > 0:
		return "The search was interrupted before it had a result."
	case good == 0:
		return "The sweep has no valid results."
	case hasIncorrectRuns(f):
		return "No conclusion is drawn from the other runs."
	case len(s.Objective) > 0:
		return searchConclusion(s, f)
	case f.Judged > 0:
		return ""
	}
	figures := ""
	if !hasAsked {
		figures = movements(s)
	}
	if !f.Along || f.FewRuns != nil || f.Workload != nil {
		return wording.Sentences(figures, whyUnranked(f))
	}
	c, text := &s.Curves[0], ""
	if k := c.Knee; k != nil && k.Edge == "" {
		text = fmt.Sprintf("%s has its knee at %s %s.", finding.CurveName(s, c), s.Over[0].Setting, c.Points[k.Point].Value)
	}
	if where, _ := c.Overloaded(); where != "" {
		text = wording.Sentences(text, finding.CurveName(s, c)+" is overloaded "+where+".")
	}
	return cmp.Or(text, wording.Sentences(figures, "The values of "+s.Over[0].Setting+" are not ranked."))
}

// searchConclusion states the result of a single search. It does not rank several.
func searchConclusion(s *result.Sweep, f *finding.Sweep) string {
	objective, axis := strings.Join(s.Objective, " and "), s.Over[0].Setting
	d := directionOf(s)
	if s.Interrupted && len(s.Curves) > 1 {
		return fmt.Sprintf("The search was interrupted. The table shows the bounds so far for the %s %s that meets %s.", d.end, axis, objective)
	}
	if len(s.Curves) > 1 {
		return severalSearches(s, objective)
	}
	if p := f.Points[""][0]; p != nil {
		found, name := s.Curves[0].Found, f.Sides[0].Name
		if holdsOnAverage(s.Curves[0]) {
			objective += " on average"
		}
		text := fmt.Sprintf("%s meets %s at %s %s, but not at %s.", name, objective, axis, p.Value, found.Missed())
		switch start := missedStart(s, &s.Curves[0]); {
		case found.IsUnconfirmed():
			text = fmt.Sprintf("Further runs did not confirm that %s meets %s at %s %s.", name, objective, axis, p.Value)
		case found.Uncertain != nil:
			text = fmt.Sprintf("%s meets %s at %s %s in runs that may be too short (uncertain).", name, objective, axis, p.Value)
		case start != nil:
			return fmt.Sprintf("%s meets %s at the %s %s of the range, %s, but not at the %s, %s. Use %s to find the limit between them.",
				name, objective, d.end, axis, p.Value, d.start, start.Value, d.opposite)
		case found.Missed() == "":
			text = fmt.Sprintf("%s meets %s at the end of the range, so no limit was found.", name, objective)
		case found.Fresh != nil:
			text = fmt.Sprintf("%s meets %s %s %s %s.", name, objective, d.reach, axis, p.Value)
		}
		if fresh := found.Fresh; fresh != nil && found.Uncertain == nil { // Runs that are too short say little.
			text += fmt.Sprintf(" The objective held there in %d of %s with fresh seeds.", fresh.Met, doc.Plural(fresh.Runs, "run"))
		}
		return text
	}
	if s.Interrupted {
		return fmt.Sprintf("The search was interrupted before it confirmed an answer. So far, the %s %s at which %s meets %s is %s.",
			d.end, axis, f.Sides[0].Name, objective, boundsSoFar(s, &s.Curves[0]))
	}
	return fmt.Sprintf("The search did not find the %s %s at which %s meets %s.", d.end, axis, f.Sides[0].Name, objective)
}

// severalSearches introduces the table of the values that several finished searches have found.
func severalSearches(s *result.Sweep, objective string) string {
	d := directionOf(s)
	if slices.ContainsFunc(s.Curves, holdsOnAverage) {
		objective += " on average"
	}
	text := fmt.Sprintf("The table shows the %s %s that met %s.", d.end, s.Over[0].Setting, objective)
	startedWrongly := func(c result.SweepCurve) bool { return c.Found != nil && missedStart(s, &c) != nil }
	if slices.ContainsFunc(s.Curves, startedWrongly) {
		return text + fmt.Sprintf(" The %s value of the range missed it, so use %s to find the limit.", d.start, d.opposite)
	}
	return text + " Searches have no confidence intervals, so they are not ranked."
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

func hasIncorrectRuns(f *finding.Sweep) bool {
	return slices.ContainsFunc(f.FailedRuns, func(r result.FailedRuns) bool { return r.Status == result.Incorrect })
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

// sweepTable returns the main table of a sweep. The values of a single curve are listed below each other,
// because there may be too many for a column each.
func sweepTable(s *result.Sweep, f *finding.Sweep) *doc.Table {
	wide := sweepLayout(f, s.Over[0].Setting, !s.Exact).Table(f.Sides, f.Rows)
	if !f.Along {
		return wide
	}
	t := &doc.Table{ByRow: true, Columns: wide.Columns[:2]}
	t.Columns[1].Name = finding.CurveName(s, &s.Curves[0])
	for _, row := range wide.Rows {
		t.Rows = append(t.Rows, []doc.Cell{row[0], {}})
		for side, p := range f.Points[""] {
			t.Rows = append(t.Rows, []doc.Cell{{Text: p.Value, Nested: true}, row[side+1]})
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
	if f.Omitted != nil {
		text += "; --verbose adds " + doc.And(f.Omitted)
	}
	return doc.Note(text)
}

// sweepCaveats returns the notes that limit the verdicts.
func sweepCaveats(f *finding.Sweep) (notes []string) {
	if f.FewRuns != nil {
		text := fmt.Sprintf("A verdict needs --repeat %d or more.", stat.MinPairs)
		if f.Judged > 0 && !f.Along {
			text = "There are too few runs at " + doc.And(wording.FewOrCount(f.FewRuns, 3, "value")) + ". " + text
		}
		notes = append(notes, text)
	}
	if f.FewSamples {
		text := wording.CaveatText(&f.Comparison, finding.Caveat{Kind: finding.FewSamples})
		if f.Unsampled != nil {
			text = "There are too few samples for " + doc.And(f.Unsampled) + "; raise --duration."
		}
		notes = append(notes, text)
	}
	for _, c := range f.Caveats {
		if !c.Kind.LimitsModel() && !c.Kind.AboutRouting() { // those are in the headline
			notes = append(notes, wording.CaveatText(&f.Comparison, c))
		}
	}
	return notes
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
