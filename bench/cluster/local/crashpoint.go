package local

import (
	"github.com/consbench/consbench/bench/internal/node/replica"
	"github.com/consbench/consbench/bench/smr"
)

// CrashPoint is a place in a replica's event loop at which it should crash.
type CrashPoint struct {
	At      replica.Boundary // Anywhere counts every boundary
	Nth     int              // crash on the Nth visit; 1 is the next one
	Restart smr.Time         // delay before the restart; 0 is immediate, and Never disables it
}

// CrashAt arms a crash point on replica id. It is available only in simulation. The point stays
// armed across crashes and restarts until the replica reaches it or another call replaces it. A
// point with Nth 0 disarms it.
func (c *Cluster) CrashAt(id smr.NodeID, p CrashPoint) {
	if c.sim == nil {
		panic("local: crash points require a simulated cluster")
	}
	n := c.nodes[id-1]
	n.point = p
	c.arm(n)
}

// Crashes returns the number of crashes at crash points, by boundary.
func (c *Cluster) Crashes() [replica.Boundaries]uint64 { return c.crashes }

// arm passes the crash point of n to its current incarnation, if there is one.
func (c *Cluster) arm(n *node) {
	if n.current == nil || n.crasher == nil {
		return
	}
	n.crasher.At = nil
	if n.point.Nth <= 0 {
		return
	}
	n.crasher.At = func(b replica.Boundary) bool {
		p := &n.point
		if p.At != replica.Anywhere && b != p.At {
			return false
		}
		if p.Nth--; p.Nth > 0 {
			return false
		}
		c.crashes[b]++
		if p.Restart != smr.Never {
			c.sim.At(c.sim.Now()+p.Restart, (*restarter)(c), uint64(n.id))
		}
		return true
	}
}

// restarter restarts a replica at a scheduled simulated time.
type restarter Cluster

// Fire implements [netsim.Handler]. A replica that cannot recover stays down, and the cluster's
// findings give the reason.
func (r *restarter) Fire(_ smr.Time, id uint64) { _ = (*Cluster)(r).Restart(smr.NodeID(id)) }
