package sweep

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

const (
	// boundRuns is the usual cost of searching again: about eight steps of a few seeds, and the long run.
	boundRuns = 25
	// longRep is the repetition of the long run. No other run of a search has its seed.
	longRep = MaxRuns
)

// errNoFigures means that the long run can neither confirm nor refute an answer.
var errNoFigures = errors.New("the long run has no valid result")

// boundSearch is the simulated search of --find-max for one curve.
type boundSearch struct {
	*runner
	curve  int
	search *search

	fresh *result.FreshRuns // the test of the answer on fresh seeds
	long  result.SweepPoint // the last long run, as a point of its own
}

// confirmBound tests the answer of a simulated search on fresh seeds and in a long run. It returns the result of the
// first test, and the duration to try if the second one failed.
func (r *runner) confirmBound(ctx context.Context, curve int, s *search) (*result.FreshRuns, *result.Need, error) {
	b := &boundSearch{runner: r, curve: curve, search: s}
	var err error
	if b.fresh, err = r.confirmWithSeeds(ctx, curve, s); err != nil {
		return nil, nil, err
	}
	toTry, err := r.planners[curve].confirm(ctx, b, effort{runs: boundRuns, lengthens: r.o.ChooseDuration, retries: true})
	if errors.Is(err, errNoFigures) {
		toTry, err = configOf(&b.long).Duration, nil
	}
	if toTry > 0 {
		return b.fresh, &result.Need{Duration: toTry, Cause: result.NeedConfirmation}, nil
	}
	return b.fresh, nil, err
}

// configOf returns the configuration of a point that the sweep has run.
func configOf(p *result.SweepPoint) *config.Config {
	cfg, _ := config.Read(p.Config) // The sweep wrote it.
	return &cfg
}

func (b *boundSearch) answer() (time.Duration, float64) {
	best := b.search.bounds().best
	if best.Text == "" {
		return 0, 0
	}
	p := b.point(b.curve, best.Text)
	cfg := configOf(&p)
	limitsTotal := func(t stat.Threshold) bool { return t.Metric.IsTotal() && t.Limit > 0 }
	if !stretchable(cfg, b.o.Objective) || slices.ContainsFunc(b.o.Objective, limitsTotal) {
		return 0, 0
	}
	return cfg.Duration, b.workAt(b.curve, best)
}

func (b *boundSearch) holdsFor(ctx context.Context, duration time.Duration) (bool, error) {
	best := b.search.bounds().best
	b.long = newPoint(best)
	j := job{SweepPlace: result.SweepPlace{Curve: b.curve}, rep: longRep, duration: duration}
	if err := b.one(ctx, j, best, func() *result.SweepPoint { return &b.long }); err != nil {
		return false, err
	}
	switch {
	case b.long.Incorrect > 0:
		b.refute()
		return false, &result.OutcomeError{Outcome: result.OutcomeIncorrect, Reason: b.long.Samples[0].Detail}
	case b.long.Good == 0:
		return false, errNoFigures
	}
	holds := missed(&b.long, b.o.Objective) == ""
	if holds && configOf(&b.long).Random() {
		b.fresh = cmp.Or(b.fresh, &result.FreshRuns{Runs: 1, Met: 1, Holds: true})
	}
	return holds, nil
}

// refute makes the answer the upper bound, and replaces its runs with the long one.
func (b *boundSearch) refute() {
	best := b.search.bounds().best
	b.search.refute(best)
	b.long.Met = new(false)
	b.long.Why = missed(&b.long, b.o.Objective) + " in a run of " + workload.FormatDuration(configOf(&b.long).Duration)
	b.mu.Lock()
	defer b.mu.Unlock()
	*b.file.Curves[b.curve].PointAt(best.Text) = b.long
}

// searchAgain needs only a few seeds, and no batch of fresh ones, because the next long run takes their place.
func (b *boundSearch) searchAgain(ctx context.Context, duration time.Duration) error {
	before, _ := b.answer()
	b.refute()
	if duration > before {
		b.search.thinOut()
		b.mu.Lock()
		b.shortest[b.curve] = duration
		for _, p := range lists.Pointers(b.file.Curves[b.curve].Points) {
			p.Short = p.Short || *p.Number < *b.long.Number
		}
		b.mu.Unlock()
	}
	seeds := b.o.Repeat
	if configOf(&b.long).Random() {
		seeds = max(seeds, fewestSeeds)
	}
	b.fresh = nil
	b.search.meets = func(v Value) (bool, error) { return b.meets(ctx, b.curve, v, seeds) }
	if err := b.search.widen(); err != nil {
		return err
	}
	return b.narrowWith(ctx, b.curve, b.search, seeds)
}
