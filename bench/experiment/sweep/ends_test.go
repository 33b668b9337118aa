package sweep_test

import (
	"context"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// TestSearchConfirmsBothEnds has fake runs whose ordinary duration hides the true limit of 6,000/s.
func TestSearchConfirmsBothEnds(t *testing.T) {
	const limit = 6000
	// inLongRuns changes the intervals of the long runs above the limit, except for those of probes.
	inLongRuns := func(change func(run *result.Run, interval int)) func(*bench.Config, *result.Run) {
		return func(cfg *bench.Config, run *result.Run) {
			if cfg.Duration > 8*time.Second && cfg.Rate > limit && len(cfg.Faults) > 0 {
				for i := range run.Series {
					change(run, i)
				}
			}
		}
	}
	slowGrowth := func(interval int) *int64 { return new(int64(time.Duration(interval) * 10 * time.Millisecond)) }
	for name, c := range map[string]struct {
		objective string
		spoil     func(*bench.Config, *result.Run)
	}{
		"false overload": {"p99<=1h", func(cfg *bench.Config, run *result.Run) {
			if cfg.Rate > limit && len(cfg.Faults) > 0 || cfg.Rate > 3000 && cfg.Duration < 8*time.Second {
				run.State, run.StateEvidence = result.StateOverloaded, "too few responses"
			}
		}},
		"growing response time": {"p99<=1h", inLongRuns(func(run *result.Run, i int) {
			run.State, run.Series[i].Longest = result.StateSteady, slowGrowth(i)
		})},
		"backlog of late commands": {"p99<=1h", inLongRuns(func(run *result.Run, i int) {
			run.Commands.Late, run.Series[i].Longest = run.Commands.Offered, new(int64(2*time.Second))
		})},
		"backlog that leaves the checks undecided": {"p99<=1h", inLongRuns(func(run *result.Run, _ int) {
			run.Verdict.Correct = false
			run.State, run.StateEvidence = result.StateOverloaded, "too few responses"
		})},
		"growing lag": {"lag.max<=1h", inLongRuns(func(run *result.Run, i int) {
			replica := &run.Lag.Replicas[0]
			replica.Series = append(replica.Series, slowGrowth(i))
		})},
	} {
		o := rateSearch(t, "1k..20k", c.objective, func(c *bench.Config) {
			c.Cost, c.Faults = "example", []string{"pause follower at 1s for 10ms"}
		})
		o.Run = func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
			f := fake(1e9, &cfg)
			f.Runs[0].Lag = &result.Lag{Replicas: []result.ReplicaLag{{Node: 3}}}
			f.Runs[0].Lag.Max = new(int64(0))
			c.spoil(&cfg, &f.Runs[0])
			return f, nil
		}
		curve := &run(t, o).Curves[0]
		found := curve.Found
		low, high := number(t, curve, found.Value), number(t, curve, found.Above)
		if low > limit || high <= limit || high/low > 1.02 || found.IsUnconfirmed() || found.Doubts != "" {
			t.Errorf("%s: found %+v, want bounds within 2%% around %d/s", name, found, limit)
		}
		if p := curve.PointAt(found.Value); p.State != result.StateSteady || !*p.Met || curve.PointAt(found.Above).Why == "" {
			t.Errorf("%s: the points contradict the bounds %+v", name, found)
		}
	}
}

// TestSearchLeavesSpareCapacity has a capacity that is the first value of the range.
func TestSearchLeavesSpareCapacity(t *testing.T) {
	o := rateSearch(t, "1k..2k", "p50<=1h", func(c *bench.Config) { c.ApplyLatency = time.Millisecond })
	o.Run = func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
		f := fake(1000, &cfg)
		f.Runs[0].Latency.Response.P50 = new(int64(time.Millisecond))
		return f, nil
	}
	if s, _ := sweep.Run(t.Context(), o); s.Curves[0].Found.Value != "" || s.Curves[0].Points[0].State != result.StateOverloaded {
		t.Errorf("found %+v, want overload at 1k/s", s.Curves[0].Found)
	}
}
