package flow

import "math"

// Admission combines the links to all peers into the result of smr.Pacer.Room. Start with the
// zero value and call Add for each peer.
type Admission struct {
	open    int // the number of links with room for another entry
	largest int // the largest message that any link allows
	limit   int // the smallest message size among the links of known capacity; 0 if none is known
}

// Add adds the link to one peer. unsent is the size of the entries that wait for that link, and
// matters only if the link is [Link.Congested]. votes says whether the peer's acknowledgements can
// count toward a quorum.
func (a *Admission) Add(l *Link, unsent int, votes bool) {
	if votes && (!l.Congested() || l.InFlight()+unsent < l.window) {
		a.open++
	}
	a.largest = max(a.largest, l.chunk)
	if l.limited && (a.limit == 0 || l.chunk < a.limit) {
		a.limit = l.chunk
	}
}

// Limited reports whether any of the links is [Link.Limited]. After a failover, a leader then proposes only one
// entry until it serves, because more would delay the entries that its followers need first.
func (a *Admission) Limited() bool { return a.limit != 0 }

// Room returns the size that the next entry should not exceed, or 0 if it should wait. needed is
// the number of peers that must acknowledge an entry. Commands that wait in the replica form
// larger batches than entries that wait in the log, and a change of leader cannot duplicate them.
//
// A slow minority does not hold entries back, but it limits their size, because it would
// otherwise start elections. A peer that has never replied limits nothing.
func (a *Admission) Room(needed int) int {
	switch {
	case a.open < needed:
		return 0
	case a.limit != 0:
		return a.limit
	case a.largest != 0:
		return a.largest
	}
	return math.MaxInt // there are no peers
}
