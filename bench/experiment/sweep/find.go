package sweep

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/finding"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// ends returns the values at which a search starts and ends.
func (r *runner) ends() (start, end Value) {
	axis := &r.o.Over[0]
	if r.o.FindMin {
		return axis.To, axis.From
	}
	return axis.From, axis.To
}

// newSearch returns the search of a curve.
func (r *runner) newSearch(ctx context.Context, curve int) *search {
	axis := &r.o.Over[0]
	start, end := r.ends()
	s := &search{kind: axis.Kind, from: start.Number, to: end.Number, precision: r.o.Precision, confirm: !r.virtual}
	s.meets = func(v Value) (bool, error) { return r.meetsBriefly(ctx, curve, v) }
	s.announce = r.expectSteps(curve, s, 0)
	s.endFirst = r.o.EndFirst
	switch {
	case !slices.Contains(Load, axis.Setting):
	case r.o.FindMin:
		s.low = func(v Value) bool { return r.tooHigh(curve, v) }
	default:
		s.low = func(v Value) bool { return r.tooLow(curve, v) }
		s.hopeless = func(v Value) bool { return r.isOverwhelmed(curve, v) }
		if axis.Setting == "rate" && r.virtual {
			s.transient = func(v Value) bool { return r.onlyOverloaded(curve, v) }
		}
		s.endFirst = s.endFirst || axis.Setting == "rate" && s.to <= freeRate && !r.o.Base.RanksThroughput()
	}
	return s
}

