package collect

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/consbench/consbench/bench/internal/client"
	"github.com/consbench/consbench/bench/result"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// throughputTolerance is the error of throughput, as a fraction, above which a run gets a warning.
const throughputTolerance = 0.02

// coarseThroughput warns if responses arrive in so few groups that throughput depends on whether the
// last group falls inside the measured period. It returns "" if they do not.
func (r *Run) coarseThroughput(run *result.Run, l *client.Ledger) string {
	if l.Throughput == 0 {
		return ""
	}
	if r.Config.OpeningRate() == 0 {
		return cmp.Or(r.fewRounds(run, l), r.aboveCapacity(run))
	}
	return cmp.Or(r.fewBatches(run, l), r.aboveCapacity(run))
}

// aboveCapacity warns if throughput exceeds what a link can carry, and the responses that are counted
// after the end of the period can explain it.
func (r *Run) aboveCapacity(run *result.Run) string {
	capacity := float64(r.Config.Bandwidth) / r.Config.MeanSize()
	if r.Config.Bandwidth == 0 || r.Config.Nodes == 1 || r.changesMembers() || r.Groups.Many() || writeThroughput(run) <= (1+throughputTolerance)*capacity {
		return ""
	}
	var shift smr.Time
	for _, w := range r.Clients.Records() {
		if w.Shortest != smr.Never {
			shift = max(shift, w.Shortest)
		}
	}
	share := float64(shift) / float64(run.Measured)
	if share <= throughputTolerance {
		return ""
	}
	return fmt.Sprintf("throughput may be off by %.0f%%, because responses up to %v after the measured period are counted, and one link carries only %.1f commands/s: raise --duration",
		math.Ceil(100*share), rounded(shift), capacity)
}

// fewBatches warns if an open loop without faults or operations is answered in a few large batches.
func (r *Run) fewBatches(run *result.Run, l *client.Ledger) string {
	// An open loop that keeps up has the throughput that it was offered. One that falls behind is
	// answered a batch at a time.
	behind := float64(l.Throughput) < (1-throughputTolerance)*float64(l.Issued)
	share := float64(run.Unavailable) / float64(run.Measured)
	if !behind || share <= throughputTolerance || len(r.injected())+len(r.Operations) > 0 || r.Groups.Many() {
		return ""
	}
	return fmt.Sprintf("throughput may be off by %.0f%%, because responses arrived in batches up to %v apart: raise --duration",
		math.Ceil(100*share), rounded(smr.Time(run.Unavailable)))
}

// fewRounds compares the throughput of a closed loop with the rate that Little's law gives, which
// does not depend on where the period ends. Whole rounds explain a difference of up to one round.
func (r *Run) fewRounds(run *result.Run, l *client.Ledger) string {
	round := l.Service.Observed().Mean()
	if round == 0 || r.inFlight == 0 || l.Unanswered() > 0 || float64(run.Measured)/round > 1/throughputTolerance {
		return ""
	}
	steady := float64(r.inFlight / round * float64(time.Second))
	off := math.Abs(run.Throughput-steady) / steady
	if off <= throughputTolerance {
		return ""
	}
	rate := fmt.Sprintf("%.1f", steady)
	if steady >= 1000 {
		rate = workload.Count(uint64(math.Round(steady)))
	}
	enough := time.Duration(round/throughputTolerance).Truncate(time.Second) + time.Second
	return fmt.Sprintf("throughput may be off by %.0f%%, because whole rounds of %v are counted: the response times imply a steady rate of %s/s; raise --duration to %v",
		100*off, rounded(smr.Time(round)), rate, enough)
}
