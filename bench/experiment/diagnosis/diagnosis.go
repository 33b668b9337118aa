// Package diagnosis measures what would help a simulated run, by repeating it with each of its limits relieved.
//
// Each change is screened with the seed of the run. The most promising ones then run on fresh seeds, and package compare
// tests their gain. The first seed takes no part in that test, because it has selected them. If no change helps a run
// that was saturated, or ends its overload, the likeliest pairs of changes are screened and tested in the same way.
package diagnosis

import (
	"cmp"
	"context"
	"fmt"
	"runtime/debug"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/compare"
	"github.com/consbench/consbench/bench/experiment/internal/parallel"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

const (
	// factor is how far each limit is relieved. It is enough to reach the next limit in most runs, and a closed loop
	// takes up to this many times as long to simulate.
	factor = 4
	// finalists and mostPairs bound the time of a diagnosis.
	finalists = 3
	mostPairs = 4
	// freshSeeds is the fewest that give a verdict. A gain that they leave undecided gets as many again.
	freshSeeds = stat.MinPairs
	looks      = 2
	// tests counts those of a finalist: one of the means at each look, and one of the ranks at the last.
	tests = looks + 1
)

// Options configure a diagnosis.
type Options struct {
	Jobs      int // the most simulations that run at a time
	Protocols []smr.Protocol
	// Run executes one run, as [bench.Run] does.
	Run func(context.Context, bench.Config, bench.Progress) (*result.File, error)
	// Planned receives the number of changes and an estimate of the time, before the first run.
	Planned func(changes int, estimate time.Duration)
	// Progress describes the state of the work. It is called often, but never concurrently.
	Progress func(string)
}

// trial is an intervention with its runs.
type trial struct {
	result.Intervention
	changes []change
	config  config.Config
	samples []result.Sample // by seed, starting with that of the diagnosed run
}

type diagnoser struct {
	result.Diagnosis
	o       Options
	limiter *parallel.Limiter
	base    *trial
	trials  []*trial
}

// Run diagnoses a correct and complete simulated run of cfg. If ctx is canceled, it returns what it has measured.
func Run(ctx context.Context, cfg config.Config, run *result.Run, o Options) *result.Diagnosis {
	// Set GOGC once, because parallel runs would overwrite each other's setting.
	defer debug.SetGCPercent(debug.SetGCPercent(cfg.GOGC))
	cfg = cfg.Only(o.Protocols, run.Protocol)
	cfg.Seed, cfg.Repeat, cfg.Saturate = run.Seed, 0, false
	cfg.Transcript, cfg.Evidence = nil, ""

	d := &diagnoser{o: o, limiter: parallel.NewLimiter(o.Jobs), base: &trial{config: cfg}}
	d.Factor = factor
	d.Goal, d.LeastGain = goalOf(&cfg, run)
	if roomy := Relieve(cfg, result.ResourceClients, 2); run.Capacity != nil && roomy.Validate(o.Protocols) == nil {
		d.base.config, d.base.Flags = roomy, changedFlags(&cfg, &roomy)
	} else {
		d.base.samples = []result.Sample{sampleOf(run, &cfg, 0)}
	}
	for _, ch := range changes {
		if ch.concerns == nil || ch.concerns(&cfg, run) {
			d.add(ch)
		}
	}
	o.Planned(len(d.trials), d.estimate(time.Duration(run.Wall)))

	d.screenAndConfirm(ctx)
	suffices := slices.ContainsFunc(d.trials, func(t *trial) bool { return t.Confirmed && !t.Sample.IsOverloaded() })
	if limited := d.Goal == "throughput" || run.Limit.Saturated; limited && !suffices && ctx.Err() == nil {
		needsClients := lists.Find(d.trials, func(t *trial) bool { return t.Sample.Limit.Is(result.ResourceClients) })
		for _, pair := range d.likeliestPairs() {
			d.add(pair[0].changes[0], pair[1].changes[0])
		}
		if needsClients != nil && !moreClients.concerns(&cfg, run) && !hasUsers(&cfg, run) {
			d.add((*needsClients).changes[0], moreClients)
		}
		d.screenAndConfirm(ctx)
	}
	d.Base, d.Changes = d.finish(d.base), lists.Map(d.trials, d.finish)
	d.Interrupted = ctx.Err() != nil
	return &d.Diagnosis
}

// add adds a trial of some changes, unless they change nothing.
func (d *diagnoser) add(chosen ...change) {
	t := &trial{changes: chosen, config: d.base.config}
	for _, ch := range chosen {
		before := t.config
		ch.apply(&t.config, factor)
		t.Limits = append(t.Limits, ch.limit)
		t.Flags = append(t.Flags, changedFlags(&before, &t.config)...)
		if t.config.CostModel != before.CostModel {
			t.Flags = append(t.Flags, fmt.Sprintf("--cost with a %dx faster %s", factor, ch.limit))
		}
	}
	if len(t.Flags) > 0 {
		d.trials = append(d.trials, t)
	}
}

// estimate returns the time of a diagnosis with two finalists, given that of one run.
func (d *diagnoser) estimate(one time.Duration) time.Duration {
	finalist := one
	if d.base.config.Rate == 0 { // A change that helps a closed loop multiplies its commands.
		finalist *= factor / 2
	}
	jobs := time.Duration(min(max(d.o.Jobs, 1), freshSeeds))
	return (time.Duration(len(d.trials))*one + freshSeeds*(one+2*finalist)) / jobs
}

// screenAndConfirm runs the new trials, and tests the best of them on fresh seeds.
func (d *diagnoser) screenAndConfirm(ctx context.Context) {
	d.simulate(ctx, "trying changes", d.trials, 1)
	d.rank()
	open := lists.Filter(d.trials, func(t *trial) bool {
		return len(t.samples) == 1 && d.gain(t) >= d.LeastGain && !d.repeatsItsHalf(t)
	})
	open = open[:min(len(open), finalists)]
	level := (1 - stat.DefaultConfidence) / float64(tests*len(open)) // All tests share one significance level.
	for look := 1; look <= looks && len(open) > 0; look++ {
		d.simulate(ctx, "confirming the best changes", open, 1+look*freshSeeds)
		if ctx.Err() != nil {
			break
		}
		open = lists.Filter(open, func(t *trial) bool { return !d.decide(t, level) })
	}
	d.rank()
}

// repeatsItsHalf reports whether t is a pair that gains hardly more than one of its changes, which has been confirmed.
func (d *diagnoser) repeatsItsHalf(t *trial) bool {
	return !d.endsOverload(t) && slices.ContainsFunc(d.trials, func(half *trial) bool {
		isHalf := half.Confirmed && len(half.Limits) == 1 && slices.Contains(t.Limits, half.Limits[0])
		return isHalf && values.Gain(d.Goal, half.Sample.Values[d.Goal], t.Sample.Values[d.Goal]) < d.LeastGain
	})
}

// decide compares t with the base on the fresh seeds. It returns false if more seeds may confirm its gain.
func (d *diagnoser) decide(t *trial, level float64) bool {
	side := func(t *trial) result.Side {
		// All runs are equally long, so the figures of overloaded ones can be compared too.
		samples := lists.Map(t.samples[1:], func(s result.Sample) result.Sample {
			return result.Sample{Pair: s.Pair, Status: s.Status, Values: s.Values, AtLeast: s.AtLeast}
		})
		return result.Side{Config: t.config.Saved(), Samples: samples}
	}
	c := &result.Comparison{
		Exact: true, Sides: []result.Side{side(d.base), side(t)},
		Confidence: stat.DefaultConfidence, Power: stat.DefaultPower, Tolerance: stat.DefaultTolerance,
	}
	compare.Judge(c)
	l := lists.Find(c.Against[0].Lines, func(l result.Line) bool { return l.Metric == d.Goal })
	if l == nil || l.MeanA == nil {
		return true
	}
	t.Fresh = l
	failed := slices.ContainsFunc(t.samples, func(s result.Sample) bool { return s.Status != result.Good })
	if failed || l.B.AtLeast || values.Gain(d.Goal, *l.MeanA, *l.MeanB) < d.LeastGain {
		return true
	}
	t.Confirmed = l.P != nil && *l.P <= level || d.winsByRank(t, level)
	return t.Confirmed
}

// winsByRank applies the signed-rank test at the last look. If the base collapses with some seeds, its variance hides
// even a large gain from the test of the means.
func (d *diagnoser) winsByRank(t *trial, level float64) bool {
	var before, after []float64
	for i := 1; i < len(t.samples); i++ {
		a, knownBefore := d.base.samples[i].Values[d.Goal]
		b, knownAfter := t.samples[i].Values[d.Goal]
		if knownBefore && knownAfter {
			before, after = append(before, a), append(after, b)
		}
	}
	e, err := stat.Paired(before, after, stat.DefaultConfidence)
	return err == nil && e.Pairs > freshSeeds && e.P <= level && values.Gain(d.Goal, 1, e.Value) >= d.LeastGain
}

// likeliestPairs returns the pairs of trials to combine. A pair is likely if one change relieves what limited the base,
// or what limited the run of the other change. Among equally likely pairs, those of the better trials come first.
func (d *diagnoser) likeliestPairs() (pairs [][2]*trial) {
	good := lists.Filter(d.trials, func(t *trial) bool { return t.Sample.Status == result.Good })
	for i, second := range good {
		for _, first := range good[:i] {
			if !first.changes[0].overlaps(second.changes[0]) {
				pairs = append(pairs, [2]*trial{first, second})
			}
		}
	}
	evidence := func(pair [2]*trial) (n int) {
		for i, t := range pair {
			n += lists.Count([]*trial{d.base, pair[1-i]}, func(other *trial) bool {
				return other.Sample.Limit.Names(t.changes[0].resource)
			})
		}
		return n
	}
	slices.SortStableFunc(pairs, func(a, b [2]*trial) int { return cmp.Compare(evidence(b), evidence(a)) })
	return pairs[:min(len(pairs), mostPairs)]
}

// finish returns what a result stores of t.
func (d *diagnoser) finish(t *trial) result.Intervention {
	if s := lists.Find(t.samples, func(s result.Sample) bool { return s.Status == result.Incorrect }); s != nil {
		t.Sample = *s
	}
	if cfg := t.config; cfg.CostModel == d.base.config.CostModel {
		cfg.Seed = t.Sample.Seed
		t.Rerun = config.Command("run", config.RerunFlags(cfg))
	}
	t.Config = t.config.Saved()
	return t.Intervention
}
