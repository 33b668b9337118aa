package export

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
)

// runFields tell which run a line is about.
type runFields struct {
	File        string `json:"file"`
	Protocol    string `json:"protocol"`
	Network     string `json:"network"`
	Nodes       int    `json:"nodes"`
	Seed        uint64 `json:"seed"`
	Rep         int    `json:"rep"`
	Fingerprint string `json:"fingerprint"`
	Status      string `json:"status"`
}

func fieldsOf(file string, r *result.Run) runFields {
	return runFields{file, r.Protocol, r.Network, r.Nodes, r.Seed, r.Rep, r.Fingerprint, status(r)}
}

// metricFields tell which metric a line is about.
type metricFields struct {
	Metric string `json:"metric"`
	Unit   string `json:"unit"`
	Better string `json:"better" csv:"-"`
	Exact  bool   `json:"exact" csv:"-"` // the seed alone decides this value
}

func metricFieldsOf(m measure.Metric, exact bool) metricFields {
	return metricFields{m.Name, m.Unit, m.Better.String(), exact}
}

type metricLine struct {
	runFields
	metricFields
	valueFields
	nameField
}

// nameField holds the name of the configuration. New fields go last, so that the other columns of a CSV
// file keep their positions.
type nameField struct {
	Name result.ConfigName `json:"name"`
}

// valueFields hold the value of a metric.
type valueFields struct {
	Value   *float64 `json:"value"`              // null = unknown
	AtLeast bool     `json:"at_least,omitempty"` // the value is only a lower bound
}

func valueFieldsOf(f values.Figure, known bool) valueFields {
	return valueFields{orNull(f.Value, known), f.AtLeast}
}

type seriesLine struct {
	runFields
	T            int64   `json:"t_ns"`
	Acknowledged uint64  `json:"acknowledged"`
	P50          *int64  `json:"response.p50_ns"`
	P99          *int64  `json:"response.p99_ns"`
	Leader       *uint32 `json:"leader"` // null = none
	Longest      *int64  `json:"response.max_ns"`
	AtLeast      bool    `json:"at_least,omitempty"` // Longest is only a lower bound
	nameField
}

// comparedLine is a metric of two sides, with all that the comparison says of it.
type comparedLine struct {
	File  string `json:"file"`
	Base  string `json:"base"`
	Side  string `json:"side"`
	Pairs int    `json:"pairs"`
	Unit  string `json:"unit"`
	Exact bool   `json:"exact"`

	Setting string `json:"setting,omitempty"` // of elections
	result.Line
	BaseName result.ConfigName `json:"base_name,omitempty"`
	SideName result.ConfigName `json:"side_name,omitempty"`
}

// gateLine is a row of a gate.
type gateLine struct {
	File string `json:"file"`
	result.GateRow
}

// writeJSONL writes a line of JSON per run and metric, or per run and interval; of a
// comparison one per pair of sides and metric, of a gate one per row, of a sweep one
// per point and metric.
func writeJSONL(o *output, docs []Document, opt Options) (err error) {
	enc := json.NewEncoder(printable{o})
	write := func(line any) {
		if err == nil {
			err = enc.Encode(line)
		}
	}
	for i := range docs {
		switch d := &docs[i]; d.Kind() {
		case Elections:
			writeLines(write, electionLines(d))
		case Sweep:
			writeLines(write, sweepLines(d))
		case Comparison:
			writeLines(write, comparedLines(d))
		case Verdict:
			for _, r := range d.Gate.Rows {
				write(gateLine{d.Name, r})
			}
		default:
			if opt.Series {
				writeLines(write, seriesLines(d))
			} else {
				writeLines(write, metricLines(d))
			}
		}
	}
	return err
}

func writeLines[T any](write func(any), lines []T) {
	for _, l := range lines {
		write(l)
	}
}

// printable escapes what encoding/json leaves as it is and a terminal does not: the
// control characters beyond ASCII's and those that reorder text. In JSON they stand
// in strings only. Each call writes a whole line.
type printable struct{ w io.Writer }

func (p printable) Write(line []byte) (int, error) {
	var b []byte
	for _, r := range string(line) {
		if r == '\n' || unicode.IsPrint(r) && !unicode.In(r, unicode.Bidi_Control) {
			b = utf8.AppendRune(b, r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			b = fmt.Appendf(b, `\u%04x`, unit)
		}
	}
	if _, err := p.w.Write(b); err != nil {
		return 0, err
	}
	return len(line), nil
}

// metricLines are a line for each run and metric, including the metrics of each region.
func metricLines(d *Document) (lines []metricLine) {
	for i := range d.Result.Runs {
		r := &d.Result.Runs[i]
		name := nameField{d.Result.ConfigName(r)}
		for _, m := range append(measure.Metrics(), values.Regional(r)...) {
			lines = append(lines, metricLine{fieldsOf(d.Name, r), metricFieldsOf(m, m.Exact && r.Network == "sim"), valueFieldsOf(values.Of(r, m.Name)), name})
		}
	}
	return lines
}

// seriesLines are a line for each run and interval.
func seriesLines(d *Document) (lines []seriesLine) {
	for i := range d.Result.Runs {
		r := &d.Result.Runs[i]
		name := nameField{d.Result.ConfigName(r)}
		for k := range r.Series {
			s := &r.Series[k]
			line := seriesLine{runFields: fieldsOf(d.Name, r), T: s.T, Acknowledged: s.Acknowledged, P50: s.P50, P99: s.P99, Longest: s.Longest, AtLeast: s.Unanswered > 0, nameField: name}
			if s.Leader != 0 {
				line.Leader = &s.Leader
			}
			lines = append(lines, line)
		}
	}
	return lines
}

// comparedLines returns a line for each metric of each pair of sides. The name of a regional metric includes its region.
func comparedLines(d *Document) (lines []comparedLine) {
	c := d.Comparison
	for _, a := range c.Against {
		base, side := comparedNames(c, &a)
		for _, l := range slices.Concat(a.Lines, a.Regions) {
			l.Metric = measure.InRegion(l.Metric, l.Region)
			lines = append(lines, comparedLine{d.Name, c.Sides[a.Base].Name, c.Sides[a.Side].Name, a.Pairs, unit(l.Metric), l.Method == "exact", a.Setting, l, base, side})
		}
	}
	return lines
}
