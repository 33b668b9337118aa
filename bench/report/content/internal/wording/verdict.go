package wording

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// Conclusion returns the one or two sentences that open the report of a comparison.
func Conclusion(f *finding.Comparison) string {
	var incorrect []string
	for _, s := range f.Sides {
		if s.Incorrect {
			incorrect = append(incorrect, s.Name)
		}
	}
	if incorrect != nil {
		return "At least one run of " + doc.And(incorrect) + " was INCORRECT. Only the other runs are compared."
	}
	if len(f.Rows) == 0 {
		return "Nothing was compared, because no pair has a valid run on both sides."
	}
	verbs := map[finding.Standing][2]string{
		finding.Identical: {"has identical figures", "have identical figures"},
		finding.Same:      {"performs the same", "perform the same"},
		finding.Unclear:   {"shows no significant difference", "show no significant difference"},
		finding.Undecided: {"cannot be judged from these runs", "cannot be judged from these runs"},
		finding.Better:    {"is better", "are better"},
		finding.Worse:     {"is worse", "are worse"},
		finding.Mixed:     {"has both gains and losses", "have both gains and losses"},
		finding.Unranked:  {"is not ranked", "are not ranked"},
	}
	var phrases lists.Groups[[2]string, string] // the names of the sides, by the singular and plural form of their phrase
	for _, s := range f.Sides[1:] {
		phrase, costs := verbs[s.Standing], ""
		if s.Standing == finding.Identical && s.Costs != finding.Identical && s.Costs != finding.Unranked {
			phrase = verbs[finding.Same]
		}
		switch {
		case s.Standing == finding.Worse || s.Standing == finding.Mixed || s.Standing == finding.Unranked:
		case s.Costs == finding.Worse:
			costs = " at a higher cost"
		case s.Costs == finding.Mixed:
			costs = " at a partly higher cost"
		case s.Costs == finding.Better && s.Standing != finding.Better:
			costs = " at a lower cost"
		}
		phrases.Add([2]string{phrase[0] + costs, phrase[1] + costs}, s.Name)
	}
	var clauses []string
	for _, g := range phrases {
		clauses = append(clauses, doc.And(g.Values)+" "+g.Key[min(len(g.Values)-1, 1)])
	}
	standings := doc.And(clauses)
	if strings.Count(standings, " and ") > 1 {
		standings = strings.Join(clauses, "; ")
	}
	first := "Compared with " + f.Sides[0].Name + ", " + standings + "."
	if len(f.Workload) > 0 {
		return "The sides have different workloads (--" + strings.Join(f.Workload, ", --") + "). " + first
	}
	return Sentences(first, reservation(f))
}

// reservation returns the sentence that keeps a reader from taking a side for a clear winner. It names the
// losses of the sides that also have gains, or else the open rows of the sides that have only gains.
func reservation(f *finding.Comparison) string {
	var losers, unproven []string
	for _, s := range f.Sides[1:] {
		switch {
		case s.Standing == finding.Mixed && len(f.Sides) == 2:
			return "It is worse in " + Briefly(s.Losses) + "."
		case s.Standing == finding.Mixed:
			losers = append(losers, s.Name+" is worse in "+Briefly(s.Losses))
		case s.Standing == finding.Better && len(s.Open) > 0:
			unproven = append(unproven, Briefly(s.Open)+" for "+s.Name)
		}
	}
	switch {
	case len(losers) > 2:
		return "The table marks every loss."
	case len(losers) > 0:
		return strings.Join(losers, "; ") + "."
	case len(unproven) > 2:
		return "Some rows have no verdict."
	case len(unproven) > 0:
		return "There is no verdict on " + strings.Join(unproven, ", or on ") + "."
	}
	return ""
}

// Briefly names the metrics and the regions of lines. It only counts them if there are many.
func Briefly(lines []*result.Line) string {
	var metrics, regions []string
	for _, l := range lines {
		if l.Region == "" {
			metrics = append(metrics, l.Metric)
		} else {
			regions = append(regions, l.Region)
		}
	}
	return doc.And(slices.Concat(FewOrCount(metrics, 3, "metric"), FewOrCount(regions, 2, "region")))
}

