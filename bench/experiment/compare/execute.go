package compare

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// maxFailures is the number of failed runs after which a side without a good run is abandoned. Each failure
// can take a minute.
const maxFailures = 3

// maxBatch is the highest number of seeds whose whole results are in memory at a time.
const maxBatch = 50

// fresh runs the sides that are not recorded files.
func (r *runner) fresh() error {
	switch {
	case !slices.ContainsFunc(r.sides, func(s Side) bool { return s.File == nil }):
		return nil
	case r.c.Exact:
		return r.simulate()
	}
	if err := r.warmUp(); err != nil {
		return err
	}
	for pair := range r.c.Pairs {
		sampler := r.sampler(func(int) string { return fmt.Sprintf("pair %d of %d", pair+1, r.c.Pairs) })
		if _, err := r.inTurn(sampler, pair); err != nil {
			return err
		}
	}
	return nil
}

// sampler returns a sampler for the sides that are neither recorded nor abandoned. label names a pair in progress
// reports.
func (r *runner) sampler(label func(pair int) string) *paired.Sampler {
	var reporting sync.Mutex
	sampler := &paired.Sampler{Jobs: r.o.Jobs}
	for i, side := range r.sides {
		source := paired.Source(func(ctx context.Context, cfg bench.Config) (*result.File, error) {
			return r.o.Run(ctx, cfg, func(u bench.Update) {
				if r.c.Exact && r.o.CountsAllocations && u.Phase == bench.Measuring {
					return // The allocations of a report would count as those of the run.
				}
				reporting.Lock()
				defer reporting.Unlock()
				u.Protocol = label(int(cfg.Seed-side.Config.Seed)) + ", " + side.Name
				r.o.Progress(u)
			})
		})
		if side.Source != nil {
			source = func(ctx context.Context, cfg bench.Config) (*result.File, error) {
				cfg.Saturate = false // The search has chosen the clients, and another binary would repeat it.
				return side.Source.Checked()(ctx, cfg)
			}
		}
		if side.File != nil || abandoned(&r.c.Sides[i]) {
			source = nil
		} else if r.c.Exact {
			source = source.Within(r.limiter)
		}
		sampler.Sides = append(sampler.Sides, paired.Side{Config: side.Config, Source: source})
	}
	return sampler
}

// inTurn executes and records a pair of live runs. No run follows one that has left an external cluster unhealthy.
func (r *runner) inTurn(sampler *paired.Sampler, pair int) (runs []*paired.Run, _ error) {
	if r.unhealthy {
		return nil, r.interrupted()
	}
	for run := range sampler.Runs(r.ctx, pair, pair+1) {
		runs = append(runs, run)
		r.record(run)
		r.offerInterim()
		if err := r.interrupted(run); err != nil || r.unhealthy {
			return runs, err
		}
	}
	return runs, nil
}

func firstSeed(int) string { return "first seed" }

// simulate runs the pilot, plans the other seeds and runs them.
func (r *runner) simulate() error {
	// Set GOGC once, because parallel runs would overwrite each other's setting.
	defer debug.SetGCPercent(debug.SetGCPercent(r.sides[0].Config.GOGC))
	r.limiter = parallel.NewLimiter(r.o.Jobs)
	sampler := r.sampler(firstSeed)
	sampler.Jobs = 1
	first := slices.Collect(sampler.Runs(r.ctx, 0, 1))
	var p pilot
	for _, run := range lists.Filter(first, (*paired.Run).IsCorrect) {
		p.observe(run.Result())
		p.rate = max(p.rate, LoadOf(run.Result(), &run.Config))
	}
	done := 1
	pilots, pilotDuration := first, r.sides[0].Config.Duration
	if r.o.ChooseDuration && p.runs == len(r.sides) && r.lengthen(&p) { // a run that is not good is never discarded
		done, first = 0, nil
	}
	if r.o.ChooseSeeds {
		seeds := p.seeds()
		if p.runs < len(pilots) { // the work of a run that is not good is unknown, and may be large
			seeds = stat.MinPairs
		}
		r.c.Pairs = max(r.c.Pairs, min(seeds, r.pairable()))
	}
	for _, run := range first {
		r.record(run)
	}
	if err := r.interrupted(first...); err != nil {
		return err
	}
	err := r.addSeeds(done)
	if isUnreplaced := done == 0 && !slices.ContainsFunc(r.c.Sides, hasFinishedRun); err != nil && isUnreplaced {
		r.restore(pilots, pilotDuration)
	}
	return err
}

func hasFinishedRun(s result.Side) bool { return len(s.Samples) > s.Interrupted }

// restore records the pilot of a comparison that was interrupted before any of its longer runs had finished.
func (r *runner) restore(pilots []*paired.Run, duration time.Duration) {
	r.setDuration(duration)
	for _, run := range pilots {
		side := &r.c.Sides[run.Side]
		side.Samples, side.Interrupted = nil, 0
		r.record(run)
	}
}

