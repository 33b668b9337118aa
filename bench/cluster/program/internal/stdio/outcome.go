package stdio

import (
	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// LookLast does nothing, because a program reports its state by itself.
func (c *Cluster) LookLast() {}

// Soundness returns the check that no node has ended the run.
func (c *Cluster) Soundness() result.Check {
	return result.Check{Name: "nodes sound", OK: true, Detail: "no node exited, hung or printed an invalid message"}
}

// Report adds to o what is particular to programs.
func (c *Cluster) Report(o *cluster.Outcome) {
	if j := c.Opts.Journal; j != nil && o.Failure == nil {
		detail := "two runs printed the same " + workload.Count(uint64(j.Messages())) + " messages"
		o.Checks = append(o.Checks, result.Check{Name: "deterministic", OK: true, Detail: detail})
	}
	var syncAdvice string
	if c.Disks != nil && !c.Opts.Storage.Disk {
		syncAdvice = " and called none; --storage disk tells them to sync"
	}
	c.ReportProcesses(o, syncAdvice)
	if c.Opts.Storage.Disk && !c.Uses(extension.DataDir) {
		o.Warn(result.WarnNotDurable, "--storage disk had no effect, because the nodes do not use their data directories")
	}
	c.reportLeaders(o)
	o.Warn(result.WarnRemark, c.PartialExtensions())
	if c.Opts.Maelstrom {
		o.Setup = append(o.Setup, "the nodes count from n0, so n1 in this report has the node_id n0")
	}
}

// reportLeaders adds the terms to o, or how the leader of nodes without a status was chosen.
func (c *Cluster) reportLeaders(o *cluster.Outcome) {
	const advice = "use the extension status to name the leader"
	c.ReportLeaders(o)
	switch {
	case c.Uses(extension.Status) && !c.Termless:
		c.reportTerms(o)
	case c.Uses(extension.Status):
	case c.guessed:
		o.Warn(result.WarnGuessedLeader, "the faults may have hit the wrong nodes, because the leader was only a guess; "+advice)
	case c.Inferred:
		o.Setup = append(o.Setup, "the leader was inferred from the traffic")
	case len(c.nodes) > 1:
		o.Warn(result.WarnRemark, "the traffic showed no leader, so clients and faults took the first node that answered for it; "+advice)
	}
}

// AddFacts completes the result.
func (c *Cluster) AddFacts(o *cluster.Outcome, run *result.Run) {
	const passes = 3 // to the leader and back, which counts once, and to a follower and back
	c.CompleteResult(o, run, "router", passes)
}
