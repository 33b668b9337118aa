package export

import (
	"encoding/csv"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// writeCSV writes RFC 4180: a header, lines that end in CR LF. Text goes through
// cell, numbers stand in full, what is unknown is blank.
func writeCSV(o *output, docs []Document, opt Options) error {
	w := csv.NewWriter(o)
	w.UseCRLF = true
	kind := Result
	if len(docs) > 0 { // they are of one kind
		kind = docs[0].Kind()
	}
	switch {
	case kind == Comparison:
		csvComparisons(w, docs)
	case kind == Elections:
		csvElections(w, docs)
	case kind == Sweep:
		csvLines(w, docs, sweepLines)
	case opt.Series:
		csvLines(w, docs, seriesLines)
	default:
		csvLines(w, docs, metricLines)
	}
	w.Flush()
	return w.Error()
}

// csvLines writes lines of JSON as a table: a column for each field. An error of w stays with it.
func csvLines[T any](w *csv.Writer, docs []Document, lines func(*Document) []T) {
	names, _ := flatten(reflect.ValueOf(*new(T)))
	w.Write(names)
	for i := range docs {
		for _, l := range lines(&docs[i]) {
			_, cells := flatten(reflect.ValueOf(l))
			w.Write(cells)
		}
	}
}

// flatten returns the names of the fields of a line and their values as cells. It leaves out fields
// tagged csv:"-"; a pointer that is nil is a blank cell.
func flatten(line reflect.Value) (names, cells []string) {
	for i := range line.NumField() {
		field, v := line.Type().Field(i), reflect.Indirect(line.Field(i))
		text := ""
		switch {
		case field.Tag.Get("csv") == "-":
			continue
		case field.Anonymous:
			inner, values := flatten(v)
			names, cells = append(names, inner...), append(cells, values...)
			continue
		case !v.IsValid():
		case v.Kind() == reflect.String:
			text = cell(v.String())
		case v.Kind() == reflect.Float64:
			text = number(v.Float())
		default:
			text = fmt.Sprint(v)
		}
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		names, cells = append(names, name), append(cells, text)
	}
	return names, cells
}

// csvComparisons writes a row per pair of sides and metric.
func csvComparisons(w *csv.Writer, docs []Document) {
	w.Write([]string{
		"file", "base", "side", "pairs", "metric", "unit", "method",
		"base_count", "base_q1", "base_median", "base_q3", "side_count", "side_q1", "side_median", "side_q3",
		"ratio", "low", "high", "visible", "verdict", "lacks", "needed", "setting", "base_at_least", "side_at_least",
		"base_name", "side_name",
	})
	middle := func(m result.Middle) []string {
		if m.Count == 0 {
			return []string{"0", "", "", ""}
		}
		return []string{strconv.Itoa(m.Count), number(m.Q1), number(m.Median), number(m.Q3)}
	}
	for i := range docs {
		for _, l := range comparedLines(&docs[i]) {
			row := []string{cell(l.File), cell(l.Base), cell(l.Side), strconv.Itoa(l.Pairs), cell(l.Metric), l.Unit, cell(l.Method)}
			row = slices.Concat(row, middle(l.A), middle(l.B))
			row = append(row, orBlank(l.Ratio), orBlank(l.Low), orBlank(l.High), orBlank(l.Visible), cell(l.Verdict), cell(l.Lacks))
			needed := ""
			if l.Needed > 0 {
				needed = strconv.Itoa(l.Needed)
			}
			w.Write(append(row, needed, cell(l.Setting), strconv.FormatBool(l.A.AtLeast), strconv.FormatBool(l.B.AtLeast), cell(string(l.BaseName)), cell(string(l.SideName))))
		}
	}
}

// unit of a metric; blank if the registry does not know it.
func unit(metric string) string {
	m, err := measure.Find(metric)
	if err != nil {
		return ""
	}
	return m.Unit
}
