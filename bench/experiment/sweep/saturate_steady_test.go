package sweep_test

import (
	"context"
	"math"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/sweep"
	"github.com/consbench/consbench/bench/result"
)

// searchPeak searches a fake simulation that keeps a resource busy, and returns the final run with its need.
func searchPeak(
	t *testing.T, cfg bench.Config, budget float64, busy result.Resource, throughput func(clients int, seconds float64) float64,
) (bench.Config, result.Need) {
	t.Helper()
	o := sweep.Options{Budget: budget}
	o.Run = func(_ context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
		run := result.Run{Verdict: result.Verdict{Correct: true}, Measured: int64(cfg.Duration)}
		run.Throughput = throughput(cfg.Clients, cfg.Duration.Seconds())
		run.Totals.Events = uint64(10 * run.Throughput * cfg.Duration.Seconds())
		run.Limit = &result.Bottleneck{Resource: busy, Busy: 1}
		run.Latency.Response.Mean = new(1e9 * float64(cfg.Clients) / run.Throughput)
		return &result.File{Runs: []result.Run{run}}, nil
	}
	found, err := sweep.FindCapacities(t.Context(), o, []string{"raft"}, []bench.Config{cfg})
	if err != nil {
		t.Fatal(err)
	}
	cfg.Clients = found[0].Clients
	sweep.SuitPeak(&cfg, found, true, true)
	return cfg, found[0].Need
}

func TestPeakWithPacketsIsConfirmedForAMinute(t *testing.T) {
	for name, c := range map[string]struct {
		later, budget float64 // the throughput after 40 seconds, and the work that a run may take
		isUncertain   bool
	}{
		"steady":       {1e4, 1e8, false},
		"late drop":    {5e3, 1e8, true},
		"small budget": {1e4, 1e4, true},
	} {
		cfg := bench.Defaults()
		cfg.Packets = config.SimulatedPackets
		throughput := func(clients int, seconds float64) float64 {
			early := min(seconds, 40) / seconds
			return (early*1e4 + (1-early)*c.later) * min(float64(clients)/64, 1)
		}
		final, need := searchPeak(t, cfg, c.budget, result.ResourceLink, throughput)
		isRight := math.Abs(throughput(final.Clients, final.Duration.Seconds())/throughput(64, 60)-1) < 0.1
		isMarked := need.IsUnmet(final.Duration)
		if isMarked != c.isUncertain || isMarked && need.Duration < time.Minute || !isMarked && !isRight {
			t.Errorf("%s: a run of %v needs %v", name, final.Duration, need)
		}
	}
}

// TestHalfEmptySyncsDoNotEndTheSearch has entries that fill up only after a flat step.
func TestHalfEmptySyncsDoNotEndTheSearch(t *testing.T) {
	cfg := bench.Defaults()
	cfg.Storage, cfg.Fsync = config.StorageDisk, "always"
	final, _ := searchPeak(t, cfg, 0, result.ResourceDisk, func(clients int, _ float64) float64 {
		if clients < 256 {
			return 100 * float64(min(clients, 4))
		}
		return 2000
	})
	if final.Clients < 256 {
		t.Errorf("the search chose %d clients, want at least 256", final.Clients)
	}
}

// TestOverstatedProbesAreRepeated has short runs of few clients that miss the pauses for snapshots.
func TestOverstatedProbesAreRepeated(t *testing.T) {
	cfg := bench.Defaults()
	cfg.Storage, cfg.DiskBandwidth, cfg.KeyDistribution, cfg.Keys, cfg.Size = config.StorageDisk, 1e6, "uniform", 1000, 2000
	cfg.Retain, cfg.Window = 1<<20, 1<<20
	final, need := searchPeak(t, cfg, 0, result.ResourceLink, func(clients int, seconds float64) float64 {
		if clients <= 16 && seconds > 15 {
			return 25 * float64(clients)
		}
		return 40 * float64(min(clients, 16))
	})
	if final.Clients <= 16 {
		t.Errorf("the search chose %d clients for %v and needs %v, want more than 16", final.Clients, final.Duration, need)
	}
}