// addSeeds runs the planned seeds after those that are done.
func (r *runner) addSeeds(done int) error {
	for {
		planned := r.c.Pairs
		if r.awaitsFailovers() {
			planned = max(planned, min(seedsForFailovers(r.c, done), r.pairable()))
		}
		if done >= planned {
			return nil
		}
		until := min(planned, done+maxBatch)
		if slices.ContainsFunc(r.c.Sides, func(s result.Side) bool { return s.Good == 0 && s.Failed > 0 && s.Failed < maxFailures }) {
			until = done + 1 // the side may have to be abandoned
		}
		sampler := r.sampler(func(pair int) string { return fmt.Sprintf("seed %d of %d", pair+1, planned) })
		r.preferShortRuns(sampler)
		runs := slices.Collect(sampler.Runs(r.ctx, done, until))
		r.account(runs, until-done)
		done, r.c.Pairs = until, planned
		for _, run := range runs {
			r.record(run)
		}
		r.offerInterim()
		if err := r.interrupted(runs...); err != nil {
			return err
		}
	}
}

// awaitsFailovers reports whether seeds are added until there are enough failovers to compare. [Decide] does that for
// the rows of a table. The user's number of pairs is final if the user's metrics do not include a failover.
func (r *runner) awaitsFailovers() bool {
	showsFailovers := len(r.o.Metrics) == 0 || slices.ContainsFunc(r.o.Metrics, isFailover)
	return r.c.Looks == 0 && (r.o.ChooseSeeds || showsFailovers)
}

// extend runs further seeds of a row of a table, until it has the given number.
func (r *runner) extend(seeds int) error {
	defer debug.SetGCPercent(debug.SetGCPercent(r.sides[0].Config.GOGC))
	done := r.c.Pairs
	r.c.Pairs = seeds
	err := r.addSeeds(done)
	if err == nil && seeds == wholeSeeds && r.o.ShortenRuns {
		r.shorten()
	}
	r.finish()
	return err
}

// account adds the work of runs, which have the given number of seeds, to that of the comparison.
func (r *runner) account(runs []*paired.Run, seeds int) {
	var work float64
	for _, run := range runs {
		if run.Result() != nil {
			ofRun, _ := Needs(run.Result())
			work += ofRun
		}
	}
	r.work += work
	r.seedWork = work / float64(seeds)
}

// lengthen gives all sides the duration that the pilot calls for, and reports whether that is longer than
// before.
func (r *runner) lengthen(p *pilot) bool {
	cfg := r.sides[0].Config
	for i := range r.sides { // All sides get one duration, so the busiest one limits it.
		p.forStalls = max(p.forStalls, r.sides[i].Config.DurationForStalls(p.rate))
	}
	longer := p.lengthen(&cfg)
	if longer == cfg.Duration {
		return false
	}
	r.setDuration(longer)
	return true
}

// setDuration gives all sides one duration.
func (r *runner) setDuration(d time.Duration) {
	for i := range r.sides {
		r.sides[i].Config.Duration = d
		r.c.Sides[i].Config = r.sides[i].Config.Saved()
	}
}

func abandoned(s *result.Side) bool { return s.Good == 0 && s.Failed >= maxFailures }

// record adds the outcome of a run to the comparison.
func (r *runner) record(run *paired.Run) {
	switch {
	case run.Result() != nil:
		if !r.ran {
			r.c.Environment, r.ran = run.File.Environment, true
		}
		if r.sides[run.Side].Source != nil { // It may be another version of consbench.
			r.c.Sides[run.Side].Definitions = run.File.Environment.Definitions
		}
		figures := run.Result()
		r.unhealthy = figures.Health.Worse()
		s := SampleWithRegions(figures, &r.sides[run.Side].Config, run.Pair)
		s.UntilHealed = outageUntilHealed(figures, &r.sides[run.Side].Config)
		if r.c.Exact && !r.o.CountsAllocations {
			DropProcessWide(&s)
		}
		r.lastEvent = max(r.lastEvent, lastEvent(figures))
		if r.short > 0 { // A run that was repeated whole had a long outage, so its other figures would not be typical.
			keepFailovers(&s)
		}
		r.add(run.Side, s, figures)
	case run.Err != nil && !errors.Is(run.Err, bench.ErrInterrupted):
		s := result.Sample{Pair: run.Pair, Seed: run.Config.Seed, Status: result.Failed, Detail: run.Err.Error()}
		if r.ran && errors.Is(run.Err, cluster.ErrUnhealthy) { // The problem appeared after an earlier run.
			s.Unhealthy, r.unhealthy = run.Err.Error(), true
		}
		r.add(run.Side, s, nil)
	}
}

// interrupted returns [bench.ErrInterrupted] if the comparison or one of the runs was interrupted.
func (r *runner) interrupted(runs ...*paired.Run) error {
	if r.ctx.Err() != nil || slices.ContainsFunc(runs, func(run *paired.Run) bool { return errors.Is(run.Err, bench.ErrInterrupted) }) {
		r.c.Interrupted = true
		return bench.ErrInterrupted
	}
	return nil
}
