package sweep

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// boundSearch is the search of --find-max or --find-min for one curve.
type boundSearch struct {
	*curve
	search *search

	isUnsettled bool              // see [outcome]
	fresh       *result.FreshRuns // the test of the answer on fresh seeds
	long        longRun           // the last one that repeated an answer
	wasLowered  bool              // see [boundSearch.lowerUntilSteady]
	missFactor  float64           // by which the runs that repeat a miss are longer; 0 until the first one
}

// DefaultRange returns the argument for [ParseAxis] if the user has not said what a search of cfg should vary.
func DefaultRange(cfg *bench.Config) string {
	switch {
	case cfg.RateTrace != nil:
		return "rate-scale=1..20"
	case !cfg.RanksThroughput(): // Rates above freeRate add no information.
		return "rate=1k/s..64k/s"
	}
	return "rate=1k/s..10M/s"
}

func defaultPrecision(cfg *bench.Config) float64 {
	if cfg.Network == bench.NetworkSim {
		return 0.02
	}
	return 0.05
}

// ends returns the values at which a search starts and ends.
func (r *runner) ends() (start, end Value) {
	axis := &r.o.Over[0]
	if r.o.FindMin {
		return axis.To, axis.From
	}
	return axis.From, axis.To
}

// search looks for the highest or the lowest value of every curve.
func (r *runner) search() error {
	start, _ := r.ends()
	if err := r.warmUp(start); err != nil {
		return err
	}
	incorrect := make([]error, len(r.curves))
	err := r.scheduler.Each(r.ctx, len(r.curves), func(i int) error {
		err := r.curves[i].find()
		if isIncorrect(err) { // The other curves go on.
			incorrect[i], err = err, nil
		}
		return err
	})
	return cmp.Or(err, cmp.Or(incorrect...))
}

// newSearch returns the search of a curve.
func (c *curve) newSearch() *search {
	axis := &c.o.Over[0]
	start, end := c.ends()
	s := &search{kind: axis.Kind, from: start.Number, to: end.Number, precision: c.o.Precision, confirm: !c.virtual}
	s.endFirst = c.o.EndFirst
	switch {
	case !slices.Contains(Load, axis.Setting):
	case c.o.FindMin:
		s.low = func(v Value) bool { return c.at(v).isTooHigh() }
	default:
		s.low = func(v Value) bool { return c.at(v).isTooLow() }
		s.hopeless = func(v Value) bool { return c.at(v).isOverwhelmed() }
		if axis.Setting == "rate" && c.virtual {
			s.transient = func(v Value) bool { return c.at(v).meetsIfSteady(c.o.Objective) }
		}
		s.endFirst = s.endFirst || axis.Setting == "rate" && s.to <= freeRate && !c.o.Base.RanksThroughput()
	}
	return s
}

