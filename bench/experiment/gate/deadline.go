package gate

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// errDeadline wraps [context.Canceled], because a run that ends for any other cause counts as failed.
var errDeadline error = classified{errors.New("--deadline expired"), context.Canceled}

// withDeadline returns a context that is canceled when the time of --deadline is up. The stages take that for an
// interruption. The context has no deadline of its own, which a client would mistake for the timeout of its request.
func withDeadline(parent context.Context, o *Options) (context.Context, context.CancelFunc) {
	if o.Deadline == 0 || o.Update || o.SelfTest { // An environment variable may set it for every command.
		return context.WithCancel(parent)
	}
	ctx, cancel := context.WithCancelCause(parent)
	timer := time.AfterFunc(o.Deadline, func() { cancel(errDeadline) })
	return ctx, func() {
		timer.Stop()
		cancel(nil)
	}
}

// expire turns the interruption of g by its deadline into a verdict that is not a pass, and names what has no judgement.
// It returns errs without the interruption.
func (x *exactLayer) expire(ctx context.Context, g *ledger, errs []error) []error {
	g.Interrupted, g.Expired = false, true
	if g.Verdict == result.GateInterrupted {
		g.Verdict, g.Why = result.GateInconclusive, errDeadline.Error()
	}
	unconfirmed := lists.Filter(x.unchanged, func(c *changedRun) bool { return x.seedsToConfirm(c) > 1 })
	for _, c := range lists.Unique(slices.Concat(x.changed, unconfirmed, x.limited)) {
		g.Unjudged = append(g.Unjudged, strings.TrimSpace(c.first.Protocol+" "+c.source.workloadName()))
	}
	for _, k := range lists.FlatMap(x.limited, func(c *changedRun) []*check { return c.limited }) {
		if k.limit.threshold.Relative && k.seeds == 0 && k.failed() {
			k.setUndecided("only the first seed has run")
		}
	}
	if x.Against != "" {
		g.Unjudged = append(g.Unjudged, "the rest of the comparison with "+x.Against)
	}
	x.markRest(g.checks, result.JudgedInconclusive)
	x.excuseMinorCosts(g)
	if x.Against == "" { // The programs of a revision are gone by now.
		errs = append(errs, x.explain(ctx, g))
	}
	isInterruption := func(err error) bool { return errors.Is(err, bench.ErrInterrupted) && !errors.Is(err, ErrIncorrect) }
	return lists.Filter(errs, func(err error) bool { return err != nil && !isInterruption(err) })
}
