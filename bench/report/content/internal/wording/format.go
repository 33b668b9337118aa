package wording

import (
	"math"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
)

// Cell returns the table cell for a metric value. Live rates are rounded to four digits.
func Cell(m measure.Metric, v float64, live bool) doc.Cell {
	if m.Unit == measure.PerSecond && live {
		v = doc.FourDigits(v)
	}
	if m.Unit == measure.Count && m.IsShare() {
		return doc.Share.Cell(v)
	}
	return doc.Cell{Value: v, Unit: doc.Unit(m.Unit)}
}

// Rounded returns a mean rounded to an integer, or nil if there is none.
func Rounded(mean *float64) *int64 {
	if mean == nil {
		return nil
	}
	return new(int64(*mean + 0.5))
}

// Ratio formats a ratio with two decimals, or with more if it is small.
func Ratio(x float64) string {
	if x < .095 {
		return doc.Number(x)
	}
	return strconv.FormatFloat(x, 'f', 2, 64)
}

// Share formats a fraction as a percentage with two significant digits.
func Share(x float64) string {
	x *= 100
	switch {
	case x == 0:
		return "0%"
	case x < .01:
		return "<0.01%"
	case x < .995:
		return strconv.FormatFloat(x, 'f', 2, 64) + "%"
	case x < 9.95:
		return strconv.FormatFloat(x, 'f', 1, 64) + "%"
	case x >= 999.5:
		return ">999%"
	}
	return strconv.FormatFloat(x, 'f', 0, 64) + "%"
}

// Percent formats n/of as a percentage. It returns 0% and 100% only if they are exact.
func Percent(n, of int64) string {
	x := 100 * float64(n) / float64(of)
	switch {
	case n == 0:
		return "0%"
	case n == of:
		return "100%"
	case x < 0.01:
		return "<0.01%"
	case x < 0.1 || x >= 99.95:
		return strconv.FormatFloat(math.Min(x, 99.99), 'f', 2, 64) + "%"
	}
	return strconv.FormatFloat(x, 'f', 1, 64) + "%"
}

// Remarks returns one fact per note, under a single label.
func Remarks(notes []string) doc.Facts { return LabeledLines("Notes", doc.Plain, notes) }

// LabeledLines returns one fact per line. Only the first has the label.
func LabeledLines(label string, tone doc.Tone, lines []string) doc.Facts {
	out := lists.Map(lines, func(line string) doc.Fact { return doc.Fact{Items: []string{line}} })
	if len(out) > 0 {
		out[0].Label, out[0].Tone = label, tone
	}
	return out
}

// FigureCell returns the cell for a time, or an empty cell if it is not known.
func FigureCell(f values.Figure, known bool) doc.Cell {
	if !known {
		return doc.Cell{}
	}
	return doc.Cell{Value: math.Round(f.Value), Unit: doc.Nanoseconds, AtLeast: f.AtLeast}
}

// Time formats a time that may be a lower bound.
func Time(f values.Figure) string { return doc.Bound(doc.Duration(f.Value), f.AtLeast) }

// MaxKeyRows is the largest number of rows in a table of key figures. Larger results have no such table.
const MaxKeyRows = 12

// Spaced turns a metric name into a column heading that can wrap.
func Spaced(metric string) string { return strings.ReplaceAll(metric, ".", " ") }

// MaxNamed is the largest number of files, settings or runs that a sentence lists by name.
const MaxNamed = 4
