package collect

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"slices"
	"time"

	"github.com/consbench/consbench/bench/cluster"
	"github.com/consbench/consbench/bench/config"
	"github.com/consbench/consbench/bench/inject"
	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Thresholds of warnings.
const (
	tooFew    = 10_000               // responses; below, p99.9 is blank
	lateAfter = 1 * time.Millisecond // p99 of the load generator's lateness
	saturated = 0.95                 // of all processors

	hiccup         = smr.Time(10 * time.Millisecond)  // a delay that the scheduler may cause
	longSuspension = smr.Time(100 * time.Millisecond) // close to an election timeout

	foreignLoad = 0.1                    // of all processors
	shortest    = 500 * time.Millisecond // the shortest period that the kernel's 10 ms ticks can measure
)

// foreign is the share of the processors that this program could use and others kept busy
// within the measured period; 0 if that is not known.
func (r *Run) foreign() float64 { return r.busyBeyond(r.CPU) }

// unrelated is like foreign, but leaves out the servers that the run has started. known is false if the other
// programs may be the replicas.
func (r *Run) unrelated(run *result.Run) (share float64, known bool) {
	if before, after := r.Before.Servers, r.After.Servers; before != nil && after != nil {
		return r.busyBeyond(r.CPU + after.CPU - before.CPU), true
	}
	return r.foreign(), run.Covers(result.AspectProcesses)
}

// busyBeyond returns the share of the usable processors that was busy with more than the given CPU time.
func (r *Run) busyBeyond(own smr.Time) float64 {
	if r.Load.Busy <= 0 || r.Wall < shortest {
		return 0
	}
	others := float64(r.Load.Busy-time.Duration(own)) / float64(r.Wall)
	usable := r.Processors.Usable()
	spare := float64(r.Processors.Allowed) - usable // a quota leaves them to others
	return min(max((others-spare)/usable, 0), 1)
}

// rounded keeps three digits of a time.
func rounded(t smr.Time) time.Duration {
	scale := time.Duration(1)
	for time.Duration(t)/scale >= 1000 {
		scale *= 10
	}
	return time.Duration(t).Round(scale)
}

// ShortTimeout explains that the election timeout of c is too short for syncs that take the given
// time, and names a timeout that is long enough. It returns "" if c already has one.
func ShortTimeout(c *config.Config, p *smr.Protocol, sync time.Duration) string {
	took := 2*sync + c.Trip()
	if took < c.ElectionMin {
		return ""
	}
	step, effect := "an election takes", "the cluster may fail to elect a new leader"
	if !p.Routing().HasLeader() {
		step, effect = "a command can take", "replicas and clients may give up on commands that are only slow"
	}
	if p.Nearest && c.Topology != "" && took >= c.ElectionMax {
		effect += ", and a distant replica may be treated as failed, so that its clients use another one"
	}
	enough := rounded(smr.Time(2 * took))
	return fmt.Sprintf("%s two syncs and a round trip, %v here, which is at least as long as the minimum election timeout: %s; raise --election-timeout from %v-%v to %v-%v",
		step, rounded(smr.Time(took)), effect, c.ElectionMin, c.ElectionMax, enough, 2*enough)
}

// syncTime returns the median time of a sync, plus the longest delay that faults added to the syncs of a quorum. A slow
// disk that no quorum needs does not delay an election.
func (r *Run) syncTime(run *result.Run) time.Duration {
	sync, _ := r.Outcome.Recorded.Histograms[measure.SyncTime].Quantile(.5)
	if !slices.ContainsFunc(r.injected(), slowsDisks) {
		return time.Duration(sync)
	}
	slower := smr.Time(0)
	for _, at := range r.scheduledTimes(r.Operations) {
		o := r.obstaclesAt(at)
		slower = max(slower, o.quorumSlowed())
	}
	// A longer timeout cannot shorten the outages of a cluster that has recovered sooner than it would expire.
	mayHaveTimedOut := len(run.Elections) > 0 || !r.Protocol.Routing().HasLeader()
	recovered := mayHaveTimedOut && !run.UnavailableAtLeast
	if recovered && smr.Time(run.Unavailable) < 4*slower {
		return time.Duration(sync)
	}
	return time.Duration(sync + slower)
}

