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
func (o *Options) preparation(parent context.Context) (context.Context, context.CancelFunc) {
	limit := max(PreparationLimit, o.Budget)
	return context.WithTimeoutCause(parent, limit, fmt.Errorf("%w of %v", errPreparation, workload.Duration(limit)))
}

// whyStopped returns the error to report if a stage failed with err under a context from
// [Options.preparation]. A stage cannot tell the time limit from a signal.
func whyStopped(ctx context.Context, stage string, err error) error {
	switch cause := context.Cause(ctx); {
	case cause == nil || errors.Is(err, ErrIncorrect):
		return err
	case errors.Is(cause, errPreparation):
		return fmt.Errorf("%w while %s; to allow more time, set --budget above that limit", cause, stage)
	}
	return bench.ErrInterrupted
}

// measure runs a trial with [Measured]. If the deadline leaves a protocol with too few pairs for any
// comparison, it records that in g and returns an error that wraps [ErrBudget].
func (o *Options) measure(ctx context.Context, g *result.Gate, t Trial) ([]result.GateRow, error) {
	t.Old = o.countingLive(t.Source, t.Old)
	t.New = o.countingLive("this build", t.New)
	t.known = o.Protocols
	rows, err := Measured(ctx, t)
	failed := slices.ContainsFunc(rows, func(r result.GateRow) bool { return r.Outcome == stat.Fail.String() })
	if failed || err != nil && !errors.Is(err, ErrBudget) { // the trial ended for another reason
		return rows, err
	}
	g.Unmeasured = unmeasured(t.Config.Protocols, rows)
	if len(g.Unmeasured) == 0 {
		return rows, err
	}
	if err == nil {
		err = fmt.Errorf("%w: fewer than %d pairs of live runs were compared for %s", ErrBudget, stat.MinPairs, strings.Join(g.Unmeasured, ", "))
	}
	return rows, fmt.Errorf("--budget %v: %w; increase it, for example to --budget %v",
		workload.Duration(o.Budget), err, workload.Duration(max(DefaultBudget, 2*o.Budget)))
}

// unmeasured returns the protocols that have no row with enough pairs for a comparison.
func unmeasured(protocols []string, rows []result.GateRow) []string {
	return slices.DeleteFunc(slices.Clone(protocols), func(p string) bool {
		return slices.ContainsFunc(rows, func(r result.GateRow) bool {
			return strings.HasPrefix(r.Run, p+"/") && r.Pairs >= stat.MinPairs
		})
	})
}
