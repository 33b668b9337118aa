package client

import (
	"github.com/consbench/consbench/bench/measure"
	"github.com/consbench/consbench/bench/smr"
)

// Kinds divides a worker's statistics between reads and writes. The [Ledger] covers both
// together.
type Kinds struct{ Read, Write Kind }

// Kind holds a worker's statistics for either its reads or its writes. The fields have the same
// meaning as those of a [Ledger].
type Kind struct {
	Issued, Acknowledged uint64
	Throughput, Goodput  uint64

	Response, Service measure.CommandTimes
	Gaps              *measure.Availability // as seen by requests of this kind alone

	Shortest smr.Time // like Record.Shortest
}

// newKinds returns empty statistics. histogram may be nil, as in [Parts].
func newKinds(histogram func() *measure.Histogram) *Kinds {
	kind := func() Kind {
		return Kind{
			Response: measure.NewCommandTimes(histogram), Service: measure.NewCommandTimes(histogram),
			Gaps: measure.NewAvailability(), Shortest: smr.Never,
		}
	}
	return &Kinds{kind(), kind()}
}

// of returns the statistics of Gets or those of writes.
func (k *Kinds) of(get bool) *Kind {
	if get {
		return &k.Read
	}
	return &k.Write
}

// issuedKind counts a new request that was due at intended.
func (w *Worker) issuedKind(k *Kind, intended smr.Time) {
	if w.Measured.Has(intended) {
		k.Issued++
	}
	if from := w.Measured.From(); w.Rate != 0 && intended >= from {
		k.Gaps.Asking(intended-from, true)
	}
}

// askingKinds records which kinds of requests are waiting. An arrival that finds no free client has
// no kind yet, so a backlog of such arrivals counts for every kind that the workload has.
func (w *Worker) askingKinds(at smr.Time, backlog bool) {
	w.kinds.Read.Gaps.Asking(at, w.openGets > 0 || backlog)
	writeBacklog := backlog && w.Mix.HasWrites()
	w.kinds.Write.Gaps.Asking(at, w.open > w.openGets || writeBacklog)
}

// giveUp is [Ledger.giveUp] for one kind. It does nothing if k is nil.
func (k *Kinds) giveUp(get bool, now, intended, sent smr.Time) {
	if k == nil {
		return
	}
	kind := k.of(get)
	kind.Response.Unanswered.Record(max(now-intended, 0))
	if sent != smr.Never {
		kind.Service.Unanswered.Record(max(now-sent, 0))
	}
}

// unservedKind counts an arrival that never found a client as the request that it would have
// become, and reports whether that is a Get.
func (w *Worker) unservedKind(now, intended smr.Time) (get bool) {
	r := w.draw(0)
	if r.modifies {
		w.mixer.updatesOf(0).push(r.key)
	}
	if w.Trace != nil {
		w.Trace(Event{Kind: Unserved, Worker: w.Worker, At: intended, Get: r.get})
	}
	w.kinds.of(r.get).Issued++
	w.kinds.giveUp(r.get, now, intended, smr.Never)
	return r.get
}
