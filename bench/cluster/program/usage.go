package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
)

// recordUsage keeps the usage of an incarnation that is about to crash or to shut down.
func (n *node) recordUsage() {
	if c := n.cluster; n.process != nil && !c.opts.Simulated && !n.terminating() {
		c.crashed.Add(n.process.Owner)
	}
}

// nodeUsage returns the usage of all incarnations so far, or nil if it is unknown. It is unknown in a
// simulation, where a node spends its CPU time on the steps of the simulator, and a process may have
// served other runs.
func (c *Cluster) nodeUsage() *cluster.NodeUsage {
	if c.opts.Simulated {
		return nil
	}
	var meter usage.Meter
	var running []*processes.Owner
	c.do(func() {
		meter = c.crashed
		for _, n := range c.nodes {
			if n.process != nil && !n.terminating() {
				running = append(running, n.process.Owner)
			}
		}
	})
	for _, owner := range running { // This is outside the event loop, so that it delays no message.
		meter.Add(owner)
	}
	return meter.Total()
}
