package diagnosis

import (
	"context"
	"fmt"
	"sync"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// keptMetrics are the figures that a diagnosis keeps of each run. They include every goal.
var keptMetrics = []string{"throughput", "response.p50", "response.p99", "response.mean", "unavailable", "write.unavailable"}

// simulate runs the base and the given trials until each has the given number of seeds.
func (d *diagnoser) simulate(ctx context.Context, stage string, trials []*trial, seeds int) {
	trials = append([]*trial{d.base}, trials...)
	missing := func(t *trial) int { return max(seeds-len(t.samples), 0) }
	done, total := 0, lists.SumOf(trials, missing)
	var mu sync.Mutex
	report := func(finished int) {
		mu.Lock()
		defer mu.Unlock()
		done += finished
		d.o.Progress(fmt.Sprintf("%s: %d of %d runs done", stage, done, total))
	}
	var group sync.WaitGroup
	for _, t := range trials {
		first := len(t.samples)
		t.samples = append(t.samples, make([]result.Sample, missing(t))...)
		for pair := first; pair < seeds; pair++ {
			group.Go(func() {
				t.samples[pair] = d.execute(ctx, t.config, pair, func(bench.Update) { report(0) })
				report(1)
			})
		}
	}
	group.Wait()
	for _, t := range trials {
		t.Sample = t.samples[0]
	}
}

// execute waits for its turn, and runs cfg with the seed of a pair.
func (d *diagnoser) execute(ctx context.Context, cfg config.Config, pair int, progress bench.Progress) result.Sample {
	cfg.Seed += uint64(pair)
	failure := func(status string, err error) result.Sample {
		return result.Sample{Pair: pair, Seed: cfg.Seed, Status: status, Detail: err.Error()}
	}
	if err := cfg.Validate(d.o.Protocols); err != nil { // The change has left the range of a setting.
		return failure(result.Failed, err)
	}
	release := d.limiter.Acquire(parallel.RunMemory(&cfg))
	defer release()
	if ctx.Err() != nil {
		return failure(result.Unfinished, bench.ErrInterrupted)
	}
	switch file, err := d.o.Run(ctx, cfg, progress); {
	case file != nil && len(file.Runs) > 0:
		return sampleOf(&file.Runs[0], &cfg, pair)
	case err != nil && ctx.Err() == nil:
		return failure(result.Failed, err)
	}
	return failure(result.Unfinished, bench.ErrInterrupted)
}

// sampleOf returns the part of a run that a diagnosis needs.
func sampleOf(run *result.Run, cfg *config.Config, pair int) result.Sample {
	all := compare.SampleOf(run, cfg, pair)
	s := result.Sample{
		Pair: pair, Seed: all.Seed, Status: all.Status, Detail: all.Detail, Faults: all.Faults, Caused: all.Caused,
		OrdinaryGap: all.OrdinaryGap, Findings: all.Findings, Limit: all.Limit,
	}
	s.SetState(all.State, all.Overload)
	if s.Status == result.Good {
		s.Values = map[string]float64{}
		for _, metric := range keptMetrics {
			compare.AddValue(&s, run, metric)
		}
	}
	return s
}
