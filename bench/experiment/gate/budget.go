package gate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/measure/stat"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// PreparationLimit is the time limit for all that precedes the live runs: builds, simulated runs and
// instruction counts. It only stops a gate that hangs. A larger budget raises it.
const PreparationLimit = 30 * time.Minute

// errPreparation reports that [PreparationLimit] was exceeded. It makes a gate broken.
var errPreparation = errors.New("the builds, simulated runs and instruction counts exceeded their time limit")

// preparation returns the context for all that precedes the live runs.
func preparation(parent context.Context, budget time.Duration) (context.Context, context.CancelFunc) {
	limit := max(PreparationLimit, budget)
	return context.WithTimeoutCause(parent, limit, fmt.Errorf("%w of %v", errPreparation, workload.Duration(limit)))
}

// whyStopped returns the error to report if a stage failed with err under a context from
// [preparation]. A stage cannot tell the time limit from a signal.
func whyStopped(ctx context.Context, stage string, err error) error {
	switch cause := context.Cause(ctx); {
	case cause == nil || errors.Is(err, ErrIncorrect):
		return err
	case errors.Is(cause, errPreparation):
		return fmt.Errorf("%w while %s; to allow more time, set --budget above that limit", cause, stage)
	}
	return bench.ErrInterrupted
}

// measure runs a trial as [Measured] does. If the deadline leaves a protocol with too few pairs for any
// comparison, it records that in g and returns an error that wraps [ErrBudget].
func (l liveLayer) measure(ctx context.Context, g *ledger, t Trial) ([]*check, error) {
	expected := t.expected
	if l.Suite {
		expected = slices.Concat(expected, liveSuiteWarnings)
	}
	t.Old = g.countingLive(t.Source, t.Old, expected)
	t.New = g.countingLive("this build", t.New, expected)
	t.known = l.Protocols
	checks, err := t.checks(ctx)
	failed := slices.ContainsFunc(checks, (*check).failed)
	if failed || err != nil && !errors.Is(err, ErrBudget) { // the trial ended for another reason
		return checks, err
	}
	g.Unmeasured = unmeasured(t.Config.Protocols, checks)
	if len(g.Unmeasured) == 0 {
		return checks, err
	}
	if err == nil {
		err = fmt.Errorf("%w: fewer than %d pairs of live runs were compared for %s", ErrBudget, stat.MinPairs, strings.Join(g.Unmeasured, ", "))
	}
	short, _ := errors.AsType[shortBudget](err)
	return checks, fmt.Errorf("--budget %v: %w; %s", workload.Duration(l.Budget), err, l.BudgetAdvice(short.needs))
}

// shortBudget is an [ErrBudget] of a trial that has not started.
type shortBudget struct {
	error
	needs time.Duration // for the fewest pairs that can give a verdict
}

func (s shortBudget) Unwrap() error { return s.error }

// fitBudget is the advice for a program whose budget is too short. No figure is certain to suffice, because the length
// of its failovers is unknown until they have run.
const fitBudget = "remove the flag, so that the gate takes the time that the nodes need"

// BudgetAdvice says what to do if the budget is too short for live runs that need at least the given time.
func (o *Options) BudgetAdvice(needs time.Duration) string {
	if o.Exec != "" && !o.FitsBudget {
		return fitBudget
	}
	// The factor allows for starting the runs, and for more than the fewest pairs.
	return "increase it, for example to " + budgetFlag(max(DefaultBudget, 2*max(needs, o.Budget)))
}

// budgetAfter returns the flag that gives each trial at least twice the time of a gate that chose its own budget, and
// whose live runs took a given time.
func budgetAfter(took time.Duration) string {
	const factor = 4 // The steady load gets half of a budget.
	return budgetFlag(max(2*DefaultBudget, factor*took))
}

// budgetFlag returns the flag for a budget, which it rounds up to whole minutes.
func budgetFlag(budget time.Duration) string {
	return "--budget " + workload.FormatDuration((budget + time.Minute - 1).Truncate(time.Minute))
}

// fittedPairs is the number of pairs for which a trial always has time under [Options.FitsBudget]. That allows a first
// batch of 15 pairs, which decides about noisy outages, and a second one to confirm it.
const fittedPairs = 32

// usualGate is the time within which a second kind of failover must be likely to end under [Options.FitsBudget]. It
// leaves a minute for builds and chance in a gate of ten.
const usualGate = 9 * time.Minute

// timed returns t with a deadline after the given time. Under [Options.FitsBudget], the trial's clock counts only so
// much of a slow run that [fittedPairs] fit. A deadline that followed from the first pair would be too early if later
// runs are longer, as they are after a long outage.
func (l liveLayer) timed(t Trial, share time.Duration) Trial {
	t.Deadline = time.Now().Add(share)
	t.Now = time.Now
	if !l.FitsBudget {
		return t
	}
	var excused time.Duration
	excusing := func(run Program) Program {
		return func(ctx context.Context, c bench.Config) (*result.File, error) {
			start := time.Now()
			file, err := run(ctx, c)
			excused += max(0, time.Since(start)-share/(2*fittedPairs))
			return file, err
		}
	}
	t.Old, t.New = excusing(t.Old), excusing(t.New)
	t.Now = func() time.Time { return time.Now().Add(-excused) }
	return t
}

// unmeasured returns the protocols that have no check with enough pairs for a comparison.
func unmeasured(protocols []string, checks []*check) []string {
	return slices.DeleteFunc(slices.Clone(protocols), func(p string) bool {
		return slices.ContainsFunc(checks, func(c *check) bool {
			return c.run.protocol == p && c.pairs >= stat.MinPairs
		})
	})
}
