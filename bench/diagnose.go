package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/consbench/consbench/bench/result"
)

// diagnosable is the system of --exec, which helps its user to debug the nodes. ErrorAnswers and
// MaelstromAdvice may be called only after SaveStderr has ended the nodes.
type diagnosable interface {
	Failing() bool
	GiveUpOnWrites() bool
	SaveStderr(func(suffix string, content func(io.Writer) error) (string, error)) ([]string, error)
	ErrorAnswers() string
	MaelstromAdvice() string
}

// diagnose ends the nodes of --exec, and adds their error answers and the files with their stderr to the
// error of a run. err may be nil.
func (r *runner) diagnose(err error) error {
	nodes, ok := r.system.(diagnosable)
	if !ok || err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	paths, saveErr := nodes.SaveStderr(r.explain)
	if answers := nodes.ErrorAnswers(); answers != "" {
		err = fmt.Errorf("%w\nUntil then, %s", err, answers)
	}
	stall, stalled := errors.AsType[*stallError](err)
	if advice := nodes.MaelstromAdvice(); advice != "" && stalled && stall.phase == result.StalledInElection {
		err = fmt.Errorf("%w\n%s", err, advice)
	}
	if len(paths) > 0 {
		err = fmt.Errorf("%w\nThe stderr of the nodes is in:\n%s", err, strings.Join(paths, "\n"))
	}
	if saveErr != nil {
		err = fmt.Errorf("%w\n%v", err, saveErr)
	}
	return err
}

// saveStderr saves the stderr of the nodes of --exec unless the verdict is CORRECT.
func (r *runner) saveStderr(run *result.Run) {
	nodes, ok := r.system.(diagnosable)
	if !ok || run.Verdict.Correct {
		return
	}
	paths, err := nodes.SaveStderr(r.explain)
	run.Verdict.Stderr = paths
	if err != nil {
		run.Warn(result.WarnOther, err.Error())
	}
}
