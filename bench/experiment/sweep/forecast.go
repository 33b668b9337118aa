package sweep

import (
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// This file tells the scheduler which runs a simulated search may need next. A wrong guess only wastes an idle CPU, so
// nothing here may change the state of a search.

// The owners of the guesses of a curve. Each replaces only its own.
type (
	nextStepsOf int // the runs of the value that is being tried, and of those that may follow it
	longRunOf   int // the long run and its probe
)

// forecast returns up to n values that the search may try after v, the most likely one first.
func (s *search) forecast(v Value, n int) (values []Value) {
	type step struct {
		search search
		value  Value
	}
	for steps := []step{{*s, v}}; len(steps) > 0 && len(values) < n; steps = steps[1:] {
		for _, met := range steps[0].search.outcomesOf(steps[0].value) {
			after := steps[0].search
			after.tried = slices.Clone(after.tried)
			after.record(try{v: steps[0].value, met: met})
			if next := after.next(); next.Text != "" && next != v && !slices.Contains(values, next) {
				values = append(values, next)
				steps = append(steps, step{after, next})
			}
		}
	}
	return values[:min(n, len(values))]
}

// outcomesOf returns whether v may meet the objective, with the more likely outcome first.
func (s *search) outcomesOf(v Value) []bool {
	if len(s.tried) == 0 {
		return []bool{true}
	}
	switch above := s.bounds().above; {
	case above.Text == "": // Only the last of many doublings misses.
		return []bool{true}
	case s.precedes(v.Number, above.Number):
		return []bool{true, false}
	}
	return []bool{false}
}

// expectSteps returns the function for [search.announce] while each value gets the given number of full runs. That is
// 0 while they may get a short run instead.
func (r *runner) expectSteps(curve int, s *search, runs int) func(Value) {
	if r.scheduler.Jobs() == 1 {
		return nil
	}
	return func(v Value) {
		if len(s.tried) > 0 && v != s.bounds().best {
			r.scheduler.Expect(longRunOf(curve)) // The answer is in doubt again.
		}
		guesses := r.guessMissingRuns(curve, v, runs)
		if len(guesses) == 0 { // The next step follows at once.
			return
		}
		for _, next := range s.forecast(v, r.scheduler.Jobs()-1) {
			guesses = append(guesses, r.guessMissingRuns(curve, next, runs)...)
		}
		r.scheduler.Expect(nextStepsOf(curve), guesses...)
	}
}

// expectBounds guesses the full runs of bounds that have had a short one.
func (r *runner) expectBounds(curve int, bounds []Value) {
	var guesses []parallel.Guess
	for _, v := range bounds {
		guesses = append(guesses, r.guessMissingRuns(curve, v, r.o.Repeat)...)
	}
	r.scheduler.Expect(nextStepsOf(curve), guesses...)
}

// guessMissingRuns returns the first of the runs that a value still needs. See [runner.expectSteps] for runs.
func (r *runner) guessMissingRuns(curve int, v Value, runs int) (guesses []parallel.Guess) {
	place, p := result.SweepPlace{Curve: curve}, r.point(curve, v.Text)
	if runs == 0 && len(p.Samples) == 0 {
		if short := r.shortDuration(curve, v); short > 0 {
			return r.guessRuns(job{SweepPlace: place, duration: short, short: true}, v)
		}
	}
	first := fullRuns(&p)
	if first >= r.o.Repeat && r.mustMiss(&p, runs) {
		return nil
	}
	for rep := first; rep < min(max(runs, r.o.Repeat), first+r.scheduler.Jobs()); rep++ {
		guesses = append(guesses, r.guessRuns(job{SweepPlace: place, rep: rep}, v)...)
	}
	return guesses
}

// guessRuns returns the first run of a job, and the probe that will probably follow it.
func (r *runner) guessRuns(j job, v Value) []parallel.Guess {
	cfg, err := r.o.Curves[j.Curve].Config(v)
	if err != nil || cfg.Saturate { // The clients are not known yet.
		return nil
	}
	r.applyJob(&cfg, j)
	if j.short {
		return []parallel.Guess{{Config: cfg}}
	}
	r.lengthenInAdvance(&cfg, j.Curve)
	guesses := []parallel.Guess{{Config: cfg}}
	latest := r.planners[j.Curve].latest.Load()
	if _, isProbed := r.earlierProbe(r.name(j.Curve, v), j.rep); isProbed || latest == nil {
		return guesses
	}
	steady := result.Run{Measured: int64(cfg.Duration), Latency: latest.Latency}
	steady.Commands.Offered = uint64(cfg.Rate * cfg.Duration.Seconds())
	steady.Commands.Acknowledged = steady.Commands.Offered
	reusesProbe := j.rep >= r.o.Repeat && j.rep < longRep // The first run of the value will have had one.
	if !reusesProbe && r.needsProbe(&steady, &cfg, j.rep) {
		guesses = append(guesses, parallel.Guess{Config: r.probeFor(&steady, cfg, j.rep)})
	}
	return guesses
}

// expectEndToHold guesses the long run of a search that has reached the end of its range. Unlike the result of a
// bisection, that value is rarely so close to the limit that further runs refute it.
func (b *boundSearch) expectEndToHold() {
	bounds := b.search.bounds()
	if bounds.best.Text == "" || bounds.above.Text != "" {
		return
	}
	runs := b.o.Repeat
	if _, work := b.fullAnswer(); work > 0 && b.isRandom(b.curve, bounds.best) {
		batch, mayEndEarly := b.batchOfSeeds(work)
		if runs = batch; !mayEndEarly {
			runs += batch
		}
	}
	b.expectLongRun(runs)
}

// expectLongRun guesses the long run that follows if the answer holds until it has the given number of full runs.
func (b *boundSearch) expectLongRun(runs int) {
	duration, work := b.fullAnswer()
	if duration == 0 {
		return
	}
	best := b.search.bounds().best
	missing := runs - fullRuns(new(b.point(b.curve, best.Text)))
	spent := float64(b.planners[b.curve].spent.Load()) + float64(float64(missing)*work)
	long := longDuration(duration, confirmShare*spent/work)
	guesses := b.guessRuns(job{SweepPlace: result.SweepPlace{Curve: b.curve}, rep: longRep, duration: long}, best)
	if len(guesses) > 0 {
		guesses[0].Firm = true
	}
	b.scheduler.Expect(longRunOf(b.curve), guesses...)
}

// fullAnswer is like answer, but estimates a full run if the answer has had only a short one.
func (b *boundSearch) fullAnswer() (time.Duration, float64) {
	duration, work := b.answer()
	best := b.search.bounds().best
	if duration == 0 || !b.point(b.curve, best.Text).Short {
		return duration, work
	}
	guesses := b.guessRuns(job{SweepPlace: result.SweepPlace{Curve: b.curve}}, best)
	if len(guesses) == 0 {
		return 0, 0
	}
	full := guesses[0].Config.Duration
	return full, work * float64(full) / float64(duration)
}

// expectPeak guesses the runs that follow the probe of the given clients if it finds no better peak. The length of a
// higher step depends on the result of that probe, so it cannot be guessed.
func (s *capacitySearch) expectPeak(clients int) {
	if !s.virtual || len(s.probes) == 0 || !s.exhaustsLimit(s.best()) {
		return
	}
	configs := []bench.Config{s.probeConfig(clients, s.plannedLength(clients))}
	chosen := s.chosen()
	if middle := s.stepBelow(chosen); middle != 0 {
		configs = append(configs, s.probeConfig(middle, s.plannedLength(middle)))
	}
	found := *s.found
	found.Clients, found.Probes = chosen.Clients, s.probes
	found.Need, found.Planned = s.lengthOfPeak(chosen)
	s.expect(append(configs, s.finalRunOf(&found))...)
}

// expect replaces the guesses of the search.
func (s *capacitySearch) expect(configs ...bench.Config) {
	s.scheduler.Expect(s, lists.Map(configs, func(cfg bench.Config) parallel.Guess { return parallel.Guess{Config: cfg} })...)
}
