package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/experiment/elections"
	"github.com/consbench/consbench/bench/experiment/internal/paired"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/result/values"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Trials is a result file of consbench elections to repeat. Simulated trials with the same seed
// have the same quantiles.
type Trials struct {
	Name string
	File *result.Elections
}

// simulated returns the settings that can be repeated exactly.
func (t *Trials) simulated() []*result.ElectionSetting {
	return lists.Filter(lists.Pointers(t.File.Settings), func(s *result.ElectionSetting) bool { return !s.Config.Live() })
}

// Virtual returns the number of simulated settings.
func (t *Trials) Virtual() int { return len(t.simulated()) }

// Skipped lists the live settings, which are not repeated.
func (t *Trials) Skipped() (list []result.GateSkip) {
	for i := range t.File.Settings {
		if c := &t.File.Settings[i].Config; c.Live() {
			list = append(list, result.GateSkip{Source: t.Name, Run: c.Name(), Why: "live trials cannot be repeated exactly"})
		}
	}
	return list
}

// Check returns an error for each setting that this build cannot run.
func (t *Trials) Check(known []smr.Protocol) error {
	var errs []error
	for i := range t.File.Settings {
		c := &t.File.Settings[i].Config
		p := config.Find(known, c.Protocol)
		if p == nil && c.Protocol == smr.ExecName {
			return fmt.Errorf("%s: %w", t.Name, config.ErrNoProgram)
		} else if p == nil {
			errs = append(errs, fmt.Errorf("%s: settings[%d].config.protocol: unknown protocol %q", t.Name, i, c.Protocol))
		} else if p.Service != nil {
			errs = append(errs, fmt.Errorf("%s: the gate does not start external clusters; use consbench compare with two results", t.Name))
		} else if err := elections.Check(new(elections.Restore(c)), p); err != nil {
			errs = append(errs, fmt.Errorf("%s: settings[%d].config: %w", t.Name, i, err))
		}
	}
	return errors.Join(errs...)
}

// Usable returns an error if the file cannot serve as a baseline.
func (t *Trials) Usable() error {
	if t.File.Interrupted {
		return fmt.Errorf("%s: interrupted: true: interrupted trials cannot be a baseline", t.Name)
	}
	for i := range t.File.Settings {
		if s := &t.File.Settings[i]; !s.Config.Live() && s.Trials != s.Config.Trials {
			return fmt.Errorf("%s: settings[%d].trials: %d, but the setting asks for %d", t.Name, i, s.Trials, s.Config.Trials)
		}
	}
	return nil
}

// Repeat runs the simulated trials again, and keeps their samples. The error is [bench.ErrInterrupted], or wraps
// [ErrBroken].
func (t *Trials) Repeat(ctx context.Context, known []smr.Protocol, progress func(c *result.ElectionConfig, done int)) (*result.Elections, error) {
	var settings []elections.Config
	var published []result.Published
	for _, s := range t.simulated() {
		settings = append(settings, elections.Restore(&s.Config))
		if s.Published != nil {
			published = append(published, *s.Published)
		}
	}
	if len(published) != len(settings) { // a published figure has a reference for every setting
		published = nil
	}
	fresh, err := elections.All(ctx, settings, elections.Options{
		Protocols: known, Published: published, Raw: true, Progress: func(setting, done int) { progress(settings[setting].Stored(), done) },
	})
	switch {
	case errors.Is(err, bench.ErrInterrupted):
		return nil, bench.ErrInterrupted
	case err != nil:
		return nil, brokenRun(t.Name, err)
	}
	for i := range fresh.Settings {
		if p := fresh.Settings[i].Published; p != nil && !p.OK {
			fresh.Exit = 99 // the exit status of consbench elections in this case
		}
	}
	return fresh, nil
}

// compare checks the fresh trials of one setting against those of the file, as [Source.compare] does with runs.
func (t *Trials) compare(old, fresh *result.ElectionSetting, thresholds []stat.Threshold) ([]*check, []result.GateSkip) {
	return setAside(t.checks(old, fresh, thresholds), renew(t.Name))
}

// checks is like compare, but skips nothing.
func (t *Trials) checks(old, fresh *result.ElectionSetting, thresholds []stat.Threshold) (checks []*check) {
	run := runID{
		layer: result.LayerExact, source: t.Name, protocol: old.Config.Protocol, elections: true,
		title: old.Config.Name(), name: old.Config.ConfigName(),
	}
	for _, m := range measure.Metrics() {
		if m.Kind != measure.PerFailover {
			continue
		}
		f := figures{
			old: paired.Known(values.OfSetting(old, m.Name)), new: paired.Known(values.OfSetting(fresh, m.Name)),
			redefined: values.RedefinedInGeneral(t.File.Environment.Definitions, m.Name),
		}
		f.allowForAge(&t.File.Environment, m.Name)
		checks = append(checks, judgeExact(check{run: run, metric: m}, f, 0, thresholds)...)
	}
	return checks
}

// changes returns the checks for --update.
func (t *Trials) changes(fresh *result.Elections) []*check {
	var checks []*check
	for i, old := range t.simulated() {
		checks = append(checks, t.checks(old, &fresh.Settings[i], nil)...)
	}
	return markChanges(checks)
}

// has reports whether any simulated setting has a value for metric.
func (t *Trials) has(metric string) bool {
	return slices.ContainsFunc(t.simulated(), func(s *result.ElectionSetting) bool {
		_, known := values.OfSetting(s, metric)
		return known
	})
}

// Replacement returns the new content of the baseline: the fresh trials, plus the unchanged live
// ones. A setting keeps its samples only if the file had them.
func (t *Trials) Replacement(fresh *result.Elections) *result.Elections {
	out := *fresh
	out.Settings = slices.Clone(t.File.Settings)
	next := 0
	for i, old := range t.File.Settings {
		if old.Config.Live() {
			continue
		}
		out.Settings[i] = fresh.Settings[next]
		next++
		if old.Samples == nil {
			out.Settings[i].Samples = nil
		}
	}
	return &out
}
