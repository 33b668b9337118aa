package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// against builds the revision o.Against and checks this build against it. Simulated runs are
// compared exactly, and live runs in interleaved pairs.
func (o *Options) against(ctx context.Context, g *result.Gate) []error {
	parent := ctx
	ctx, cancel := o.preparation(parent)
	defer cancel()
	stage := ""
	// fail records err, if any, in the verdict. kind classifies an error that wraps no error of this package.
	fail := func(err error, kind ...error) []error {
		if err == nil {
			return nil
		}
		if ctx.Err() != nil {
			err, kind = whyStopped(ctx, stage, err), nil
		}
		Blame(g, errors.Join(append(kind, err)...))
		return []error{err}
	}
	enter := func(next string) {
		stage = next
		o.Progress.Stage(stage)
	}
	enter("comparing the source with " + o.Against)
	old, err := revision.CheckOut(ctx, o.Against)
	if err != nil {
		return fail(err, usageOrBuild(err))
	}
	defer o.remove(old)
	g.Against, g.Revision = o.Against, old.Commit
	g.MergeBase = old.MergeBase
	g.Warnings = append(g.Warnings, old.Warnings...)
	if o.Expect != nil && o.Config.Network != bench.NetworkSim {
		g.Skipped = append(g.Skipped, result.GateSkip{Source: o.Scenario, Run: "expectations", Why: "not checked for live runs; use consbench run to check them"})
	}
	if o.Exec != "" {
		sides, err := o.preparePrograms(ctx, g, old, enter)
		if err != nil {
			return fail(err)
		}
		ctx = parent // the budget limits the live runs
		return fail(o.compareProgramsLive(ctx, g, sides))
	}
	now, err := o.Tree(ctx)
	if err != nil {
		return fail(err, errTree)
	}
	defer o.remove(now)
	if o.onlyRelativeLimits() && revision.SameProgram(ctx, now, old) {
		g.Rows = append(g.Rows, Same(o.Against))
		return nil
	}
	enter("building " + o.Against)
	if err := old.Build(ctx); err != nil {
		return fail(err, ErrBuild)
	}

	enter("building the working tree")
	if err := now.Build(ctx); err != nil {
		return fail(err, errTree)
	}

	enter("simulating " + o.Against)
	shared, changed, err := probe(ctx, old, o.Config.Protocols)
	if err != nil {
		return fail(brokenRun(o.Against, err))
	}
	noteDefaults(g, changed)
	if !slices.Contains(o.Named, "protocol") {
		for _, p := range o.Config.Protocols {
			if !slices.Contains(shared, p) {
				g.Skipped = append(g.Skipped, result.GateSkip{Source: o.Against, Run: p, Why: "the revision does not have this protocol"})
			}
		}
		o.Config.Protocols, o.Simulated.Protocols = shared, shared
	}
	named := append([]string{"protocol", "network", "duration", "warmup", "retain"}, o.Named...) // the gate sets these itself
	// runOld runs the revision with its own defaults and records those that differ.
	runOld := func(named ...string) Program {
		return func(ctx context.Context, c bench.Config) (*result.File, error) {
			file, err := old.Program(named...)(ctx, c)
			if err != nil {
				return nil, err
			}
			differences, err := revision.Differences(file, c)
			noteDefaults(g, differences)
			return file, err
		}
	}
	s, err := revisionSource(ctx, o.Against, runOld(named...), o.Simulated)
	if err != nil {
		return fail(err)
	}
	enter("counting instructions")
	perCommand, err := o.countInstructions(ctx, g, named, old, now)
	if err != nil {
		return fail(err)
	}
	enter("simulating this build")
	if err := o.compareRevision(ctx, g, s, perCommand); err != nil {
		return fail(err)
	}
	if len(changed) > 0 {
		enter("simulating a failover with the changed defaults")
		// Absolute limits are meant for the user's workload, which this is not.
		relative := slices.DeleteFunc(slices.Clone(o.Thresholds), func(t stat.Threshold) bool { return !t.Relative })
		s, err := revisionSource(ctx, o.Against+" (defaults, leader crash)", runOld("protocol", "duration"), failoverRun(o.Config.Protocols))
		if err == nil {
			_, err = o.compareSimulated(ctx, g, s, relative, nil)
		}
		if err != nil {
			return fail(err)
		}
	}
	ctx = parent // the budget limits the live runs
	return fail(o.compareLive(ctx, g, runOld(named...), now.Program(named...), Defaults()))
}

