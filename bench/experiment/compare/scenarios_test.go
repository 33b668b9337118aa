package compare

import (
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// TestTableCorrectsForItsRows uses a difference with a p-value of about 0.02.
func TestTableCorrectsForItsRows(t *testing.T) {
	cfg := bench.Defaults()
	cfg.Protocols = []string{"raft"}
	row := func() result.ScenarioRow {
		c := &result.Comparison{Exact: true, Confidence: 0.95, Power: 0.95, Tolerance: 0.02, Sides: make([]result.Side, 2)}
		for side, values := range [][]float64{{100, 100, 100, 100, 100, 100}, {102, 130, 105, 125, 110, 120}} {
			for pair, v := range values {
				sample := result.Sample{Pair: pair, Status: result.Good, Values: map[string]float64{"response.p50": v}}
				c.Sides[side].Samples = append(c.Sides[side].Samples, sample)
				c.Sides[side].Good++
			}
		}
		Judge(c)
		return result.ScenarioRow{Comparison: c, Unable: []string{"", ""}}
	}
	for rows, want := range map[int]string{1: "worse", 10: "cannot tell"} {
		all := lists.Map(slices.Repeat([]int{0}, rows), func(int) result.ScenarioRow { return row() })
		table := Table([]Side{{Config: cfg}, {Config: cfg}}, all, time.Now())
		l, alone := table.Scenarios[0].Against(1).Lines[0], row().Comparison.Against[0].Lines[0]
		if l.Verdict != want || *l.Ratio != *alone.Ratio || table.Sides[1].Good != 6*rows {
			t.Errorf("%d rows: got %q, a ratio of %g and %d runs; want %q", rows, l.Verdict, *l.Ratio, table.Sides[1].Good, want)
		}
	}
}
