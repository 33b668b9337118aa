package program

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/cluster/internal/processes"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Stop implements [cluster.System].
func (c *Cluster) Stop() *cluster.Outcome {
	o := &cluster.Outcome{Proof: c.Proof(), ViolatedAt: map[string]smr.Time{}}
	c.ending.cutShort()
	c.end()
	c.checkDepartures()
	o.Errors = slices.Concat(c.errorLog.writes, c.errorLog.reads)
	c.forget(0)
	for _, e := range c.extensions {
		o.Extensions = append(o.Extensions, string(e))
	}
	sound := result.Check{Name: "nodes sound", OK: true, Detail: "no node exited, hung or printed an invalid message"}
	if c.servers != nil {
		sound.Detail = "no server exited"
	}
	if o.Failure = c.Err(); o.Failure != nil {
		sound.OK, sound.Undecided, sound.Detail = false, true, o.Failure.Error()
	}
	o.Checks = append(o.Checks, sound)
	o.Skip("logs, sessions and recovery", "the nodes do not expose their logs")
	if j := c.opts.Journal; j != nil && sound.OK {
		o.Checks = append(o.Checks, result.Check{Name: "deterministic", OK: true, Detail: "two runs printed the same " + workload.Count(uint64(j.lines)) + " messages"})
	}
	if !c.opts.Simulated {
		processes.ReportFallback(o)
	}
	c.reportServers(o)
	c.reportRestarts(o)
	c.reportEntries(o)
	c.reportLeaders(o)
	c.reportErrors(o)
	c.reportSwaps(o)
	c.reportStale(o)
	c.reportValues(o)
	c.reportRefusals(o)
	if text := c.PartialExtensions(); text != "" {
		o.Warn(result.WarnOther, text)
	}
	if c.opts.Maelstrom {
		o.Setup = append(o.Setup, "the nodes count from n0, so n1 in this report has the node_id n0")
	}
	if !c.Uses(Timers) {
		o.Hidden, o.Setup = append(o.Hidden, result.AspectTimers), append(o.Setup, "the nodes use their own timeouts")
	}
	c.reportTransport(o)
	if c.opts.SyncLatency > 0 && c.totals.Fsyncs == 0 && c.disks.Syncs() == 0 {
		text := "--sync-latency had no effect, because the nodes reported no sync"
		if c.disks != nil && !c.opts.Storage.Disk && c.servers == nil {
			text += " and called none; --storage disk tells them to sync"
		}
		o.Warn(result.WarnNotDurable, text)
	}
	if c.opts.Storage.Disk && !c.Uses(DataDir) {
		o.Warn(result.WarnNotDurable, "--storage disk had no effect, because the nodes do not use their data directories")
	}
	o.Evidence = c.disks.Evidence()
	o.AddFacts = func(run *result.Run) { c.addFacts(o, run) }
	return o
}

// reportLeaders adds what is known about the leaders to o.
func (c *Cluster) reportLeaders(o *cluster.Outcome) {
	const name = "one leader per term"
	if first := c.opts.First; first != smr.None && c.first != smr.None && c.first != first {
		o.Warn(result.WarnWrongLeader, fmt.Sprintf("%v led when the measured period began, although --leader gave %v a head start", c.first, first))
	}
	if !c.Uses(Status) {
		o.Skip(name, "the nodes do not report their status")
		o.Hidden = append(o.Hidden, result.AspectElections)
		c.reportPresumedLeader(o)
		return
	}
	if c.termless {
		o.Skip(name, "the nodes do not report each of their terms")
		o.Hidden = append(o.Hidden, result.AspectElections)
		return
	}
	detail := cmp.Or(c.rivalry, "terms with a leader in the status messages: "+workload.Count(uint64(len(c.winners))))
	o.Checks = append(o.Checks, result.Check{Name: name, OK: c.rivalry == "", Detail: detail})
	if c.rivalry != "" {
		o.ContradictedAt = map[string]smr.Time{name: c.rivalAt[0]}
		o.ViolatedAt[name] = c.rivalAt[1]
	}
	for _, n := range c.nodes {
		o.Elections = append(o.Elections, &n.events)
		if n.terms.fell != "" {
			o.Warn(result.WarnTermFell, n.terms.fell)
		}
	}
}

// reportPresumedLeader says how the leader of nodes without a status was chosen.
func (c *Cluster) reportPresumedLeader(o *cluster.Outcome) {
	const advice = "use the extension status to name the leader"
	switch {
	case c.guessed:
		o.Warn(result.WarnGuessedLeader, "the faults may have hit the wrong nodes, because the leader was only a guess; "+advice)
	case c.inferred:
		o.Setup = append(o.Setup, "the leader was inferred from the traffic")
	case len(c.dataNodes()) == 1:
	case c.servers != nil:
		o.PresumedLeader = true
		o.Warn(result.WarnOther, "the clients used the first server that answered, which may forward their requests; "+
			c.servers.leaderAdvice()+" in "+c.servers.Path)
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
	c.disks.Report(o, run)
	c.reportReplication(o, run)
	if c.servers != nil {
		addNewLeaders(run, c.servers.successions, c.opts.Measured.From(), c.opts.Replica.Core.ElectionMax)
	}
	run.DataDir = c.KeptDir()
	run.Commands.Retried = c.retries // The clients also count the copies that no node got.
	run.Commands.Errors = min(c.failed.givenUp+uint64(len(c.failed.open)), run.Commands.Offered-run.Commands.Acknowledged)
	if c.proof != nil {
		run.Totals.Events = c.proof.events
	} else if c.opts.Simulated {
		run.Totals.Events = c.Simulated()
	}
	if c.opts.Simulated || run.Measured == 0 {
		return
	}
	r := &result.Router{
		Messages: float64(c.reading.lines.Load()) / time.Duration(run.Measured).Seconds(),
		Delay:    c.reading.mean() + c.writing.mean(), Busy: float64(c.busy) / float64(run.Measured),
		Proxied: c.proxied(),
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
