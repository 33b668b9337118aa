package client

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Without a leader, each replica has its own clients, which can wait while the others are served.

// ReplicaGaps holds the gaps of the clients that prefer one replica. They keep that preference after a failover.
type ReplicaGaps struct {
	Replica smr.NodeID
	Gaps    *measure.Availability
}

// newReplicaGaps returns empty records for the first routes of the only group, which must not have moved yet. It returns
// nil if all clients of the worker use the same replica, or if nobody looks for outages.
func (w *Worker) newReplicaGaps() (all []ReplicaGaps) {
	routes := w.groups[0].routes
	isSpread := w.UsesAllReplicas() && len(routes) > 1 && !routes[1].gets
	if !isSpread || w.Groups.Many() || w.OutageLimit == 0 {
		return nil
	}
	for i := range routes {
		if !routes[i].gets {
			all = append(all, ReplicaGaps{smr.NodeID(routes[i].to), measure.NewAvailability()})
		}
	}
	return all
}

// recordReplicaGaps records what the clients of each replica saw in the iteration that ends at now.
func (w *Worker) recordReplicaGaps(now smr.Time) {
	at := now - w.Measured.From()
	for i, r := range w.replicaGaps {
		rt := &w.groups[0].routes[i]
		wasAnswered := rt.answered
		rt.answered = false
		if at < 0 {
			continue
		}
		if wasAnswered {
			r.Gaps.Acknowledged(at)
		}
		r.Gaps.Asking(at, rt.open > 0)
	}
}
