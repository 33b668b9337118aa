package gate

import (
	"context"
	"errors"
	"slices"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/revision"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
)

// revisionGate runs the stages of --against.
type revisionGate struct {
	*Options
	exact *exactLayer
	saved []*Source // the baselines of --baseline and --accept
}

// against builds the revision and checks this build against it. Simulated runs are
// compared exactly, and live runs in interleaved pairs.
func (r *revisionGate) against(ctx context.Context, g *ledger) []error {
	parent := ctx
	ctx, cancel := preparation(parent, r.Budget)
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
		Blame(g.Gate, errors.Join(append(kind, err)...))
		return []error{err}
	}
	enter := func(next string) {
		stage = next
		r.Progress.Stage(stage)
	}
	enter("comparing the source with " + r.Against)
	old, err := revision.CheckOut(ctx, r.Against)
	if err != nil {
		return fail(err, usageOrBuild(err))
	}
	defer r.remove(old)
	g.Against, g.Revision = r.Against, old.Commit
	g.MergeBase = old.MergeBase
	g.Warnings = append(g.Warnings, old.Warnings...)
	if r.Expect != nil && r.Config.Network != bench.NetworkSim {
		g.skipRun(r.Scenario, "expectations", "not checked for live runs; use consbench run to check them")
	}
	if r.Exec != "" {
		sides, err := r.preparePrograms(ctx, g, old, enter)
		if err != nil {
			return fail(err)
		}
		ctx = parent // the budget limits the live runs
		return fail(liveLayer{r.Options}.compareProgramsLive(ctx, g, sides, r.saved...))
	}
	now, err := r.Tree(ctx)
	if err != nil {
		return fail(err, errTree)
	}
	defer r.remove(now)
	if r.onlyRelativeLimits() && revision.SameProgram(ctx, now, old) {
		g.add(sameProgram(r.Against))
		return nil
	}
	enter("building " + r.Against)
	if err := old.Build(ctx); err != nil {
		return fail(err, ErrBuild)
	}

	enter("building the working tree")
	if err := now.Build(ctx); err != nil {
		return fail(err, errTree)
	}

	enter("simulating " + r.Against)
	shared, changed, err := probe(ctx, old, r.Config.Protocols)
	if err != nil {
		return fail(brokenRun(r.Against, err))
	}
	noteDefaults(g, changed)
	if !slices.Contains(r.Named, "protocol") {
		r.narrow(g, shared)
	}
	stage = "running the cases of check"
	cases := caseRunner{Options: r.Options, old: old.FirstViolation}
	if err := cases.run(ctx, g, r.caseCounts(r.Config.Protocols, r.defaultCaseCounts())); err != nil {
		return fail(err)
	}
	named := append([]string{"protocol", "network", "duration", "warmup", "retain"}, r.Named...) // the gate sets these itself
	simulations := suite{r.Options}.simulations(r.Simulated, named)
	if len(changed) > 0 && !r.Suite { // the suite has failovers of its own
		failover := failoverRun(r.Config.Protocols)
		simulations = append(simulations, perProtocol("defaults", failover, []string{"protocol", "duration"})...)
	}
	runOld := notingDefaults(g, old)
	runNew := func(named ...string) Program { return now.Program(named...) }
	enter("simulating both builds")
	if err := r.simulate(ctx, simulations, runOld, runNew); err != nil {
		return fail(err)
	}
	if err := r.exact.judge(ctx, g, simulations); err != nil {
		return fail(err)
	}
	enter("checking the changed code")
	if err := r.checkChangedCode(ctx, g, compared(simulations), named, old, now); err != nil {
		return fail(err)
	}
	ctx = parent // the budget limits the live runs
	return fail(liveLayer{r.Options}.compareLive(ctx, g, runOld(named...), runNew(named...), Defaults(), r.Budget))
}

// narrow continues with a copy of the options that has only the protocols of both sides.
func (r *revisionGate) narrow(g *ledger, shared []string) {
	for _, p := range r.Config.Protocols {
		if !slices.Contains(shared, p) {
			g.lacking = append(g.lacking, p)
			g.skipRun(r.Against, p, "the revision does not have this protocol")
		}
	}
	narrowed := *r.Options
	narrowed.Config.Protocols, narrowed.Simulated.Protocols = shared, shared
	r.Options = &narrowed
}

// sameProgram returns the check for a revision that is the same program as this build.
func sameProgram(revision string) *check {
	return &check{
		run: runID{layer: result.LayerSource, source: revision, title: "program"}, metric: sameSource, outcome: outcomePass,
		note: "the same program as this build: only comments or files that are not compiled differ",
	}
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

// remove deletes a binary and its checkout.
func (r *revisionGate) remove(b *revision.Binary) {
	if err := b.Remove(); err != nil {
		r.Progress.Warn("--against: " + err.Error())
	}
}

// onlyRelativeLimits reports whether all limits are relative to the revision. An identical program
// cannot exceed such limits, so nothing needs to run.
func (r *revisionGate) onlyRelativeLimits() bool {
	return r.Expect == nil && !slices.ContainsFunc(r.Thresholds, func(t stat.Threshold) bool { return !t.Relative })
}
