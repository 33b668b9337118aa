package client

import (
	"sort"
	"time"

	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/workload"
)

// Only programs and servers fail commands, and they have neither groups nor clients that prefer a replica.

// failures is what a worker needs to record the commands that ended without an acknowledgement. Its times count from the
// start of the measured period.
type failures struct {
	pauses   []workload.Interval // of the load, in the order of time
	bySecond []uint64            // how many commands have failed
}

// nextPause returns the start of the first pause that has not ended at t, or Never.
func (f *failures) nextPause(t smr.Time) smr.Time {
	i := sort.Search(len(f.pauses), func(i int) bool { return f.pauses[i].To > t })
	if i == len(f.pauses) {
		return smr.Never
	}
	return f.pauses[i].From
}

// count counts a failure at t.
func (f *failures) count(t smr.Time) {
	second := int(t / smr.Time(time.Second))
	for len(f.bySecond) <= second {
		f.bySecond = append(f.bySecond, 0)
	}
	f.bySecond[second]++
}

// recordFailure records that the command in o has ended at now without an acknowledgement.
func (w *Worker) recordFailure(o *slot, now smr.Time) {
	from := w.Measured.From()
	if now < from {
		return
	}
	due, at := o.intended-from, now-from
	if w.Measured.Has(now) {
		w.failures.count(at)
	}
	nextPause := w.failures.nextPause(at)
	w.Gaps.Failed(due, at, nextPause)
	if writes := w.gapsOfWrites(); writes != nil && o.op != command.Read {
		writes.Failed(due, at, nextPause)
	}
}

// FailedIn returns the number of commands that failed in a second of the measured period, which counts from 0. Only the
// worker's own goroutine may call it.
func (w *Worker) FailedIn(second int) uint64 {
	if second >= len(w.failures.bySecond) {
		return 0
	}
	return w.failures.bySecond[second]
}
