package client

import (
	"github.com/consbench/consbench/bench/internal/command"
	"github.com/consbench/consbench/bench/internal/packed"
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

// SizeLedger is the part of a [Ledger] for the writes in one class of Options.Sizes.
type SizeLedger struct {
	Response     *measure.Histogram
	Unanswered   uint64
	ShortestWait smr.Time // like Waits.ShortestResponse
}

// newSizeLedgers returns an empty ledger for each class of sizes, or nil unless there are several. histogram may be
// nil, as in [Parts].
func (o *Options) newSizeLedgers(histogram func() *measure.Histogram) []SizeLedger {
	if len(o.Sizes) < 2 {
		return nil
	}
	if histogram == nil {
		histogram = measure.NewHistogram
	}
	all := make([]SizeLedger, len(o.Sizes))
	for i := range all {
		all[i] = SizeLedger{Response: histogram(), ShortestWait: smr.Never}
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
	l := &w.ledger.BySize[class]
	wait := max(now-o.intended, 0)
	l.Response.Record(wait)
	if !answered {
		l.Unanswered++
		l.ShortestWait = min(l.ShortestWait, wait)
	}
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

func (l *SizeLedger) add(m *SizeLedger) {
	l.Response.Merge(m.Response)
	l.Unanswered += m.Unanswered
	l.ShortestWait = min(l.ShortestWait, m.ShortestWait)
}

func (l *SizeLedger) append(dst []byte) []byte {
	dst = packed.Append(dst, l.Unanswered)
	dst = packed.Append(dst, l.ShortestWait)
	return packed.AppendList(dst, l.Response.AppendSparse(nil))
}

func (l *SizeLedger) read(in *packed.Reader) error {
	in.Read(&l.Unanswered)
	in.Read(&l.ShortestWait)
	err := l.Response.MergeSparse(packed.List[byte](in, nil))
	in.Refuse(l.Unanswered > l.Response.Count())
	return err
}