// search looks for the highest or the lowest value of every curve.
func (r *runner) search(ctx context.Context) error {
	start, _ := r.ends()
	if err := r.warmUp(ctx, start); err != nil {
		return err
	}
	var incorrect error
	err := r.scheduler.Each(ctx, len(r.o.Curves), func(i int) error {
		defer r.scheduler.Expect(nextStepsOf(i))
		defer r.scheduler.Expect(longRunOf(i))
		s := r.newSearch(ctx, i)
		o, err := s.run()
		var fresh *result.FreshRuns
		var unconfirmed *result.Need
		switch {
		case err != nil:
		case r.virtual:
			fresh, unconfirmed, err = r.confirmBound(ctx, i, s)
			o = s.bounds()
		case o.confirmed && o.best.Text != "":
			fresh = r.judgeFresh(i, o.best, r.o.Repeat)
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if o.best.Text == "" && o.above.Text == "" && err == nil {
			o.above = o.below
		}
		c := &r.file.Curves[i]
		c.Found = &result.SweepFound{
			Value: o.best.Text, Unsettled: o.unsettled, Doubts: s.doubts(), Tries: len(c.Points), Fresh: fresh,
			Uncertain: r.unmetNeed(c.PointAt(o.best.Text)),
		}
		if r.o.FindMin {
			c.Found.Below = o.above.Text
		} else {
			c.Found.Above = o.above.Text
		}
		if predicted := c.Found.Uncertain; predicted == nil || unconfirmed != nil && unconfirmed.Duration > predicted.Duration {
			c.Found.Uncertain = unconfirmed
		}
		switch {
		case ctx.Err() != nil:
			c.Found.Unfinished = wasInterrupted
		case isIncorrect(err):
			c.Found.Unfinished = "a run was INCORRECT"
		case err != nil:
			c.Found.Unfinished = err.Error()
		}
		for k := range c.Points {
			if p := &c.Points[k]; p.Value == o.best.Text || p.Value == o.above.Text {
				if n := len(p.Samples); c.Found.Confirmed == 0 || n < c.Found.Confirmed {
					c.Found.Confirmed = n
				}
			}
		}
		if isIncorrect(err) {
			incorrect = err
			return nil // the other curves go on
		}
		return err
	})
	return cmp.Or(err, incorrect)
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
func (r *runner) meets(ctx context.Context, curve int, v Value, runs int) (bool, error) {
	if !r.virtual {
		runs += len(r.point(curve, v.Text).Samples)
	} else if err := r.extend(ctx, curve, v, r.o.Repeat, 0); err != nil {
		return false, err
	} else if p := r.point(curve, v.Text); r.mustMiss(&p, runs) {
		runs = len(p.Samples)
	}
	err := r.extend(ctx, curve, v, runs, 0)
	return err == nil && r.decide(curve, v), err
}

// meetsBriefly is like meets, but makes one short run if that saves most of the work.
func (r *runner) meetsBriefly(ctx context.Context, curve int, v Value) (bool, error) {
	short := r.shortDuration(curve, v)
	if short == 0 || len(r.point(curve, v.Text).Samples) > 0 {
		return r.meets(ctx, curve, v, r.o.Repeat)
	}
	err := r.extend(ctx, curve, v, 1, short)
	return err == nil && r.decide(curve, v), err
}

// decide records and reports whether the runs of a value meet the objective.
func (r *runner) decide(curve int, v Value) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := r.file.Curves[curve].PointAt(v.Text)
	p.Why = r.whyMissed(p, r.o.Objective)
	p.Met = new(p.Why == "")
	return *p.Met
}

// extend runs a value until it has the given number of runs. short is the duration of a short run, or 0 for full
// runs, which replace a short one. An incorrect run is an error.
func (r *runner) extend(ctx context.Context, curve int, v Value, runs int, short time.Duration) error {
	c := &r.file.Curves[curve]
	at := func() *result.SweepPoint { // with mu held
		i := slices.IndexFunc(c.Points, func(p result.SweepPoint) bool { return p.Value == v.Text })
		if i < 0 {
			i = lists.Count(c.Points, func(p result.SweepPoint) bool { return *p.Number < v.Number }) // the points are sorted
			c.Points = slices.Insert(c.Points, i, newPoint(v))
		}
		return &c.Points[i]
	}
	r.mu.Lock()
	first := fullRuns(at())
	r.mu.Unlock()
	err := r.scheduler.Each(ctx, runs-first, func(rep int) error {
		_, err := r.one(ctx, job{result.SweepPlace{Curve: curve}, first + rep, short, short > 0}, v, at)
		return err
	})
	if err != nil {
		return err
	}
	for _, s := range r.point(curve, v.Text).Samples {
		if s.Status == result.Incorrect {
			r.decide(curve, v)
			return &result.OutcomeError{Outcome: result.OutcomeIncorrect, Reason: s.Detail}
		}
	}
	return nil
}

// fullRuns returns the number of runs of p that are not short.
func fullRuns(p *result.SweepPoint) int {
	if p.Short {
		return 0
	}
	return len(p.Samples)
}

// point returns a copy of the point of a value, which is empty if the value was not tried.
func (r *runner) point(curve int, value string) result.SweepPoint {
	r.mu.Lock()
	defer r.mu.Unlock()
	return *cmp.Or(r.file.Curves[curve].PointAt(value), &result.SweepPoint{})
}

// tooLow reports whether a load misses only limits that a higher load may meet: lower limits, such
// as throughput>=10k/s, and limits on percentiles for which it has too few samples.
func (r *runner) tooLow(curve int, v Value) bool {
	p := r.point(curve, v.Text)
	return r.whyMissed(&p, slices.DeleteFunc(slices.Clone(r.o.Objective), func(t stat.Threshold) bool {
		return t.AtLeast || p.Values[p.StoredName(t.Metric.Name)].Count < p.Good && tooFew(t.Metric, &p) != ""
	})) == ""
}

// tooHigh reports whether a load misses the objective only in ways that a lower load may not: by an upper limit or
// by overload.
func (r *runner) tooHigh(curve int, v Value) bool {
	p := r.point(curve, v.Text)
	p.SetState(result.StateSteady, "")
	return r.whyMissed(&p, lists.Filter(r.o.Objective, func(t stat.Threshold) bool { return t.AtLeast })) == ""
}

// isOverwhelmed reports whether the cluster did not keep up with a load, or a run with it was not good.
func (r *runner) isOverwhelmed(curve int, v Value) bool {
	p := r.point(curve, v.Text)
	return p.State.Unsteady() || p.Good < len(p.Samples)
}

// onlyOverloaded reports whether a value would have met the objective but for overload.
func (r *runner) onlyOverloaded(curve int, v Value) bool {
	p := r.point(curve, v.Text)
	p.SetState(result.StateSteady, "")
	return r.whyMissed(&p, r.o.Objective) == ""
}

// searchNotes returns the caveats about the length of the runs of a search.
func (r *runner) searchNotes() (out []string) {
	if r.longest > 0 {
		out = append(out, fmt.Sprintf("Runs that were too short to decide the objective were lengthened, to at most %s.", workload.FormatDuration(r.longest)))
	}
	if r.o.Over[0].Setting != "rate" || r.o.Base.Arrival == workload.ArrivalConstant {
		return out
	}
	for i := range r.file.Curves {
		c := &r.file.Curves[i]
		if c.Found == nil || c.Found.Value == "" || c.Found.Missed() == "" || r.virtual && r.onlyOverloaded(i, Value{Text: c.Found.Missed()}) {
			continue // there is no result, or a probe decided it
		}
		p := r.point(i, c.Found.Value)
		n := p.Values["offered"].Median * float64(p.Good)
		if chance := 2 / math.Sqrt(n); n > 0 && chance > max(r.o.Precision, 0.03) {
			out = append(out, fmt.Sprintf("The result for %s rests on %s commands with random arrivals, so it may be off by %.0f%%; increase --duration or --repeat.",
				r.file.CurveName(c), workload.Count(uint64(n)), 100*chance))
		}
	}
	return out
}

// missed says why a point does not meet an objective; "" if it does.
func missed(p *result.SweepPoint, objective []stat.Threshold) string {
	var why []string
	bad := func(n int, status, word string) {
		if i := slices.IndexFunc(p.Samples, func(s result.SweepSample) bool { return s.Status == status }); i >= 0 {
			why = append(why, fmt.Sprintf("%d of %d runs %s: %s", n, len(p.Samples), word, p.Samples[i].Detail))
		}
	}
	bad(p.Incorrect, result.Incorrect, "were INCORRECT")
	bad(p.Undecided, result.Undecided, "were UNDECIDED")
	bad(p.Failed, result.Failed, "failed")
	if len(why) > 0 {
		return strings.Join(why, "; ")
	}
	for _, t := range objective {
		m, known := p.Average(t.Metric.Name)
		name, _ := measure.SplitRegion(t.Metric.Name)
		switch {
		case !known && name == "availability" && p.Offered == nil:
			why = append(why, "availability has no value, because "+finding.MissingValue{Cause: finding.NoOpenLoop}.Text())
		case !known || p.Values[p.StoredName(t.Metric.Name)].Count < p.Good:
			why = append(why, t.Metric.Name+" has no value"+tooFew(t.Metric, p))
		case !figure(t.Metric, m).Meets(t) && m.AtLeast && strings.HasPrefix(t.Metric.Name, "lost."):
			// A run with unread keys is UNDECIDED, so this is the only reason for a lower bound.
			why = append(why, t.Metric.Name+" is unknown, because "+finding.NoTakeover)
		case !figure(t.Metric, m).Meets(t):
			why = append(why, t.Metric.Name+" "+show(t, m))
		case limitsLag(t) && mostlyLags(p):
			why = append(why, t.Metric.Name+" would miss in a longer run, because a replica keeps falling behind")
		}
	}
	if p.State.Unsteady() {
		why = append(why, p.Unsteadiness()+": "+p.Overload)
	}
	return strings.Join(why, ", ")
}

// limitsLag reports whether t sets a maximum for a figure that grows for as long as a replica falls behind.
func limitsLag(t stat.Threshold) bool {
	return !t.AtLeast && slices.Contains([]string{"lag.max", "lag.end", "at_risk"}, t.Metric.Name)
}

// mostlyLags reports whether a replica kept falling behind in most runs of p.
func mostlyLags(p *result.SweepPoint) bool {
	lagging := lists.Count(p.Samples, func(s result.SweepSample) bool { return s.Found(result.FindingLaggingReplica) })
	return 2*lagging > p.Good
}

// tooFew explains why a point has no value for m, if m is a percentile that needs more commands.
func tooFew(m measure.Metric, p *result.SweepPoint) string {
	_, q, is := percentile(m)
	_, region := measure.SplitRegion(m.Name)
	if n, known := p.Values[measure.InRegion("acknowledged", region)]; is && known && !measure.Enough(int(n.Q1/spare), q) {
		return fmt.Sprintf(" (%s commands are too few for this percentile: increase --duration)", workload.Count(uint64(n.Median)))
	}
	return ""
}

// figure returns the average of a point as a figure.
func figure(m measure.Metric, v result.Average) values.Figure {
	f := values.Figure{Value: v.Value, AtLeast: v.AtLeast}
	if _, _, is := percentile(m); is {
		f.Precision = values.HistogramPrecision
	}
	return f
}

// show formats an average with three digits in the unit of a limit, or with five if it would seem to equal the limit.
// It adds digits if a miss needs them.
func show(t stat.Threshold, v result.Average) string {
	rounded := func(digits int) float64 {
		digits = max(digits, t.DigitsOfMiss(v.Value))
		value, _ := strconv.ParseFloat(strconv.FormatFloat(v.Value, 'g', digits, 64), 64)
		return value
	}
	text := strconv.FormatFloat(rounded(4), 'f', -1, 64)
	if t.Metric.Unit == measure.Fraction {
		text = Share.at(rounded(5)).Text
	}
	if kind := (map[string]Kind{measure.Nanoseconds: Duration, measure.PerSecond: Rate, measure.Bytes: Size})[t.Metric.Unit]; kind != Word {
		value := rounded(3)
		if value == t.Limit {
			value = rounded(5)
		}
		text = kind.at(value).Text
		if kind == Size && value != math.Trunc(value) { // A size has only whole bytes.
			text = strconv.FormatFloat(value, 'f', -1, 64) + "B"
		}
	}
	if v.AtLeast {
		return ">" + text
	}
	return text
}
