package postmortem

import (
	"errors"
	"fmt"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// Nodes adds the error answers of the nodes of --exec, and advice, to the error of a run. The system must have stopped.
func Nodes(system cluster.System, err error) error {
	nodes, ok := system.(diagnosable)
	if !ok {
		return err
	}
	if answers := nodes.ErrorAnswers(); answers != "" {
		err = fmt.Errorf("%w\nUntil then, %s", err, answers)
	}
	stall, stalled := errors.AsType[*StallError](err)
	programs, arePrograms := system.(interface{ MaelstromAdvice() string })
	if arePrograms && stalled && stall.Phase == result.StalledInElection && programs.MaelstromAdvice() != "" {
		err = fmt.Errorf("%w\n%s", err, programs.MaelstromAdvice())
	}
	if dir := nodes.KeptDir(); dir != "" {
		err = fmt.Errorf("%w\nThe data directories are in %s", err, dir)
	}
	return err
}
