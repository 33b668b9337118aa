package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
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
	simulations := o.simulations(o.Simulated, named)
	if len(changed) > 0 && !o.Suite { // the suite has failovers of its own
		failover := failoverRun(o.Config.Protocols)
		simulations = append(simulations, perProtocol("defaults", failover, []string{"protocol", "duration"})...)
	}
	runOld := notingDefaults(g, old)
	runNew := func(named ...string) Program { return now.Program(named...) }
	enter("simulating both builds")
	if err := o.simulate(ctx, simulations, runOld, runNew); err != nil {
		return fail(err)
	}
	if err := o.judge(ctx, g, simulations); err != nil {
		return fail(err)
	}
	enter("checking the changed code")
	if err := o.checkChangedCode(ctx, g, compared(simulations), named, old, now); err != nil {
		return fail(err)
	}
	ctx = parent // the budget limits the live runs
	return fail(o.compareLive(ctx, g, runOld(named...), runNew(named...), Defaults(), o.Budget))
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

// compareRuns adds the comparisons of the runs of s with those of fresh to g.
func (o *Options) compareRuns(ctx context.Context, g *result.Gate, s *Source, fresh *result.File, thresholds []stat.Threshold) error {
	rows, skipped := Exact(s, fresh, thresholds)
	if o.Update {
		rows, skipped = Changes(s, fresh), nil
	}
	failing, err := o.simulatedFailures(ctx, s, fresh)
	if err != nil {
		return err
	}
	rows = append(rows, failing...)
	for i := range rows {
		rows[i].Workload = s.workload
	}
	g.Rows = append(g.Rows, rows...)
	o.noteChanges(g, len(g.Rows)-len(rows), s, fresh)
	g.Skipped = addSkipped(g.Skipped, skipped...)
	o.noteFeatures(&s.Config, fresh.Runs)
	o.countSimulated(s, fresh)
	return nil
}

// compareLive compares the two sides in live runs that fit in budget. The thresholds apply unless the user gave
// any for live runs.
func (o *Options) compareLive(
	ctx context.Context, g *result.Gate, old, now Program, thresholds []stat.Threshold, budget time.Duration,
) error {
	if o.hasLiveThresholds() {
		if o.Config.Network != bench.NetworkSim {
			g.Warnings = append(g.Warnings, replacedLiveLimits(thresholds))
		}
		thresholds = nil
	}
	for _, t := range o.Thresholds {
		if VirtualOnly(t.Metric.Name) {
			g.Skipped = append(g.Skipped, result.GateSkip{Source: o.Against, Run: "live runs", Why: t.Metric.Name + " is checked only in simulation, because live runs cannot reproduce it"})
			continue
		}
		thresholds = append(thresholds, t)
	}
	if o.Config.Network == bench.NetworkSim || o.skipsLiveRuns(g) {
		return nil
	}
	bench.Floors(o.Config.Dir) // measure the hardware now, so that it does not delay the first pair
	trial := Trial{
		Source: o.Against, Config: o.Config, Old: old, New: now,
		Thresholds: thresholds, Pairs: o.Pairs, Deadline: time.Now().Add(budget), Progress: o.Progress.Pair,
	}
	rows, err := o.measure(ctx, g, trial)
	if !o.hasLiveThresholds() {
		rows = skipRedefined(g, rows)
	}
	g.Rows = append(g.Rows, rows...)
	return err
}

// hasLiveThresholds reports whether any of the user's thresholds applies to live runs.
func (o *Options) hasLiveThresholds() bool {
	return slices.ContainsFunc(o.Thresholds, func(t stat.Threshold) bool { return !VirtualOnly(t.Metric.Name) })
}

// skipsLiveRuns reports whether a regression has been confirmed, and then lists the live runs as skipped.
func (o *Options) skipsLiveRuns(g *result.Gate) bool {
	if !regressed(g) {
		return false
	}
	skipAfterRegression(g, o.Against, "live runs", "")
	return true
}

// remove deletes a binary and its checkout.
func (o *Options) remove(b *revision.Binary) {
	if err := b.Remove(); err != nil {
		o.Progress.Warn("--against: " + err.Error())
	}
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
