package collect

import (
	"time"

	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// readsAndWrites adds the separate results for reads and writes to run and to its regions, if the
// workload has reads. It returns the outages of each kind that has separate results.
func (r *Run) readsAndWrites(run *result.Run) (ofReads, ofWrites *measure.Outages) {
	records := r.Clients.Records()
	if !hasKinds(records) {
		return nil, nil
	}
	run.Reads, run.Latency.Read, ofReads = r.kind(records, readsOf, r.readProbe(), r.unfinished.reads)
	for i := range run.Regions {
		run.Regions[i].Reads, run.Regions[i].Read, _ = r.kind(records[i:i+1], readsOf, nil, r.unfinished.reads)
	}
	if s := r.Clients.StaleReads(); s != nil {
		run.Staleness = &result.Staleness{Stale: s.Stale, Age: latency(s.Age), AtLeast: s.AtLeast, Sampled: s.Sampled}
	}
	if !r.Config.Operations().HasWrites() {
		return ofReads, nil
	}
	run.Writes, run.Latency.Write, ofWrites = r.kind(records, writesOf, r.Outcome.Probe, r.unfinished.writes)
	for i := range run.Regions {
		run.Regions[i].Writes, run.Regions[i].Write, _ = r.kind(records[i:i+1], writesOf, nil, r.unfinished.writes)
	}
	return ofReads, ofWrites
}

func hasKinds(records []*client.Record) bool { return len(records) > 0 && records[0].Kinds != nil }

// A kindSelector chooses the reads or the writes of a worker.
type kindSelector func(*client.Record) *client.Kind

func readsOf(w *client.Record) *client.Kind  { return &w.Kinds.Read }
func writesOf(w *client.Record) *client.Kind { return &w.Kinds.Write }

// readProbe returns the probe if it reads, which it does only if the workload has no writes.
func (r *Run) readProbe() *measure.Availability {
	if r.Config.Operations().HasWrites() {
		return nil
	}
	return r.Outcome.Probe
}

// writeOutage returns the outage of the writes in a workload whose reads have no separate results, and their gaps.
// Both are nil if the clients did not record them.
func (r *Run) writeOutage() (*result.WriteOutage, *measure.Outages) {
	records := r.Clients.Records()
	if len(records) == 0 || records[0].WriteGaps == nil {
		return nil, nil
	}
	length := r.To - r.From
	seen := r.seenBy(records, length)
	seen.gaps = lists.Map(records, func(w *client.Record) *measure.Availability { return w.WriteGaps })
	if r.Outcome.Probe != nil {
		seen.gaps = append(seen.gaps, r.Outcome.Probe)
	}
	outages := r.outagesIn(seen, length)
	blocked := r.Outcome.Probe == nil && r.blockedLonger(records, outages.Longest())
	return &result.WriteOutage{
		Unavailable:        int64(outages.Longest()),
		UnavailableAtLeast: outages.Unfinished(0, smr.Never) || blocked,
	}, outages
}

// outagesOfKind returns the gaps of one kind of operation, over the given workers. If probe is not nil, its
// acknowledgements end gaps too.
func (r *Run) outagesOfKind(workers []*client.Record, of kindSelector, probe *measure.Availability) *measure.Outages {
	length := r.To - r.From
	seen := observation{shortest: smr.Never, ended: length}
	for _, w := range workers {
		seen.gaps = append(seen.gaps, of(w).Gaps)
		seen.ended = max(seen.ended, w.Ended-r.From)
		seen.shortest = min(seen.shortest, of(w).Shortest)
	}
	if probe != nil {
		seen.gaps = append(seen.gaps, probe)
	}
	return r.outagesIn(seen, length)
}

// kind returns the results, the response times and the [Run.outagesOfKind] of one kind of operation.
func (r *Run) kind(
	workers []*client.Record, of kindSelector, probe *measure.Availability, unfinishedOutage bool,
) (*result.Kind, *result.Latency, *measure.Outages) {
	length := r.To - r.From
	sum := client.Kind{Response: measure.NewCommandTimes(nil)}
	for _, w := range workers {
		k := of(w)
		sum.Issued += k.Issued
		sum.Acknowledged += k.Acknowledged
		sum.Throughput += k.Throughput
		sum.Goodput += k.Goodput
		sum.Response.Merge(k.Response)
	}
	outages := r.outagesOfKind(workers, of, probe)
	ops := &result.Kind{
		Offered: sum.Issued, Acknowledged: sum.Acknowledged,
		Unavailable: int64(outages.Longest()), UnavailableAtLeast: outages.Unfinished(0, smr.Never),
	}
	if probe == nil && r.blockedLonger(workers, outages.Longest()) {
		ops.UnavailableAtLeast = true
	}
	if seconds := time.Duration(length).Seconds(); seconds > 0 {
		ops.Throughput, ops.Goodput = float64(sum.Throughput)/seconds, float64(sum.Goodput)/seconds
	}
	return ops, new(ranked(sum.Response, unfinishedOutage)), outages
}

// blockedLonger reports whether all closed-loop clients of the workers were blocked for longer than
// the given outage of one kind of operation. They were then waiting for the other kind, and did not
// find out whether this one was available. A wait of up to one heartbeat interval is no outage.
func (r *Run) blockedLonger(workers []*client.Record, outage smr.Time) bool {
	length := r.To - r.From
	seen := r.seenBy(workers, length)
	seen.together = true
	return r.Config.Rate == 0 && r.outagesIn(seen, length).Longest() > max(outage, smr.Time(r.Config.Heartbeat))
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
