package play

import (
	"maps"
	"slices"

	"github.com/consbench/consbench/bench/smr"
	"github.com/consbench/consbench/bench/smr/watch"
)

// slotLog is the log of a replica whose protocol has a total order.
type slotLog struct {
	*replica
	history   *slotHistory
	entries   map[uint64]entry
	end       uint64        // highest index in entries
	promiser  smr.Promiser  // nil if it promises for all slots at once
	inspector smr.Inspector // may be nil
}

// entry is a slot of the log.
type entry struct {
	ballot uint64
	value  string
	write  uint64 // number of the write that it is in
}

// slotHistory is shared by the logs of a cluster.
type slotHistory struct {
	logs    []*slotLog
	skipped map[uint64]bool // for each owned slot that is committed as a no-op
}

func newSlotLog(n *replica, h *slotHistory) *slotLog {
	l := &slotLog{replica: n, history: h, entries: make(map[uint64]entry)}
	h.logs = append(h.logs, l)
	return l
}

// noop notes that an owned slot is committed as a no-op. A revocation needs promises, so if no
// replica has made one for the slot by its first commit, the owner has skipped it.
func (h *slotHistory) noop(index uint64) {
	if _, known := h.skipped[index]; !known {
		h.skipped[index] = !slices.ContainsFunc(h.logs, func(l *slotLog) bool { return l.promiser == nil || l.promiser.Promised(index) != 0 })
	}
}

func (l *slotLog) observe(e *watch.Event) {
	switch {
	case e.Kind == watch.Crashed:
		maps.DeleteFunc(l.entries, func(_ uint64, have entry) bool { return have.write > l.persisted })
	case e.Kind == watch.Started:
		l.promiser, _ = smr.As[smr.Promiser](e.Core)
		l.inspector, _ = smr.As[smr.Inspector](e.Core)
		l.truncate(e.Status.Last)
		for i, have := range l.entries {
			have.write = 0 // Writes are numbered per incarnation.
			l.entries[i] = have
		}
	case e.Kind == watch.Installed: // The snapshot may have other values than the uncommitted entries.
		for i := l.status.Commit + 1; i <= min(e.Index, l.end); i++ {
			delete(l.entries, i)
		}
	case e.Kind == watch.Output && e.Running:
		for _, s := range e.Slots {
			l.put(s.Index, entry{ballot: s.Ballot, value: entryName(s.Data, s.Membership), write: e.Ready.Number})
		}
		for _, c := range e.Ready.Committed {
			if value := entryName(c.Data, c.Membership); l.entries[c.Index].value != value {
				l.put(c.Index, entry{value: value})
			}
			if l.trace.Layout == OwnedSlots && len(c.Data) == 0 {
				l.history.noop(c.Index)
			}
		}
		l.truncate(e.Status.Last)
		l.dropRevoked(e.Status.Commit)
	}
}

func (l *slotLog) put(index uint64, e entry) { l.entries[index], l.end = e, max(l.end, index) }

func (l *slotLog) truncate(last uint64) {
	for ; l.end > last; l.end-- {
		delete(l.entries, l.end)
	}
}

// dropRevoked removes the uncommitted entries that the core no longer holds. It may replace them
// with the no-ops of a revocation, which it need not write as entries.
func (l *slotLog) dropRevoked(commit uint64) {
	if l.trace.Layout != OwnedSlots || l.inspector == nil {
		return
	}
	for i := commit + 1; i <= l.end; i++ {
		if _, _, held := l.inspector.Slot(i); !held {
			delete(l.entries, i)
		}
	}
}

func (l *slotLog) show(s *Replica) {
	promised := func(index uint64) uint64 {
		if !l.up || l.promiser == nil {
			return 0
		}
		return l.promiser.Promised(index)
	}
	last := l.status.Last
	for l.trace.Layout == SharedLog && promised(last+1) != 0 { // A revocation promises far more slots than can be shown.
		last++ // There is a promise, and nothing is accepted yet.
	}
	s.First = firstShown(last)
	for i := s.First; i <= last; i++ {
		slot := Slot{}
		if e, ok := l.entries[i]; ok {
			slot = Slot{Ballot: ballot(l.protocol, e.ballot), Value: e.value, Durable: e.write <= l.persisted}
			slot.Skipped = e.value == smr.Name(nil) && l.history.skipped[i]
		}
		if b := promised(i); b != 0 {
			slot.Promise = ballot(l.protocol, b)
		}
		s.Log = append(s.Log, slot)
	}
}
