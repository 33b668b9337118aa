package parallel

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/machine"
	"github.com/consbench/consbench/bench/result"
)

// simulation returns the configuration of a fake run that takes the given seconds.
func simulation(seed uint64, seconds int) bench.Config {
	cfg := bench.Defaults()
	cfg.Seed, cfg.Duration = seed, time.Duration(seconds)*time.Second
	return cfg
}

// timeline lets search use a scheduler. It returns the runs as "seed: start-end" in seconds, sorted by their seeds.
func timeline(t *testing.T, jobs int, limits machine.Memory, search func(s *Scheduler, need func(bench.Config))) (runs []string) {
	synctest.Test(t, func(t *testing.T) {
		var mu sync.Mutex
		begin := time.Now()
		run := func(ctx context.Context, cfg bench.Config, _ bench.Progress) (*result.File, error) {
			start := time.Since(begin)
			select {
			case <-time.After(cfg.Duration):
			case <-ctx.Done():
			}
			mu.Lock()
			defer mu.Unlock()
			runs = append(runs, fmt.Sprintf("%d: %g-%g", cfg.Seed, start.Seconds(), time.Since(begin).Seconds()))
			return &result.File{Runs: []result.Run{{Seed: cfg.Seed}}}, ctx.Err()
		}
		s := NewScheduler(t.Context(), newLimiter(jobs, limits, func() int64 { return Unmeasured }), run)
		defer s.Close()
		search(s, func(cfg bench.Config) {
			if file, err := s.Run(t.Context(), cfg, nil); err != nil || file.Runs[0].Seed != cfg.Seed {
				t.Errorf("seed %d got the result %+v and the error %v", cfg.Seed, file.Runs, err)
			}
		})
	})
	slices.Sort(runs)
	return runs
}

func TestScheduler(t *testing.T) {
	first, second, third, long := simulation(1, 2), simulation(2, 3), simulation(3, 3), simulation(4, 10)
	live := second
	live.Network = bench.NetworkTCP
	inTurn := func(guess bench.Config, needed ...bench.Config) func(*Scheduler, func(bench.Config)) {
		return func(s *Scheduler, need func(bench.Config)) {
			s.Expect("search", Guess{Config: guess})
			for _, cfg := range needed {
				need(cfg)
			}
		}
	}
	beforeBatch := func(guess Guess) func(*Scheduler, func(bench.Config)) {
		return func(s *Scheduler, need func(bench.Config)) {
			s.Expect("search", guess)
			need(first)
			_ = s.Each(context.Background(), 2, func(i int) error {
				time.Sleep(time.Duration(i) * time.Second)
				need([]bench.Config{second, third}[i])
				return nil
			})
			need(long)
		}
	}
	for name, c := range map[string]struct {
		jobs   int
		limits machine.Memory
		search func(*Scheduler, func(bench.Config))
		want   []string
	}{
		"right guess":   {2, machine.Memory{}, inTurn(second, first, second), []string{"1: 0-2", "2: 0-3"}},
		"one CPU":       {1, machine.Memory{}, inTurn(second, first, second), []string{"1: 0-2", "2: 2-5"}},
		"little memory": {2, machine.Memory{Shared: 3 * Unmeasured}, inTurn(second, first, second), []string{"1: 0-2", "2: 2-5"}},
		"live run":      {2, machine.Memory{}, inTurn(live, first, live), []string{"1: 0-2", "2: 2-5"}},
		"unused guess":  {2, machine.Memory{}, inTurn(long, first), []string{"1: 0-2", "4: 0-2"}},
		"replaced guess": {2, machine.Memory{}, func(s *Scheduler, need func(bench.Config)) {
			inTurn(long, first)(s, need)
			inTurn(third, second, third)(s, need)
		}, []string{"1: 0-2", "2: 2-5", "3: 2-5", "4: 0-2"}},
		"busy CPUs": {2, machine.Memory{}, func(s *Scheduler, need func(bench.Config)) {
			_ = s.Each(context.Background(), 2, func(i int) error {
				s.Expect(i, Guess{Config: long})
				need([]bench.Config{first, second}[i])
				return nil
			})
		}, []string{"1: 0-2", "2: 0-3", "4: 2-3"}},
		"needed runs come first": {
			2, machine.Memory{}, beforeBatch(Guess{Config: long}), []string{"1: 0-2", "2: 2-5", "3: 3-6", "4: 0-3", "4: 6-16"},
		},
		"firm guess": {
			2, machine.Memory{}, beforeBatch(Guess{Config: long, Firm: true}), []string{"1: 0-2", "2: 2-5", "3: 5-8", "4: 0-10"},
		},
	} {
		if got := timeline(t, c.jobs, c.limits, c.search); !slices.Equal(got, c.want) {
			t.Errorf("%s: got the runs %q, want %q", name, got, c.want)
		}
	}
}

func TestDiscardedRunLeavesNoDiagram(t *testing.T) {
	diagram := filepath.Join(t.TempDir(), "diagram")
	run := func(context.Context, bench.Config, bench.Progress) (*result.File, error) {
		verdict := result.Verdict{Checks: []result.Check{{Drawing: diagram}}}
		if err := os.WriteFile(diagram, nil, 0o600); err != nil {
			t.Error(err)
		}
		return &result.File{Runs: []result.Run{{Verdict: verdict}}}, nil
	}
	s := NewScheduler(t.Context(), newLimiter(2, machine.Memory{}, machine.RuntimeMemory), run)
	s.Expect("search", Guess{Config: simulation(1, 1)})
	s.Close()
	if _, err := os.Stat(diagram); !os.IsNotExist(err) {
		t.Errorf("the diagram remains: %v", err)
	}
}
