package export

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// writeCSV writes a header and the lines of docs, as RFC 4180 specifies.
func writeCSV(o *output, docs []Document, opt Options) error {
	zero, lines := linesOf(o, docs, opt)
	records := [][]string{lists.Map(fields(zero), func(f field) string { return f.name })}
	for _, line := range lines {
		records = append(records, lists.Map(fields(line), field.text))
	}
	w := csv.NewWriter(o)
	w.UseCRLF = true
	return w.WriteAll(records)
}

// field is a CSV column with its value in one line.
type field struct {
	name  string
	value any
}

// text formats the value of f. Numbers have all their digits, and a nil pointer is blank.
func (f field) text() string {
	switch v := reflect.Indirect(reflect.ValueOf(f.value)); v.Kind() {
	case reflect.Invalid:
		return ""
	case reflect.String:
		return cell(v.String())
	case reflect.Float64:
		return number(v.Float())
	case reflect.Int64: // it may be a time.Duration
		return fmt.Sprint(v.Int())
	default:
		return fmt.Sprint(v)
	}
}

// fields returns the columns of a line. They equal its JSON fields, unless the JSON is nested.
func fields(line any) (all []field) {
	switch l := line.(type) {
	case comparedLine:
		return l.fields()
	case electionLine:
		return l.fields()
	}
	v := reflect.ValueOf(line)
	for _, f := range reflect.VisibleFields(v.Type()) {
		if name, _, _ := strings.Cut(f.Tag.Get("json"), ","); !f.Anonymous && f.Tag.Get("csv") != "-" {
			all = append(all, field{name, v.FieldByIndex(f.Index).Interface()})
		}
	}
	return all
}

func (l comparedLine) fields() []field {
	middle := func(side string, m result.Middle) []field {
		quartile := func(name string, v float64) field { return field{side + name, orNull(v, m.Count != 0)} }
		return []field{{side + "_count", m.Count}, quartile("_q1", m.Q1), quartile("_median", m.Median), quartile("_q3", m.Q3)}
	}
	head := []field{{"file", l.File}, {"base", l.Base}, {"side", l.Side}, {"pairs", l.Pairs}, {"metric", l.Metric}, {"unit", l.Unit}, {"method", l.Method}}
	return slices.Concat(head, middle("base", l.A), middle("side", l.B), []field{
		{"ratio", l.Ratio}, {"low", l.Low}, {"high", l.High}, {"visible", l.Visible},
		{"verdict", l.Verdict}, {"lacks", l.Lacks}, {"needed", orNull(l.Needed, l.Needed > 0)}, {"setting", l.Setting},
		{"base_at_least", l.A.AtLeast}, {"side_at_least", l.B.AtLeast}, {"base_name", l.BaseName}, {"side_name", l.SideName},
	})
}

func (l electionLine) fields() []field {
	c := &l.Config
	return []field{
		{"file", l.File}, {"protocol", c.Protocol}, {"network", cmp.Or(c.Network, "sim")},
		{"nodes", c.Nodes}, {"down", c.Down}, {"start", c.Start}, {"logs", c.Logs}, {"seed", c.Seed},
		{"election_min_ns", c.ElectionMin}, {"election_max_ns", c.ElectionMax}, {"heartbeat_ns", c.Heartbeat},
		{"delay_min_ns", c.DelayMin}, {"delay_max_ns", c.DelayMax},
		{"candidate_persist_min_ns", c.CandidatePersistMin}, {"candidate_persist_max_ns", c.CandidatePersistMax}, {"voter_persist_ns", c.VoterPersist},
		{"pre_vote", c.PreVote}, {"check_quorum", c.CheckQuorum}, {"trials", l.Trials}, {"unfinished", l.Unfinished},
		{"metric", l.Metric}, {"unit", l.Unit}, {"value", l.Value}, {"at_least", l.AtLeast}, {"name", l.Name},
		{"jitter_ns", c.Jitter}, {"loss", c.Loss}, {"bandwidth_bytes_per_s", c.Bandwidth},
	}
}
