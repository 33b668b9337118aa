package client

import (
	"cmp"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/support/lists"
)

// Ledger holds a worker's statistics for the commands whose intended send time is in the
// measured period.
//
// Throughput and Goodput count commands by the time of their response instead. The measured
// period starts with nothing in flight, so their interval has the same length but is
// shifted by the shortest response time, which is when the first responses can arrive. In a
// workload with Gets, reads and writes each have their own shift. With several groups, so has each node.
//
// Response holds every issued command, and Service every command that was sent.
type Ledger struct {
	Counts

	OldestDue smr.Time // the earliest intended send time of a command that was never acknowledged, or Never

	Terms    []FirstCommit // in the order of time
	InFlight measure.InFlight

	Response, Service measure.CommandTimes
	Lateness          *measure.Histogram // the load generator's delay in sending an arrival that had a free client, or in ending a pause

	BySize []measure.CommandTimes // the response times of the writes in each class of Options.Sizes; nil unless there are several

	ByOperation *ByOperation // nil unless Parts.WatchWrites applies; remote workers have none

	Log *measure.ResponseLog // the samples of Response; nil unless Options.Divided is set, and not merged by Add

	// Failures has only the unanswered commands, if there are any and Log is nil. Remote workers have none.
	Failures *measure.ResponseLog
}

// Counts holds the counters of a [Ledger].
type Counts struct {
	Issued       uint64 // assigned to a client
	Acknowledged uint64
	Late         uint64 // acknowledged after their deadline
	Retried      uint64 // the number of retries
	Refused      uint64 // refused by the last replica tried
	TimedOut     uint64 // never sent to a replica
	Unknown      uint64 // sent, but with no response

	Throughput  uint64 // acknowledged in the shifted interval, whenever they were intended
	Goodput     uint64 // the part of Throughput that met the deadline
	Superfluous uint64 // duplicate responses

	// These count the commands that were acknowledged after the faults had been healed; see [Worker.isDrained].
	DrainedInTime uint64 // they met their deadline
	DrainedEarly  uint64 // their deadline had not passed at the end of the measured period

	GivenUpEarly uint64 // unanswered, because the run ended before their deadline
}

// Unanswered returns the number of commands that were never acknowledged.
func (c *Counts) Unanswered() uint64 { return c.Refused + c.TimedOut + c.Unknown }

// giveUp records the wait of a command that has no acknowledgement at now and will not get one.
// sent is Never if the command was never sent.
func (l *Ledger) giveUp(reads bool, now, intended, sent smr.Time) {
	wait := max(now-intended, 0)
	l.Response.Unanswered.Record(wait)
	if l.ByOperation != nil {
		l.ByOperation.of(reads).Unanswered.Record(wait)
	}
	if l.Log == nil && l.Failures == nil {
		const longestRun = 48 * time.Hour // This limits the memory to a log's spare blocks in a short run.
		l.Failures = measure.NewResponseLog(smr.Time(longestRun))
	}
	cmp.Or(l.Log, l.Failures).GaveUp(now, intended, reads)
	l.OldestDue = min(l.OldestDue, intended)
	if sent != smr.Never {
		l.Service.Unanswered.Record(max(now-sent, 0))
	}
}

// FirstCommit records the first acknowledgement from a new leader of a command that passed through
// the log. If the workload has no such commands, it records the leader's announcement instead,
// which the leader sends once all entries of earlier terms are committed.
type FirstCommit struct {
	Term   uint64
	Leader smr.NodeID
	At     smr.Time
}

func newLedger(histogram func() *measure.Histogram) Ledger {
	if histogram == nil {
		histogram = measure.NewHistogram
	}
	return Ledger{
		OldestDue: smr.Never, Lateness: histogram(),
		Response: measure.NewCommandTimes(histogram), Service: measure.NewCommandTimes(histogram),
	}
}

// isDrained reports whether a response at now may be due to the healing of the faults at the end of the measured period.
func (w *Worker) isDrained(now smr.Time) bool { return w.Divided > 0 && now >= w.Measured.To() }

// newSums returns empty sums of the response times.
func (w *Worker) newSums(nodes int) *measure.IntervalSums {
	kinds := 1
	if w.kinds != nil || w.writeGaps != nil {
		kinds = 2
	}
	if kinds == 1 && !w.UsesAllReplicas() && !w.Groups.Many() {
		return w.Series.NewSums(nodes+1, 1)
	}
	return w.Series.NewSums(nodes+1, kinds*nodes)
}

// allGaps returns the records of the gaps of each set of clients.
func (w *Worker) allGaps() []*measure.Availability {
	all := append(availabilities(w.Gaps, w.kinds), w.writeGaps)
	for _, r := range w.replicaGaps {
		all = append(all, r.Gaps)
	}
	return lists.Filter(all, func(a *measure.Availability) bool { return a != nil })
}

// countDrained counts drained commands, of which inTime met their deadline.
func (w *Worker) countDrained(due []measure.Batch, inTime uint64) {
	w.ledger.DrainedInTime += inTime
	for _, d := range due {
		if d.Start+w.Timeout >= w.Measured.To() {
			w.ledger.DrainedEarly += uint64(d.N)
		}
	}
}

