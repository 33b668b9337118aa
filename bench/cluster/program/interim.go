package program

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/result"
)

// ReportInterim implements [cluster.InterimReporter]. The nodes must be running servers.
func (c *Cluster) ReportInterim(use func(*cluster.Outcome)) {
	c.Do(func() {
		o := &cluster.Outcome{LostWrites: c.LostWrites()}
		c.servers.ReportInterim(o)
		c.reportLeaders(o)
		o.Hidden = append(o.Hidden, result.AspectTimers) // Running servers have their own timeouts.
		c.ReportTransport(o)
		o.AddFacts = func(run *result.Run) { c.addFacts(o, run) }
		use(o)
	})
}
