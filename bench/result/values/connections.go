package values

import "github.com/consbench/consbench/bench/result"

// connectUnavailable returns the longest time in which a running cluster failed new connections.
func connectUnavailable(r *result.Run) (Figure, bool) {
	if r.Running == nil || r.Running.NewConnections == nil {
		return Figure{}, false
	}
	c := r.Running.NewConnections
	return Figure{Value: float64(c.Unavailable), AtLeast: c.AtLeast}, true
}