// warn adds to run the warnings that a reader of the figures needs. They do not make a run incorrect.
func (r *Run) warn(run *result.Run, l *client.Ledger) {
	run.Warnings = []string{} // the JSON key is never null
	warn := func(code result.WarningCode, format string, args ...any) {
		run.Warn(code, fmt.Sprintf(format, args...))
	}
	live := r.Config.Network != config.NetworkSim
	if run.AbortedInWarmup() {
		warn(result.WarnPartial, "aborted before the measured period, so nothing was measured: %s", run.Aborted)
	} else if run.Aborted != "" {
		warn(result.WarnPartial, "aborted after %v of %v, and all results cover only that time: %s", time.Duration(run.Measured).Round(time.Millisecond), r.Config.Duration, run.Aborted)
	} else if r.NodeFailed {
		measured := time.Duration(run.Measured).Round(time.Millisecond)
		warn(result.WarnPartial, "a node failed, so all results cover only %v of %v", measured, r.Config.Duration)
	} else if run.Interrupted {
		warn(result.WarnPartial, "interrupted after %v of %v: all results cover only that time", time.Duration(run.Measured).Round(time.Millisecond), r.Config.Duration)
	}
	if count := uint64(r.Config.Count); l.Issued < count && !run.Interrupted {
		warn(result.WarnRemark, "the run reached its --duration of %s after only %s of the %s commands of --count",
			workload.FormatDuration(r.Config.Duration), workload.Count(l.Issued), workload.Count(count))
	}
	if !r.Config.Durable() {
		warn(result.WarnNotDurable, "NOT DURABLE: with --fsync off, commands are acknowledged before they reach stable storage")
	}
	if r.Outcome.Recorded != nil {
		run.Warn(result.WarnTimers, ShortTimeout(r.Config, r.Protocol, r.syncTime(run)))
	}
	dependsOnConflicts := r.Protocol.Ordering().NeedsKeys() || r.Config.OutOfOrder
	if dependsOnConflicts && r.Config.Keys == 0 {
		run.Warn(result.WarnNoConflicts, result.NoConflictsWarning)
	}
	run.Warn(result.WarnTimers, r.longCommands(run))
	if run.Covers(result.AspectTimers) {
		run.Warn(result.WarnTimers, r.Config.LeaseNote())
		run.Warn(result.WarnTimers, r.fixedTimeout())
	}
	run.Warn(result.WarnTopology, r.Config.MatrixNote())
	run.Warn(result.WarnRateFile, r.Config.TraceWarnings()...)
	if reading := r.Config.RateReading; reading != nil {
		run.Warn(result.WarnHiddenBursts, reading.HiddenBursts)
	}
	run.Warn(result.WarnImprecise, r.Config.SyncNote())
	run.Warn(result.WarnDiskMeasurement, r.Config.SyncFlaws()...)
	run.Warn(result.WarnTooShort, r.Config.StallNote())
	if r.Config.Transcript != nil && run.Covers(result.AspectInternals) {
		warn(result.WarnTranscript, "allocations and CPU time include the cost of writing the transcript")
	}
	for _, w := range r.Outcome.Warnings {
		run.Warn(w.Code, w.Text)
	}
	if !run.Warned(result.WarnWrongLeader) {
		run.Warn(result.WarnLeadersMoved, r.movedLeader())
	}
	for _, s := range run.Totals.Stopped {
		warn(result.WarnReplicaStopped, "n%d stopped, and no scheduled fault explains it: %s", s.Node, s.Why)
	}
	if n := l.Unanswered(); n > 0 {
		warn(result.WarnUnanswered, "%s of %s commands were never acknowledged: they count as slower than all others, "+
			"so the mean, the maximum and any percentile among them are lower bounds",
			workload.Count(n), workload.Count(l.Issued))
	}
	if n := run.Commands.Acknowledged; n > 0 && run.Latency.Response.Count < tooFew {
		warn(result.WarnFewSamples, "only %s responses: percentiles that need more samples are left blank", workload.Count(n))
	}
	if len(r.load) > 0 {
		r.limits(run)
	} else if live {
		run.Warn(result.WarnLoadGenerator, r.lateness("the load generator", l.Lateness, l.Response.Answered))
	}
	if n := run.Commands.TimedOut; n > 0 {
		warn(result.WarnUnsent, "%s commands were never sent to a replica: the offered rate exceeded the cluster's capacity, "+
			"or --inflight was too low", workload.Count(n))
	}
	run.Warn(result.WarnHeldReads, r.heldReads())
	if elsewhere := len(run.Machines) > 0; live && r.Wall > 0 && !elsewhere { // time of other processors is in r.CPU, and their load is unknown
		share, processors := r.utilization()
		if !run.Covers(result.AspectProcesses) && !onlySendsLoad(run) { // the replicas are among the other programs
			processors = r.Processors.Usable()
			share = float64(r.CPU-r.Outcome.Spun)/float64(r.Wall)/processors + r.foreign()
		}
		if onlySendsLoad(run) {
			run.Warn(result.WarnLoadGenerator, clientLimit(share, r.foreign(), processors))
		} else if share > saturated {
			warn(result.WarnSaturated, "the processors were saturated (%.0f%% of %.3g): the results depend on this machine as much as on the protocol", 100*min(share, 1), processors)
		}
		if n := r.Load.Throttled; n > 0 {
			warn(result.WarnThrottled, "the kernel throttled this program in %d of %d scheduling periods because it used up its CPU quota of %.3g processors: this affects the results", n, r.Load.Periods, r.Processors.Quota)
		}
		if share, known := r.unrelated(run); known && share > foreignLoad {
			warn(result.WarnDisturbed, "other programs kept %.0f%% of the processors busy during the run: this affects the results", 100*share)
		}
		if run.SetClockStep(r.ClockStep) {
			step := time.Duration(*r.ClockStep)
			warn(result.WarnClock, "the resolution of the clock is only %v, so latencies below %v are unknown",
				step, measure.MinSteps*step)
		}
	}
	// A command is in flight from when a client sends it, so Little's law applies to the service time.
	mean := l.Service.Observed().Mean()
	if unsteady := measure.LittlesLaw(r.inFlight, run.Throughput, mean, run.Commands.Acknowledged); unsteady != "" {
		run.Warn(result.WarnLittlesLaw, unsteady)
		if expected := run.Throughput * mean / float64(time.Second); expected > 0 {
			run.ThroughputError = math.Abs(r.inFlight/expected - 1)
		}
	}
	r.warnOfEdges(run, l)
	run.Warn(result.WarnSuspended, r.suspensions(r.gaps[allClients].Longest())...)
	run.Warn(result.WarnImprecise, r.lateBatches())
	run.Warn(result.WarnLateFault, r.lateFaults())
	run.Warn(result.WarnSaturated, r.saturation(run))
	run.Warn(result.WarnLinkOrder, r.ordering()...)
	run.Warn(result.WarnSocketBuffer, r.socketBuffer(run)...)
	if n := run.Totals.Overflowed; n > 0 {
		warn(result.WarnQueueFull, "%s messages were dropped because a queue was full", workload.Count(n))
	}
	if n := run.Latency.Response.Overflow; n > 0 {
		warn(result.WarnImprecise, "%s response times exceeded one hour and are recorded as one hour", workload.Count(n))
	}
}

