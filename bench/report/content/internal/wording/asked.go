package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/support/lists"
)

// asked returns the sentence about the first metric that the user asked for. It returns "" if there is no such metric,
// or if the figures are not valid.
func (r *Ranking) asked() string {
	f := cmp.Or(r.AskedIn, r.Comparison)
	hasRuns := slices.ContainsFunc(f.Sides, func(s finding.Side) bool { return s.Runs > 0 })
	isInvalid := slices.ContainsFunc(f.Sides, isIncorrect) || slices.ContainsFunc(f.Warnings, invalidates)
	if len(r.Asked) == 0 || len(f.Rows) == 0 || !hasRuns || isInvalid {
		return ""
	}
	return askedSentence(f, r.Asked[0], r.Live)
}

// askedSentence gives each figure of a metric with its verdict or, if there are many, the lowest and the highest.
func askedSentence(f *finding.Comparison, m measure.Metric, live bool) string {
	type figure struct {
		value         float64
		text, verdict string
	}
	var figures []figure
	rows := lists.Filter(f.Rows, func(r finding.Row) bool { return r.Metric.Name == m.Name })
	for _, r := range rows {
		for side, c := range r.Cells {
			if !c.Known {
				continue
			}
			cell := JudgedFigure(m, c, live)
			text := cell.Format() + " for " + f.Sides[side].Name
			if len(rows) > 1 {
				text += " at " + r.Setting
			}
			figures = append(figures, figure{c.Value, text, strings.TrimSpace(cell.Note)})
		}
	}
	switch {
	case len(figures) == 0 && m.Statistic == measure.Percentile:
		return m.Name + " was not measured, or has too few samples."
	case len(figures) == 0:
		return m.Name + " was not measured."
	case len(figures) > MaxNamed+1:
		byValue := func(a, b figure) int { return cmp.Compare(a.value, b.value) }
		lowest, highest := slices.MinFunc(figures, byValue), slices.MaxFunc(figures, byValue)
		return m.Name + " ranged from " + lowest.text + " to " + highest.text + "."
	}
	return m.Name + " was " + doc.And(lists.Map(figures, func(x figure) string {
		if x.verdict == "" {
			return x.text
		}
		return x.text + " (" + x.verdict + ")"
	})) + "."
}
