package local

import (
	"cmp"
	"slices"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// mostSnapshots bounds the memory of the snapshots that a node records.
const mostSnapshots = 256

// recordSnapshot notes a snapshot that has just become durable. It replaces the shortest one if there are too many.
func (n *node) recordSnapshot(now, took smr.Time, received bool) {
	n.snapshots = append(n.snapshots, cluster.Snapshot{Gap: measure.Gap{From: now - took, To: now}, Received: received})
	if len(n.snapshots) > mostSnapshots {
		shortest := slices.MinFunc(n.snapshots, func(a, b cluster.Snapshot) int { return cmp.Compare(a.Length(), b.Length()) })
		i := slices.Index(n.snapshots, shortest)
		n.snapshots = slices.Delete(n.snapshots, i, i+1)
	}
}
