package smr

// Routing says which replicas of a protocol propose, and therefore where its clients send commands.
// Code outside the cores asks [Protocol.Routing] instead of combining the fields of [Protocol].
type Routing uint8

// The kinds of routing.
const (
	ToLeader  Routing = iota // The replicas elect a leader, and only the leader proposes.
	ToAny                    // Any replica may propose, and --proposers says which ones do.
	ToNearest                // All replicas propose, each for the clients that are nearest to it.
)

// RoutingOf returns the routing that the fields Leaderless and Nearest of a [Protocol] or of a stored
// result describe.
func RoutingOf(leaderless, nearest bool) Routing {
	switch {
	case nearest:
		return ToNearest
	case leaderless:
		return ToAny
	}
	return ToLeader
}

// Routing returns the routing of p.
func (p *Protocol) Routing() Routing { return RoutingOf(p.Leaderless, p.Nearest) }

// HasLeader reports whether the replicas elect a leader. Only then do they have roles, and one term
// or ballot for the whole log.
func (r Routing) HasLeader() bool { return r == ToLeader }

// MayPropose reports whether the replica id may propose while it takes leader to be the leader.
func (r Routing) MayPropose(id, leader NodeID) bool { return r != ToLeader || id == leader }

// Ordering says how a protocol names and orders its entries.
type Ordering uint8

// The kinds of ordering.
const (
	SharedLog Ordering = iota // There is one log, and a proposer may use any index of it.
	OwnedLog                  // There is one log, and the replicas own its indexes in turn.
	PerKey                    // Entries are instances, and only those that conflict are ordered.
)

// Ordering returns the ordering of p.
func (p *Protocol) Ordering() Ordering {
	switch {
	case p.PartialOrder != nil:
		return PerKey
	case p.OwnedSlots:
		return OwnedLog
	}
	return SharedLog
}

// NeedsKeys reports whether the order depends on the keys of the commands. In a workload without
// keys, no entries of such a protocol conflict.
func (o Ordering) NeedsKeys() bool { return o == PerKey }

// Responders returns how many of n replicas, including the proposer, must respond before p can answer a
// client if there are no conflicts. With owned slots, every other replica must fill or skip its earlier slots.
func (p *Protocol) Responders(n int) int {
	switch p.Ordering() {
	case PerKey:
		return p.PartialOrder.FastQuorum(n)
	case OwnedLog:
		return n
	}
	return n/2 + 1
}
