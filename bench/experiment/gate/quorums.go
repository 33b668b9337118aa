package gate

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/consbench/consbench/bench/fault"
)

// This file has the workloads at the edge of a quorum. In all others, the cluster can spare a replica most of the time.

// quorumSystem is a cluster size with its election quorum q1 and its commit quorum q2.
type quorumSystem struct {
	name          string
	nodes, q1, q2 int
}

var quorumSystems = []quorumSystem{
	{"3-nodes", 3, 2, 2},
	{"5-nodes", 5, 3, 3},
	{"small-q2", 5, 4, 2},
	{"large-q2", 5, 2, 4},
}

// quorumWorkloads returns three workloads for each quorum system.
func quorumWorkloads() (all []Workload) {
	for _, q := range quorumSystems {
		all = append(all, q.bare(), q.lost(fault.Crash), q.lost(fault.Isolate))
	}
	return all
}

// bare returns a workload in which exactly a commit quorum keeps running. It includes the leader.
func (q quorumSystem) bare() Workload {
	return Workload{
		Name: "bare-quorum+" + q.name, faults: anyCrash,
		flags: q.flags() + " --fault crash " + nodeRange(q.q2+1, q.nodes) + " at 200ms",
	}
}

// lost returns a workload that has one replica too few for a commit, for about 25 election timeouts. Exactly enough
// replicas for an election and a commit then return. Both verbs are needed, because only a crash resets their timers.
func (q quorumSystem) lost(verb fault.Verb) Workload {
	enough := max(q.q1, q.q2)
	forGood := nodeRange(enough+1, q.nodes)
	returning := nodeRange(q.q2, enough)
	// The jitter varies the length of the outage, so that the healing does not meet a periodic timer in the same phase.
	schedule := fmt.Sprintf("%s %s at 200ms for 8s; crash %s at 300ms jitter 300ms", verb, returning, forGood)
	return Workload{
		Name: "lost-quorum+" + q.name + "+" + verb.String(), faults: anyCrash | faultUses[verb].survives,
		flags: q.flags() + " --fault " + schedule,
	}
}

func (q quorumSystem) flags() string {
	flags := fmt.Sprintf("%s --leader 1 --nodes %d", faultLoad, q.nodes)
	if q.q1 != q.q2 {
		flags += fmt.Sprintf(" --q1 %d --q2 %d", q.q1, q.q2)
	}
	return flags
}

// nodeRange returns the target of a fault for the nodes from first to last.
func nodeRange(first, last int) string {
	var ids []string
	for id := first; id <= last; id++ {
		ids = append(ids, strconv.Itoa(id))
	}
	return "{" + strings.Join(ids, ",") + "}"
}
