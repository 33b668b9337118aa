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
	if len(records) == 0 || records[0].Kinds == nil {
		return nil, nil
	}
	// A probe writes, unless the workload only reads.
	readProbe, writeProbe := r.Outcome.Probe, r.Outcome.Probe
	if r.Config.Operations().HasWrites() {
		readProbe = nil
	}
	reads := func(w *client.Record) *client.Kind { return &w.Kinds.Read }
	run.Reads, run.Latency.Read, ofReads = r.kind(records, reads, readProbe)
	for i := range run.Regions {
		run.Regions[i].Reads, run.Regions[i].Read, _ = r.kind(records[i:i+1], reads, nil)
	}
	if s := r.Clients.StaleReads(); s != nil {
		run.Staleness = &result.Staleness{Stale: s.Stale, Age: latency(s.Age), AtLeast: s.AtLeast, Sampled: s.Sampled}
	}
	if !r.Config.Operations().HasWrites() {
		return ofReads, nil
	}
	writes := func(w *client.Record) *client.Kind { return &w.Kinds.Write }
	run.Writes, run.Latency.Write, ofWrites = r.kind(records, writes, writeProbe)
	for i := range run.Regions {
		run.Regions[i].Writes, run.Regions[i].Write, _ = r.kind(records[i:i+1], writes, nil)
	}
	return ofReads, ofWrites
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

// kind returns the results, the response times and the outages of one kind of operation, over the
// given workers. If probe is not nil, its acknowledgements end outages too.
func (r *Run) kind(workers []*client.Record, of func(*client.Record) *client.Kind, probe *measure.Availability) (*result.Kind, *result.Latency, *measure.Outages) {
	length := r.To - r.From
	sum := client.Kind{Response: measure.NewHistogram()}
	seen := observation{shortest: smr.Never, ended: length}
	wait := smr.Never // no unanswered operation of this kind has waited less
	for _, w := range workers {
		k := of(w)
		sum.Issued += k.Issued
		sum.Acknowledged += k.Acknowledged
		sum.Throughput += k.Throughput
		sum.Goodput += k.Goodput
		sum.Response.Merge(k.Response)
		seen.gaps, seen.ended = append(seen.gaps, k.Gaps), max(seen.ended, w.Ended-r.From)
		seen.shortest, wait = min(seen.shortest, k.Shortest), min(wait, k.ShortestWait)
	}
	if probe != nil {
		seen.gaps = append(seen.gaps, probe)
	}
	outages := r.outagesIn(seen, length)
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
	return ops, new(withUnanswered(latency(sum.Response), sum.Issued-sum.Acknowledged, wait)), outages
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
