package paired

import (
	"context"
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/result"
)

// Source returns the result of a configuration that has one protocol and one seed. It may run it in this process, in a
// worker or in another binary, or look it up. A run that is incorrect or incomplete is a result and not an error.
//
// A [Sampler] with several jobs calls the source of a simulation concurrently.
type Source func(context.Context, bench.Config) (*result.File, error)

// ErrWrongSeed reports that a source has returned the run of another seed than the requested one.
var ErrWrongSeed = errors.New("the run has another seed than the requested one")

// Checked returns a source that discards the runs of other seeds. They form no pairs, and copies of one run would look
// like evidence without noise.
func (s Source) Checked() Source {
	return func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		run := Run{Config: cfg}
		run.File, run.Err = s(ctx, cfg)
		if got := run.Result(); got != nil && got.Seed != cfg.Seed {
			return nil, fmt.Errorf("%w: %d instead of %d", ErrWrongSeed, got.Seed, cfg.Seed)
		}
		return run.File, run.Err
	}
}

// Within returns a source that waits until the limiter has a CPU and enough memory for each run.
func (s Source) Within(limiter *parallel.Limiter) Source {
	return func(ctx context.Context, cfg bench.Config) (*result.File, error) {
		release := limiter.Acquire(parallel.RunMemory(&cfg))
		defer release()
		if ctx.Err() != nil {
			return nil, bench.ErrInterrupted
		}
		return s(ctx, cfg)
	}
}
