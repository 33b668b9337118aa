package paired

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
)

// counting returns a correct run with 100 responses per second.
func counting(_ context.Context, cfg bench.Config) (*result.File, error) {
	run := result.Run{Seed: cfg.Seed, Verdict: result.Verdict{Correct: true, Checks: []result.Check{{OK: true}}}}
	run.Latency.Response.Count = uint64(100 * cfg.Duration.Seconds())
	return &result.File{Runs: []result.Run{run}}, nil
}

func sideOf(source Source) Side {
	return Side{Config: bench.Config{Network: bench.NetworkSim, Seed: 10, Duration: time.Second}, Source: source}
}

// order returns the side and the seed of each run, such as A10.
func order(t *testing.T, s Sampler, first, end int) (all []string) {
	for run := range s.Runs(t.Context(), first, end) {
		all = append(all, fmt.Sprintf("%c%d", 'A'+run.Side, run.Result().Seed))
	}
	return all
}

func TestRaceSamplerInterleavesTheSidesWhateverItsJobs(t *testing.T) {
	want := []string{"A10", "B10", "A10", "B10", "B11", "A11", "B12", "A12", "A13", "B13"}
	for _, jobs := range []int{1, 4} {
		s := Sampler{Sides: []Side{sideOf(counting), sideOf(counting)}, Jobs: jobs}
		if got := order(t, s, WarmUp, 4); !slices.Equal(got, want) {
			t.Errorf("%d jobs: got %v, want %v", jobs, got, want)
		}
	}
}

func TestSamplerLeavesOutTheRunsThatASideHas(t *testing.T) {
	s := Sampler{Sides: []Side{sideOf(counting), sideOf(nil), sideOf(counting)}}
	s.Sides[0].Has = 2
	if got, want := order(t, s, 0, 3), []string{"C10", "C11", "C12", "A12"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestCheckedSourceDiscardsTheRunOfAnotherSeed(t *testing.T) {
	alwaysFirst := Source(func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		cfg.Seed = 10
		return counting(ctx, cfg)
	})
	s := Sampler{Sides: []Side{sideOf(alwaysFirst.Checked())}}
	for run := range s.Runs(t.Context(), 0, 2) {
		isDiscarded := errors.Is(run.Err, ErrWrongSeed) && run.Result() == nil
		if isDiscarded != (run.Pair == 1) {
			t.Errorf("pair %d has the error %v", run.Pair, run.Err)
		}
	}
}

func TestSamplerStopsASideThatHasEnough(t *testing.T) {
	s := Sampler{Sides: []Side{sideOf(counting), sideOf(counting)}}
	s.Sides[0].Wants = 1
	if got, want := order(t, s, 0, 3), []string{"A10", "B10", "B11", "B12"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLiveRunsStartOnlyWhenTheyAreNeeded(t *testing.T) {
	calls := 0
	side := sideOf(func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		calls++
		return counting(ctx, cfg)
	})
	side.Config.Network = bench.NetworkInproc
	s := Sampler{Sides: []Side{side}, Jobs: 8}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	for run := range s.Runs(ctx, 0, 5) {
		if isInterrupted := errors.Is(run.Err, bench.ErrInterrupted); isInterrupted != (run.Pair > 0) {
			t.Errorf("pair %d has the error %v", run.Pair, run.Err)
		}
		cancel()
	}
	if calls != 1 {
		t.Errorf("the source was called %d times", calls)
	}
}

func TestFitLengthensAllSidesButNeverReplacesAFailure(t *testing.T) {
	needed := func(run *Run) time.Duration {
		return Lengthen(&run.Config, []float64{Shortfall(0.99, run.Result().Latency.Response.Count)}, UpTo(time.Minute))
	}
	s := Sampler{Sides: []Side{sideOf(counting), sideOf(counting)}}
	runs := s.Fit(t.Context(), needed)
	if len(runs) != 2 || runs[1].Config.Duration != 15*time.Second || s.Sides[0].Config.Duration != 15*time.Second {
		t.Errorf("%d runs last %v", len(runs), runs[0].Config.Duration)
	}
	failing := func(context.Context, bench.Config) (*result.File, error) { return nil, errors.New("no leader") }
	s = Sampler{Sides: []Side{sideOf(counting), sideOf(failing)}}
	if runs = s.Fit(t.Context(), needed); runs[1].Err == nil || s.Sides[0].Config.Duration != time.Second {
		t.Errorf("after a failure, the error is %v and runs last %v", runs[1].Err, s.Sides[0].Config.Duration)
	}
}
