package gate

import (
	"context"
	"fmt"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
)

// TestExplainedBySeeds uses outages in milliseconds, of which a split vote makes one much longer.
func TestExplainedBySeeds(t *testing.T) {
	for name, c := range map[string]struct {
		old   float64
		seeds []float64 // the first is the new value
		want  bool
	}{
		"tripled timeouts": {204, []float64{608, 480, 530, 1190, 700, 465, 820, 555, 610}, false},
		"doubled timeouts": {204, []float64{404, 320, 353, 793, 467, 310, 547, 370, 407}, false},
		"other timeouts":   {154, []float64{203, 160, 177, 397, 233, 155, 273, 185, 203}, true},
		"a split vote":     {180, []float64{397, 160, 177, 203, 233, 155, 273, 185, 203}, true},
	} {
		if got := explainedBySeeds(c.old, c.seeds[0], c.seeds); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}

// TestRedrawWorst checks that a gate in which 100 runs lost throughput repeats only the worst of them.
func TestRedrawWorst(t *testing.T) {
	for name, c := range map[string]struct {
		spread             float64 // between the throughputs of consecutive seeds
		repeated, warnings int
	}{
		"real changes": {0, reportedRows, 0},
		"side effects": {100, maxRedrawn, 1},
	} {
		simulations := 0
		o := Options{Progress: Progress{Stage: func(string) {}}}
		o.Run = func(_ context.Context, cfg bench.Config, _ []smr.Protocol, _ bench.Progress) (*result.File, error) {
			simulations++
			if cfg.Clients <= 100-c.repeated {
				t.Errorf("%s: run %d is not among the worst", name, cfg.Clients)
			}
			throughput := 900 + c.spread*float64(cfg.Seed%otherSeeds)
			run := result.Run{Protocol: "raft", Throughput: throughput, Verdict: result.Verdict{Correct: true}}
			return &result.File{Runs: []result.Run{run}}, nil
		}
		g := New()
		for i := 1; i <= 100; i++ {
			s := &Source{Name: "main", workload: fmt.Sprint(i), Config: bench.Defaults()}
			s.Config.Clients = i
			s.File = &result.File{Config: s.Config.JSON(), Runs: []result.Run{{Protocol: "raft", Network: "sim", Nodes: 3}}}
			o.compared = append(o.compared, s)
			now := 900 - float64(i)/10
			g.Rows = append(g.Rows, result.GateRow{
				Layer: result.LayerExact, Source: "main", Workload: fmt.Sprint(i), Run: "raft/3/sim",
				Name: s.File.ConfigName(&s.File.Runs[0]), Metric: "throughput", Limit: tolerance, Outcome: "fail",
				Old: new(1000.0), New: &now, Change: change(1000, now),
			})
		}
		errs := o.redrawWorst(context.Background(), g)
		if errs != nil || simulations != c.repeated*otherSeeds || len(g.Warnings) != c.warnings {
			t.Errorf("%s: %d simulations, warnings %q, errors %v", name, simulations, g.Warnings, errs)
		}
	}
}