// fixedTimeout returns a warning if several replicas can campaign, and all have the same election timeout.
func (r *Run) fixedTimeout() string {
	if r.Config.Layout().MostVoters == 1 {
		return ""
	}
	return result.FixedTimeoutWarning(r.Protocol, r.Config.ElectionMin, r.Config.ElectionMax)
}

// movedLeader returns a warning if the measured period of a single group began with another leader than --leader.
func (r *Run) movedLeader() string {
	intended := r.Config.FirstLeader()
	known := intended != smr.None && r.Leader != smr.None
	if !known || r.Leader == intended || r.Groups.Many() || !r.Protocol.Routing().HasLeader() {
		return ""
	}
	return fmt.Sprintf("%v led when the measured period began, although --leader names %v", r.Leader, intended)
}

// lateFaults returns a warning if faults were injected so late that the schedule was not followed.
func (r *Run) lateFaults() string {
	var worst *inject.Applied
	n, most := 0, smr.Time(0)
	for _, f := range r.Faults {
		late := smr.Time(f.Record.At - f.Record.Intended)
		least := longSuspension
		if length := f.Action.Fault.For; length > 0 {
			least = max(hiccup, min(least, length/4))
		}
		if f.Record.Skipped != "" || late <= least {
			continue
		}
		if n++; late > most {
			worst, most = f, late
		}
	}
	if n == 0 {
		return ""
	}
	return fmt.Sprintf("the %s that was due at %v was injected %v late%s: fault injection waits for restarting replicas to read their logs, and for a free processor",
		worst.Record.Action, rounded(smr.Time(worst.Record.Intended)), rounded(most), andMore(n-1))
}

