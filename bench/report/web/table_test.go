package web

import (
	"slices"
	"testing"

	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/support/lists"
)

func TestPointsKeepTheirPositions(t *testing.T) {
	curves := []doc.Curve{
		{Name: "a", X: []float64{1, 3}, Y: []float64{10, 30}},
		{Name: "b", X: []float64{2, 3}, Y: []float64{20, 31}},
	}
	numbers := func(row []doc.Cell) []float64 { return lists.Map(row, func(c doc.Cell) float64 { return c.Value }) }

	one := points(&doc.Figure{Panels: []doc.Panel{{Curves: curves}}})
	want := [][]float64{{1, 10, 0}, {2, 0, 20}, {3, 30, 31}}
	if got := lists.Map(one.Rows, numbers); !slices.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got the rows %v, want %v", got, want)
	}

	two := points(&doc.Figure{Panels: []doc.Panel{{Title: "raft", Curves: curves}, {Title: "paxos", Curves: curves}}})
	runs := lists.Map(two.Rows, func(row []doc.Cell) string { return row[0].Text })
	if len(two.Columns) != 4 || !slices.Equal(runs, []string{"raft", "raft", "raft", "paxos", "paxos", "paxos"}) {
		t.Errorf("two panels have the columns %v and rows for %v", two.Columns, runs)
	}
}
