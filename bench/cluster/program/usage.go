package program

import "github.com/consbench/consbench/bench/cluster"

// usageMeter adds up the resources that the processes of the nodes have used.
type usageMeter struct {
	sum        cluster.NodeUsage
	incomplete bool // the operating system did not report the usage of some node
}

// add adds the usage of the running incarnation of a node, whose first process has the given ID.
func (m *usageMeter) add(pid int) {
	usage, err := readUsage(pid)
	if err != nil {
		m.incomplete = true
	}
	m.sum.CPU += usage.CPU
	m.sum.PeakRSS = max(m.sum.PeakRSS, usage.PeakRSS)
}

// recordUsage keeps the usage of an incarnation that is about to crash.
func (n *node) recordUsage() {
	if c := n.cluster; n.process != nil && !c.opts.Simulated {
		c.crashed.add(n.process.cmd.Process.Pid)
	}
}

// nodeUsage returns the usage of all incarnations so far, or nil if it is unknown. It is unknown in a
// simulation, where a node spends its CPU time on the steps of the simulator, and a process may have
// served other runs.
func (c *Cluster) nodeUsage() *cluster.NodeUsage {
	if c.opts.Simulated {
		return nil
	}
	var meter usageMeter
	var running []int
	c.do(func() {
		meter = c.crashed
		for _, n := range c.nodes {
			if n.process != nil {
				running = append(running, n.process.cmd.Process.Pid)
			}
		}
	})
	for _, pid := range running { // This is outside the event loop, so that it delays no message.
		meter.add(pid)
	}
	if meter.incomplete {
		return nil
	}
	return &meter.sum
}
