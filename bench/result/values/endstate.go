package values

import "github.com/consbench/consbench/bench/result"

// leadersAtEnd counts the nodes that claimed to lead at the end. A node that did not answer may have been another one.
func leadersAtEnd(r *result.Run) (Figure, bool) {
	e := r.EndState
	if e == nil || e.Early || e.LeaderUnknown {
		return Figure{}, false
	}
	return Figure{Value: float64(len(e.Leaders())), AtLeast: e.Has(result.NodeSilent)}, true
}

// missingAtEnd counts the nodes that ran at the end, but were not in the cluster. It is a lower bound if the
// description cannot show that for every node.
func missingAtEnd(r *result.Run) (Figure, bool) {
	e := r.EndState
	if e == nil || e.Early {
		return Figure{}, false
	}
	return Figure{Value: float64(len(e.Missing())), AtLeast: e.Has(result.NodeNotLeading, result.NodeUnknown)}, true
}
