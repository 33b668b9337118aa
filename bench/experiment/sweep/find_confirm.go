package sweep

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/fault"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

const (
	// boundRuns is the usual cost of searching again: about eight steps of a few seeds, and the long run.
	boundRuns = 25
	// longRep and missRep are the repetitions of the long runs of an answer and of a miss. No other run of a search
	// has their seeds.
	longRep, missRep = MaxRuns, MaxRuns + 1
)

// errNoFigures means that the long run can neither confirm nor refute an answer.
var errNoFigures = errors.New("the long run has no valid result")

// longRun is a much longer run of a value, as a point of its own. Its Why is empty if the value held. It lasts from
// leastFactor to mostFactor times as long as the other runs of the search.
type longRun struct {
	point
	isGrowing bool
}

func (b *boundSearch) effort() effort {
	cfg := b.best().ran()
	retries := keepsObjective(cfg, b.o.Objective)
	return effort{
		runs: boundRuns, retries: retries, lengthens: retries && b.o.ChooseDuration && stretchable(cfg, b.o.Objective),
		hasPackets: cfg.Packets != "", budget: b.budget(),
	}
}

// keepsObjective reports whether a longer run of cfg must still meet the objective. That is not so if the figures
// depend on the duration, as totals do, or if an event affects only a part of the run.
func keepsObjective(cfg *config.Config, objective []stat.Threshold) bool {
	limitsTotal := func(t stat.Threshold) bool { return t.Metric.IsTotal() && t.Limit > 0 }
	schedule, _ := cfg.Schedule() // The run has validated it.
	return !limitsCount(objective) && !slices.ContainsFunc(objective, limitsTotal) && !slices.ContainsFunc(schedule, isEvent)
}

// isEvent reports whether a fault does anything other than slow the cluster down throughout the run.
func isEvent(f fault.Fault) bool {
	lastsThroughout := f.At == 0 && f.For == 0 && !f.UntilHealed
	return !lastsThroughout || f.Verb.Impact() != fault.Impairs
}

func (b *boundSearch) answer() (time.Duration, float64) {
	best := b.best()
	cfg := best.ran()
	hasTest := keepsObjective(cfg, b.o.Objective) || canGrow(cfg, b.o.Objective)
	if !b.virtual || !hasTest || hasFixedLoad(cfg) || b.wasLowered {
		return 0, 0
	}
	return cfg.Duration, best.work()
}

// runLong runs a value for the given duration with the seed of a repetition. Its faults keep their times. An incorrect
// run is an error, and replaces the runs of the value.
func (b *boundSearch) runLong(p *point, duration time.Duration, rep int) (longRun, error) {
	long := longRun{point: *p}
	long.SweepPoint = emptyPoint(p.value)
	j := long.job(rep, rep+1)
	j.duration = duration
	b.scheduler.Expect(longRunOf{b.curve}, j.guesses()...)
	run, err := b.collect(j)
	if err != nil {
		return long, err
	}
	if long.Good == 0 || keepsObjective(long.ran(), b.o.Objective) {
		long.Why = missed(&long.SweepPoint, b.o.Objective)
	}
	switch {
	case long.Incorrect > 0:
		b.refute(long)
		return long, long.incorrect()
	case long.Undecided > 0 && run.State.Unsteady(): // The backlog was too large to drain after the run.
		long.isGrowing = true
		return long, nil
	case long.Good == 0:
		return long, errNoFigures
	}
	growth := long.whyGrowing(run)
	long.Why, long.isGrowing = cmp.Or(long.Why, growth), growth != ""
	return long, nil
}

func (b *boundSearch) holdsFor(duration time.Duration) (_ bool, err error) {
	b.scheduler.Expect(nextStepsOf{b.curve})
	if b.long, err = b.runLong(b.best(), duration, longRep); err != nil {
		return false, err
	}
	holds := b.long.Why == ""
	if holds && b.long.ran().Random() {
		b.fresh = cmp.Or(b.fresh, &result.FreshRuns{Runs: 1, Met: 1, Holds: true})
	}
	return holds, nil
}

