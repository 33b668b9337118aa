package smrtest

import (
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// Held is a message or snapshot that is waiting for delivery in a World with Options.Manual
// set.
type Held struct {
	From, To smr.NodeID
	Kind     smr.Kind
	Frame    []byte // nil for a snapshot
	snap     *snapshot
}

// Held returns the messages and snapshots that are waiting for delivery, oldest first.
func (w *World) Held() []*Held { return w.held }

// Deliver delivers element k of Held. If keep is set, a copy remains in the list.
func (w *World) Deliver(k int, keep bool) {
	h := w.held[k]
	e := event{kind: evDeliver, from: int16(h.From - 1), to: int16(h.To - 1), buf: slices.Clone(h.Frame), snap: h.snap}
	if h.snap != nil {
		e.kind = evTransfer
	}
	if !keep {
		w.Drop(k)
	}
	w.arrive(w.replicas[e.to], &e)
	w.flush()
}

// Drop discards element k of Held.
func (w *World) Drop(k int) { w.held = append(w.held[:k], w.held[k+1:]...) }

// Persist makes all writes of replica i durable and notifies its core. It reports whether
// any writes were pending.
func (w *World) Persist(i int) bool {
	r := w.replicas[i]
	if !r.up || r.disk.unsynced() == 0 && r.confirmed == r.number {
		return false
	}
	r.durable(r.number)
	w.flush()
	return true
}

// Tick advances the clock to the deadline of replica i and ticks only that replica.
func (w *World) Tick(i int) {
	r := w.replicas[i]
	if !r.up || r.paused || r.deadline == smr.Never {
		return
	}
	w.now = max(w.now, r.deadline)
	r.tick()
	w.flush()
}

// Snapshot makes replica i take a snapshot now.
func (w *World) Snapshot(i int) {
	if r := w.replicas[i]; r.up && r.applied > r.disk.snap.index {
		r.snapshotted(r.capture())
		w.flush()
	}
}

// Settle delivers messages and persists writes until none are pending. If reverse is set,
// it delivers the newest message first; otherwise, if twice is set, it delivers each
// message twice. It reports whether the cluster settled without a violation.
func (w *World) Settle(twice, reverse bool) bool {
	for range 100_000 {
		busy := false
		for i := range w.replicas {
			busy = w.Persist(i) || busy
		}
		switch n := len(w.held); {
		case w.err != nil:
			return false
		case n == 0 && !busy:
			return true
		case n == 0:
		case reverse:
			w.Deliver(n-1, false)
		default:
			if twice {
				w.Deliver(0, true)
			}
			w.Deliver(0, false)
		}
	}
	return false
}

// Advance advances the clock by d and ticks each replica at its deadlines. If settle is
// set, messages and writes complete instantly during that time. It reports false after a
// violation or if the cluster does not settle.
func (w *World) Advance(d smr.Time, settle bool) bool {
	until := w.now + d
	for w.err == nil {
		if settle && !w.Settle(false, false) {
			return false
		}
		next := -1
		for i, r := range w.replicas {
			if r.up && !r.paused && r.deadline <= until && (next < 0 || r.deadline < w.replicas[next].deadline) {
				next = i
			}
		}
		if next < 0 {
			break
		}
		w.Tick(next)
	}
	w.now = max(w.now, until)
	return w.err == nil
}

// flush handles all events that are due now.
func (w *World) flush() { w.Run(w.now) }
