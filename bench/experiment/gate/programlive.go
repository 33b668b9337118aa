package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/cluster/program"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// programGate compares two programs in live runs.
type programGate struct {
	liveLayer
	sides  programs
	config bench.Config // [Options.Config], without the default delay if the nodes cannot have it
	end    time.Time    // of the budget
}

// compareProgramsLive compares the two programs in live runs, unless the network is simulated. The runs that the
// user's flags describe come first, and the gate's own faults follow. It leaves out the faults that a saved
// baseline judges.
func (l liveLayer) compareProgramsLive(ctx context.Context, g *ledger, sides programs, saved ...*Source) error {
	if l.Config.Network == bench.NetworkSim || l.skipsLiveRuns(g) {
		return nil
	}
	start := time.Now()
	p := &programGate{liveLayer: l, sides: sides, config: l.Config, end: start.Add(l.Budget)}
	faults := p.chooseFaults(g, saved)
	share := l.Budget
	if faults != nil && l.Suite { // Beside other flags, faults must not take the time that a verdict needs.
		share /= 2
	}
	err := p.compareOnSuitableLinks(ctx, g, share)
	var lastFault time.Duration // how long the previous fault took
	for _, f := range faults {
		elapsed := time.Since(start)
		likelyEnd := elapsed + lastFault*3/2 // Chance often makes a trial need half as many pairs again.
		switch {
		case err != nil:
		case g.regressed():
			g.skipAfterRegression(l.Against, "live failovers", f.workload)
		case l.FitsBudget && g.judgedFailover() && likelyEnd > usualGate:
			why := fmt.Sprintf("%q would take too long with these nodes; to run it, add %s", f.fault, budgetAfter(elapsed))
			g.skipFailover(f, why)
		default:
			err = p.compareFailovers(ctx, g, f)
			lastFault = time.Since(start) - elapsed
		}
	}
	if l.FitsBudget && err == nil && !g.regressed() && slices.ContainsFunc(g.checks, isUndecidedLive) {
		took := time.Since(start).Round(time.Second)
		g.warnf("The live runs took %v. To allow more pairs, add %s.", took, budgetAfter(took))
	}
	return err
}

func isUndecidedLive(c *check) bool {
	return c.run.layer == result.LayerMeasured && c.outcome == outcomeInconclusive
}

// hasDefaultDelay reports whether the delay of the links is the gate's choice.
func (p *programGate) hasDefaultDelay() bool {
	return p.config.Delay > 0 && !slices.Contains(p.Named, "delay")
}

// compareOnSuitableLinks calls compareSteady, and calls it again without the default delay if consbench cannot carry the
// traffic of the revision's nodes. That is an error if it applies only to the working tree, because nodes that have
// stopped replicating look the same.
func (p *programGate) compareOnSuitableLinks(ctx context.Context, g *ledger, share time.Duration) error {
	limits := p.liveLimits(g, steadyLimits(&p.config))
	skipped := len(g.Skipped)
	err := p.compareSteady(ctx, g, limits, share)
	refusal, refused := errors.AsType[*program.LinksError](err)
	if !refused || !p.hasDefaultDelay() {
		return err
	}
	refusal.Flags = slices.DeleteFunc(slices.Clone(refusal.Flags), func(flag string) bool { return flag == "--delay" })
	switch {
	case !errors.Is(err, errOldSide):
		return fmt.Errorf("this build: %w: %w; to compare it on undelayed links, add --delay 0s", ErrBroken, refusal)
	case len(refusal.Flags) > 0: // The user has asked for links too.
		return fmt.Errorf("%s: %w: %w", p.Against, ErrBroken, refusal)
	}
	p.config.Delay = 0
	g.Skipped = g.Skipped[:skipped]
	g.warnf("The gate used undelayed links, so it may miss an added round trip: %s. "+
		"To change that, %s.", refusal.Reason, refusal.Fix)
	return p.compareSteady(ctx, g, limits, share)
}

// compareSteady compares the runs that the user's flags describe, and their failed commands. The limits get a share
// of the budget.
func (p *programGate) compareSteady(ctx context.Context, g *ledger, limits liveLimits, share time.Duration) error {
	p.Progress.Stage("comparing live runs")
	var latest *result.File
	keepingLatest := func(ctx context.Context, c bench.Config) (file *result.File, err error) {
		latest, err = p.sides.now(ctx, c)
		return latest, err
	}
	var test failureTest
	withoutFaults := p.trial(test.observe(0, p.sides.old), test.observe(1, keepingLatest), limits.applied())
	withoutFaults.Config = p.config
	trial := withoutFaults
	afterFault := failureTest{afterFault: true}
	if len(p.config.Faults) > 0 {
		trial.Old = afterFault.observe(0, trial.Old)
		trial.New = afterFault.observe(1, trial.New)
	}
	trial.amortizes = p.FitsBudget
	limits.floors, limits.pools = floorsOf(&p.config), true
	checks, steadyErr := p.measureSteady(ctx, g, p.timed(trial, share), limits)
	if errors.As(steadyErr, new(*program.LinksError)) {
		return steadyErr
	}
	checks = skipUnbounded(g, checks, limits)
	g.add(checks...)
	g.noteLiveFeatures(&p.config, latest, checks)
	if steadyErr != nil && !errors.Is(steadyErr, ErrBudget) {
		return steadyErr
	}
	if len(p.config.Faults) > 0 {
		checks, err := liveFailures(ctx, p.timed(trial, p.timeLeft()), &afterFault)
		if g.add(checks...); err != nil {
			return err
		}
	}
	checks, err := liveFailures(ctx, p.timed(withoutFaults, p.timeLeft()), &test)
	g.add(checks...)
	return cmp.Or(err, steadyErr)
}

// timeLeft returns the time for the next trial. A budget that the gate chooses has some for each.
func (p *programGate) timeLeft() time.Duration {
	if p.FitsBudget {
		return max(time.Until(p.end), p.Budget/4)
	}
	return time.Until(p.end)
}

// noteLiveFeatures records the features that a live run used, if its trial has decided any of the checks. Its faults
// count only if one of those limits an outage. file may be nil.
func (g *ledger) noteLiveFeatures(c *bench.Config, file *result.File, checks []*check) {
	decided := lists.Filter(checks, func(k *check) bool { return k.outcome != outcomeInconclusive })
	if file == nil || len(decided) == 0 {
		return
	}
	run := file.Runs[0]
	if !slices.ContainsFunc(decided, limitsOutage) {
		run.Faults = nil
	}
	g.noteFeatures(c, []result.Run{run})
}