// FewOrCount returns the distinct names if there are no more than most, and otherwise their number.
func FewOrCount(names []string, most int, noun string) []string {
	if names = lists.Unique(names); len(names) > most {
		return []string{doc.Plural(len(names), noun)}
	}
	return names
}

// ToneOf returns the tone for the verdict of a line.
func ToneOf(l *result.Line) doc.Tone {
	return map[string]doc.Tone{stat.Better.String(): doc.Good, stat.Worse.String(): doc.Bad}[l.Verdict]
}

// VerdictInShort returns the verdict of a line, with the size of the change if that is the point.
func VerdictInShort(l *result.Line) string {
	switch {
	case l.Lacks == result.LacksSamples:
		return l.Lacks
	case l.Lacks == result.LacksSeeds:
		return strings.TrimSpace(l.Lacks + " " + PercentChange(l))
	case l.Verdict == result.OneSided:
		return ""
	case l.Verdict == result.OtherWorkload:
		return PercentChange(l)
	case ToneOf(l) != doc.Plain || l.Verdict == stat.Different.String():
		return strings.TrimSpace(l.Verdict + " " + PercentChange(l))
	}
	return l.Verdict
}

// PercentChange formats the ratio of a line as a change in whole percent, such as +46±3%. The margin is the distance to
// the farther end of the interval, and is left out if it rounds to 0. Large ratios are factors, such as 12±1×.
func PercentChange(l *result.Line) string {
	if l.Ratio == nil {
		return ""
	}
	text, scale, unit := fmt.Sprintf("%+.0f", 100*(*l.Ratio-1)), 100., "%"
	if *l.Ratio >= 10 {
		text, scale, unit = fmt.Sprintf("%.0f", *l.Ratio), 1, "×"
	}
	if l.Low != nil && l.High != nil && l.Method != "exact" { // the range of a few seeds is not a confidence interval
		if reach := math.Round(scale * max(*l.High-*l.Ratio, *l.Ratio-*l.Low)); reach > 0 {
			text += "±" + strconv.FormatFloat(reach, 'f', 0, 64)
		}
	}
	return text + unit
}

// AlsoWorse names the significant losses that the table does not show.
func AlsoWorse(f *finding.Comparison) (out doc.Facts) {
	var items []string
	for _, s := range f.Sides {
		var losses []string
		for _, g := range lists.GroupBy(s.Hidden, func(l *result.Line) string { return l.Metric }) {
			metric := g.Key
			if regional := lists.Filter(g.Values, func(l *result.Line) bool { return l.Region != "" }); regional != nil {
				metric += " in " + Briefly(regional)
			}
			losses = append(losses, metric)
		}
		if len(losses) > 0 && len(f.Sides) > 2 {
			losses[0] = s.Name + ": " + losses[0]
		}
		if len(losses) > 0 {
			items = append(items, strings.Join(losses, ", "))
		}
	}
	return doc.Bad.Labeled("Also worse", items...)
}

// FigureOf returns the cell for a side's figure, which is empty if the figure is not known.
func FigureOf(m measure.Metric, f finding.Cell, live bool) doc.Cell {
	if !f.Known {
		return doc.Cell{}
	}
	c := Cell(m, f.Value, live)
	c.AtLeast = f.AtLeast
	return c
}

// JudgedFigure is like [FigureOf], and adds the figure's verdict if it has one.
func JudgedFigure(m measure.Metric, f finding.Cell, live bool) doc.Cell {
	c := FigureOf(m, f, live)
	if f.Line != nil {
		c.Tone, c.Note = ToneOf(f.Line), VerdictInShort(f.Line)
	}
	return c
}

// SideColumns returns a column for the names of the rows, and one column for each side.
func SideColumns(first string, sides []finding.Side, annotated bool) []doc.Column {
	columns := []doc.Column{{Name: first}}
	for i, s := range sides {
		columns = append(columns, doc.Column{Name: s.Name, Style: doc.Style(i + 1), Annotated: annotated})
	}
	return columns
}
