package program

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/cluster/program/internal/extension"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Stop implements [cluster.System].
func (c *Cluster) Stop() *cluster.Outcome {
	o := &cluster.Outcome{Proof: c.Proof(), ViolatedAt: map[string]smr.Time{}}
	if c.servers != nil {
		c.servers.CutShort()
	}
	c.end()
	if c.servers != nil {
		c.servers.CheckDepartures()
	}
	c.AbandonRequests(o)
	for _, e := range c.Extensions {
		o.Extensions = append(o.Extensions, string(e))
	}
	sound := result.Check{Name: "nodes sound", OK: true, Detail: "no node exited, hung or printed an invalid message"}
	if c.isRunning() { // Its processes are not visible.
		sound.Name, sound.Detail = "unused keys", "the keys that were read before the first write had no value"
	} else if c.servers != nil {
		sound.Detail = "no server exited"
	}
	if o.Failure = c.Err(); o.Failure != nil {
		sound.OK, sound.Undecided, sound.Detail = false, true, o.Failure.Error()
	}
	o.Checks = append(o.Checks, sound)
	o.Skip("logs, sessions and recovery", "the nodes do not expose their logs")
	if j := c.Opts.Journal; j != nil && sound.OK {
		o.Checks = append(o.Checks, result.Check{Name: "deterministic", OK: true, Detail: "two runs printed the same " + workload.Count(uint64(j.Messages())) + " messages"})
	}
	if !c.Opts.Simulated && !c.isRunning() {
		processes.ReportFallback(o)
	}
	if c.servers != nil {
		c.servers.Report(o)
	}
	c.ReportRestarts(o)
	if c.servers != nil {
		c.servers.ReportEntries(o)
	}
	c.reportLeaders(o)
	c.ReportErrors(o)
	c.ReportValues(o)
	c.ReportChecker(o)
	c.keepAcknowledged(o)
	c.ReportRefusals(o)
	if text := c.PartialExtensions(); text != "" {
		o.Warn(result.WarnOther, text)
	}
	if c.Opts.Maelstrom {
		o.Setup = append(o.Setup, "the nodes count from n0, so n1 in this report has the node_id n0")
	}
	if !c.Uses(extension.Timers) {
		o.Hidden, o.Setup = append(o.Hidden, result.AspectTimers), append(o.Setup, "the nodes use their own timeouts")
	}
	c.ReportTransport(o)
	if c.Opts.SyncLatency > 0 && c.Totals.Fsyncs == 0 && c.Disks.Syncs() == 0 {
		text := "--sync-latency had no effect, because the nodes reported no sync"
		if c.Disks != nil && !c.Opts.Storage.Disk && c.servers == nil {
			text += " and called none; --storage disk tells them to sync"
		}
		o.Warn(result.WarnNotDurable, text)
	}
	if c.Opts.Storage.Disk && !c.Uses(extension.DataDir) {
		o.Warn(result.WarnNotDurable, "--storage disk had no effect, because the nodes do not use their data directories")
	}
	o.Evidence = c.Disks.Evidence()
	o.AddFacts = func(run *result.Run) { c.addFacts(o, run) }
	return o
}

// reportLeaders adds what is known about the leaders to o.
func (c *Cluster) reportLeaders(o *cluster.Outcome) {
	const name = "one leader per term"
	if first := c.Opts.First; first != smr.None && c.FirstLeader != smr.None && c.FirstLeader != first {
		o.Warn(result.WarnWrongLeader, fmt.Sprintf("%v led when the measured period began, although --leader gave %v a head start", c.FirstLeader, first))
	}
	if !c.Uses(extension.Status) {
		o.Skip(name, "the nodes do not report their status")
		o.Hidden = append(o.Hidden, result.AspectElections)
		c.reportPresumedLeader(o)
		return
	}
	if c.Termless {
		o.Skip(name, "the nodes do not report each of their terms")
		o.Hidden = append(o.Hidden, result.AspectElections)
		return
	}
	c.programs.ReportTerms(o, name) // Servers have no terms.
}

// reportPresumedLeader says how the leader of nodes without a status was chosen.
func (c *Cluster) reportPresumedLeader(o *cluster.Outcome) {
	const advice = "use the extension status to name the leader"
	switch {
	case c.guessed:
		o.Warn(result.WarnGuessedLeader, "the faults may have hit the wrong nodes, because the leader was only a guess; "+advice)
	case c.Inferred:
		o.Setup = append(o.Setup, "the leader was inferred from the traffic")
	case len(c.DataNodes()) == 1:
	case c.servers != nil:
		o.PresumedLeader = true
		o.Warn(result.WarnOther, "the clients used the first server that answered, which may forward their requests; "+
			c.servers.LeaderAdvice()+" in "+c.Opts.Description.Path)
	default:
		o.Warn(result.WarnOther, "the traffic showed no leader, so clients and faults took the first node that answered for it; "+advice)
	}
}

// The router is taken for the limit of a run if it is busy for this share of the time, or causes this share
// of the mean service time.
const maxBusy, maxDelayShare = 0.7, 0.2

// hops is how often a commit in one round trip passes the router: to the leader and back, which counts
// once, and to a follower and back.
const hops = 3

// addFacts adds the retries and the load of the router to the result, and its warning to o.
func (c *Cluster) addFacts(o *cluster.Outcome, run *result.Run) {
	c.Disks.Report(o, run)
	c.ReportReplication(o, run, c.UsesCarrier() || !o.Opaque)
	if c.servers != nil {
		c.servers.AddFacts(run)
	}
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
	part, passes := "router", float64(hops)
	if c.servers != nil { // The messages between servers do not pass the event loop.
		part, passes = "client", 1
	}
	run.Router, run.Setup = r, append(run.Setup, fmt.Sprintf("the %s carried %s messages/s, was %s", part, workload.Count(uint64(r.Messages)), load))
	if mean := run.Latency.Service.Mean; r.Busy > maxBusy || mean != nil && passes*r.Delay > maxDelayShare**mean {
		o.Warn(result.WarnRouter, "the "+part+" of consbench limits this run: it was "+load+"; lower the load, or add --delay or --topology")
	}
}