// usageOrBuild classifies an error from preparing a revision.
func usageOrBuild(err error) error {
	if _, usage := errors.AsType[*bench.FieldError](err); usage {
		return ErrUsage
	}
	return ErrBuild
}

// usageError is an error that counts as [ErrUsage] and keeps its message.
type usageError struct{ error }

func (usageError) Is(target error) bool { return target == ErrUsage }

// compareRevision checks this build against the revision's simulated runs, the thresholds and the scenario's
// expectations. A threshold that matches none of the runs is a usage error.
func (o *Options) compareRevision(ctx context.Context, g *result.Gate, s *Source, counts map[string][2]float64) error {
	setInstructions(s.File, counts, 0)
	simulatedOnly := lists.Filter(o.Thresholds, func(t stat.Threshold) bool {
		return o.Config.Network == bench.NetworkSim || VirtualOnly(t.Metric.Name)
	})
	if o.Expect != nil && o.Config.Network == bench.NetworkSim {
		s.File.Expectations = o.Expect(s.File)
	}
	if errs := Matches([]Source{*s}, simulatedOnly); len(errs) > 0 {
		return errors.Join(lists.Map(errs, func(err error) error { return usageError{err} })...)
	}
	_, err := o.compareSimulated(ctx, g, s, o.Thresholds, counts)
	return err
}

// compareSimulated repeats the simulated runs of s in this build, adds the comparisons to g and returns the
// new runs. counts is the result of [Options.countInstructions], or nil.
func (o *Options) compareSimulated(ctx context.Context, g *result.Gate, s *Source, thresholds []stat.Threshold, counts map[string][2]float64) (*result.File, error) {
	fresh, err := Repeat(ctx, s, o.Run, o.Protocols, o.Progress.Run)
	if err != nil {
		return nil, err
	}
	setInstructions(fresh, counts, 1)
	rows, skipped := Exact(s, fresh, thresholds)
	if o.Update {
		rows, skipped = Changes(s, fresh), nil
	}
	if err := Redraw(ctx, s, rows, o.Run, o.Protocols, o.Progress.Run); err != nil {
		return nil, err
	}
	g.Rows, g.Skipped = append(g.Rows, rows...), addSkipped(g.Skipped, skipped...)
	return fresh, nil
}

// setInstructions stores the counts of the old (0) or the new (1) side in the runs of f.
func setInstructions(f *result.File, counts map[string][2]float64, side int) {
	for i := range f.Runs {
		f.Runs[i].Instructions = counts[f.Runs[i].Protocol][side]
	}
}

// compareLive compares the two sides in live runs. The thresholds apply unless the user gave any.
func (o *Options) compareLive(ctx context.Context, g *result.Gate, old, now Program, thresholds []stat.Threshold) error {
	if len(o.Thresholds) > 0 {
		thresholds = nil
	}
	for _, t := range o.Thresholds {
		if VirtualOnly(t.Metric.Name) {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: o.Against, Run: "live runs", Why: t.Metric.Name + " is checked only in simulation, because live runs cannot reproduce it"})
			continue
		}
		thresholds = append(thresholds, t)
	}
	if o.Config.Network == bench.NetworkSim || len(thresholds) == 0 {
		return nil
	}
	bench.Floors(o.Config.Dir) // measure the hardware now, so that it does not delay the first pair
	trial := Trial{
		Source: o.Against, Config: o.Config, Old: old, New: now,
		Thresholds: thresholds, Pairs: o.Pairs, Deadline: time.Now().Add(o.Budget), Progress: o.Progress.Pair,
	}
	trial.shortenAfterFailure(g)
	rows, err := o.measure(ctx, g, trial)
	if len(o.Thresholds) == 0 {
		rows = skipRedefined(g, rows)
	}
	g.Rows = append(g.Rows, rows...)
	return err
}