// refute makes the value of a long run a miss, and replaces its other runs with that one.
func (b *boundSearch) refute(long longRun) {
	b.search.refute(long.value)
	long.Met = new(false)
	long.Why += " in a run of " + workload.FormatDuration(long.ran().Duration)
	b.at(long.value).SweepPoint = long.SweepPoint
}

// searchAgain needs only a few seeds, and no batch of fresh ones, because the next long run takes their place.
func (b *boundSearch) searchAgain(duration time.Duration) error {
	before, _ := b.answer()
	b.refute(b.long)
	if duration > before {
		b.search.thinOut()
		b.shortest = duration
		for _, p := range b.points {
			p.Short = p.Short || b.search.precedes(p.value.Number, b.long.value.Number)
		}
	}
	seeds := b.o.Repeat
	if b.long.ran().Random() {
		seeds = max(seeds, fewestSeeds)
	}
	b.fresh = nil
	b.judgeBy((*point).meets, seeds)
	if err := b.search.widen(); err != nil {
		return err
	}
	return b.narrowWith(seeds)
}

func (b *boundSearch) correct(hasHeld bool) (changed bool, err error) {
	if hasHeld || !b.long.isGrowing || b.effort().lengthens {
		return false, nil
	}
	return true, b.lowerUntilSteady()
}

// lowerUntilSteady replaces an answer whose long run showed a growth that the ordinary runs are too short to show.
// Each lower value must therefore also hold in a long run.
func (b *boundSearch) lowerUntilSteady() (err error) {
	s := b.search
	duration := b.long.ran().Duration
	b.refute(b.long)
	b.fresh, b.wasLowered = nil, true
	s.low, s.transient = nil, nil // Every further miss is an upper bound.
	holdsLong := func(p *point, runs int) (bool, error) {
		met, err := p.meets(runs)
		if !met {
			return false, err
		}
		if b.long, err = b.runLong(p, duration, longRep); err == nil && b.long.Why != "" {
			b.refute(b.long)
		}
		return b.long.Why == "", err
	}
	b.judgeBy(holdsLong, b.o.Repeat)
	s.thinOut()
	s.markStale(func(Value) bool { return true })
	if err := s.narrow(); err != nil {
		return err
	}
	s.refute(s.bounds().above) // Further seeds may only lower the answer.
	b.fresh, err = b.confirmWithSeeds()
	return err
}

// meetsInFull is like [point.meets]. If only a verdict of overload would make p the lowest miss, long runs test that
// verdict, because a pause near the end of an ordinary run can look like overload.
func (b *boundSearch) meetsInFull(p *point, seeds int) (bool, error) {
	met, err := p.meets(seeds)
	if met || err != nil {
		return met, err
	}
	above := b.search.bounds().above
	isLowest := above.Text == "" || !b.search.precedes(above.Number, p.value.Number)
	if !isLowest || p.wasRetested || p.HasStalled() || hasFixedLoad(p.ran()) || !p.meetsIfSteady(b.o.Objective) {
		return false, nil
	}
	p.wasRetested = true
	b.missFactor = cmp.Or(b.missFactor, b.planner.missFactor(p.work()))
	long, err := b.runLong(p, twoDigits(b.missFactor*float64(p.ran().Duration)), missRep)
	if errors.Is(err, errNoFigures) {
		return false, nil
	}
	if err != nil || long.Why != "" {
		return false, err
	}
	p.isSustained, p.probed = true, &probeResult{state: result.StateSteady}
	p.Samples = slices.Clone(p.Samples)
	for _, s := range lists.Pointers(p.Samples) {
		withdrawOverload(s)
	}
	summarize(&p.SweepPoint, p.ran())
	return p.meets(seeds)
}

// withdrawOverload removes any verdict of overload from an ordinary run of a value that a long run has sustained.
func withdrawOverload(s *result.SweepSample) {
	if s.State == result.StateOverloaded {
		s.SetState(result.StateSteady, "")
	}
}
