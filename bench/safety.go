package bench

import (
	"context"
	"errors"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// This file has the parts of a run that protect an external cluster.

// preflighter is a system that checks, before any load, whether the run can proceed.
type preflighter interface {
	Preflight(context.Context) error
}

// preflight runs the checks of a system that has any.
func (r *runner) preflight(ctx context.Context) error {
	if p, ok := r.system.(preflighter); ok {
		return p.Preflight(ctx)
	}
	return nil
}

// abortError is the cause with which a system ends the load early, to protect the cluster.
type abortError struct{ error }

// abortOf returns the reason for which the system has ended the load, or nil.
func abortOf(ctx context.Context) error {
	if abort, ok := errors.AsType[abortError](context.Cause(ctx)); ok {
		return abort.error
	}
	return nil
}

// isAbort reports whether a phase failed with err only because the system has ended the load.
func isAbort(ctx context.Context, err error) bool {
	reason := abortOf(ctx)
	return reason != nil && (errors.Is(err, context.Canceled) || errors.Is(err, context.Cause(ctx)))
}

// unhealthyError is the error of a run that failed and left the cluster unhealthy.
type unhealthyError struct {
	error
	health result.Health
	hidden result.Aspects // of the backend
}

func (e *unhealthyError) Unwrap() error { return e.error }

// abandon ends the faults, cleans up and checks the health of an external cluster after a run has
// failed with err. It returns err together with what the user must know about the cluster.
func (r *runner) abandon(err error) error {
	s, ok := r.system.(cluster.Abandoner)
	if !ok {
		return err
	}
	if r.faults != nil {
		r.faults.EndAll()
	}
	if r.operator != nil {
		r.operator.FinishShutdown()
	}
	return r.withHealth(err, s.Abandon())
}

// leave is like [runner.abandon] for described servers that are already running. It follows the search for the cause of
// err, which needs their nodes.
func (r *runner) leave(err error) error {
	if s, ok := r.system.(cluster.Leaver); ok {
		return r.withHealth(err, s.Leave())
	}
	return err
}

// withHealth returns err as an [unhealthyError] if the run has left the cluster unhealthy.
func (r *runner) withHealth(err error, health result.Health) error {
	if health.Worse() {
		return &unhealthyError{err, health, r.backend.hidden()}
	}
	return err
}
