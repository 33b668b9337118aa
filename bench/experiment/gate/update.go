package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/report/doc"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/support/lists"
	"github.com/consbench/consbench/bench/workload"
)

// mostSeeds returns the most seeds that a workload runs.
func mostSeeds(o *Options) int { return cmp.Or(o.Seeds, DefaultSeeds) }

// recorder produces the content of baseline files.
type recorder struct{ *Options }

// renewal is the new content of a baseline file.
type renewal struct {
	path     string
	content  any
	outdated bool // the file needs to be written

	// These fields are unset for elections, which have only one seed.
	source *Source
	next   *result.File // content, which still lacks the further seeds
	seeds  []seedPlan
}

// seedPlan says what the renewal of a file has to simulate for one protocol.
type seedPlan struct {
	protocol string
	valid    []sample
	doubtful []sample      // stored seeds that may be from earlier code, although the first one is unchanged
	reason   string        // why these may not be enough, for the user
	likely   int           // the number of seeds that the file will probably have
	perSeed  time.Duration // the time that the first seed took, divided by the number of seeds that run at a time
}

// timeFor estimates how long it takes until there are n seeds.
func (p seedPlan) timeFor(n int) time.Duration {
	return p.perSeed * time.Duration(max(0, n-len(p.valid)))
}

// plan begins the renewal of s with next, which has the first seed. A protocol whose figures have not changed keeps
// what the file has, so that the diff shows only what was accepted.
func (w recorder) plan(ctx context.Context, s *Source, next *result.File) *renewal {
	sameSettings := w.hasSettings(s)
	current := sameSettings && s.File.Environment.Definitions == next.Environment.Definitions
	r := &renewal{path: s.Name, content: next, source: s, next: next}
	r.outdated = !current || !sameOrigin(s.File, next) || upgraded(ctx, w.Options, &s.File.Environment, &next.Environment)
	all := s.changes(next)
	for _, protocol := range s.Config.Protocols {
		changes := lists.Filter(all, func(c *check) bool { return c.outcome == outcomeChanged && c.run.protocol == protocol })
		stored, first := s.samples(protocol), firstRun(next, protocol)
		p := seedPlan{protocol: protocol, valid: samplesOf(next, protocol), likely: w.likelySeeds(stored)}
		switch {
		case len(stored) == 0:
			p.reason = "without a baseline"
		case !sameSettings:
			p.reason = "with changed settings"
		case !current && s.hasRedefinedSeeds(protocol):
			p.reason = "with old metric definitions"
		case slices.ContainsFunc(changes, (*check).outdatesSeeds):
			p.reason = "with changed metrics"
		case len(s.unstoredMetrics(protocol)) > 0:
			p.reason = "whose saved seeds lack a metric"
		case len(stored) > 1 && first != nil && dependsOnChance(&s.Config, first):
			p.doubtful, p.likely, p.reason = stored, max(p.likely, len(stored)), "whose saved seeds may be outdated"
		default:
			p.valid, p.reason = stored, "with too few seeds"
		}
		if first != nil {
			p.perSeed = time.Duration(first.Wall) / time.Duration(w.jobs())
		}
		if current && len(changes) == 0 {
			keepRuns(s, next, protocol)
		}
		r.outdated = r.outdated || len(changes) > 0
		r.seeds = append(r.seeds, p)
	}
	return r
}

// likelySeeds estimates how many seeds a run will get. Its variation is rarely much different from that of the stored ones.
func (w recorder) likelySeeds(stored []sample) int {
	switch {
	case seedLooks(len(stored)) == nil || w.Seeds > DefaultSeeds:
		return mostSeeds(w.Options)
	case w.Seeds > 0:
		return min(w.Seeds, len(stored))
	}
	return len(stored)
}

// outdatesSeeds reports whether the change in c makes the stored seeds unusable. It does not if it only comes from a
// new or redefined metric of which a file stores no seeds.
func (c *check) outdatesSeeds() bool {
	return !(c.tooNew || c.redefined) || slices.Contains(judgedMetrics, c.metric)
}

// hasRedefinedSeeds reports whether any stored seed of a protocol may have a figure with an old definition.
func (s *Source) hasRedefinedSeeds(protocol string) bool {
	first, definitions := firstRun(s.File, protocol), s.File.Environment.Definitions
	stored := s.samples(protocol)
	return definitions > measure.Definitions || slices.ContainsFunc(judgedMetrics, func(m measure.Metric) bool {
		if known(stored, m.Name) == nil {
			return false
		}
		// Redefined has exceptions that hold only for the seed of its run.
		return values.RedefinedInGeneral(definitions, m.Name) || first == nil || values.Redefined(first, definitions, m.Name)
	})
}

