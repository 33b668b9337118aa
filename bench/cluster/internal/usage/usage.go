// Package usage measures the CPU time and the memory of the processes that a run has started as its nodes.
package usage

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
)

// Meter adds up the resources that the processes of the nodes have used.
type Meter struct {
	sum        cluster.NodeUsage
	incomplete bool // the operating system did not report the usage of some node
}

// Add adds the usage of the running incarnation of a node.
func (m *Meter) Add(node *processes.Owner) {
	usage, err := Read(node)
	if err != nil {
		m.incomplete = true
	}
	m.sum.CPU += usage.CPU
	m.sum.PeakRSS = max(m.sum.PeakRSS, usage.PeakRSS)
}

// Total returns the usage of all that were added, or nil if it is unknown.
func (m *Meter) Total() *cluster.NodeUsage {
	if m.incomplete {
		return nil
	}
	return new(m.sum)
}