// find carries out the search of a curve, and stores what it has found, even after an error.
func (c *curve) find() error {
	defer c.scheduler.Expect(nextStepsOf{c})
	defer c.scheduler.Expect(longRunOf{c})
	b := &boundSearch{curve: c, search: c.newSearch()}
	unconfirmed, err := c.planner.search(b)
	if errors.Is(err, errNoFigures) {
		unconfirmed, err = &result.Need{Duration: b.long.ran().Duration, Cause: result.NeedConfirmation}, nil
	}
	o := b.search.bounds()
	if o.best.Text == "" && o.above.Text == "" && err == nil {
		o.above = o.below
	}
	found := &result.SweepFound{
		Value: o.best.Text, Above: o.above.Text, Unsettled: b.isUnsettled, Doubts: b.search.doubts(), Tries: len(c.points),
		Fresh: b.fresh, Uncertain: b.best().unmetNeed(),
	}
	if c.o.FindMin {
		found.Above, found.Below = "", o.above.Text
	}
	if predicted := found.Uncertain; predicted == nil || unconfirmed != nil && unconfirmed.Duration > predicted.Duration {
		found.Uncertain = unconfirmed
	}
	for _, p := range []*point{b.best(), c.at(o.above)} {
		if n := len(p.Samples); n > 0 {
			found.Confirmed = min(n, cmp.Or(found.Confirmed, n))
		}
	}
	switch {
	case c.ctx.Err() != nil:
		found.Unfinished = wasInterrupted
	case isIncorrect(err):
		found.Unfinished = "a run was INCORRECT"
	case err != nil:
		found.Unfinished = err.Error()
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stored.Found = found
	c.store()
	return err
}

// best returns the point of the answer so far, which is empty if there is none.
func (b *boundSearch) best() *point { return b.at(b.search.bounds().best) }

// briefly is the number of runs that stands for one short run, where that saves most of the work, and otherwise for
// [Options.Repeat] full ones.
const briefly = 0

// judgeBy makes the search call meets with the given number of runs for each value that it tries from now on.
func (b *boundSearch) judgeBy(meets func(p *point, runs int) (bool, error), runs int) {
	b.search.meets = func(v Value) (bool, error) {
		b.expectSteps(v, runs)
		return meets(b.at(v), runs)
	}
}

func (b *boundSearch) locate() error {
	b.judgeBy((*point).meets, briefly)
	o, err := b.search.run()
	b.isUnsettled = o.unsettled
	switch {
	case err != nil:
	case b.virtual:
		b.fresh, err = b.confirmWithSeeds()
	case o.confirmed && o.best.Text != "":
		b.fresh = b.best().judgeFresh(b.o.Repeat)
	}
	return err
}

// freeRate is the rate, per second, up to which a simulation without a cost model is likely to
// meet any objective. Higher rates run into the limits on commands in flight.
const freeRate = 64e3

// isIncorrect reports whether err is that of an incorrect run. Such a run stops the search of its
// curve, because the capacity of an incorrect cluster is meaningless.
func isIncorrect(err error) bool {
	var e *result.OutcomeError
	return errors.As(err, &e) && e.Outcome == result.OutcomeIncorrect
}

// meets runs a value and reports whether it meets the objective. A live value gets that many more runs, and a
// simulated one gets that many in all.
func (p *point) meets(runs int) (bool, error) {
	j := p.nextJob(runs)
	if p.virtual && p.fullRuns() < p.o.Repeat && runs > p.o.Repeat { // The first runs may make the others needless.
		if err := p.extend(p.nextJob(p.o.Repeat)); err != nil {
			return false, err
		}
		j = p.nextJob(runs)
	}
	err := p.extend(j)
	return err == nil && p.decide(), err
}

// nextJob returns the job for the runs that p lacks; see [point.meets].
func (p *point) nextJob(runs int) job {
	has := p.fullRuns()
	j := p.job(has, max(runs, p.o.Repeat))
	switch {
	case !p.virtual:
		j.side.Wants += has
	case runs == briefly && len(p.Samples) == 0:
		if j.duration = j.shortDuration(); j.duration > 0 {
			j.isShort, j.side.Wants = true, 1
		}
	case has >= p.o.Repeat && p.mustMiss(runs):
		j.side.Wants = has
	}
	return j
}

// extend adds the samples of jobs to their points, and those to the curve. An incorrect run is an error.
func (c *curve) extend(jobs ...job) error {
	for _, j := range jobs {
		if !slices.Contains(c.points, j.point) {
			i := lists.Count(c.points, func(p *point) bool { return p.value.Number < j.value.Number })
			c.points = slices.Insert(c.points, i, j.point)
		}
	}
	if _, err := c.collect(jobs...); err != nil {
		return err
	}
	for _, j := range jobs {
		if err := j.incorrect(); err != nil {
			j.decide()
			return err
		}
	}
	return nil
}

// incorrect returns the error of the first incorrect run of p, or nil.
func (p *point) incorrect() error {
	if s := lists.Find(p.Samples, func(s result.SweepSample) bool { return s.Status == result.Incorrect }); s != nil {
		return &result.OutcomeError{Outcome: result.OutcomeIncorrect, Reason: s.Detail}
	}
	return nil
}

// searchNotes returns the caveats about the length of the runs of a search.
func (r *runner) searchNotes() (out []string) {
	if r.longest > 0 {
		out = append(out, fmt.Sprintf("Runs that were too short to decide the threshold were lengthened, to at most %s.", workload.FormatDuration(r.longest)))
	}
	if r.o.Over[0].Setting != "rate" || r.o.Base.Arrival == workload.ArrivalConstant {
		return out
	}
	for _, c := range r.curves {
		found := c.stored.Found
		if found == nil || found.Value == "" || found.Missed() == "" {
			continue
		}
		if r.virtual && c.at(Value{Text: found.Missed()}).meetsIfSteady(r.o.Objective) { // A probe decided the result.
			continue
		}
		p := c.stored.PointAt(found.Value)
		n := p.Values["offered"].Median * float64(p.Good)
		if chance := 2 / math.Sqrt(n); n > 0 && chance > max(r.o.Precision, 0.03) {
			out = append(out, fmt.Sprintf("The result for %s rests on %s commands with random arrivals, so it may be off by %.0f%%; increase --duration or --repeat.",
				r.file.CurveName(c.stored), workload.Count(uint64(n)), 100*chance))
		}
	}
	return out
}
