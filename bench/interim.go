package bench

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/capability"
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/async"
)

// This file keeps the figures of a run on a cluster at --endpoints if the program is killed during its final checks.

// ErrTerminated is the cause with which a caller cancels the context of a run if the program will soon be killed, as
// after SIGTERM. The final checks are then cut short in favour of the cleanup. It wraps [context.Canceled].
var ErrTerminated = fmt.Errorf("terminated: %w", context.Canceled)

// Interruption is the cause with which a caller cancels the context of a run if it may later learn that the program
// is about to be killed. GitHub Actions sends SIGINT, then SIGTERM, and SIGKILL 2.5 s after that. It wraps [context.Canceled].
type Interruption struct {
	// Terminated is closed in that case. The final checks then end at once, in favour of the cleanup.
	Terminated chan struct{}
}

func (Interruption) Error() string { return context.Canceled.Error() }
func (Interruption) Unwrap() error { return context.Canceled }

const (
	// terminationGrace is how long the final checks may continue after [ErrTerminated]. The cleanup may wait another
	// second for late writes, and must begin within five.
	terminationGrace = 3 * time.Second

	// lastResponses is the part of that time in which the clients may still wait for responses if faults are in force.
	lastResponses = time.Second
)

func isTerminated(ctx context.Context) bool { return errors.Is(context.Cause(ctx), ErrTerminated) }

// untilCleanup returns the context of the final checks. It ends only if ctx has ended with [ErrTerminated], or with an
// [Interruption] that has become a termination.
func untilCleanup(ctx context.Context) (context.Context, context.CancelFunc) {
	checks, cancel := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(ctx, func() {
		if isTerminated(ctx) {
			async.Sleep(checks, terminationGrace)
			cancel()
		} else if interruption, ok := errors.AsType[Interruption](context.Cause(ctx)); ok {
			select {
			case <-interruption.Terminated:
				cancel()
			case <-checks.Done():
			}
		}
	})
	return checks, func() { stop(); cancel() }
}

// savesInterim reports whether the run has yet to produce a result for [Options.Interim].
func (r *runner) savesInterim() bool {
	_, canReport := r.system.(cluster.InterimReporter)
	return r.interim != nil && canReport && r.backend.Has(capability.FaultCommands) && r.cfg.Workers() == 1
}

// endLoad makes the clients give up on their remaining commands. The first call passes on the figures of the load.
func (r *runner) endLoad(p period) {
	r.clients.Silence()
	if r.savesInterim() {
		r.interim(p)
		r.interim = nil
	}
}

// interimResult returns the figures of the load, without the final checks.
func (r *runner) interimResult(p period) *result.Run {
	end := ending{interrupted: p.interrupted, stats: r.stats()}
	last := stopped{replicas: r.system.Replicas(), faults: r.faults.Applied()}
	clients := r.clients.Silenced()
	var run *result.Run
	r.system.(cluster.InterimReporter).ReportInterim(func(o *cluster.Outcome) {
		last.outcome = o
		recorded := r.recorded(p, end, last)
		recorded.Clients = clients
		run = recorded.Result(result.Verdict{Checks: []result.Check{{
			Name: "final checks", Undecided: true,
			Detail: "this result was saved when the load ended, and consbench did not finish the checks and the cleanup",
		}}})
	})
	run.Interrupted = true
	return run
}