func firstRun(file *result.File, protocol string) *result.Run {
	return lists.Find(file.Runs, func(r result.Run) bool { return r.Protocol == protocol })
}

// hasSettings reports whether the file of s is a valid baseline of s.Config.
func (w recorder) hasSettings(s *Source) bool {
	file, err := result.Load(s.Name)
	if err != nil || s.Usable() != nil {
		return false
	}
	stored, err := bench.Stored(file, w.Protocols)
	return err == nil && config.Differences(stored, s.Config) == nil && sameInputs(&stored, &s.Config)
}

// sameOrigin reports whether two baselines have the same flags, scenario, expectations, cases and omitted workloads.
func sameOrigin(a, b *result.File) bool {
	sameFlags := len(a.Rerun) > 0 == (len(b.Rerun) > 0) && slices.Equal(config.NamedIn(a.Rerun), config.NamedIn(b.Rerun))
	sameScenario := a.Scenario == b.Scenario && slices.Equal(a.Follows, b.Follows) &&
		slices.EqualFunc(a.Expectations, b.Expectations, sameLimit)
	return sameFlags && sameScenario && maps.Equal(a.Cases, b.Cases) && reflect.DeepEqual(a.Unsaved, b.Unsaved)
}

// longRenewal is the estimated time from which the user is told what a renewal is about to do.
const longRenewal = 15 * time.Second

// announce says how long a long renewal takes, why it is needed, and how to shorten it.
func (w recorder) announce(all []*renewal) {
	plans := lists.FlatMap(all, func(r *renewal) []seedPlan { return r.seeds })
	plans = lists.Filter(plans, func(p seedPlan) bool { return p.timeFor(p.likely) > 0 })
	total := lists.SumOf(plans, func(p seedPlan) time.Duration { return p.timeFor(p.likely) })
	if total < longRenewal {
		return
	}
	var runs []string
	for _, group := range lists.GroupBy(plans, func(p seedPlan) string { return p.reason }) {
		runs = append(runs, doc.Plural(len(group.Values), "run")+" "+group.Key)
	}
	text := fmt.Sprintf("saving may take %s, to record more seeds of %s.", formatEstimate(total), doc.And(runs))
	shortest := lists.SumOf(plans, func(p seedPlan) time.Duration { return p.timeFor(stat.MinPairs) })
	if shortest <= total/2 {
		text += fmt.Sprintf(" --seeds %d shortens that to %s, but leaves more changes inconclusive.",
			stat.MinPairs, formatEstimate(shortest))
	}
	if len(all) > 1 {
		text += " Ctrl-C keeps the finished files."
	}
	w.Progress.Warn(text)
}

// formatEstimate rounds a duration, so that it does not look exact.
func formatEstimate(d time.Duration) string {
	const step = 10 * time.Second
	return workload.FormatDuration(max(d.Round(step), step))
}

var errNotReplaced = errors.New("no baseline was replaced")

// renew records the further seeds, adds the changes to g and writes the files. It writes last, because a failed or
// incorrect run must replace none. After an interruption, it writes those that are finished. Errors name the flag.
func (x *exactLayer) renew(ctx context.Context, g *ledger, flag string, all []*renewal) error {
	recorder{x.Options}.announce(all)
	finished, stopped := x.complete(ctx, g, all)
	if stopped != nil && (!errors.Is(stopped, bench.ErrInterrupted) || finished == 0) {
		return errors.Join(stopped, fmt.Errorf("%s: %w", flag, errNotReplaced))
	}
	var unsaved []error
	for _, r := range all[:finished] {
		if !r.outdated {
			g.Unchanged = append(g.Unchanged, r.path)
			continue
		}
		save, _ := x.Open(r.path) // If the file is not writable, save says why, and keeps the measurement elsewhere.
		if err := save(r.content); err != nil {
			unsaved = append(unsaved, fmt.Errorf("%s: %w", flag, err))
		}
	}
	if unsaved != nil {
		return errors.Join(ErrReplace, errors.Join(unsaved...))
	}
	if stopped != nil {
		return fmt.Errorf("%w after %d of %d baselines, which are saved; another run with --update records the rest",
			stopped, finished, len(all))
	}
	g.Verdict = result.GateUpdated
	return nil
}

