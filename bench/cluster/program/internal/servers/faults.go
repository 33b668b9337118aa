package servers

import (
	"slices"

	"github.com/consbench/consbench/bench/cluster"
)

// BeforeFault does nothing, because a poll shows the state of a server only afterwards.
func (c *Started) BeforeFault(cluster.Fault) {}

// FaultBegan is called in the event loop when a fault has begun, unless it is one of a disk.
func (c *Started) FaultBegan(f cluster.Fault) {
	if f.Kind == cluster.ReplicaCrash {
		n := c.started[f.Node-1]
		if f.PowerLoss {
			n.expectSilence("power loss")
		} else {
			n.expectSilence("crash")
		}
		c.replaceCrashed(n)
	}
	c.ending.FaultChanged(f, 1)
}

// FaultEnded is called in the event loop when a fault has ended.
func (c *Started) FaultEnded(f cluster.Fault) { c.ending.FaultChanged(f, -1) }

// replaceCrashed moves the clients from a described server that has crashed, if no status will. A real client would
// find its port closed, and would not wait for a timeout.
func (c *Started) replaceCrashed(n *startedNode) {
	i := slices.IndexFunc(c.started, func(other *startedNode) bool { return other.Serving() && !other.Paused() })
	if n.Node == c.CurrentLeader && i >= 0 {
		c.Presume(c.started[i].Node)
	}
}
