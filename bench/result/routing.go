package result

import "github.com/consbench/consbench/bench/smr"

// Routing returns the routing of the run's protocol. Reports ask this method instead of combining the
// stored fields Leaderless and Nearest.
func (r *Run) Routing() smr.Routing { return smr.RoutingOf(r.Leaderless, r.Nearest) }
