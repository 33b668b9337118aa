package export

import (
	"encoding/json"
	"slices"
	"unicode"
	"unicode/utf16"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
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
	Time string `json:"time,omitempty"` // T as a time of day; a simulation has none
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
	GateVerdict string `json:"gate_verdict"` // of the whole gate, which may not pass although all of its rows do
}

// linesOf returns the lines that the csv and jsonl formats have for docs, which are all of one kind. zero is an
// empty line of their type.
func linesOf(out *output, docs []Document, o Options) (zero any, lines []any) {
	zero, of := metricLine{}, metricLines
	switch {
	case o.Series:
		zero, of = seriesLine{}, seriesLines
	case o.Samples:
		zero, of = trialLine{}, trialLines
	case len(docs) == 0:
	case o.Histograms && docs[0].Kind() == Comparison:
		zero, of = sideBucketLine{}, out.sideBucketLines
	case o.Histograms:
		zero, of = bucketLine{}, out.bucketLines
	case docs[0].Kind() == Comparison:
		zero, of = comparedLine{}, comparedLines
	case docs[0].Kind() == Verdict:
		zero, of = gateLine{}, gateLines
	case docs[0].Kind() == Elections:
		zero, of = electionLine{}, electionLines
	case docs[0].Kind() == Sweep:
		zero, of = sweepLine{}, sweepLines
	}
	return zero, lists.FlatMap(lists.Pointers(docs), of)
}

// writeJSONL writes each line as JSON. It also escapes the non-ASCII characters that could control a terminal
// or reorder text, which encoding/json does not. They occur only in strings.
func writeJSONL(o *output, docs []Document, opt Options) error {
	_, lines := linesOf(o, docs, opt)
	for _, line := range lines {
		text, err := json.Marshal(line)
		if err != nil {
			return err
		}
		for _, r := range string(text) {
			if unicode.IsPrint(r) {
				o.WriteRune(r)
				continue
			}
			for _, unit := range utf16.AppendRune(nil, r) {
				o.print(`\u%04x`, unit)
			}
		}
		o.WriteByte('\n')
	}
	return nil
}

// gateLines returns a line for each row of a gate.
func gateLines(d *Document) []any {
	return lists.Map(d.Gate.Rows, func(r result.GateRow) any { return gateLine{d.Name, r, d.Gate.Verdict} })
}

// metricLines returns a line for each run and metric, including the metrics of each region and named period.
func metricLines(d *Document) (lines []any) {
	for _, r := range lists.Pointers(d.Result.Runs) {
		name := nameField{d.Result.ConfigName(r)}
		for _, m := range append(measure.Metrics(), values.Scoped(r)...) {
			lines = append(lines, metricLine{fieldsOf(d.Name, r), metricFieldsOf(m, m.Exact && r.Network == "sim"), valueFieldsOf(values.Of(r, m.Name)), name})
		}
	}
	return lines
}

// seriesLines returns a line for each run and interval.
func seriesLines(d *Document) (lines []any) {
	for _, r := range lists.Pointers(d.Result.Runs) {
		name := nameField{d.Result.ConfigName(r)}
		for _, s := range r.Series {
			lines = append(lines, seriesLine{
				runFields: fieldsOf(d.Name, r), T: s.T, Acknowledged: s.Acknowledged, P50: s.P50, P99: s.P99,
				Leader: orNull(s.Leader, s.Leader != 0), Longest: s.Longest, AtLeast: s.Unanswered > 0, nameField: name,
				Time: result.FormatTime(r.TimeOfDay(s.T)),
			})
		}
	}
	return lines
}

// comparedLines returns a line for each metric of each pair of sides. The name of a regional metric includes its region.
func comparedLines(d *Document) []any {
	return lists.FlatMap(d.Comparison.PerScenario(), func(c *result.Comparison) []any { return linesOfComparison(d.Name, c) })
}

func linesOfComparison(file string, c *result.Comparison) (lines []any) {
	for _, a := range c.Against {
		base, side := comparedNames(c, &a)
		for _, l := range slices.Concat(a.Lines, a.Regions) {
			l.Metric = measure.InRegion(l.Metric, l.Region)
			m, _ := measure.Find(l.Metric) // an unknown metric has no unit
			lines = append(lines, comparedLine{file, c.Sides[a.Base].Name, c.Sides[a.Side].Name, a.Pairs, m.Unit, l.Method == "exact", a.Setting, l, base, side})
		}
	}
	return lines
}