// andMore returns a remark on the number of further cases, or "" if there are none.
func andMore(n int) string {
	if n <= 0 {
		return ""
	}
	return fmt.Sprintf(" (and %d more)", n)
}

// suspensions returns warnings about times in which this program or the process of a replica did not
// run. A short time is reported only if it accounts for most of the longest outage.
func (r *Run) suspensions(unavailable smr.Time) (out []string) {
	least := max(hiccup, min(longSuspension, unavailable/2))
	say := func(who string, s measure.Standstill) {
		if s.For > least {
			out = append(out, fmt.Sprintf("%s did not run for %v, starting at %v: it was suspended or had no processor, which looks like an outage",
				who, rounded(s.For), rounded(s.At-r.From)))
		}
	}
	say("this program", r.Standstill)
	for _, g := range r.generators {
		say("load generator "+g.Address, g.Standstill)
	}
	if len(r.Replicas) > 0 {
		worst := slices.MaxFunc(r.Replicas, func(a, b cluster.ReplicaStatus) int { return cmp.Compare(a.Standstill.For, b.Standstill.For) })
		say(fmt.Sprintf("the process of %v", worst.ID), worst.Standstill)
	}
	return out
}

// utilization returns the share of the time in which the processors of a live run were busy, and
// their number. Polling without finding work does not count as busy.
func (r *Run) utilization() (share, processors float64) {
	processors = r.Processors.Usable()
	if !r.Config.Processes { // each process has its own GOMAXPROCS
		processors = min(processors, float64(cmp.Or(r.Outcome.Pollers, runtime.GOMAXPROCS(0))))
	}
	return float64(r.CPU-r.Outcome.Spun) / float64(r.Wall) / processors, processors
}

// heavyProbes is the added load above which a run gets a warning.
const heavyProbes = 0.05

// probeWarning returns a warning if the probes may have changed the figures, and otherwise "". A probe
// is never larger than a client's request, so the added bytes need no limit of their own.
func probeWarning(p *result.Probes) string {
	if p == nil || p.AddedRequests == nil || *p.AddedRequests <= heavyProbes {
		return ""
	}
	return fmt.Sprintf("the probes added %.1f%% to the %s, which may affect latency and throughput; a longer --probe-interval adds less, but measures outages less precisely",
		100**p.AddedRequests, p.Kind())
}
