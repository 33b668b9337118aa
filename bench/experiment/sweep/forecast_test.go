package sweep_test

import (
	"context"
	"encoding/json"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// modelledRun is a run of a cluster that handles 300,000 commands a second. Each takes a microsecond to simulate.
func modelledRun(ctx context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
	const capacity = 300e3
	file := fake(capacity, &cfg)
	r := &file.Runs[0]
	if cfg.Rate == 0 {
		r.Throughput, r.Series = min(1000*float64(cfg.Clients), capacity), nil
		r.Latency.Response.Mean = new(1e9 * float64(cfg.Clients) / r.Throughput)
		r.Limit = &result.Bottleneck{Resource: result.ResourceClients}
	}
	commands := uint64(r.Throughput * cfg.Duration.Seconds())
	r.Measured, r.Totals.Events = int64(cfg.Duration), commands
	r.Commands = result.Commands{Offered: commands, Acknowledged: commands}
	select {
	case <-time.After(time.Duration(commands) * time.Microsecond):
		return file, nil
	case <-ctx.Done():
		return nil, bench.ErrInterrupted
	}
}

// searchWith runs a search in simulated time. It returns its result as JSON, its duration and the number of its runs.
func searchWith(t *testing.T, o sweep.Options, jobs int) (found string, took time.Duration, runs int64) {
	synctest.Test(t, func(t *testing.T) {
		var started atomic.Int64
		o.Jobs = jobs
		o.Run = func(ctx context.Context, cfg bench.Config, p bench.Progress) (*result.File, error) {
			started.Add(1)
			return modelledRun(ctx, cfg, p)
		}
		begin := time.Now()
		var answer any
		var err error
		if o.Base.Saturate {
			answer, err = sweep.FindCapacities(t.Context(), o, []string{"raft"}, []bench.Config{o.Base})
		} else {
			answer, err = sweep.Run(t.Context(), o)
		}
		if err != nil {
			t.Fatal(err)
		}
		text, err := json.Marshal(answer)
		if err != nil {
			t.Fatal(err)
		}
		found, took, runs = string(text), time.Since(begin), started.Load()
	})
	return found, took, runs
}

func TestRaceSearchesUseIdleCPUs(t *testing.T) {
	withCost := func(c *bench.Config) { c.Cost = "example" }
	peak := sweep.Options{Base: bench.Defaults()}
	peak.Base.Saturate = true
	for name, c := range map[string]struct {
		options sweep.Options
		most    float64 // of the duration on one CPU, that the search may take on two
	}{
		"end of the range": {rateSearch(t, "16k..256k", "p99<=1h", withCost), 0.6},
		"bisection":        {rateSearch(t, "16k..256k", "p99<=20ms", withCost), 0.75},
		"clients":          {peak, 0.95},
	} {
		want, alone, _ := searchWith(t, c.options, 1)
		for _, jobs := range []int{2, 7} {
			got, took, _ := searchWith(t, c.options, jobs)
			if got != want {
				t.Errorf("%s: %d CPUs give\n%s\nand one gives\n%s", name, jobs, got, want)
			}
			if share := float64(took) / float64(alone); share > c.most {
				t.Errorf("%s: %d CPUs need %.2f of the time of one, want at most %g", name, jobs, share, c.most)
			}
		}
	}
}

func TestSearchesAddNoRunsOnBusyCPUs(t *testing.T) {
	o := rateSearch(t, "64k..256k", "p99<=20ms", func(c *bench.Config) { c.Cost = "example" })
	twin := o.Curves[0]
	twin.Protocol = "twin"
	o.Curves = append(o.Curves, twin)
	_, _, needed := searchWith(t, o, 1)
	// The last curve may use the CPU of the other one for its last probe.
	if _, _, runs := searchWith(t, o, 2); runs > needed+1 {
		t.Errorf("two searches on two CPUs made %d runs, but need only %d", runs, needed)
	}
}
