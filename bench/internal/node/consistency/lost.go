package consistency

import (
	"fmt"
	"slices"

	"github.com/consbench/consbench/bench/smr"
)

// LostWrite describes the violation m if the rest of the history shows that the cluster has lost a write, and not
// only that one node was behind. Otherwise it returns "". A write counts as lost if it has vanished, or if the node
// has gone on without it, as a promoted standby does while the old primary still has the write.
func (h *History) LostWrite(m *Misfit) string {
	odd := &m.Operations[m.At]
	nodeIsUnknown := odd.Node == 0
	if odd.Stale || odd.Found == Unreported || nodeIsUnknown && odd.Found != 0 {
		return ""
	}
	lost, others := m.Missed()
	if lost == nil || !m.follows(lost, odd.Found) {
		return ""
	}
	evidence := h.vanished(odd, others)
	if evidence == "" && h.skipped(odd, lost) {
		evidence = fmt.Sprintf("%v never returned that write, although it returned later ones", odd.Node)
	}
	if evidence == "" {
		return ""
	}
	text := fmt.Sprintf("%s was acknowledged%s at %s, but %v was answered%s at %s, and %s",
		lost.words(), lost.By(), m.Time(lost.Return), odd, odd.By(), m.Time(odd.Return), evidence)
	if changedNodes := lost.Node != 0 && odd.Node != 0 && lost.Node != odd.Node; changedNodes {
		text += fmt.Sprintf("; %v may have acknowledged it before %v had stored it, as with asynchronous replication", lost.Node, odd.Node)
	}
	return text
}

// Missed returns the last of the writes that were acknowledged before the offending operation began, and the values of
// them all. It leaves out the write that this operation has returned. last is nil if there is no other.
func (m *Misfit) Missed() (last *Operation, values map[uint64]bool) {
	odd := &m.Operations[m.At]
	values = map[uint64]bool{}
	for i := range m.Operations {
		if w := &m.Operations[i]; w.wrote() && w.Return < odd.Call && w.ID != odd.Found {
			last = w
			values[w.ID] = true
		}
	}
	return last, values
}

// vanished returns the evidence that no node has the values which odd should have returned, or "". No response may have
// returned one since odd was called, and either the key never changes again or a node that has caught up still lacks data.
// odd may have been slow, so the responses that arrived while it waited count too.
func (h *History) vanished(odd *Operation, values map[uint64]bool) string {
	written, caughtUp := h.writesAround(odd)
	absent := map[uint32]bool{}
	changed, confirmed := false, false
	for _, o := range h.Operations {
		if o.Return < odd.Call || o.Stale && !values[o.Found] {
			continue
		}
		sameKey := o.Key == odd.Key
		if sameKey && values[o.Found] {
			return ""
		}
		isAbsent := o.Found == 0 && written[o.Key] && o.Call >= odd.Call
		if isAbsent {
			absent[o.Key] = true
		}
		lacksData := isAbsent || sameKey && o.Found == odd.Found
		since, ok := caughtUp[o.Node]
		confirmed = confirmed || lacksData && ok && o.Call > since
		changed = changed || sameKey && o.Found != odd.Found
	}
	if changed && (!confirmed || h.absentValueReturns()) {
		return ""
	}
	text := "no later response returned that write"
	if len(absent) > 1 {
		text += fmt.Sprintf("; %d of the %d keys written until then were later reported absent", len(absent), len(written))
	}
	return text
}

// absentValueReturns reports whether a key was reported absent after a write whose value a later response returned.
// An absent key then proves no loss: a node that had caught up may have restarted, and answer before it has recovered.
func (h *History) absentValueReturns() bool {
	lastFound := map[uint64]int64{} // the latest call that returned each value
	absent := map[uint32][]int64{}  // the calls that found each key absent
	for _, o := range h.Operations {
		switch {
		case o.Return < 0 || o.Stale:
		case o.Found == 0:
			absent[o.Key] = append(absent[o.Key], o.Call)
		default:
			lastFound[o.Found] = max(lastFound[o.Found], o.Call)
		}
	}
	return slices.ContainsFunc(h.Operations, func(w Operation) bool {
		isBetween := func(call int64) bool { return w.Return < call && call < lastFound[w.ID] }
		return w.wrote() && slices.ContainsFunc(absent[w.Key], isBetween)
	})
}

// wrote reports whether the operation is an acknowledged write.
func (o *Operation) wrote() bool { return o.Return >= 0 && o.writes() }

// writesAround returns the keys that had been written before o, and when each node first acknowledged a write that
// began after o. That node has then caught up with the earlier writes.
func (h *History) writesAround(o *Operation) (written map[uint32]bool, caughtUp map[smr.NodeID]int64) {
	written, caughtUp = map[uint32]bool{}, map[smr.NodeID]int64{}
	for _, w := range h.Operations {
		switch at, ok := caughtUp[w.Node]; {
		case !w.wrote():
		case w.Return < o.Call:
			written[w.Key] = true
		case w.Call > o.Return && (!ok || w.Return < at):
			caughtUp[w.Node] = w.Return
		}
	}
	return written, caughtUp
}