// keepDetails makes the worker record what is needed to measure single periods and operations.
func (w *Worker) keepDetails() {
	w.ledger.Log = measure.NewResponseLog(w.Divided)
	if !w.Operations {
		return
	}
	w.ledger.Log.KeepSamplingRate()
	for _, gaps := range w.allGaps() {
		gaps.KeepShortGaps(w.Divided)
	}
}

// RecordedBytes returns the memory of the statistics that grow during a run.
func (w *Worker) RecordedBytes() int64 {
	l := &w.ledger
	bytes := l.Log.Bytes() + w.sums.Bytes() + l.Response.GrownBytes() + l.Service.GrownBytes()
	bytes += lists.SumOf(w.allGaps(), (*measure.Availability).Bytes)
	bytes += lists.SumOf(l.BySize, measure.CommandTimes.GrownBytes)
	if w.kinds != nil {
		for _, k := range []*Kind{&w.kinds.Read, &w.kinds.Write} {
			bytes += k.Response.GrownBytes() + k.Service.GrownBytes()
		}
	}
	return bytes
}

// Add adds another worker's ledger.
func (l *Ledger) Add(m *Ledger) {
	l.Issued += m.Issued
	l.Acknowledged += m.Acknowledged
	l.Late += m.Late
	l.Retried += m.Retried
	l.Refused += m.Refused
	l.TimedOut += m.TimedOut
	l.Unknown += m.Unknown
	l.Throughput += m.Throughput
	l.Goodput += m.Goodput
	l.Superfluous += m.Superfluous
	l.DrainedInTime += m.DrainedInTime
	l.DrainedEarly += m.DrainedEarly
	l.GivenUpEarly += m.GivenUpEarly
	l.OldestDue = min(l.OldestDue, m.OldestDue)
	l.Terms = append(l.Terms, m.Terms...)
	l.Response.Merge(m.Response)
	l.Service.Merge(m.Service)
	l.Lateness.Merge(m.Lateness)
	for i := range l.BySize {
		l.BySize[i].Merge(m.BySize[i])
	}
	if l.ByOperation != nil {
		l.ByOperation.Read.Merge(m.ByOperation.Read)
		l.ByOperation.Write.Merge(m.ByOperation.Write)
	}
}

// Ledger returns the final statistics. It counts the commands still in flight, and the
// arrivals before until that never found a client. The worker must not be used afterwards.
func (w *Worker) Ledger(until smr.Time) Ledger {
	l := w.ledger
	end := w.ended()
	for _, g := range w.groups {
		w.giveUpAll(g, &l, end)
	}
	if w.Rate != 0 {
		if e := w.Control.epoch.Load(); e != w.epoch { // The worker has not run since the period began.
			w.epoch = e
			w.begin(smr.Time(w.Control.from.Load()))
		}
		for ; w.next < until; w.next = w.arrivals.Next() {
			get := false
			if w.kinds != nil {
				get = w.unservedKind(end, w.next)
			}
			w.giveUpAtEnd(&l, get || w.unservedReads(w.next), end, w.next, smr.Never)
			w.unservedBySize(get, end, w.next)
			l.Issued++
			l.TimedOut++
		}
	}
	return l
}

// giveUpAll adds the unanswered requests of g to l.
func (w *Worker) giveUpAll(g *group, l *Ledger, end smr.Time) {
	for class, gap := range g.gaps {
		if gap.requests > 0 {
			g.gaps[class].requests = 0
			w.endGap(g, class, smr.Never/2, false) // Half leaves room for arithmetic.
		}
	}
	for n := range g.slots {
		o := &g.slots[n]
		if o.state == free || !o.measured {
			continue
		}
		w.giveUpAtEnd(l, w.countsAsRead(o.op), end, o.intended, o.first)
		g.stats.giveUp(end, o.intended)
		w.kinds.giveUp(o.op == command.Get, end, o.intended, o.first)
		if l.BySize != nil {
			row := n / w.Inflight
			w.recordBySize(command.ID(g.firstSession+w.id(g, row), w.seq(&g.sessions[row], n)), o, end, false)
		}
		switch {
		case o.first == smr.Never:
			l.TimedOut++
		case o.outcome == rejected:
			l.Refused++
		default:
			l.Unknown++
		}
	}
	for _, a := range g.queue.Items() {
		if w.Measured.Has(a.intended) {
			w.giveUpAtEnd(l, a.get || w.unservedReads(a.intended), end, a.intended, smr.Never)
			w.unservedBySize(a.get, end, a.intended)
			g.stats.giveUp(end, a.intended)
			w.kinds.giveUp(a.get, end, a.intended, smr.Never)
			l.Issued++
			l.TimedOut++
		}
	}
}

// giveUpAtEnd is [Ledger.giveUp] for a command that was still waiting when the worker ended.
func (w *Worker) giveUpAtEnd(l *Ledger, reads bool, end, intended, sent smr.Time) {
	l.giveUp(reads, end, intended, sent)
	if intended+w.Timeout > end {
		l.GivenUpEarly++
	}
}

// ended returns when the worker stopped waiting for responses: when it was halted, or else now.
func (w *Worker) ended() smr.Time {
	if w.Control.halt.Load() {
		return smr.Time(w.Control.ended.Load())
	}
	return w.Clock()
}
