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
	var expected []result.WarningCode
	if l.Suite {
		expected = liveSuiteWarnings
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
	return checks, fmt.Errorf("--budget %v: %w; increase it, for example to --budget %v",
		workload.Duration(l.Budget), err, workload.Duration(max(DefaultBudget, 2*l.Budget)))
}

// unmeasured returns the protocols that have no check with enough pairs for a comparison.
func unmeasured(protocols []string, checks []*check) []string {
	return slices.DeleteFunc(slices.Clone(protocols), func(p string) bool {
		return slices.ContainsFunc(checks, func(c *check) bool {
			return c.run.protocol == p && c.pairs >= stat.MinPairs
		})
	})
}
