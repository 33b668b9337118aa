package host

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/internal/usage"
)

// RecordUsage keeps the usage of an incarnation that is about to crash or to shut down.
func (r *Runner) RecordUsage() {
	if c := r.host; r.Process != nil && !c.Opts.Simulated && !r.Terminating() {
		c.crashed.Add(r.Process.Owner)
	}
}

// NodeUsage returns the usage of all incarnations so far, or nil if it is unknown. It is unknown in a
// simulation, where a node spends its CPU time on the steps of the simulator, and a process may have
// served other runs.
func (c *Host) NodeUsage() *cluster.NodeUsage {
	if c.Opts.Simulated {
		return nil
	}
	var meter usage.Meter
	var running []*processes.Owner
	c.Do(func() {
		meter = c.crashed
		for _, r := range c.Runners {
			if r.Process != nil && !r.Terminating() {
				running = append(running, r.Process.Owner)
			}
		}
	})
	for _, owner := range running { // This is outside the event loop, so that it delays no message.
		meter.Add(owner)
	}
	return meter.Total()
}
