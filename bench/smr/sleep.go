package smr

// Sleeper is an optional interface of a [Core] with a leader. It lets a node with many groups stop the
// timers of those that are idle. The protocol must also set Protocol.Sleeps.
//
// The replica decides when a group sleeps. It then ignores Ready.Deadline, and exchanges heartbeats between
// whole nodes instead. A sleeping core still receives all other calls, and its clock keeps running.
type Sleeper interface {
	// Quiet reports whether the core is a serving leader or a follower, and needs Tick only to send
	// heartbeats and to detect failures. It is false while a proposal, a read or a transfer is pending.
	// Lagging followers do not matter, because the replica asks each follower itself.
	Quiet() bool

	// Contact tells the core to count the peer as last heard from at now-ago. A follower of that peer
	// restarts its election timer from then, and a leader counts the peer for CheckQuorum.
	//
	// The peer's core has promised nothing. Contact must therefore neither extend a lease nor confirm a
	// read, and must not shorten the time for which a follower refuses to vote.
	Contact(now Time, peer NodeID, ago Time)
}

// Contact calls [Sleeper.Contact] through all wrappers of c, which may change its clock. It does nothing if
// the core is not a Sleeper.
func Contact(c Core, now Time, peer NodeID, ago Time) {
	if outermost, ok := As[interface{ Contact(Time, NodeID, Time) }](c); ok {
		outermost.Contact(now, peer, ago)
	}
}
