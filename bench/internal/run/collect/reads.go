package collect

import (
	"fmt"
	"time"

	"github.com/consbench/consbench/bench/internal/node/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// readsAndWrites adds the separate results for reads and writes to run and to its regions, if the
// workload has reads.
func (r *Run) readsAndWrites(run *result.Run) {
	if !hasKinds(r.Clients.Records()) {
		return
	}
	run.Reads, run.Latency.Read = r.kind(allReaders, r.unfinished.reads)
	for i := range run.Regions {
		readers := allReaders.inRegionOf(i)
		run.Regions[i].Reads, run.Regions[i].Read = r.kind(readers, r.findUnfinished(readers).reads)
	}
	if s := r.Clients.StaleReads(); s != nil {
		run.Staleness = &result.Staleness{Stale: s.Stale, Age: latency(s.Age), AtLeast: s.AtLeast, Sampled: s.Sampled}
	}
	if !r.Config.Operations().HasWrites() {
		return
	}
	run.Writes, run.Latency.Write = r.kind(allWriters, r.unfinished.writes)
	for i := range run.Regions {
		writers := allWriters.inRegionOf(i)
		run.Regions[i].Writes, run.Regions[i].Write = r.kind(writers, r.findUnfinished(writers).writes)
	}
}

func hasKinds(records []*client.Record) bool { return len(records) > 0 && records[0].Kinds != nil }

// heldReads returns a warning if stale reads waited for sessions that unanswered writes had taken. No read then spent
// nearly as long in the cluster as in the load generator, but a write did.
func (r *Run) heldReads() string {
	if r.Config.ReadMode != smr.ReadStale || !hasKinds(r.Clients.Records()) {
		return ""
	}
	longest := func(times measure.CommandTimes) smr.Time { return times.Observed().Max() }
	var worst smr.Time
	for _, w := range r.Clients.Records() {
		inCluster := longest(w.Kinds.Read.Service)
		held := longest(w.Kinds.Read.Response) - inCluster
		if held > max(inCluster, smr.Time(r.Config.Timeout)) && longest(w.Kinds.Write.Service) > held/2 {
			worst = max(worst, held)
		}
	}
	if worst == 0 {
		return ""
	}
	return fmt.Sprintf("reads waited up to %v in the load generator, and not in the cluster, because unanswered writes had "+
		"taken all of its sessions; lower --rate", rounded(worst))
}

// writeOutage returns the outage of the writes in a workload whose reads have no separate results. It is nil if the
// clients did not record it.
func (r *Run) writeOutage() *result.WriteOutage {
	if !r.separatesWrites() {
		return nil
	}
	longest, atLeast := r.longestGapOfKind(allWriters)
	return &result.WriteOutage{Unavailable: longest, UnavailableAtLeast: atLeast}
}

// kind returns the results and the response times of the readers or of the writers.
func (r *Run) kind(clients clientSet, unfinishedOutage bool) (*result.Kind, *result.Latency) {
	sum := client.Kind{Response: measure.NewCommandTimes(nil)}
	for _, w := range r.workersOf(clients) {
		k := kindOf(w, clients)
		sum.Issued += k.Issued
		sum.Acknowledged += k.Acknowledged
		sum.Throughput += k.Throughput
		sum.Goodput += k.Goodput
		sum.Response.Merge(k.Response)
	}
	ops := &result.Kind{Offered: sum.Issued, Acknowledged: sum.Acknowledged}
	ops.Unavailable, ops.UnavailableAtLeast = r.longestGapOfKind(clients)
	if seconds := time.Duration(r.To - r.From).Seconds(); seconds > 0 {
		ops.Throughput, ops.Goodput = float64(sum.Throughput)/seconds, float64(sum.Goodput)/seconds
	}
	return ops, new(ranked(sum.Response, unfinishedOutage))
}

// longestGapOfKind returns the longest gap of the readers or of the writers. It is also a lower bound if all closed-loop
// clients were blocked for longer. They were then waiting for the other kind, and did not find out whether this one was
// available. A wait of up to one heartbeat interval does not count for that.
func (r *Run) longestGapOfKind(clients clientSet) (longest int64, atLeast bool) {
	longest, atLeast = r.longestGap(clients)
	if r.Config.Rate > 0 {
		return longest, atLeast
	}
	for _, s := range r.setsIn(clients) {
		if s.replica != smr.None || r.isProbed(s) {
			continue
		}
		seen := r.seenBy(clientSet{region: s.region, kind: measure.AllCommands})
		seen.together = true
		atLeast = atLeast || r.outagesIn(seen).Longest() > max(smr.Time(longest), smr.Time(r.Config.Heartbeat))
	}
	return longest, atLeast
}

// perOperation divides the costs of a run with reads by its acknowledged operations. It returns nil
// for other runs, and if the costs are unknown.
func (r *Run) perOperation(run *result.Run, c *measure.Costs) *result.PerOperation {
	if run.Reads == nil || run.Commands.Acknowledged == 0 || !run.Covers(result.AspectCommits) {
		return nil
	}
	usage := r.usage(run)
	per := func(n uint64) float64 { return float64(n) / float64(run.Commands.Acknowledged) }
	return &result.PerOperation{
		Messages: per(lists.Sum(c.Frames[:])), WireBytes: per(lists.Sum(c.FrameBytes[:])), LogBytes: per(c.LogBytes), Fsyncs: per(c.Fsyncs),
		Allocs: per(usage.Allocs), CPU: per(uint64(usage.CPU)),
	}
}

// writeThroughput returns the rate of the commands that carry a payload.
func writeThroughput(run *result.Run) float64 {
	if run.Reads != nil {
		return run.Throughput - run.Reads.Throughput
	}
	return run.Throughput
}
