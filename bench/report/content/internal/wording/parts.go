package wording

import (
	"math"
	"slices"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// partNames has the heading of each part of the response time.
var partNames = [result.NumParts]string{
	result.PartClient:    "client wait",
	result.PartReplica:   "replica wait",
	result.PartCommit:    "consensus",
	result.PartExecution: "execution",
	result.PartRest:      "travel, retries",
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
		t.Columns = append(t.Columns, doc.Column{Name: name, Stage: true, Optional: 1})
	}
	t.Columns = append(t.Columns, doc.Column{Name: "mean"})
	for _, r := range rows {
		name := r.Name
		if r.Parts.Of == "write" {
			name += " (writes)"
		}
		cells := []doc.Cell{doc.Words(name)}
		for _, time := range r.Parts.Times() {
			cells = append(cells, doc.Nanoseconds.Cell(math.Round(time)))
		}
		t.Rows = append(t.Rows, append(cells, doc.Nanoseconds.Cell(r.Parts.Total())))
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
