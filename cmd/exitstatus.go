//go:build !js

package cmd

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/result"
)

// problems holds the messages about the runs of a command that were not correct, by outcome.
type problems map[result.Outcome][]error

func (p problems) add(o result.Outcome, format string, args ...any) {
	p[o] = append(p[o], fmt.Errorf(format, args...))
}

// addSafety adds what the samples of an experiment say about the state of an external cluster. It
// reports only the first sample of each kind.
func (p problems) addSafety(name string, s *result.Sample) {
	if s.Unhealthy != "" && len(p[result.OutcomeUnhealthy]) == 0 {
		p.add(result.OutcomeUnhealthy, "%s: UNHEALTHY: %s", name, s.Unhealthy)
	}
	if s.Aborted && len(p[result.OutcomeAborted]) == 0 {
		p.add(result.OutcomeAborted, "%s: ABORTED: %s", name, s.Detail)
	}
}

// exit returns the exit status for the most serious outcome, and all messages with the most serious
// ones first. signalled is the status for an interruption.
func (p problems) exit(signalled int) (status int, messages []error) {
	for _, o := range []result.Outcome{result.OutcomeIncorrect, result.OutcomeUnhealthy, result.OutcomeAborted, result.OutcomeUndecided, result.OutcomeFailed, result.OutcomeInterrupted} {
		if len(messages) == 0 && len(p[o]) > 0 {
			status = exitStatus(o, signalled)
		}
		messages = append(messages, p[o]...)
	}
	return status, messages
}

func exitStatus(o result.Outcome, signalled int) int {
	if o == result.OutcomeInterrupted {
		return signalled
	}
	return o.ExitStatus()
}

// stoppedBy returns the failure of an experiment that err stopped. If the cause was a run that was
// not correct, the exit status is the same as that of consbench run.
func (ex *execution) stoppedBy(err error) error {
	if e := (*result.OutcomeError)(nil); errors.As(err, &e) {
		return &failure{exitStatus(e.Outcome, ex.status()), err}
	}
	return failed(err)
}

// failOnErrorSetting returns the flag --fail-on-error of compare and sweep.
func failOnErrorSetting(on *bool) config.Setting {
	return switchSetting(on, "fail-on-error", "exit with status 1 if any run fails, instead of only leaving that run out")
}

// requireValidRuns gives an outcome that would succeed the exit status of its runs without valid figures, if it has any.
func (o *outcome) requireValidRuns(failed []result.FailedRuns) {
	if o.status != exitGood {
		return
	}
	p := problems{}
	for _, f := range failed {
		kind := result.OutcomeFailed
		if f.Status == result.Incorrect { // Otherwise, only a comparison of saved sweeps succeeds with such runs.
			kind = result.OutcomeIncorrect
		}
		p.add(kind, "%s: %d of %d runs gave no valid results", f.Name, f.Runs, f.Of)
	}
	o.status, o.messages = p.exit(0)
}
