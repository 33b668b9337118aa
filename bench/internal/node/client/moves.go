package client

import "github.com/consbench/consbench/bench/smr"

// Move is the first response from a replica to clients that another one had answered before. Without a leader, clients
// stay with the replica that they have failed over to for some time after their own is back.
type Move struct {
	At            smr.Time
	Preferred, To uint32 // the replica that the clients prefer, and the one that answered
}

// watchMoves makes the first routes of the only group record their moves. They must not have moved yet.
func (w *Worker) watchMoves() {
	if !w.UsesAllReplicas() || w.Groups.Many() || w.OutageLimit == 0 {
		return
	}
	for i := range w.groups[0].routes {
		if rt := &w.groups[0].routes[i]; !rt.gets {
			rt.preferred, rt.answeredBy = rt.to, rt.to
		}
	}
}

// recordMove notes that a replica has answered a route.
func (w *Worker) recordMove(now smr.Time, rt *route, by uint16) {
	if rt.preferred != 0 && by != rt.answeredBy {
		rt.answeredBy = by
		w.moves = append(w.moves, Move{now, uint32(rt.preferred), uint32(by)})
	}
}

// ReplicaBefore returns the replica that had last answered the clients that prefer the given one, before time t.
func (r *Record) ReplicaBefore(t smr.Time, preferred smr.NodeID) smr.NodeID {
	replica := preferred
	for _, m := range r.Moves {
		if m.At < t && smr.NodeID(m.Preferred) == preferred {
			replica = smr.NodeID(m.To)
		}
	}
	return replica
}
