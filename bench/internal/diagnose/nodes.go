package diagnose

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// Nodes ends the nodes of --exec, and adds their error answers and the files with their stderr to the
// error of a run. err may be nil.
func Nodes(system cluster.System, save SaveFunc, err error) error {
	nodes, ok := system.(diagnosable)
	if !ok || err == nil || errors.Is(err, context.Canceled) {
		return err
	}
	paths, saveErr := nodes.SaveStderr(save)
	if answers := nodes.ErrorAnswers(); answers != "" {
		err = fmt.Errorf("%w\nUntil then, %s", err, answers)
	}
	stall, stalled := errors.AsType[*StallError](err)
	if advice := nodes.MaelstromAdvice(); advice != "" && stalled && stall.Phase == result.StalledInElection {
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

// SaveStderr saves the stderr of the nodes of --exec unless the verdict is CORRECT.
func SaveStderr(system cluster.System, save SaveFunc, run *result.Run) {
	nodes, ok := system.(diagnosable)
	if !ok || run.Verdict.Correct {
		return
	}
	paths, err := nodes.SaveStderr(save)
	run.Verdict.Stderr = paths
	if err != nil {
		run.Warn(result.WarnOther, err.Error())
	}
}