// countInstructions returns the instructions per command of the old and the new binary, by protocol. It
// records in g what it could not count. The only error is [bench.ErrInterrupted].
func (o *Options) countInstructions(ctx context.Context, g *result.Gate, named []string, old, now *revision.Binary) (map[string][2]float64, error) {
	counts := map[string][2]float64{}
	for _, p := range o.Simulated.Protocols {
		sides, err := revision.Instructions(ctx, o.Simulated, p, named, old, now)
		skip := result.GateSkip{Source: o.Against, Run: "instructions"}
		switch {
		case err == nil:
			counts[p] = sides
			continue
		case errors.Is(err, bench.ErrInterrupted):
			return nil, err
		case errors.Is(err, revision.ErrNoValgrind):
			skip.Reason, skip.Why = result.SkipNoValgrind, err.Error()+", so CPU time rests on live runs alone"
			if o.Config.Network == bench.NetworkSim {
				skip.Why = err.Error() + ", so CPU time was not checked"
			}
		case errors.Is(err, revision.ErrSchedule):
			skip.Why = "not counted: " + err.Error()
		default:
			skip.Why = "not counted for " + p + ": " + err.Error()
		}
		if !slices.Contains(g.Skipped, skip) {
			g.Skipped = append(g.Skipped, skip)
		}
	}
	return counts, nil
}

// shortenAfterFailure reduces the trial to the fewest pairs if a simulated run has already failed. The
// verdict is then known, and the live runs only show the size of the change in the protocols that failed.
func (t *Trial) shortenAfterFailure(g *result.Gate) {
	failed := map[string]bool{}
	for _, r := range g.Rows {
		if r.Outcome == stat.Fail.String() {
			protocol, _, _ := strings.Cut(r.Run, "/")
			failed[protocol] = true
		}
	}
	if len(failed) == 0 {
		return
	}
	t.Looks, t.Pairs = 1, stat.MinPairs
	if !slices.ContainsFunc(t.Config.Protocols, func(p string) bool { return failed[p] }) {
		return // the failure belongs to none of these protocols
	}
	var kept []string
	for _, p := range t.Config.Protocols {
		if failed[p] {
			kept = append(kept, p)
		} else {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: t.Source, Run: p, Why: "no live runs, because another protocol has already failed the gate"})
		}
	}
	t.Config.Protocols = kept
}

// remove deletes a binary and its checkout.
func (o *Options) remove(b *revision.Binary) {
	if err := b.Remove(); err != nil {
		o.Progress.Warn("--against: " + err.Error())
	}
}

// revisionSource runs a simulation in the revision and returns its result as a baseline.
func revisionSource(ctx context.Context, name string, run Program, c bench.Config) (*Source, error) {
	file, err := run(ctx, c)
	if err != nil {
		return nil, brokenRun(name, err)
	}
	s := &Source{Name: name, File: file, Config: c, revision: true}
	if err := s.Usable(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrBroken, err)
	}
	return s, nil
}

// onlyRelativeLimits reports whether all limits are relative to the revision. An identical program
// cannot exceed such limits, so nothing needs to run.
func (o *Options) onlyRelativeLimits() bool {
	return o.Expect == nil && !slices.ContainsFunc(o.Thresholds, func(t stat.Threshold) bool { return !t.Relative })
}

// brokenRun wraps [ErrBroken] around the error of a run, unless the run was interrupted.
func brokenRun(name string, err error) error {
	if errors.Is(err, bench.ErrInterrupted) {
		return err
	}
	return fmt.Errorf("%s: %w: %w", name, ErrBroken, err)
}
