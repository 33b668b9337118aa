package result

import "github.com/consbench/consbench/bench/smr"

// Routing returns the routing of the run's protocol. Reports ask this method instead of combining the
// stored fields Leaderless and Nearest.
func (r *Run) Routing() smr.Routing { return smr.RoutingOf(r.Leaderless, r.Nearest) }

// ClientRouting says which members of an external cluster the clients use while all members work. It is empty for
// other backends, for a single endpoint, and in older files.
type ClientRouting string

// The values of [ClientRouting].
const (
	RoutingSpread       ClientRouting = "spread"        // the clients are spread evenly over the endpoints
	RoutingLeader       ClientRouting = "leader"        // all commands go to the leader
	RoutingNearestReads ClientRouting = "nearest_reads" // writes go to the leader, and reads to the nearest member
)

// UsesLeader reports whether the clients send their writes to the leader.
func (r ClientRouting) UsesLeader() bool { return r == RoutingLeader || r == RoutingNearestReads }
