package gate

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench"
	"github.com/consbench/consbench/bench/experiment/gate/workers"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/support/lists"
)

// runError is the error of a run that gave no valid figures. It lets the report name that run.
type runError struct {
	error
	name   string
	status string      // as in [result.FailedRuns]
	stuck  *result.Run // the run, if it was stuck
}

func (e runError) Unwrap() error { return e.error }

// brokenRun wraps [ErrBroken] around the error of a run, unless the run was interrupted or lost its worker.
// Callers may tolerate a broken run, but must not tolerate those.
func brokenRun(name string, err error) error {
	if errors.Is(err, bench.ErrInterrupted) {
		return err
	}
	if errors.Is(err, workers.ErrLost) {
		return runError{fmt.Errorf("%s: %w", name, err), name, result.Failed, nil}
	}
	return runError{fmt.Errorf("%s: %w: %w", name, ErrBroken, err), name, result.Failed, nil}
}

// failedRuns returns the runs whose errors err wraps.
func failedRuns(err error) []result.FailedRuns {
	switch e := err.(type) {
	case runError:
		return []result.FailedRuns{{Name: e.name, Status: e.status}}
	case interface{ Unwrap() []error }:
		return lists.FlatMap(e.Unwrap(), failedRuns)
	case interface{ Unwrap() error }:
		return failedRuns(e.Unwrap())
	}
	return nil
}
