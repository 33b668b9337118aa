package compare

import (
	"context"
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
)

// allocating returns runs that only the seed determines, except for their allocations.
func allocating(allocations func(cfg *bench.Config) float64) parallel.RunFunc {
	return func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
		random := rand.New(rand.NewPCG(cfg.Seed, uint64(len(cfg.Protocols[0]))))
		run := result.Run{Seed: cfg.Seed, Verdict: result.Verdict{Correct: true}, Totals: result.Totals{Commits: 100}}
		run.Throughput = 100 + random.Float64()
		run.PerCommit.Messages = float64(len(cfg.Protocols[0])) + 8*random.Float64()
		run.PerCommit.Heartbeats = float64(len(cfg.Protocols[0])) + 8*random.Float64()
		run.PerCommit.Allocs = allocations(&cfg)
		return &result.File{Runs: []result.Run{run}}, nil
	}
}

func TestRaceAdjustedPValuesDependOnlyOnTheSeeds(t *testing.T) {
	few := func(cfg *bench.Config) float64 { return float64(1 + (cfg.Seed+uint64(len(cfg.Protocols[0])))%4) }
	many := func(cfg *bench.Config) float64 { return float64(100 * len(cfg.Protocols[0])) }
	adjusted := func(o Options) map[string]float64 {
		o.Pairs = 8
		c, err := Run(t.Context(), tableSides(), o)
		if err != nil {
			t.Fatal(err)
		}
		if hasAllocations := c.Sides[0].Samples[1].Values["allocs/commit"] > 0; hasAllocations != o.CountsAllocations {
			t.Errorf("with %d jobs, the samples have allocations: %v", o.Jobs, hasAllocations)
		}
		all := map[string]float64{}
		for _, l := range c.Against[0].Lines {
			if l.Adjusted != nil && measure.Lookup(l.Metric).Exact {
				all[l.Metric] = *l.Adjusted
			}
		}
		return all
	}
	for _, counts := range []bool{false, true} {
		one := adjusted(Options{Jobs: 1, CountsAllocations: counts, Run: allocating(few)})
		four := adjusted(Options{Jobs: 4, CountsAllocations: counts, Run: allocating(many)})
		if one["messages/commit"] == 0 || !maps.Equal(one, four) {
			t.Errorf("one job gives %v, and four with other allocations give %v", one, four)
		}
	}
}

func TestProgressDoesNotAddAllocations(t *testing.T) {
	run := func(ctx context.Context, cfg bench.Config, progress bench.Progress) (*result.File, error) {
		progress(bench.Update{Phase: bench.Measuring})
		return allocating(func(*bench.Config) float64 { return 1 })(ctx, cfg, progress)
	}
	for _, counts := range []bool{false, true} {
		reported := false
		o := Options{Pairs: 1, Jobs: 1, CountsAllocations: counts, Run: run, Progress: func(bench.Update) { reported = true }}
		if _, err := Run(t.Context(), tableSides(), o); err != nil {
			t.Fatal(err)
		}
		if reported == counts {
			t.Errorf("allocations are counted: %v, and progress is reported in the measured period: %v", counts, reported)
		}
	}
}
