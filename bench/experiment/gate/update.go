package gate

import (
	"cmp"
	"context"
	"reflect"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// mostSeeds returns the most seeds that a workload runs.
func mostSeeds(o *Options) int { return cmp.Or(o.Seeds, DefaultSeeds) }

// recorder produces the content of baseline files.
type recorder struct{ *Options }

// renew completes next, the new content of the baseline s, with the figures of further seeds. A protocol whose
// figures have not changed keeps what the file has, so that the diff shows only what was accepted. It reports whether
// the file needs to be written.
func (w recorder) renew(ctx context.Context, s *Source, next *result.File) (write bool, _ error) {
	current := w.isCurrent(s, next)
	changes := s.changes(next)
	write = !current || upgraded(ctx, w.Options, &s.File.Environment, &next.Environment)
	for _, protocol := range s.Config.Protocols {
		changed := !current || slices.ContainsFunc(changes, func(c *check) bool {
			return c.outcome == outcomeChanged && c.run.protocol == protocol
		})
		have := samplesOf(next, protocol)
		if !changed {
			have = s.samples(protocol)
			keepRuns(s, next, protocol)
		}
		samples, err := w.recordSeeds(ctx, s, next, protocol, have)
		if err != nil {
			return false, err
		}
		if len(samples) > 1 {
			next.Seeds = append(next.Seeds, encodeSamples(protocol, samples))
		}
		write = write || changed || len(samples) > len(have)
	}
	return write, nil
}

// isCurrent reports whether the file of s is a valid baseline, which differs from next at most in its figures.
func (w recorder) isCurrent(s *Source, next *result.File) bool {
	file, err := result.Load(s.Name)
	if err != nil || s.Usable() != nil {
		return false
	}
	stored, err := bench.Stored(file, w.Protocols)
	sameSettings := err == nil && config.Differences(stored, s.Config) == nil
	sameFlags := len(file.Rerun) > 0 == (len(next.Rerun) > 0) &&
		slices.Equal(config.NamedIn(file.Rerun), config.NamedIn(next.Rerun))
	sameLimit := func(a, b result.Expectation) bool { return a.Protocol == b.Protocol && a.Threshold == b.Threshold }
	sameScenario := file.Scenario == next.Scenario && slices.EqualFunc(file.Expectations, next.Expectations, sameLimit)
	return sameSettings && sameFlags && sameScenario && file.Environment.Definitions == next.Environment.Definitions &&
		reflect.DeepEqual(file.Unsaved, next.Unsaved)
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
	first := lists.Find(file.Runs, func(r result.Run) bool { return r.Protocol == protocol })
	if first == nil || w.Seeds == 0 && seedLooks(len(have)) != nil {
		return have, nil
	}
	side := sampler{name: s.Name, config: s.Config.Only(w.Protocols, protocol), run: inProcess(w.Options, None), samples: have}
	side.tolerates = func(_ int, err error) bool {
		if incomplete(err) {
			w.Progress.Warn("warning: not saved: " + err.Error())
		}
		return incomplete(err)
	}
	recorded := reference{config: &side.config, run: first}
	for _, n := range seedLooks(mostSeeds(w.Options)) {
		w.Progress.Stage("simulating further seeds of " + protocol + " for " + s.Name)
		if err := side.extend(ctx, n); err != nil {
			return nil, err
		}
		recorded.samples = side.samples
		if w.Seeds <= DefaultSeeds && recorded.enough() {
			return side.samples, nil
		}
	}
	if w.Seeds == 0 && w.Exec == "" { // The runs of a program are too slow for more seeds.
		if err := side.extend(ctx, recorded.seedsInAdvance()); err != nil {
			return nil, err
		}
	}
	return side.samples, nil
}
