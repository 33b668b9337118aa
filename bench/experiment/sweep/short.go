package sweep

import (
	"cmp"
	"context"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/overload"
	"github.com/consbench/consbench/bench/support/lists"
)

// A simulated search locates its bounds with short runs, and then repeats the bounds at full length. A short run that
// misleads it therefore costs time, but cannot become the answer.
const (
	// shortestRun gives each quarter of a run one interval of the time series, as the test for overload requires.
	shortestRun = 400 * time.Millisecond
	// leastSaving is the factor by which short runs must be cheaper to pay for the repetition of the bounds.
	leastSaving = 3
)

// shortDuration returns the duration of a short run at a value, or 0 if the value needs a full run.
func (r *runner) shortDuration(curve int, v Value) time.Duration {
	cfg, err := r.o.Curves[curve].Config(v)
	rate := cmp.Or(cfg.Rate, r.throughputBefore(curve, v))
	if err != nil || !r.virtual || rate == 0 || cfg.Saturate || cfg.Cold || !stretchable(&cfg, r.o.Objective) {
		return 0
	}
	commands := float64(searchCommands)
	for _, t := range r.o.Objective {
		if _, q, is := percentile(t.Metric); is {
			commands = max(commands, samplesFor(q))
		}
	}
	response := cfg.Trip() + cfg.SlowSync() + cfg.ApplyLatency + cfg.ExtraWait()
	need := longestNeed(steadyLoad{&cfg, rate}.need(r.boundAccuracy()), needForSyncs(&cfg, r.boundAccuracy()))
	short := max(shortestRun, overload.DecisiveTrips*response, need.Duration)
	short = roundUp(max(short.Seconds(), commands/rate), longestSimulated)
	if leastSaving*short > cfg.Duration {
		return 0
	}
	return short
}

// throughputBefore estimates the rate of a closed loop at v from the nearest point towards the start of the search. It is
// 0 if there is none.
func (r *runner) throughputBefore(curve int, v Value) (rate float64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, p := range r.file.Curves[curve].Points {
		if r.o.FindMin && *p.Number > v.Number {
			return p.Values["throughput"].Median
		}
		if !r.o.FindMin && *p.Number < v.Number {
			rate = p.Values["throughput"].Median
		}
	}
	return rate
}

// sampleBriefly is like sample for a short run, which is neither lengthened nor followed by a probe.
func (r *runner) sampleBriefly(ctx context.Context, of subject, cfg *bench.Config, j job) (result.SweepSample, *result.Run, error) {
	run, err := r.execute(ctx, of, *cfg)
	if err != nil {
		return result.SweepSample{}, nil, err
	}
	s := sampleOf(run, cfg, j.rep)
	addRegional(&s.Sample, run, &r.o)
	return s, run, nil
}

// repeatInFull continues a search until neither of its bounds rests on a short run.
func (r *runner) repeatInFull(ctx context.Context, curve int, s *search) error {
	isShort := func(v Value) bool { return r.point(curve, v.Text).Short }
	if isShort(s.bounds().best) {
		if err := s.widen(); err != nil {
			return err
		}
	}
	s.meets = func(v Value) (bool, error) { return r.meets(ctx, curve, v, r.o.Repeat) }
	s.announce = r.expectSteps(curve, s, r.o.Repeat)
	s.markStale(isShort)
	// The bounds run in parallel here, and the search then finds their runs.
	bounds := lists.Filter([]Value{s.bounds().best, s.bounds().above}, isShort)
	r.expectBounds(curve, bounds)
	if err := r.scheduler.Each(ctx, len(bounds), func(i int) error { return r.extend(ctx, curve, bounds[i], r.o.Repeat, 0) }); err != nil {
		return err
	}
	return s.narrow()
}
