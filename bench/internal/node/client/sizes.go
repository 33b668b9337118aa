package client

import (
	"github.com/consbench/consbench/bench/internal/encoding/command"
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// SizeOf returns the payload size in bytes of the command with the given ID, which is unique among all groups.
func (o *Options) SizeOf(id uint64) int {
	if o.Sizes == nil {
		return o.Size
	}
	return o.drawSize(id)
}

// drawSize is separate so that [Options.SizeOf] can be inlined.
//
//go:noinline
func (o *Options) drawSize(id uint64) int {
	size, _ := o.Sizes.Draw(o.Seed, id)
	return size
}

// InitialSize returns the size in bytes of the initial value of a key, which is numbered within its group.
func (o *Options) InitialSize(group int, key uint32) int {
	if o.Sizes == nil {
		return o.Size
	}
	return o.Sizes.Initial(o.Seed, group, key)
}

// MeanSize returns the mean payload size in bytes.
func (o *Options) MeanSize() float64 { return o.Sizes.MeanOr(o.Size) }

// newTimesBySize returns empty times for each class of sizes, or nil unless there are several. histogram may be
// nil, as in [Parts].
func (o *Options) newTimesBySize(histogram func() *measure.Histogram) (all []measure.CommandTimes) {
	if len(o.Sizes) < 2 {
		return nil
	}
	for range o.Sizes {
		all = append(all, measure.NewCommandTimes(histogram))
	}
	return all
}

// recordBySize records the time that the command in o has waited until now, if it is a measured write. The ledger
// must have classes of sizes.
func (w *Worker) recordBySize(id uint64, o *slot, now smr.Time, answered bool) {
	if !o.measured || !o.op.MayWrite() {
		return
	}
	_, class := w.Sizes.Draw(w.Seed, id)
	times := w.ledger.BySize[class]
	h := times.Unanswered
	if answered {
		h = times.Acknowledged(w.isDrained(now))
	}
	h.Record(max(now-o.intended, 0))
}

// unservedBySize counts a measured arrival that never found a session. It has no ID, so the time at which it was due
// selects its size and operation instead.
func (w *Worker) unservedBySize(get bool, now, intended smr.Time) {
	if w.ledger.BySize == nil || get {
		return
	}
	id := uint64(intended)
	o := slot{intended: intended, measured: true, op: command.Write}
	if w.values != nil {
		o.op = w.operation(id)
	}
	w.recordBySize(id, &o, now, false)
}
