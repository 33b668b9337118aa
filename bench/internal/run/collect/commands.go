package collect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/result"
)

// commandWarnings quotes the last command that exited with the status 0 and printed something, if the cluster has not
// recovered or no node has replaced a failed leader. Some tools print an error and still exit with that status.
func commandWarnings(run *result.Run) []string {
	if run.Interrupted {
		return nil
	}
	isOpenProof := func(c result.Check) bool { return c.Name == result.CheckFinalProof && !c.OK }
	end := run.EndState
	isIncomplete := end != nil && (len(end.Missing()) > 0 || len(end.WithoutLeader()) > 0)
	endsBadly := isIncomplete || slices.ContainsFunc(run.Verdict.Checks, isOpenProof)
	unanswered := run.FaultWithoutTakeover()
	for _, o := range slices.Backward(run.Operations) {
		var problem string
		switch {
		case o.Status != result.OperationDone || o.Output == "":
			continue
		case endsBadly || o.PauseAtLeast:
			problem = "the cluster did not recover"
		case unanswered != nil && o.Intended >= unanswered.Intended:
			problem = "no other node took over"
		default:
			continue
		}
		lastLine := o.Output[strings.LastIndexByte(o.Output, '\n')+1:]
		return []string{fmt.Sprintf("the command %s on n%d exited with status 0, but %s; the last line of its output was: %s",
			o.Command, o.Node, problem, lastLine)}
	}
	return nil
}
