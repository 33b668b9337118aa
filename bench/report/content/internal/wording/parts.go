package wording

import (
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// partNames has the heading and the description of each part of the response time.
var partNames = [result.NumParts]struct{ column, phrase string }{
	result.PartClient:    {"client wait", "waiting in the client"},
	result.PartReplica:   {"replica wait", "waiting at the replica"},
	result.PartCommit:    {"consensus", "waiting for a quorum"},
	result.PartExecution: {"execution", "ordered execution"},
	result.PartRest:      {"travel, retries", "travel and retries"},
}

// NamedParts is a row of [PartsTable].
type NamedParts struct {
	Name  string
	Parts *result.Parts // the row is left out if this is nil
}

// PartsTable returns the table of the parts of mean response times, which pages draw as stacked bars, and its notes.
func PartsTable(rows []NamedParts) []doc.Block {
	rows = lists.Filter(rows, func(r NamedParts) bool { return r.Parts != nil })
	if len(rows) == 0 {
		return nil
	}
	t := &doc.Table{Title: "Time spent", Columns: []doc.Column{{}}, Chart: doc.Chart{
		Kind: doc.Stacked, Title: "Where the time goes", Caption: "The parts of the mean response time, which add up to it.",
	}}
	for _, name := range partNames { // A narrow page hides these columns, whose values its chart also shows.
		t.Columns = append(t.Columns, doc.Column{Name: name.column, Stage: true, Optional: 1})
	}
	t.Columns = append(t.Columns, doc.Column{Name: "mean"})
	for _, r := range rows {
		name := r.Name
		if r.Parts.Of == "write" {
			name += " (writes)"
		}
		cells := []doc.Cell{doc.Words(name)}
		for _, time := range r.Parts.Times() {
			cells = append(cells, doc.Cell{Value: math.Round(time), Unit: doc.Nanoseconds})
		}
		t.Rows = append(t.Rows, append(cells, doc.Cell{Value: r.Parts.Total(), Unit: doc.Nanoseconds}))
	}
	blocks := []doc.Block{t}
	if slices.ContainsFunc(rows, func(r NamedParts) bool { return r.Parts.QueueInRest }) {
		blocks = append(blocks, doc.Note("with replicas in their own processes, travel includes the wait until a replica reads its connection"))
	}
	if slices.ContainsFunc(rows, func(r NamedParts) bool { return r.Parts.Retried }) {
		blocks = append(blocks, doc.Note("the attempts of a retried command can overlap, so retries may take more time than shown, and the other parts less"))
	}
	return blocks
}

// PartDifferences names, for each side whose mean response time differs, the part that explains most of that.
func PartDifferences(c *result.Comparison) doc.Facts {
	return LabeledLines("Time", doc.Plain, lists.Map(finding.PartDifferences(c), func(d finding.PartDifference) string {
		latency, direction, sign := "response time", "longer", "+"
		if d.Parts.Of == "write" {
			latency = "write latency"
		}
		if d.Total < 0 {
			direction, sign = "shorter", "-"
		}
		part := partNames[d.Part].phrase
		if d.Part == result.PartRest && d.Parts.QueueInRest {
			part = "travel, retries and waiting in connections"
		}
		return fmt.Sprintf("the mean %s of %s is %s %s, and the largest part of that is %s (%s%s)", latency,
			finding.SideName(c, d.Side), doc.Duration(math.Abs(d.Total)), direction, part, sign, doc.Duration(math.Abs(d.Change)))
	}))
}
