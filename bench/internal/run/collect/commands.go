package collect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/consbench/consbench/bench/result"
)

// commandWarnings quotes the last command that exited with the status 0 and printed something, if the cluster has not
// recovered. Some tools print an error and still exit with that status.
func commandWarnings(run *result.Run) []string {
	if run.Interrupted {
		return nil
	}
	isOpenProof := func(c result.Check) bool { return c.Name == result.CheckFinalProof && !c.OK }
	end := run.EndState
	isIncomplete := end != nil && (len(end.Missing()) > 0 || len(end.WithoutLeader()) > 0)
	endsBadly := isIncomplete || slices.ContainsFunc(run.Verdict.Checks, isOpenProof)
	for _, o := range slices.Backward(run.Operations) {
		if o.Status == result.OperationDone && o.Output != "" && (endsBadly || o.PauseAtLeast) {
			lastLine := o.Output[strings.LastIndexByte(o.Output, '\n')+1:]
			return []string{fmt.Sprintf("the command %s on n%d exited with status 0, but the cluster did not recover; "+
				"the last line of its output was: %s", o.Command, o.Node, lastLine)}
		}
	}
	return nil
}
