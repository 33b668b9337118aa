package local

import (
	"runtime"

	"github.com/consbench/consbench/bench/wal"
)

// LargeCluster is the number of replicas from which a simulation saves memory: it allocates buffers on
// demand, and its logs share equal records. Smaller clusters are faster without that.
const LargeCluster = 16

// garbagePerReplica is how many bytes of log, per replica, restarts may replay between two garbage
// collections in a simulation.
const garbagePerReplica = 4 << 20

// collectAfterRestarts keeps the memory of a simulation independent of the number of restarts. It is
// called before n restarts.
//
// A restart replays the log into a new core, and leaves the old core as garbage. Nothing else in a
// simulation produces much garbage. At the usual pace of the collector, old cores would fill several
// times the memory of the cluster.
func (c *Cluster) collectAfterRestarts(n *node) {
	if c.replayed += n.durable; c.sim != nil && c.replayed > uint64(len(c.nodes))*garbagePerReplica {
		c.replayed = n.durable // The new core will be garbage at the next restart, even if the log is short by then.
		if log, ok := n.log.Group(0).(*wal.Memory); ok {
			log.ReleaseCore()
		}
		runtime.GC()
	}
}
