package host

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/workload"
)

// End ends all processes and actors.
func (c *Host) End() {
	c.Do(func() {
		c.CloseTransport()
		for _, n := range c.Nodes {
			n.Crash()
		}
	})
	c.Driver.Stop()
	c.Disks.Wait()
}

// ReportProcesses adds to o what is known about the processes and the disks of the nodes. syncAdvice continues the
// warning that they have never synced, and may be empty.
func (c *Host) ReportProcesses(o *cluster.Outcome, syncAdvice string) {
	if !c.Opts.Simulated {
		processes.ReportFallback(o)
	}
	c.reportRestarts(o)
	if c.Opts.SyncLatency > 0 && c.Totals.Fsyncs == 0 && c.Disks.Syncs() == 0 {
		o.Warn(result.WarnNotDurable, "--sync-latency had no effect, because the nodes reported no sync"+syncAdvice)
	}
	o.Evidence = c.Disks.Evidence()
}

// The event loop is taken for the limit of a run if it is busy for this share of the time, or causes this share
// of the mean service time.
const maxBusy, maxDelayShare = 0.7, 0.2

// CompleteResult adds the disks, the retries and the load of the event loop to the result, and its warnings to o. part is
// what messages call that loop, and passes is how often a commit in one round trip goes through it.
func (c *Host) CompleteResult(o *cluster.Outcome, run *result.Run, part string, passes float64) {
	c.Disks.Report(o, run)
	c.ReportReplication(o, run, c.UsesCarrier() || !o.Opaque)
	run.DataDir, run.LostWrites = c.KeptDir(), o.LostWrites
	c.AddCounts(run)
	if c.Opts.Simulated || run.Measured == 0 {
		return
	}
	r := &result.Router{
		Messages: float64(c.Reading.Count()) / time.Duration(run.Measured).Seconds(),
		Delay:    c.Reading.Mean() + c.Writing.Mean(), Busy: float64(c.Busy) / float64(run.Measured),
		Proxied: c.Proxied(),
	}
	load := fmt.Sprintf("%.0f%% busy, and delayed a message by %.3gms on average", 100*r.Busy, r.Delay/1e6)
	run.Router = r
	run.Setup = append(run.Setup, fmt.Sprintf("the %s carried %s messages/s, was %s", part, workload.Count(uint64(r.Messages)), load))
	if mean := run.Latency.Service.Mean; r.Busy > maxBusy || mean != nil && passes*r.Delay > maxDelayShare**mean {
		o.Warn(result.WarnRouter, "the "+part+" of consbench limits this run: it was "+load+"; lower the load, or add --delay or --topology")
	}
}