// complete adds the further seeds to the renewals, and their changes to g. It returns how many it has finished.
func (x *exactLayer) complete(ctx context.Context, g *ledger, all []*renewal) (finished int, _ error) {
	for i, r := range all {
		if r.source == nil {
			continue
		}
		for _, p := range r.seeds {
			x.Progress.Stage(stageOf("recording seeds of "+p.protocol, r.source.workloadName(), len(all)-i))
			if p.doubtful != nil {
				if err := (recorder{x.Options}).recheck(ctx, r, &p); err != nil {
					return i, err
				}
			}
			samples, err := recorder{x.Options}.recordSeeds(ctx, r.source, r.next, p.protocol, p.valid)
			if err != nil {
				return i, err
			}
			if len(samples) > 1 {
				r.next.Seeds = append(r.next.Seeds, encodeSamples(p.protocol, samples))
			}
			r.outdated = r.outdated || len(samples) > len(p.valid)
			if empty := lists.Count(samples, func(s sample) bool { return len(s) == 0 }); empty > 0 && r.outdated {
				g.warnf("%s has no results for %d of the %d seeds of %s, which did not complete.",
					r.path, empty, len(samples), p.protocol)
			}
		}
		for _, e := range lists.Filter(r.next.Expectations, func(e result.Expectation) bool { return !e.Met }) {
			format := "In %s, %s misses the threshold %s, so the gate will fail."
			if e.IsInconclusive() {
				format = "In %s, the run of %s cannot show that %s holds, so the gate will be inconclusive."
			}
			g.warnf(format, cmp.Or(r.next.Scenario, r.path), e.Protocol, e.Threshold)
		}
		if err := x.compareRuns(ctx, g, r.source, r.next, nil); err != nil {
			return i, err
		}
	}
	return len(all), x.judgeChanges(ctx, g)
}

// keepRuns replaces the runs of a protocol in next with those of s.
func keepRuns(s *Source, next *result.File, protocol string) {
	for _, old := range s.simulated() {
		if i := indexOfRun(next, old); i >= 0 && old.Protocol == protocol {
			next.Runs[i] = *old
		}
	}
}

// recordSeeds adds to the samples of a protocol as many seeds as their variation requires. Those that a file
// already has are enough, unless the user asks for a number of seeds.
func (w recorder) recordSeeds(
	ctx context.Context, s *Source, file *result.File, protocol string, have []sample,
) ([]sample, error) {
	first := firstRun(file, protocol)
	if first == nil || w.Seeds == 0 && seedLooks(len(have)) != nil {
		return have, nil
	}
	side := w.seedsOf(s, protocol, have)
	recorded := reference{config: &side.config, run: first}
	for _, n := range seedLooks(mostSeeds(w.Options)) {
		if err := w.extend(ctx, side, n); err != nil {
			return nil, err
		}
		recorded.samples = side.samples
		if w.Seeds <= DefaultSeeds && recorded.enough() {
			return side.samples, nil
		}
	}
	if w.Seeds == 0 && w.Exec == "" { // The runs of a program are too slow for more seeds.
		if err := w.extend(ctx, side, recorded.seedsInAdvance()); err != nil {
			return nil, err
		}
	}
	return side.samples, nil
}

// recheck runs the doubtful seeds of p again, and makes them valid. It keeps the stored ones if no figure has changed.
func (w recorder) recheck(ctx context.Context, r *renewal, p *seedPlan) error {
	side := w.seedsOf(r.source, p.protocol, p.valid)
	if err := w.extend(ctx, side, len(p.doubtful)); err != nil {
		return err
	}
	sameFigures := func(stored, now sample) bool {
		differs := func(m measure.Metric) bool { return !counted(m.Name) && stored[m.Name] != now[m.Name] }
		return !slices.ContainsFunc(judgedMetricsOf(firstRun(r.next, p.protocol)), differs)
	}
	p.valid = p.doubtful
	if !slices.EqualFunc(p.doubtful, side.samples, sameFigures) {
		p.valid, r.outdated = side.samples, true
	}
	return nil
}

// seedsOf returns the seeds of a protocol of s that already has some samples.
func (w recorder) seedsOf(s *Source, protocol string, have []sample) *seeds {
	config := s.Config.Only(w.Protocols, protocol)
	return &seeds{name: s.Name, config: config, run: inProcess(w.Options, None), samples: have}
}

// extend gives a side n samples. A seed that does not complete stays in the baseline without figures.
func (w recorder) extend(ctx context.Context, side *seeds, n int) error {
	return addSeeds(ctx, n, w.jobs(), func(_ *paired.Run, err error) bool { return incomplete(err) }, side)
}
